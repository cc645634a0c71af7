// @ts-check
// Provides the oldest Pulumi CLI that we accept: the official download, or else a build of its unmodified source.
"use strict";
const fs = require("node:fs");
const path = require("node:path");
const { readDecision } = require("../../../core/launch/chosen-tools");
const { cacheDir, oldestPulumi } = require("../../../core/launch/layout");
const { must } = require("../../../core/launch/run");
const { binaries, versionStamp } = require("../pulumi-builds/binaries");
const { goEnvironment, goSettings } = require("../pulumi-builds/go-build");
const { requireGo } = require("../set-up/download-failure");
const { complete, downloadedRoot, fetchByNpm, placeLanguageHost } = require("../set-up/pulumi");

const builds = path.join(cacheDir, "go");
const built = path.join(builds, `pulumi-root-${oldestPulumi}`);

/** Returns the folder whose bin/ holds that CLI, or undefined if the set-up has not provided it. */
const oldestPulumiRoot = () => [downloadedRoot(oldestPulumi), built].find(complete);

/** @param {(line: string) => void} onProgress */
async function provideOldestPulumi(onProgress) {
  // If the usual CLI had to be built, Pulumi's server is unreachable.
  const obstacle = readDecision()?.pulumiRoot.startsWith(builds)
    ? `the Pulumi CLI ${oldestPulumi} cannot be downloaded either`
    : await fetchByNpm(oldestPulumi);
  if (obstacle === undefined) return;
  await requireGo(obstacle, []);
  onProgress(`${obstacle}\nbuilding it from Go modules, about 10 minutes the first time`);
  await buildCli();
  await placeLanguageHost(built);
}

/** Builds in a module of our own, because `go install` refuses Pulumi's, which has `replace` lines. */
async function buildCli() {
  const module = path.join(built, "module");
  fs.rmSync(built, { recursive: true, force: true });
  fs.mkdirSync(module, { recursive: true });
  const options = { cwd: module, env: { ...goEnvironment({}), GOFLAGS: "-mod=mod" }, timeout: 3600 };
  const requirements = ["pkg", "sdk"].map(
    (name) => `-require=github.com/pulumi/pulumi/${name}/v3@v${oldestPulumi}`,
  );
  await must(["go", "mod", "init", "mesos-matrix.invalid/oldest-pulumi"], options);
  await must(["go", "mod", "edit", ...requirements], options);
  const flags = [...goSettings.words, "-ldflags", versionStamp(oldestPulumi)];
  const target = path.join(built, "bin", "pulumi");
  await must(["go", "build", ...flags, "-o", target, binaries.fullPulumi.package], options);
}

module.exports = { oldestPulumiRoot, provideOldestPulumi };

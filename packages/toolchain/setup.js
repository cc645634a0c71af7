// @ts-check
// Installs any missing prerequisites of mesos-matrix. Runs before `npm ci`.
// Usage: node packages/toolchain/setup.js [--only STEP,STEP] [--tests] [--full-pulumi] [--pinned-pulumi]
// Exit codes: 0 ready, 1 failed, 2 usage, 3 the user must act
"use strict";
require("../../core/launch/require-node");
const fs = require("node:fs");
const timers = require("node:timers");
const { parseArgs } = require("node:util");
const { versions, oldestPulumi } = require("../../core/launch/layout");
const { Precondition } = require("../../core/launch/precondition");
const { packagesPresent, installPackages } = require("../../core/launch/packages");
const { proxyVariables } = require("./set-up/proxy");
const { isRoot } = require("./set-up/debian");
const { engineVersion, startEngine } = require("./set-up/engine");
const { pulumiPresent, providePulumi } = require("./set-up/pulumi");
const { statePresent, makeState } = require("../../core/launch/secrets");
const { baseImagePresent, provideBaseImage } = require("./set-up/base-image");
const { labBasePresent, provideLabBase } = require("./rigs/lab-base");
const { currentSystemPresent, provideCurrentSystem } = require("./rigs/lab-current");
const { docker29Present, provideDocker29 } = require("./rigs/lab-docker-29");
const { arm64RigPresent, provideArm64Rig } = require("./rigs/arm64");
const gcpRig = require("./rigs/gcp");
const { foreignClientsPresent, provideForeignClients } = require("./rigs/foreign-clients");
const { testToolsPresent, installTestTools, browserPresent, installBrowser } = require("./rigs/test-tools");
const { provideTestImages } = require("./rigs/test-images");
const buildTools = require("./rigs/build-tools");
const { binaries } = require("./pulumi-builds/binaries");
const { buildGoBinary, goBinaryPath } = require("./pulumi-builds/go-build");
const { oldestPulumiRoot, provideOldestPulumi } = require("./rigs/oldest-pulumi");
const { toilPresent, provideToil } = require("./rigs/toil");

/**
 * @typedef {object} Step
 * @property {string} name
 * @property {string} why
 * @property {() => boolean | Promise<boolean>} present
 * @property {(onProgress: (line: string) => void) => void | Promise<void>} provide
 * @property {boolean} [testsOnly]
 * @property {boolean} [byNameOnly] whether the step runs only if it is selected with --only
 * @property {boolean} [needsRoot] whether the step is only for tests that need root, which other users skip
 * @property {"builds"} [group] marks CPU-bound steps, which run while the other steps wait for the network or disk
 */

/**
 * Whether to build the Pulumi CLI with all commands. By default, a CLI built from source has only the
 * commands that mesos-matrix needs.
 */
const fullPulumi = process.argv.includes("--full-pulumi");

/** Whether to ignore an installed Pulumi CLI of another version, such as the one that comes with a CI runner. */
const pinnedPulumi = process.argv.includes("--pinned-pulumi");

/** @type {Step[]} */
const steps = [
  {
    name: "packages",
    why: "downloads npm packages: one to three minutes",
    present: packagesPresent,
    provide: installPackages,
  },
  {
    name: "engine",
    why: "a Docker engine runs the clusters",
    present: async () => (await engineVersion()) !== undefined,
    provide: startEngine,
  },
  {
    name: "pulumi",
    group: "builds",
    why: `the Pulumi CLI and its plugins docker ${versions.docker}, command ${versions.command} create and remove clusters`,
    present: () => pulumiPresent(fullPulumi),
    provide: (onProgress) => providePulumi(onProgress, { full: fullPulumi, pinned: pinnedPulumi }),
  },
  {
    name: "state",
    why: "a folder for Pulumi's state and a random passphrase for its secrets",
    present: statePresent,
    provide: makeState,
  },
  {
    name: "base-image",
    why: "Debian, the base of the images we build",
    present: baseImagePresent,
    provide: provideBaseImage,
  },
  {
    name: "images",
    why: "Mesos and ZooKeeper for the tests, unless they exist",
    // An image's name is a hash of its inputs, which only the compiled product can compute.
    present: () => false,
    provide: provideTestImages,
    byNameOnly: true,
  },
  {
    name: "lab-base",
    why: "the file systems of the tests' ssh hosts",
    present: labBasePresent,
    provide: provideLabBase,
    testsOnly: true,
    needsRoot: true,
  },
  {
    name: "test-tools",
    why: "programs that only the tests use",
    present: testToolsPresent,
    provide: installTestTools,
    testsOnly: true,
  },
  {
    name: "foreign-clients",
    group: "builds",
    why: "frameworks on third-party client libraries",
    present: foreignClientsPresent,
    provide: provideForeignClients,
    testsOnly: true,
  },
  {
    name: "pytest",
    why: "pytest, to try our fixture and the file that init writes",
    ...buildTools.toolStep("pytest"),
    testsOnly: true,
  },
  {
    name: "compose",
    why: "Docker Compose, to read Compose files and to compare our containers with its own",
    ...buildTools.toolStep("compose"),
    testsOnly: true,
  },
  {
    name: "gradle",
    why: "Gradle, to try the file that init writes",
    ...buildTools.toolStep("gradle"),
    byNameOnly: true,
  },
  {
    name: "act",
    why: "act and actionlint, to run and check the GitHub workflows",
    ...buildTools.toolStep("act", "actionlint"),
    byNameOnly: true,
  },
  {
    name: "moto",
    why: "moto, an S3 server for the test of a remote backend",
    ...buildTools.toolStep("moto"),
    byNameOnly: true,
  },
  {
    name: "java-17",
    why: "Java 17, for the example on Spark 3.5",
    ...buildTools.toolStep("java-17"),
    byNameOnly: true,
  },
  {
    name: "old-java",
    why: "a Java that crashes on a current kernel, to test ZooKeeper's flags",
    ...buildTools.toolStep("old-java"),
    byNameOnly: true,
  },
  {
    name: "s3-pulumi",
    group: "builds",
    why: "the slim Pulumi CLI with its S3 driver, for that test",
    present: () => fs.existsSync(goBinaryPath(binaries.s3Pulumi)),
    provide: () => buildGoBinary(binaries.s3Pulumi).then(() => undefined),
    byNameOnly: true,
  },
  {
    name: "cloud-pulumi",
    group: "builds",
    why: "the slim Pulumi CLI with its client of Pulumi Cloud, for the tests against an imitation",
    present: () => fs.existsSync(goBinaryPath(binaries.cloudPulumi)),
    provide: () => buildGoBinary(binaries.cloudPulumi).then(() => undefined),
    byNameOnly: true,
  },
  {
    name: "oldest-pulumi",
    group: "builds",
    why: `the Pulumi CLI ${oldestPulumi}, to test the oldest version that we accept`,
    present: () => oldestPulumiRoot() !== undefined,
    provide: provideOldestPulumi,
    byNameOnly: true,
  },
  {
    name: "build-tools",
    why: "the other build tools that init writes files for",
    present: buildTools.buildToolsPresent,
    provide: buildTools.provideBuildTools,
    byNameOnly: true,
  },
  {
    name: "browser",
    why: "Chromium, for the tests of report.html",
    present: browserPresent,
    provide: installBrowser,
    byNameOnly: true,
  },
  {
    name: "toil",
    why: "Python 3.10 and Toil, for the example frameworks",
    present: toilPresent,
    provide: provideToil,
    byNameOnly: true,
  },
  {
    name: "lab-stable",
    why: "the file system of the tests' current machine",
    present: () => currentSystemPresent("stable"),
    provide: (onProgress) => provideCurrentSystem("stable", onProgress),
    byNameOnly: true,
  },
  {
    name: "lab-testing",
    why: "the file system of the current machine with the newest Docker",
    present: () => currentSystemPresent("testing"),
    provide: (onProgress) => provideCurrentSystem("testing", onProgress),
    byNameOnly: true,
  },
  {
    name: "lab-podman",
    why: "the file system of the machine with Podman",
    present: () => currentSystemPresent("podman"),
    provide: (onProgress) => provideCurrentSystem("podman", onProgress),
    byNameOnly: true,
  },
  {
    name: "lab-docker-29",
    group: "builds",
    why: "Docker Engine 29 and its client, for the lab's machines",
    present: docker29Present,
    provide: provideDocker29,
    byNameOnly: true,
  },
  {
    name: "gcp-provider",
    group: "builds",
    why: "Google's provider and discovery documents, for tests against a local API",
    present: gcpRig.gcpProviderPresent,
    provide: gcpRig.provideGcpProvider,
    byNameOnly: true,
  },
  {
    name: "gcp-image",
    why: "the file system of that API's machines",
    present: gcpRig.gcpImagePresent,
    provide: gcpRig.provideGcpImage,
    byNameOnly: true,
  },
  {
    name: "gcp-boot",
    why: "QEMU, and a kernel, GRUB and systemd for that file system",
    present: gcpRig.gcpBootPresent,
    provide: gcpRig.provideGcpBoot,
    byNameOnly: true,
  },
  {
    name: "arm64",
    why: "QEMU, and Debian with Docker for arm64",
    present: arm64RigPresent,
    provide: provideArm64Rig,
    byNameOnly: true,
  },
];

/** @param {string[]} args @returns {Promise<number>} exit code */
async function main(args) {
  const { only, tests, mistake } = parse(args);
  if (mistake !== undefined) {
    console.error(`set-up: ${mistake}`);
    return 2;
  }
  Object.assign(process.env, proxyVariables(process.env));
  const labWorks = isRoot() && process.platform === "linux";
  const wanted = steps.filter(({ name, testsOnly, needsRoot, byNameOnly }) =>
    only ? only.includes(name) : !byNameOnly && (!testsOnly || tests) && (!needsRoot || labWorks),
  );
  /** @type {Set<Step>} */
  const alreadyPresent = new Set();
  const oneByOne = async (/** @type {Step[]} */ list) => {
    for (const step of list) {
      if (await step.present()) alreadyPresent.add(step);
      else await provide(step);
    }
  };
  // Report a failed step immediately, because the other steps may keep running for several minutes.
  const codes = await Promise.all(
    [undefined, "builds"].map((group) =>
      oneByOne(wanted.filter((step) => step.group === group)).then(() => 0, reportError),
    ),
  );
  if (alreadyPresent.size > 0) {
    const names = wanted.filter((step) => alreadyPresent.has(step)).map(({ name }) => name);
    console.error(`set-up: already there: ${names.join(", ")}`);
  }
  return Math.max(...codes);
}

/** @param {unknown} error @returns {number} exit code */
function reportError(error) {
  if (!(error instanceof Precondition)) {
    console.error(`set-up: ${error instanceof Error ? error.message : error}`);
    return 1;
  }
  console.error(`set-up: ${error.message}. Run:\n${error.commands.map((c) => `    ${c}`).join("\n")}`);
  return 3;
}

/** Runs a step, reporting every 30 seconds that it is still working. @param {Step} step */
async function provide(step) {
  const started = Date.now();
  const seconds = () => Math.round((Date.now() - started) / 100) / 10;
  const onProgress = (/** @type {string} */ line) => console.error(`set-up: ${step.name}: ${line}`);
  onProgress(step.why);
  const ticker = timers.setInterval(
    () => onProgress(`still working, ${Math.round(seconds())} s so far`),
    30_000,
  );
  try {
    await step.provide(onProgress);
  } finally {
    timers.clearInterval(ticker);
  }
  onProgress(`done in ${seconds()} s`);
}

/** @param {string[]} args @returns {{only?: string[], tests: boolean, mistake?: string}} */
function parse(args) {
  let values;
  try {
    const flag = /** @type {const} */ ({ type: "boolean" });
    ({ values } = parseArgs({
      args,
      options: { only: { type: "string" }, tests: flag, "full-pulumi": flag, "pinned-pulumi": flag },
    }));
  } catch (error) {
    const { message } = /** @type {Error} */ (error);
    return {
      tests: false,
      mistake: `${message}\nThe options are --only STEP,STEP, --tests, --full-pulumi and --pinned-pulumi.`,
    };
  }
  const { tests = false } = values;
  const only = values.only?.split(",");
  const unknown = only?.find((name) => !steps.some((step) => step.name === name));
  if (unknown === undefined) return { ...(only ? { only } : {}), tests };
  return { tests, mistake: `no step "${unknown}"; there are ${steps.map((step) => step.name).join(", ")}` };
}

main(process.argv.slice(2)).then(
  (code) => (process.exitCode = code),
  (error) => (process.exitCode = reportError(error)),
);

// @ts-check
// Provides the Pulumi CLI and its plugins. It prefers an existing installation, then a download through the
// npm package `pulumi`, and finally a build from Go modules.
"use strict";
const crypto = require("node:crypto");
const fs = require("node:fs");
const os = require("node:os");
const path = require("node:path");
const { root, cacheDir, ownPulumiHome, versions, oldestPulumi } = require("../../../core/launch/layout");
const { run } = require("../../../core/launch/run");
const { buildGoBinary, goBinaryPath, placeBinary } = require("../pulumi-builds/go-build");
const { binaries } = require("../pulumi-builds/binaries");
const { Precondition } = require("../../../core/launch/precondition");
const { readDecision, writeDecision } = require("../../../core/launch/chosen-tools");
const { errorLines, requireGo } = require("./download-failure");
const { providePlugins, ownPluginsPresent } = require("./plugins");

const downloadedRoot = (/** @type {string} */ version) => path.join(ownPulumiHome, "versions", version);
const downloadedPulumi = downloadedRoot(versions.pulumi);
const downloadedPulumiPresent = () => complete(downloadedPulumi);

/**
 * Returns whether the Pulumi CLI and its plugins are already installed and up to date.
 * @param {boolean} [full] true to reject our reduced build of the CLI, which lacks some commands
 */
function pulumiPresent(full = false) {
  const decision = readDecision();
  if (decision === undefined || decision.from !== provided()) return false;
  if (full && decision.pulumiRoot === builtRoot(binaries.pulumi)) return false;
  return decision.pulumiHome === null || ownPluginsPresent();
}

/**
 * Installs the Pulumi CLI and plugins if necessary, and records their location.
 * @param {(line: string) => void} onProgress
 * @param {object} [options]
 * @param {boolean} [options.full] if the CLI has to be built, include all commands
 * @param {boolean} [options.pinned] use an installed CLI only if it has the version that we test with
 */
async function providePulumi(onProgress, { full = false, pinned = false } = {}) {
  const pulumiRoot =
    (await suitablePulumi(onProgress, pinned)) ?? (await ownPulumi(onProgress, full, pinned));
  const pulumiHome = await providePlugins(pulumiRoot, onProgress);
  writeDecision({ pulumiRoot, pulumiHome, from: provided() });
}

/**
 * Returns a cache key for the required Pulumi versions and sources. When the key changes, the setup script selects
 * a Pulumi CLI again.
 */
const provided = () =>
  `${JSON.stringify(versions)}, ${oldestPulumi} or newer, ${path.basename(builtRoot(binaries.pulumi))}`;

/**
 * The wrapper script that is installed as Pulumi's Node.js language host. It adds an argument that stops the
 * real host from loading the TypeScript compiler.
 */
const hostScript = path.join(root, "packages/toolchain/pulumi-builds/language-nodejs/host.sh");

/** The cache folder for a built CLI and its language host. @param {import("../pulumi-builds/go-build").GoBinary} cli */
function builtRoot(cli) {
  const built = [cli, binaries.language].map(goBinaryPath);
  const parts = [...built, fs.readFileSync(hostScript, "utf8")].join("\n");
  return path.join(
    cacheDir,
    "go",
    `pulumi-root-${crypto.createHash("sha256").update(parts).digest("hex").slice(0, 16)}`,
  );
}

/**
 * @param {(line: string) => void} onProgress
 * @param {boolean} pinned
 * @returns {Promise<string | undefined>} the folder whose bin/ holds a CLI that is new enough and can run Node programs
 */
async function suitablePulumi(onProgress, pinned) {
  for (const folder of new Set([...(process.env.PATH ?? "").split(path.delimiter), ...fetchedByPulumi()])) {
    const candidate = path.join(folder, "pulumi");
    if (!path.isAbsolute(folder) || !fs.existsSync(candidate)) continue;
    const real = fs.realpathSync(candidate);
    const bin = path.dirname(real);
    if (bin === path.join(root, "bin")) continue;
    if (!fs.existsSync(path.join(bin, "pulumi-language-nodejs"))) {
      onProgress(`not using ${candidate}: there is no pulumi-language-nodejs next to it`);
      continue;
    }
    const { code, stdout } = await run([real, "version"], { env: { PULUMI_SKIP_UPDATE_CHECK: "true" } });
    const version = stdout.trim();
    if (code === 0 && (pinned ? version === `v${versions.pulumi}` : isSuitable(version))) {
      onProgress(`using Pulumi ${version} in ${bin}`);
      return rootOf(bin);
    }
    onProgress(`not using ${candidate}: ${code === 0 ? `it is ${version}` : "it does not run"}`);
  }
  return undefined;
}

/**
 * Returns a folder whose bin/ is the given one, because the Automation API looks for the CLI only there. GitHub's
 * pulumi/actions installs it in a folder such as `3.280.0/x64`, which gets a link in our cache.
 * @param {string} bin
 */
function rootOf(bin) {
  if (path.basename(bin) === "bin") return path.dirname(bin);
  const name = crypto.createHash("sha256").update(bin).digest("hex").slice(0, 16);
  const folder = path.join(cacheDir, "pulumi-links", name);
  fs.mkdirSync(folder, { recursive: true });
  const draft = path.join(folder, `bin.${process.pid}`);
  fs.rmSync(draft, { force: true });
  fs.symlinkSync(bin, draft);
  fs.renameSync(draft, path.join(folder, "bin"));
  return folder;
}

/** Lists the CLIs downloaded by the npm package `pulumi` or the Automation API, newest first. */
function fetchedByPulumi() {
  const folder = path.join(process.env.PULUMI_HOME || path.join(os.homedir(), ".pulumi"), "versions");
  const names = fs.existsSync(folder) ? fs.readdirSync(folder) : [];
  const byNumber = new Intl.Collator("en", { numeric: true });
  return names.sort((a, b) => byNumber.compare(b, a)).map((name) => path.join(folder, name, "bin"));
}

/**
 * Whether a CLI has the required major version and is at least the oldest supported release.
 * @param {string} version
 */
function isSuitable(version) {
  const numbers = (/** @type {string} */ text) => text.replace(/^v/, "").split(/[.-]/).map(Number);
  const [major, minor = NaN] = numbers(version);
  const [wantedMajor, oldestMinor = NaN] = numbers(oldestPulumi);
  return major === wantedMajor && minor >= oldestMinor;
}

/**
 * @param {(line: string) => void} onProgress
 * @param {boolean} full
 * @param {boolean} pinned
 * @returns {Promise<string>} the folder whose bin/ holds the CLI
 */
async function ownPulumi(onProgress, full, pinned) {
  // The reduced (slim) CLI can only be built on Linux, because its build excludes Linux-specific files by
  // name.
  const slim = !full && process.platform === "linux";
  const built = builtRoot(slim ? binaries.pulumi : binaries.fullPulumi);
  for (const folder of [downloadedPulumi, built]) if (complete(folder)) return folder;
  const why = pinned ? "" : ` (there is none yet of ${oldestPulumi} or newer)`;
  onProgress(`getting the Pulumi CLI ${versions.pulumi}${why}`);
  const hasCurl = (await run(["curl", "--version"])).code !== 127;
  const obstacle = hasCurl
    ? await fetchByNpm(versions.pulumi)
    : "Pulumi's installer needs curl, which is not on PATH";
  if (obstacle === undefined) return downloadedPulumi;
  await requireGo(obstacle, [
    hasCurl
      ? "https://www.pulumi.com/docs/iac/download-install/   # fix the download or install Pulumi, then run the set-up again"
      : "https://curl.se/download.html   # install curl, then run the set-up again",
  ]);
  if (!slim) {
    onProgress(`${obstacle}\nbuilding it from Go modules, about 4 minutes the first time`);
    return build(binaries.fullPulumi);
  }
  onProgress(`${obstacle}\nbuilding what we use of it from Go modules, about 2 minutes the first time`);
  try {
    return await build(binaries.pulumi);
  } catch (error) {
    if (error instanceof Precondition) throw error;
    onProgress(
      `${error instanceof Error ? error.message : error}\nbuilding all of it instead, about 4 minutes`,
    );
    return build(binaries.fullPulumi);
  }
}

/** Pulumi's official npm package, which can download any version of the CLI. */
const installer = "pulumi@3.265.0";

/** @param {string} version @returns {Promise<string | undefined>} the reason, if the download fails */
async function fetchByNpm(version) {
  const env = {
    PULUMI_HOME: ownPulumiHome,
    PULUMI_VERSION: version,
    PULUMI_SKIP_UPDATE_CHECK: "true",
    // The installer uses `fetch`, which otherwise ignores the proxy and the system's certificates.
    NODE_USE_ENV_PROXY: "1",
    NODE_USE_SYSTEM_CA: "1",
  };
  const command = ["npm", "exec", "--yes", `--package=${installer}`, "--", "pulumi", "version"];
  const ended = await run(command, { env, timeout: 600 });
  if (ended.code !== 0) return `npm's ${installer} cannot download the Pulumi CLI:\n${errorLines(ended)}`;
  const folder = downloadedRoot(version);
  return complete(folder) ? undefined : `npm's ${installer} did not put the Pulumi CLI into ${folder}`;
}

/** @param {import("../pulumi-builds/go-build").GoBinary} cli */
async function build(cli) {
  const folder = builtRoot(cli);
  placeBinary(await buildGoBinary(cli), path.join(folder, "bin"));
  await placeLanguageHost(folder);
  return folder;
}

/** Adds our build of the language host to a built CLI. @param {string} folder */
async function placeLanguageHost(folder) {
  placeBinary(await buildGoBinary(binaries.language), path.join(folder, "host"));
  fs.copyFileSync(hostScript, path.join(folder, "bin", "pulumi-language-nodejs"));
}

/** @param {string} folder */
const complete = (folder) =>
  ["pulumi", "pulumi-language-nodejs"].every((name) => fs.existsSync(path.join(folder, "bin", name)));

module.exports = {
  pulumiPresent,
  providePulumi,
  isSuitable,
  downloadedPulumi,
  downloadedPulumiPresent,
  downloadedRoot,
  fetchByNpm,
  placeLanguageHost,
  complete,
};

// @ts-check
"use strict";
const fs = require("node:fs");
const os = require("node:os");
const path = require("node:path");
const { cacheDir } = require("../../../core/launch/layout");
const { run, must } = require("../../../core/launch/run");
const { Precondition } = require("../../../core/launch/precondition");

const isRoot = () => process.getuid?.() === 0;

/** @returns {string | undefined} Debian's major version; undefined on other systems */
function debianVersion() {
  const release = fs.existsSync("/etc/os-release") ? fs.readFileSync("/etc/os-release", "utf8") : "";
  if (process.platform !== "linux" || !/^ID=debian$/m.test(release)) return undefined;
  return release.match(/^VERSION_ID="?(\d+)/m)?.[1] ?? "";
}

/** Whether the set-up installs packages itself, rather than printing the command. */
const canInstall = () => isRoot() && debianVersion() !== undefined;

let updated = false;
/**
 * The most recent package installation. Each installation waits for the previous one, because setup steps run in
 * parallel but only one apt-get can run at a time.
 * @type {Promise<unknown>}
 */
let earlier = Promise.resolve();

/**
 * Installs Debian packages, or throws with the commands for the user to run.
 * @param {string[]} packages
 * @param {string} what describes what is missing
 */
function install(packages, what) {
  const own = earlier.then(() => installNow(packages, what));
  earlier = own.catch(() => undefined);
  return own;
}

/** @param {string[]} packages @param {string} what */
async function installNow(packages, what) {
  if (!canInstall()) {
    throw new Precondition(`${what}. The set-up installs packages only on Debian and as root`, [
      "sudo apt-get update",
      `sudo apt-get install --no-install-recommends ${packages.join(" ")}   # or your system's equivalent`,
    ]);
  }
  const env = { DEBIAN_FRONTEND: "noninteractive" };
  if (!updated) await must(["apt-get", "update", "-qq"], { env, timeout: 300 });
  updated = true;
  await must(["apt-get", "install", "-y", "-qq", "--no-install-recommends", ...packages], {
    env,
    timeout: 900,
  });
}

/**
 * Builds and caches a tarball of a minimal Debian system, for the base image and the test hosts. Needs root.
 * @returns {Promise<string>} its path
 */
async function minimalSystem() {
  const archive = path.join(cacheDir, "debian-bookworm.tar");
  if (fs.existsSync(archive)) return archive;
  fs.mkdirSync(cacheDir, { recursive: true });
  const work = fs.mkdtempSync(path.join(os.tmpdir(), "mesos-matrix-base-"));
  const draft = `${archive}.${process.pid}`;
  try {
    const folder = path.join(work, "root");
    await bootstrap("bookworm", folder);
    await must(["tar", "-C", folder, "-cf", draft, "."], { timeout: 300 });
    fs.renameSync(draft, archive);
    return archive;
  } finally {
    for (const left of [work, draft]) fs.rmSync(left, { recursive: true, force: true });
  }
}

/** Installs a minimal Debian system into a folder. Needs root. @param {string} suite @param {string} folder */
async function bootstrap(suite, folder) {
  if ((await run(["debootstrap", "--version"])).code !== 0)
    await install(["debootstrap"], "debootstrap is not installed");
  await must(["debootstrap", "--variant=minbase", suite, folder], { timeout: 900 });
  fs.rmSync(path.join(folder, "var/cache/apt/archives"), { recursive: true, force: true });
}

module.exports = { bootstrap, canInstall, install, isRoot, debianVersion, minimalSystem };

// @ts-check
// The file systems of the hosts in test/lab: Debian with SSH, and a layer with Docker on top. Each is built
// once and cached.
"use strict";
const fs = require("node:fs");
const crypto = require("node:crypto");
const path = require("node:path");
const { cacheDir } = require("../../../core/launch/layout");
const { run, must } = require("../../../core/launch/run");
const debian = require("../set-up/debian");
const { Precondition } = require("../../../core/launch/precondition");

/**
 * The Debian packages for emulated test hosts. One list imitates a typical rented server, and the other adds Docker.
 * libatomic1 is for this machine's Node, which some tests run there.
 */
const packages = {
  system: ["openssh-server", "iproute2", "procps", "ca-certificates", "tcsh", "libatomic1"],
  docker: ["docker.io", "iptables"],
};

const name = crypto.createHash("sha256").update(JSON.stringify(packages)).digest("hex").slice(0, 12);
const folder = path.join(cacheDir, "lab", name);

/**
 * The apt suites that Google's Debian 12 image enables. The backports suite is included because it makes apt list
 * packages that cannot be installed.
 */
const cloudSources = [
  ...["bookworm", "bookworm-updates", "bookworm-backports"].map((suite) => `debian ${suite}`),
  "debian-security bookworm-security",
]
  .map((source) => `deb http://deb.debian.org/${source} main\n`)
  .join("");

/** The file system layers of an emulated test host, top layer first. */
const labBase = { docker: path.join(folder, "docker"), system: path.join(folder, "system") };

const labBasePresent = () => fs.existsSync(folder);

function requireRoot() {
  if (debian.isRoot() && process.platform === "linux") return;
  throw new Precondition("the lab needs root on Linux, because its machines are namespaces of this one", [
    `sudo npm run ${process.env.npm_lifecycle_event ?? "test"}`,
  ]);
}

/** @param {(line: string) => void} onProgress */
async function provideLabBase(onProgress) {
  requireRoot();
  fs.mkdirSync(path.dirname(folder), { recursive: true });
  const draft = fs.mkdtempSync(`${folder}-`);
  const system = path.join(draft, "system");
  try {
    onProgress("Debian with ssh, and Docker on top of it");
    fs.mkdirSync(system);
    await must(["tar", "-C", system, "--numeric-owner", "-xf", await debian.minimalSystem()], {
      timeout: 300,
    });
    await installInto(system, packages.system);
    await inLayer(path.join(draft, "docker"), system, (merged) => installInto(merged, packages.docker));
    fs.chmodSync(draft, 0o755);
    fs.renameSync(draft, folder);
  } catch (error) {
    // Ignore the error if a concurrent setup run has already built the same layers.
    if (!labBasePresent()) throw error;
  } finally {
    fs.rmSync(draft, { recursive: true, force: true });
  }
}

/**
 * Creates a layer of an overlay file system.
 * @param {string} upper the layer's folder
 * @param {string} lower the layers below it
 * @param {(merged: string) => Promise<void>} change
 */
async function inLayer(upper, lower, change) {
  const work = `${upper}-work`;
  const merged = `${upper}-merged`;
  for (const part of [upper, work, merged]) fs.mkdirSync(part);
  await must([
    "mount",
    "-t",
    "overlay",
    "overlay",
    "-o",
    `lowerdir=${lower},upperdir=${upper},workdir=${work}`,
    merged,
  ]);
  try {
    await change(merged);
  } finally {
    await must(["umount", merged]);
    for (const part of [work, merged]) fs.rmSync(part, { recursive: true });
  }
}

/**
 * Runs apt-get inside a root file system, once for each list of arguments.
 * @param {string} system
 * @param {string[][]} commands
 */
async function aptIn(system, commands) {
  const settings = "/tmp/apt.conf";
  fs.writeFileSync(path.join(system, settings), await mirrorSettings(), { mode: 0o600 });
  const env = { DEBIAN_FRONTEND: "noninteractive", APT_CONFIG: settings };
  for (const args of commands) await must(["chroot", system, "apt-get", ...args], { env, timeout: 900 });
  fs.rmSync(path.join(system, settings));
}

/**
 * Installs packages into a root file system. No services start, because it has no running init.
 * @param {string} system
 * @param {string[]} names
 */
async function installInto(system, names) {
  // Tell dpkg not to sync to disk, because a partly built file system is discarded anyway.
  const unsynced = ["-o", "Dpkg::Options::=--force-unsafe-io"];
  await aptIn(system, [
    ["update", "-qq"],
    ["install", "-y", "-qq", "--no-install-recommends", ...unsynced, ...names],
    ["clean"],
  ]);
  // Remove the SSH host keys, so that every host generates its own.
  const ssh = path.join(system, "etc", "ssh");
  for (const file of fs.readdirSync(ssh)) if (file.startsWith("ssh_host_")) fs.rmSync(path.join(ssh, file));
}

/** Returns this machine's apt settings for using a proxy and for accepting an outdated mirror. */
async function mirrorSettings() {
  const keys = ["http::Proxy", "Check-Valid-Until", "Check-Date"].map((key) => `Acquire::${key}`);
  return (await run(["apt-config", "dump", ...keys])).stdout;
}

module.exports = {
  labBase,
  cloudSources,
  aptIn,
  inLayer,
  labBasePresent,
  provideLabBase,
  installInto,
  requireRoot,
  serverPackages: packages.system,
};

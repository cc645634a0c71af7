// @ts-check
// Builds the file system for a modern lab host: a recent Debian with Docker, buildx and containerd's image store.
"use strict";
const crypto = require("node:crypto");
const fs = require("node:fs");
const path = require("node:path");
const { cacheDir } = require("../../../core/launch/layout");
const { must } = require("../../../core/launch/run");
const debian = require("../set-up/debian");
const { installInto, requireRoot, serverPackages } = require("./lab-base");

/** @typedef {"stable" | "testing" | "podman"} Release */

const docker = ["docker.io", "docker-cli", "docker-buildx", "iptables"];
// Install buildx too, so that the tests show that builds on Podman bypass it.
const podman = [
  ...["podman", "crun", "netavark", "aardvark-dns", "nftables", "passt", "uidmap"],
  ...["docker-cli", "docker-buildx"],
];
const week = 7 * 24 * 3600 * 1000;

/**
 * The Debian suite and packages for each variant of the host. `npm test` uses Debian stable, because Debian
 * testing changes daily and is sometimes broken.
 * @type {Record<Release, {suite: string, packages: string[], npm?: string, week?: number}>}
 */
const recipes = {
  stable: { suite: "trixie", packages: [...serverPackages, ...docker] },
  testing: {
    suite: "testing",
    packages: [...serverPackages, ...docker, "git", "gpg", "gpg-agent", "tinyproxy-bin"],
    npm: "npm@latest",
    // The week number is part of the cache key, so that the cached copy is at most a week old.
    week: Math.floor(Date.now() / week),
  },
  podman: { suite: "testing", packages: [...serverPackages, ...podman], week: Math.floor(Date.now() / week) },
};

const home = path.join(cacheDir, "lab");

/** @param {Release} release */
function currentSystem(release) {
  const hash = crypto.createHash("sha256").update(JSON.stringify(recipes[release])).digest("hex");
  return path.join(home, `${release}-${hash.slice(0, 12)}`);
}

/** @param {Release} release */
const currentSystemPresent = (release) => fs.existsSync(currentSystem(release));

/** @param {Release} release @param {(line: string) => void} onProgress */
async function provideCurrentSystem(release, onProgress) {
  requireRoot();
  const { suite, packages, npm } = recipes[release];
  const folder = currentSystem(release);
  fs.mkdirSync(home, { recursive: true });
  const draft = fs.mkdtempSync(path.join(home, "draft-"));
  try {
    onProgress(`Debian ${suite} with ${release === "podman" ? "Podman" : "Docker"} and buildx`);
    fs.chmodSync(draft, 0o755);
    await debian.bootstrap(suite, draft);
    await installInto(draft, packages);
    if (npm !== undefined) {
      // Debian's own Node may be too old.
      fs.copyFileSync(process.execPath, path.join(draft, "usr/local/bin/node"));
      await must(["npm", "install", "--global", "--prefix", path.join(draft, "usr/local"), npm], {
        timeout: 300,
      });
    }
    const settings = { features: { "containerd-snapshotter": true } };
    fs.mkdirSync(path.join(draft, "etc/docker"), { recursive: true });
    fs.writeFileSync(path.join(draft, "etc/docker/daemon.json"), JSON.stringify(settings));
    fs.renameSync(draft, folder);
  } catch (error) {
    // Ignore the error if a concurrent setup run has already built the same file system.
    if (!currentSystemPresent(release)) throw error;
  } finally {
    fs.rmSync(draft, { recursive: true, force: true });
  }
  for (const name of fs.readdirSync(home)) {
    const outdated = name.startsWith(`${release}-`) && name !== path.basename(folder);
    if (outdated) fs.rmSync(path.join(home, name), { recursive: true, force: true });
  }
}

module.exports = { currentSystem, currentSystemPresent, provideCurrentSystem };

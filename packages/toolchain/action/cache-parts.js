// @ts-check
// The two kinds of part in a CI job's cache.
"use strict";
const fs = require("node:fs");
const path = require("node:path");
const { must } = require("../../../core/launch/run");
const { baseImage } = require("../set-up/base-image");

/** @typedef {import("./cache-archives").Part} Part */

const slow = { timeout: 900 };

/**
 * @param {string} name @param {string} folder
 * @param {() => boolean} isComplete whether the folder is worth saving
 * @returns {Part}
 */
function folderPart(name, folder, isComplete) {
  return {
    name,
    contents: async () => (fs.existsSync(folder) && isComplete() ? [path.basename(folder)] : []),
    pack: (archive) => must(["tar", "-c", "-f", archive, "-C", folder, "."], slow),
    exists: async () => fs.existsSync(folder),
    unpack: async (archive) => {
      // Half a folder could pass for a whole one, so it gets its name last.
      const draft = `${folder}.${process.pid}`;
      fs.mkdirSync(draft, { recursive: true });
      try {
        await must(["tar", "-x", "--no-same-owner", "-f", archive, "-C", draft], slow);
        fs.renameSync(draft, folder);
      } finally {
        fs.rmSync(draft, { recursive: true, force: true });
      }
    },
  };
}

/**
 * The images that are made only from our files and public ones. Any other may hold secrets, because it has the user's
 * files, script or addresses, or may be built on the user's image.
 */
const publicImages = [
  ...[
    "apache",
    "apache-compiler",
    "apache-programs",
    "conda-client",
    "docker-proxy",
    "drill",
    "leader",
    "node",
  ],
  ...[
    "load-balancer",
    "mesos-dns",
    "openjdk",
    "preload",
    "recorder",
    "relay",
    "resolver",
    "simulator",
    "skopeo",
    "task",
    "zookeeper",
  ],
];

/**
 * Whether an image may be cached. One whose tag is a hash of its inputs cannot go stale, and the base image is part of
 * those inputs.
 * @param {string} image
 */
function isCacheable(image) {
  const [, name = ""] = /^mesos-matrix\/([\w.-]+):(?:.*-)?[0-9a-f]{12}$/.exec(image) ?? [];
  return image === baseImage || publicImages.includes(name);
}

/** Lists the engine's images that may be cached. */
async function cacheableImages() {
  const { stdout } = await must(["docker", "image", "ls", "--format", "{{.Repository}}:{{.Tag}}"]);
  return [...new Set(stdout.split("\n").filter(isCacheable))].sort();
}

/** @param {(image: string) => boolean} isOfJob whether the job has built or restored an image @returns {Part} */
function imagesPart(isOfJob) {
  return {
    name: "images",
    contents: async () => (await cacheableImages()).filter(isOfJob),
    pack: (archive, images) => must(["docker", "save", "--output", archive, ...images], slow),
    // Loading would move the name of the base image, and so outdate everything that the engine has built on it.
    exists: async (images) => (await cacheableImages()).some((image) => images.includes(image)),
    unpack: (archive) => must(["docker", "load", "--quiet", "--input", archive], slow),
  };
}

module.exports = { folderPart, imagesPart, cacheableImages, isCacheable };

// @ts-check
// Carries the set-up and the built images from one CI job to the next. Runs before `npm ci`.
// Usage: node packages/toolchain/cache.js restore FOLDER   before the set-up
//        node packages/toolchain/cache.js save FOLDER      after the run
// A job does not need its cache, so the exit code is 0 unless the arguments are wrong.
"use strict";
require("../../core/launch/require-node");
const fs = require("node:fs");
const path = require("node:path");
const { isBuilt, markBuilt } = require("../../core/launch/build");
const { root, ownPulumiHome } = require("../../core/launch/layout");
const { packagesPresent } = require("../../core/launch/packages");
const { restorePart, savePart } = require("./action/cache-archives");
const { currentKey } = require("./action/cache-key");
const { cacheableImages, folderPart, imagesPart } = require("./action/cache-parts");
const { ownPluginsPresent } = require("./set-up/plugins");
const { downloadedPulumi, downloadedPulumiPresent } = require("./set-up/pulumi");

/** @typedef {import("./action/cache-archives").Part} Part */

/** @param {string[]} args @returns {Promise<number>} exit code */
async function main([action, given, ...rest]) {
  if ((action !== "restore" && action !== "save") || !given || rest.length > 0) {
    console.error("usage: node cache.js restore|save FOLDER");
    return 2;
  }
  const folder = path.resolve(given);
  await (action === "restore" ? restore(folder) : save(folder)).catch((error) =>
    info(`not ${action}d: ${messageOf(error)}`),
  );
  return 0;
}

/** @param {string} folder */
async function restore(folder) {
  const key = currentKey();
  fs.mkdirSync(folder, { recursive: true });
  // Without an engine, the other parts are still of use.
  const earlier = await cacheableImages().catch(() => []);
  fs.writeFileSync(earlierImagesFile(folder), JSON.stringify(earlier));
  await forEachPart(earlier, (part) => restorePart(folder, key, part));
}

/** @param {string} folder */
async function save(folder) {
  if (!fs.existsSync(earlierImagesFile(folder)))
    throw new Error(
      `this job has not restored ${folder}\nrun cache.js restore before the set-up, even if it is empty`,
    );
  const key = currentKey();
  const earlier = JSON.parse(fs.readFileSync(earlierImagesFile(folder), "utf8"));
  await forEachPart(earlier, (part) => savePart(folder, key, part));
}

/** Lists the images that the engine had before the job. A runner that keeps them needs no copy. @param {string} folder */
function earlierImagesFile(folder) {
  return path.join(folder, "earlier-images.json");
}

/** @param {string[]} earlierImages @param {(part: Part) => Promise<string>} work */
async function forEachPart(earlierImages, work) {
  const dist = folderPart("compiled", path.join(root, "dist"), isBuilt);
  /** @type {Part[]} */
  const parts = [
    folderPart("packages", path.join(root, "node_modules"), packagesPresent),
    // The key shows that the sources are the same, although a new clone has other modification times.
    { ...dist, unpack: (archive, contents) => dist.unpack(archive, contents).then(() => markBuilt()) },
    folderPart("pulumi", downloadedPulumi, downloadedPulumiPresent),
    folderPart("plugins", path.join(ownPulumiHome, "plugins"), ownPluginsPresent),
    imagesPart((image) => !earlierImages.includes(image)),
  ];
  const report = async (/** @type {Part} */ part) =>
    info(`${part.name}: ${await work(part).catch((error) => `skipped: ${messageOf(error)}`)}`);
  await Promise.all(parts.map(report));
}

/** @param {unknown} error */
function messageOf(error) {
  return error instanceof Error ? error.message : String(error);
}

/** @param {string} line */
function info(line) {
  console.error(`cache: ${line}`);
}

void main(process.argv.slice(2)).then((code) => (process.exitCode = code));

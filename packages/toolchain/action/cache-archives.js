// @ts-check
// Keeps parts of a CI job's set-up as archives in a folder that the CI caches. Each has a label with its checksum.
"use strict";
const crypto = require("node:crypto");
const fs = require("node:fs");
const path = require("node:path");

/**
 * @typedef {object} Part
 * @property {string} name
 * @property {() => Promise<string[]>} contents what there is to save
 * @property {(archive: string, contents: string[]) => Promise<unknown>} pack
 * @property {(contents: string[]) => Promise<boolean>} exists whether unpacking would replace anything
 * @property {(archive: string, contents: string[]) => Promise<unknown>} unpack
 */

/** @typedef {{key: string, contents: string[], sha256: string}} Label */

/**
 * Unpacks a part's archive if it was saved under this key and is intact, and deletes it if it is not.
 * @param {string} folder @param {string} key @param {Part} part
 * @returns {Promise<string>} what happened
 */
async function restorePart(folder, key, part) {
  const files = filesOf(folder, part);
  if (!Object.values(files).some((file) => fs.existsSync(file))) return "not in the cache";
  const label = readLabel(files.label);
  const discard = (/** @type {string} */ why) => {
    for (const file of Object.values(files)) fs.rmSync(file, { force: true });
    return `not used, because ${why}`;
  };
  if (label === undefined) return discard("it is damaged");
  if (label.key !== key) return discard(`it is for ${label.key}`);
  if (await part.exists(label.contents)) return "already there";
  if ((await checksum(files.archive, label.contents).catch(() => "")) !== label.sha256)
    return discard("it is damaged");
  await part.unpack(files.archive, label.contents);
  return "restored";
}

/**
 * Writes a part's archive, unless the folder has it already.
 * @param {string} folder @param {string} key @param {Part} part
 * @returns {Promise<string>} what happened
 */
async function savePart(folder, key, part) {
  const files = filesOf(folder, part);
  const contents = await part.contents();
  if (contents.length === 0) return "nothing to save";
  const before = readLabel(files.label);
  if (before?.key === key && before.contents.join() === contents.join()) return "unchanged";
  // The label comes last, so an interruption leaves an archive that counts as damaged.
  for (const file of Object.values(files)) fs.rmSync(file, { force: true });
  await part.pack(files.archive, contents);
  const sha256 = await checksum(files.archive, contents);
  fs.writeFileSync(files.label, JSON.stringify({ key, contents, sha256 }));
  return "saved";
}

/** Lists the contents of all parts in a folder. @param {string} folder */
function savedContents(folder) {
  return (fs.existsSync(folder) ? fs.readdirSync(folder) : [])
    .filter((name) => name.endsWith(".json"))
    .flatMap((name) => readLabel(path.join(folder, name))?.contents ?? [])
    .sort();
}

/** @param {string} folder @param {Part} part */
function filesOf(folder, { name }) {
  return { label: path.join(folder, `${name}.json`), archive: path.join(folder, `${name}.tar`) };
}

/** @param {string} file @returns {Label | undefined} */
function readLabel(file) {
  try {
    const { key, contents, sha256 } = JSON.parse(fs.readFileSync(file, "utf8"));
    const isWhole =
      Array.isArray(contents) && [key, sha256, ...contents].every((one) => typeof one === "string");
    return isWhole ? { key, contents, sha256 } : undefined;
  } catch {
    return undefined;
  }
}

/** @param {string} archive @param {string[]} contents */
async function checksum(archive, contents) {
  const hash = crypto.createHash("sha256").update(JSON.stringify(contents));
  for await (const chunk of fs.createReadStream(archive, { highWaterMark: 2 ** 20 })) hash.update(chunk);
  return hash.digest("hex");
}

module.exports = { restorePart, savePart, savedContents };

// @ts-check
"use strict";
const crypto = require("node:crypto");
const fs = require("node:fs");
const path = require("node:path");
const { root } = require("../../../core/launch/layout");

const generated = [".git", ".mesos-matrix", "dist", "node_modules"];

/**
 * Identifies everything that the parts of a cache are made from. It hashes the files, because GitHub delivers an action
 * without its git history, and the action's ref may be a branch.
 */
function currentKey() {
  const hash = crypto.createHash("sha256");
  for (const file of sourceFiles("").sort()) {
    const content = fs.readFileSync(path.join(root, file));
    hash.update(`${file}\0${content.length}\0`).update(content);
  }
  return `sources ${hash.digest("hex").slice(0, 20)} on ${process.platform}-${process.arch}`;
}

/** @param {string} folder relative to the root @returns {string[]} */
function sourceFiles(folder) {
  return fs
    .readdirSync(path.join(root, folder), { withFileTypes: true })
    .filter(({ name }) => !generated.includes(name) && !name.endsWith(".generated.ts"))
    .flatMap((entry) => {
      const file = path.join(folder, entry.name);
      if (entry.isDirectory()) return sourceFiles(file);
      return entry.isFile() ? [file] : [];
    });
}

module.exports = { currentKey };

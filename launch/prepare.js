// @ts-check
// npm runs this before it packs this repository, as it does for an installation from git.
"use strict";
const fs = require("node:fs");
const path = require("node:path");
const { ensureBuilt } = require("./build");
const { root } = require("./layout");

/**
 * Puts the pinned Node into the package. As a dependency, it would be linked into the user's node_modules/.bin, and
 * would run all of their scripts.
 */
function includeNode() {
  const name = `node-linux-${process.arch}`;
  const from = path.join(root, "node_modules", name);
  if (!fs.existsSync(from)) return;
  for (const file of ["bin/node", "package.json", "LICENSE"]) {
    const to = path.join(root, "dist", name, file);
    fs.mkdirSync(path.dirname(to), { recursive: true });
    // A program that is running can be replaced, but not overwritten.
    fs.rmSync(to, { force: true });
    fs.copyFileSync(path.join(from, file), to);
  }
}

ensureBuilt();
includeNode();

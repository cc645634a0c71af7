// @ts-check
// npm runs this before it packs this repository, as it does for an installation from git.
"use strict";
require("./require-node");
const { CompileError, ensureBuilt } = require("./build");

try {
  ensureBuilt();
} catch (error) {
  if (!(error instanceof CompileError)) throw error;
  console.error(error.message);
  process.exitCode = 1;
}

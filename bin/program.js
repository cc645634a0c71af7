// @ts-check
// Pulumi's entry point (`main` in Pulumi.yaml). Recompiles if needed, and runs index.ts.
"use strict";
require("../core/launch/require-node");
const path = require("node:path");
require("../core/launch/patches");
const { ensureBuilt, CompileError } = require("../core/launch/build");

// Pulumi runs this program in bin/, but the stack configs are in the parent folder.
process.chdir(path.join(__dirname, ".."));
try {
  ensureBuilt();
} catch (error) {
  if (!(error instanceof CompileError)) throw error;
  // Use a RunError, because Pulumi prints its message without a stack trace.
  const { RunError } = require("@pulumi/pulumi");
  throw new RunError(error.message);
}
module.exports = require(path.join(__dirname, "..", "dist", "index.js"));

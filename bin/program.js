// @ts-check
// Pulumi's entry point (`main` in Pulumi.yaml). Recompiles if needed, and runs index.ts.
"use strict";
const path = require("node:path");
require("../core/launch/patches");
const { ensureBuilt, CompileError } = require("../core/launch/build");
const { nodeProblem } = require("../core/launch/node-version");

const problem = nodeProblem(process.versions.node, "use bin/pulumi, or put a newer node first on PATH");
if (problem !== undefined) throw new Error(problem);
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

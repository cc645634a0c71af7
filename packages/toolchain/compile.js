// @ts-check
// Compiles the product and the tests. On failure, prints the errors to stderr and exits with 1.
"use strict";
const { buildTests, CompileError } = require("../../core/launch/build");

try {
  buildTests();
} catch (error) {
  if (!(error instanceof CompileError)) throw error;
  console.error(error.message);
  process.exitCode = 1;
}

// @ts-check
// Launches a program from dist/, after compiling any changes and setting up the environment.
"use strict";
const path = require("node:path");
const { enableCompileCache } = require("node:module");
const { ensureBuilt, CompileError } = require("./build");
const { applyEnvironment, toolchainEnvironment } = require("./environment");
const { nodeProblem } = require("./node-version");

/** Commands that do not need Pulumi, and so work before the setup script has run. */
const withoutPulumi = ["check", "doctor", "explain", "help", "init", "plan", "schema", "versions"];
const infoFlags = ["-h", "--help", "-V", "--version"];

/**
 * Whether a command needs Pulumi. Arguments after `--` belong to the user's command, and are ignored.
 * @param {string[]} args
 */
function needsPulumi(args) {
  const own = args.includes("--") ? args.slice(0, args.indexOf("--")) : args;
  return !withoutPulumi.includes(own[0] ?? "help") && !own.some((word) => infoFlags.includes(word));
}

/** @param {string} entry path below dist/ */
function launch(entry) {
  const problem = nodeProblem(
    process.versions.node,
    "run node packages/toolchain/setup.js, or put a newer node first on PATH",
  );
  if (problem !== undefined) {
    console.error(problem);
    process.exitCode = 3;
    return;
  }
  const prepared = toolchainEnvironment();
  if (prepared === undefined && needsPulumi(process.argv.slice(2))) {
    const setup = path.relative(".", path.join(__dirname, "..", "packages", "toolchain", "setup.js"));
    console.error(`The Pulumi CLI and plugins are not set up. Run: node ${setup}`);
    process.exitCode = 3;
    return;
  }
  applyEnvironment(prepared ?? {});
  enableCompileCache(process.env.NODE_COMPILE_CACHE);
  try {
    ensureBuilt(undefined, () => {
      if (process.stderr.isTTY)
        console.error("compiling mesos-matrix, once after each change of its sources");
    });
  } catch (error) {
    if (!(error instanceof CompileError)) throw error;
    console.error(error.message);
    process.exitCode = 1;
    return;
  }
  require(path.join(__dirname, "..", "dist", entry));
}

module.exports = { launch, needsPulumi };

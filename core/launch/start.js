// @ts-check
// Launches a program from dist/, after compiling any changes and setting up the environment.
"use strict";
const fs = require("node:fs");
const path = require("node:path");
const { enableCompileCache } = require("node:module");
const { ensureBuilt, CompileError } = require("./build");
const { markedAsOurs, toolchainEnvironment } = require("./environment");

/** Commands that do not need Pulumi, and so work before the setup script has run. */
const withoutPulumi = [
  "check",
  "doctor",
  "explain",
  "help",
  "init",
  "merge",
  "plan",
  "report",
  "schema",
  "versions",
];
const infoFlags = ["-h", "--help", "-V", "--version"];

/**
 * Whether a command needs Pulumi. Arguments after `--` belong to the user's command, and are ignored.
 * @param {string[]} args
 */
function needsPulumi(args) {
  const own = args.includes("--") ? args.slice(0, args.indexOf("--")) : args;
  if (own.some((word) => infoFlags.includes(word))) return false;
  if (own.find((word) => !word.startsWith("-")) === "preview") return previewsDeployed(own);
  return !withoutPulumi.includes(own[0] ?? "help");
}

/**
 * Whether `preview` compares with the deployed cluster, which is the default for anything but a matrix.
 * @param {string[]} args
 */
function previewsDeployed(args) {
  const split = args.flatMap((word) => (word.startsWith("--against=") ? word.split(/=(.*)/s, 2) : [word]));
  const at = split.lastIndexOf("--against");
  return at < 0 ? !args.some(isMatrixFile) : split[at + 1] === "deployed";
}

/** @param {string} file */
function isMatrixFile(file) {
  try {
    return (
      fs.statSync(file).isFile() && /\bkind["']?\s*:\s*["']?Matrix\b/.test(fs.readFileSync(file, "utf8"))
    );
  } catch {
    return false;
  }
}

/** @param {string} entry path below dist/ */
function launch(entry) {
  const prepared = toolchainEnvironment();
  if (prepared === undefined && needsPulumi(process.argv.slice(2))) {
    const setup = path.relative(".", path.join(__dirname, "..", "..", "packages", "toolchain", "setup.js"));
    console.error(`The Pulumi CLI and plugins are not set up. Run: node ${setup}`);
    process.exitCode = 3;
    return;
  }
  Object.assign(process.env, markedAsOurs(prepared ?? {}));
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
  require(path.join(__dirname, "..", "..", "dist", entry));
}

module.exports = { launch, needsPulumi };

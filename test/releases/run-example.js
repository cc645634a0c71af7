// @ts-check
"use strict";
const path = require("node:path");
const { spawnSync } = require("node:child_process");
const { root, nodeBinary } = require("../../launch/layout");

const folder = path.join(root, "examples", "frameworks");

/**
 * The command that must be run before each example, if any. It is taken from the header of the example's
 * matrix file.
 * @type {Record<string, string[]>}
 */
const preparations = {
  spark: ["./install.sh"],
  "mesos-framework": ["npm", "ci"],
  toil: ["mkdir", "-p", "/tmp/toil-jobs"],
};

/**
 * @typedef {{claims: {id: string, outcome: string}[]}} Drill
 * @typedef {{coordinates: {mesos: string, drill?: string}, verdict: string, reason?: string, drill?: Drill}} Cell
 */

/**
 * Runs a matrix file of a framework in examples/frameworks, in that framework's folder.
 * @param {string} name @param {string} file @param {string[]} flags @returns {Cell[]}
 */
function runExample(name, file, flags) {
  const cwd = path.join(folder, name);
  const env = { ...process.env, PATH: `${path.dirname(nodeBinary())}${path.delimiter}${process.env.PATH}` };
  /** @type {import("node:child_process").SpawnSyncOptionsWithStringEncoding} */
  const options = { cwd, env, encoding: "utf8", stdio: ["ignore", "pipe", "inherit"], maxBuffer: 2 ** 26 };
  const [program, ...words] = preparations[name] ?? ["true"];
  spawnSync(String(program), words, options);
  const { stdout } = spawnSync(
    path.join(root, "bin", "mesos-matrix"),
    ["run", file, "--json", ...flags],
    options,
  );
  return stdout.trim() === "" ? [] : JSON.parse(stdout).cells;
}

/** Prints a row of a Markdown table. @param {string[]} words */
function line(...words) {
  console.log(`| ${words.join(" | ")} |`);
}

module.exports = { folder, line, runExample };

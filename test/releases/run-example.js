// @ts-check
"use strict";
const path = require("node:path");
const { spawnSync } = require("node:child_process");
const { root, nodeBinary } = require("../../launch/layout");
const { countsLine } = require("../../packages/toolchain/test-counts");
const { toilPrograms } = require("../../packages/toolchain/toil");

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
 * @typedef {{name: string, coordinates: {mesos: string, drill?: string, when?: string}, verdict: string, reason?: string, drill?: Drill}} Cell
 */

/**
 * Runs a matrix file of a framework in examples/frameworks, in that framework's folder.
 * @param {string} name @param {string} file @param {string[]} flags @returns {Cell[]}
 */
function runExample(name, file, flags) {
  const cwd = path.join(folder, name);
  const folders = [path.dirname(nodeBinary()), process.env.PATH, toilPrograms];
  const env = { ...process.env, PATH: folders.join(path.delimiter) };
  /** @type {import("node:child_process").SpawnSyncOptionsWithStringEncoding} */
  const options = { cwd, env, encoding: "utf8", stdio: ["ignore", "pipe", "inherit"], maxBuffer: 2 ** 26 };
  const [program, ...words] = preparations[name] ?? ["true"];
  spawnSync(String(program), words, options);
  const { stdout } = spawnSync(
    path.join(root, "bin", "mesos-matrix"),
    ["run", file, "--json", ...flags],
    options,
  );
  /** @type {(Cell & {untested?: true, unverified?: true})[]} */
  const cells = stdout.trim() === "" ? [] : JSON.parse(stdout).cells;
  // A pass without evidence must not count as one here.
  return cells.map((cell) => (cell.untested || cell.unverified ? { ...cell, verdict: "untested" } : cell));
}

/** Prints a row of a Markdown table. @param {string[]} words */
function line(...words) {
  console.log(`| ${words.join(" | ")} |`);
}

/**
 * Prints the totals for the test runner, and sets the exit code.
 * @param {number} checked @param {string[]} problems at most one for each thing that was checked
 */
function conclude(checked, problems) {
  for (const text of problems) console.error(`unexpected: ${text}`);
  console.log(`\n${countsLine({ passed: checked - problems.length, failed: problems.length })}`);
  process.exitCode = checked > 0 && problems.length === 0 ? 0 : 1;
}

/**
 * Concludes with one check for each cell. A framework whose run gave no cells counts as one failure.
 * @param {{name: string, cells: Cell[]}[]} found @param {(name: string, cell: Cell) => boolean} isExpected
 */
function concludeCells(found, isExpected) {
  const problems = found.flatMap(({ name, cells }) =>
    cells.length === 0
      ? [`${name} gave no result`]
      : cells
          .filter((cell) => !isExpected(name, cell))
          .map((cell) => `${name}, ${cell.name}: ${cell.verdict}`),
  );
  conclude(
    found.reduce((sum, { cells }) => sum + Math.max(cells.length, 1), 0),
    problems,
  );
}

module.exports = { folder, line, runExample, conclude, concludeCells };

// @ts-check
// Runs every scenario on every release of `image: apache`, and prints a table of the results.
// Usage: node test/soak/releases/table.js [--only mesos=1.11.0 ...]; arguments are passed to `mesos-matrix run`
"use strict";
const fs = require("node:fs");
const path = require("node:path");
const { spawnSync } = require("node:child_process");
const { root } = require("../../../core/launch/layout");
const { buildTests } = require("../../../core/launch/build");

/** @typedef {{name: string, why?: string}} Scene `why` is set if it failed */

/** @param {string} folder the output folder of a matrix cell @returns {Scene[]} */
function scenesOf(folder) {
  const file = path.join(folder, "scenes.json");
  return fs.existsSync(file) ? JSON.parse(fs.readFileSync(file, "utf8")) : [];
}

/** @param {string[]} args @returns {number} */
function main(args) {
  buildTests();
  const matrix = path.join("test/soak/releases/matrix.yaml");
  const command = [path.join(root, "bin", "mesos-matrix"), "run", matrix, "--json", ...args];
  const { status, stdout } = spawnSync(/** @type {string} */ (command[0]), command.slice(1), {
    cwd: root,
    encoding: "utf8",
    stdio: ["ignore", "pipe", "inherit"],
  });
  if (stdout.trim() === "") return status ?? 1;
  /** @type {{out: string, cells: {coordinates: Record<string, string>, name: string, verdict: string}[]}} */
  const report = JSON.parse(stdout);
  const rows = report.cells.map((cell) => ({ cell, scenes: scenesOf(path.join(report.out, cell.name)) }));
  const columns = [...new Set(rows.flatMap(({ scenes }) => scenes.map(({ name }) => name)))];
  const line = (/** @type {string[]} */ words) => console.log(`| ${words.join(" | ")} |`);
  line(["release", ...columns]);
  line(["release", ...columns].map(() => "---"));
  for (const { cell, scenes } of rows) {
    const found = columns.map((column) => {
      const scene = scenes.find(({ name }) => name === column);
      return scene === undefined ? cell.verdict : scene.why === undefined ? "✓" : "✗";
    });
    line([String(cell.coordinates.mesos), ...found]);
  }
  return status ?? 1;
}

process.exitCode = main(process.argv.slice(2));

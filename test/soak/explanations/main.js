// @ts-check
// Runs tests whose cause of failure is known, and checks that a version is blamed only when it is at fault, and then
// for the right difference.
// Usage: node test/soak/explanations/main.js [--out DIR] [SCENARIO...]
"use strict";
const fs = require("node:fs");
const os = require("node:os");
const path = require("node:path");
const { spawnSync } = require("node:child_process");
const { parseArgs } = require("node:util");
const { root } = require("../../../core/launch/layout");
const { scenarios } = require("./scenarios");

/** @typedef {import("./scenarios").Scenario} Scenario */
/** @typedef {{text: string, tie?: unknown, case?: string, confirmed?: boolean}} Finding */
/**
 * @typedef {object} Cell
 * @property {Record<string, string>} coordinates
 * @property {string} verdict
 * @property {string} [cluster]
 * @property {{outcome: string, findings: Finding[]}} [difference]
 */

/** @param {string[]} args @param {Record<string, string>} [env] */
const mesosMatrix = (args, env) =>
  spawnSync(path.join(root, "bin", "mesos-matrix"), args, {
    cwd: __dirname,
    env: { ...process.env, ...env },
    encoding: "utf8",
    maxBuffer: 2 ** 26,
  });

/**
 * Only a suite may have `test.junit`, because a cell in which it matches no file fails as unverified.
 * @param {Scenario} scenario
 */
function matrixFor({ cases }) {
  if (cases === undefined) return "matrix.yaml";
  const matrix = fs.readFileSync(path.join(__dirname, "matrix.yaml"), "utf8");
  const copy = path.join("target", "matrix.yaml");
  fs.writeFileSync(path.join(__dirname, copy), matrix.replace(/^test:$/m, "$&\n  junit: junit.xml"));
  return copy;
}

/** @param {string} name @param {Scenario} scenario @param {string} out @param {string} scratch @returns {Cell[]} */
function run(name, scenario, out, scratch) {
  const { stdout, stderr } = mesosMatrix(
    ["run", matrixFor(scenario), "--reuse", "--retry", "1", "--json", "--out", path.join(out, name)],
    {
      SCENARIO: name,
      SCENARIO_FAILS_ON: scenario.failsOn,
      SCENARIO_SCRATCH: fs.mkdtempSync(path.join(scratch, "scenario-")),
    },
  );
  const cells = stdout.trim() === "" ? undefined : JSON.parse(stdout).cells;
  if (cells === undefined) console.error(stderr);
  return cells ?? [];
}

/** @param {Finding} finding */
const quote = (finding) =>
  `${finding.case === undefined ? "" : `${finding.case}: `}${finding.text}${finding.confirmed ? " (confirmed)" : ""}`;

/** @param {Scenario} scenario @param {Cell[]} cells @returns {[grade: string, why: string]} */
function grade({ failsOn, flaky, names, cases }, cells) {
  const failing = cells.find((cell) => cell.coordinates.mesos === failsOn);
  const other = cells.find((cell) => cell !== failing);
  if (failing?.verdict !== (flaky ? "flaky" : "failed") || other?.verdict !== "passed")
    return ["INVALID", cells.map((cell) => `${cell.coordinates.mesos} ${cell.verdict}`).join(", ")];
  if (flaky) return ["RIGHT", "flaky"];

  const isBlamed = failing.difference?.outcome === "found";
  const isReal = names !== undefined || cases !== undefined;
  const blamed = isBlamed ? (failing.difference?.findings ?? []).filter(({ tie }) => tie !== undefined) : [];
  const [first] = blamed;
  if (first === undefined) {
    if (isReal) return ["MISSED", "no finding is blamed"];
    return isBlamed ? ["WRONG", "the cell is blamed, but no finding"] : ["RIGHT", "nothing is blamed"];
  }
  if (cases === undefined) return [names?.test(first.text) ? "RIGHT" : "WRONG", quote(first)];
  const allNamed = Object.entries(cases).every(([name, pattern]) =>
    blamed.some((finding) => finding.case?.includes(name) && pattern.test(finding.text)),
  );
  return [allNamed ? "RIGHT" : "WRONG", blamed.map(quote).join(" | ")];
}

function main() {
  const { values, positionals } = parseArgs({ options: { out: { type: "string" } }, allowPositionals: true });
  const unknown = positionals.find((name) => !Object.hasOwn(scenarios, name));
  if (unknown !== undefined) {
    console.error(`there is no scenario ${unknown}; choose from ${Object.keys(scenarios).join(", ")}`);
    return 2;
  }
  const chosen = Object.entries(scenarios).filter(
    ([name]) => positionals.length === 0 || positionals.includes(name),
  );
  if (spawnSync("./build.sh", { cwd: __dirname, stdio: "inherit" }).status !== 0) return 1;

  const scratch = fs.mkdtempSync(path.join(os.tmpdir(), "mesos-matrix-explanations-"));
  /** @type {Set<string>} */
  const clusters = new Set();
  let right = 0;
  try {
    for (const [name, scenario] of chosen) {
      const cells = run(name, scenario, path.resolve(values.out ?? scratch), scratch);
      for (const { cluster } of cells) if (cluster !== undefined) clusters.add(cluster);
      const [result, why] = grade(scenario, cells);
      console.log(`${result.padEnd(7)} ${name}: ${why}`);
      if (result === "RIGHT" || (result === "MISSED" && scenario.mayBeMissed !== undefined)) right++;
    }
  } finally {
    // `down --warm` would also remove the warm clusters of other projects.
    for (const cluster of clusters) {
      const { status, stderr } = mesosMatrix(["down", cluster, "--quiet"]);
      if (status !== 0) console.error(stderr);
    }
    fs.rmSync(scratch, { recursive: true, force: true });
  }
  console.log(`${right} passed, ${chosen.length - right} failed`);
  return right === chosen.length ? 0 : 1;
}

process.exitCode = main();

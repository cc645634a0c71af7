// @ts-check
// The soak suites that run the frameworks of examples/frameworks. Each prints a table of verdicts, and checks it
// against what examples/frameworks/README.md says.
// Usage: node test/soak/releases/frameworks.js SUITE [--only CELLS] [--concurrency N] [--out DIR] [FRAMEWORK ...]
// The suite frameworks-twice also takes --mesos VERSION.
"use strict";
const { spawnSync } = require("node:child_process");
const fs = require("node:fs");
const path = require("node:path");
const { parseArgs } = require("node:util");
const { root } = require("../../../core/launch/layout");
const { countsLine } = require("../../../packages/toolchain/test-runner/counts");
const { java17Home } = require("../../../packages/toolchain/rigs/build-tools");
const { toilPrograms } = require("../../../packages/toolchain/rigs/toil");

/**
 * @typedef {object} Cell
 * @property {string} name
 * @property {string} folder where its logs are
 * @property {Record<string, string>} coordinates
 * @property {string} verdict
 * @property {string} reason
 * @property {string[]} warningIds
 * @property {{claims: {id: string, outcome: string}[], moment?: {lost: {type: string}[]}}} [drill]
 */

/** @typedef {{only?: string, concurrency?: string, out?: string, mesos?: string}} Options */

/**
 * @typedef {object} Suite
 * @property {string} file the matrix file; by default, the suite runs every framework that has one
 * @property {string} axis the axis whose values are the table's rows
 * @property {(cell: Cell, framework: string) => boolean} isExpected
 * @property {string[]} [frameworks] replaces the default frameworks
 * @property {Options} [options] the default options
 * @property {typeof runExample} [run] replaces `runExample`
 */

const examples = path.join(root, "examples", "frameworks");
const cli = path.join(root, "bin", "mesos-matrix");

/** The command to run before an example, from the header of its matrix file. @type {Record<string, string[]>} */
const preparations = {
  spark: ["./install.sh"],
  "mesos-framework": ["npm", "ci"],
  toil: ["mkdir", "-p", "/tmp/toil-jobs"],
};

/** The frameworks that fail on every release, each with its error. @type {Record<string, RegExp>} */
const alwaysFailing = { "mesos-rust": /the master answers 400/ };

/** The first claim that fails, by framework and drill. @type {Record<string, Record<string, string>>} */
const failingClaims = {
  "mesos-framework": {
    "agent-partitioned": "strays",
    "connection-cut": "subscription",
    "leader-dies": "subscription",
    "leader-freezes": "subscription",
    "zookeeper-quorum-lost": "subscription",
  },
  "mesos-go": { "connection-cut": "subscription" },
  pymesos: { "connection-cut": "subscription" },
};

const passes = (/** @type {Cell} */ { verdict }) => verdict === "passed";

/** @type {Record<string, Suite>} */
const suites = {
  frameworks: {
    file: "matrix.yaml",
    axis: "mesos",
    isExpected: (cell, framework) => alwaysFailing[framework]?.test(cell.reason) ?? passes(cell),
  },
  secured: {
    file: "secured.yaml",
    axis: "mesos",
    frameworks: ["sample", "mesos-go", "java"],
    // Any gap in the record is a warning.
    isExpected: (cell) => passes(cell) && !cell.warningIds.some((id) => id.endsWith("-exchange")),
  },
  "frameworks-twice": { file: "matrix.yaml", axis: "mesos", run: runTwice, isExpected: passes },
  "framework-drills": {
    file: "drills.yaml",
    axis: "drill",
    isExpected({ coordinates, verdict, drill }, framework) {
      const claim = drill?.claims.find(({ outcome }) => outcome === "failed")?.id;
      const known = failingClaims[framework]?.[coordinates.drill ?? ""];
      return claim === known && verdict === (known === undefined ? "passed" : "failed");
    },
  },
  "framework-sweeps": {
    file: "sweep.yaml",
    axis: "when",
    options: { concurrency: "3" },
    isExpected: (cell, framework) =>
      (framework === "java" ? isExpectedOfDriver : isExpectedOfService)(cell, framework),
  },
};

/** @param {Cell} cell @param {string} framework */
function isExpectedOfService({ coordinates: { when = "" }, verdict, reason }, framework) {
  if (when.startsWith("before ACCEPT"))
    return verdict === "failed" && /^"task-\d" has 0 running tasks[^]*never asked about/.test(reason);
  if (framework === "mesos-go" && when === "after ACKNOWLEDGE TASK_RUNNING")
    return verdict === "failed" && reason.startsWith("the test timed out");
  return verdict === "passed";
}

/** @param {Cell} cell */
function isExpectedOfDriver({ coordinates: { when = "" }, verdict, reason, drill, folder }) {
  const fails = (/** @type {RegExp} */ why) => verdict === "failed" && why.test(reason);
  if (when === "before SUBSCRIBED") return fails(/expected: <registered>/);
  if (/OFFERS|UPDATE/.test(when)) return fails(/start a new driver with the old id/);
  if (when === "before ACCEPT") return fails(/Timeout/);
  // Until the fault, the driver sends all calls over one connection, so a DECLINE may be lost behind an ACKNOWLEDGE.
  if (drill?.moment?.lost.some(({ type }) => type === "DECLINE")) return fails(/offers? stayed open/);
  return verdict === "passed" || (fails(/offers? stayed open/) && hasMasterDroppedCall(folder));
}

/**
 * Once its connection has broken, the driver opens a new one for each call and closes it at once. Now and then, the
 * master finds it closed, and drops the call. Only its log shows that.
 * @param {string} folder
 */
function hasMasterDroppedCall(folder) {
  return fs
    .readdirSync(folder)
    .filter((file) => /-master-\d+\.log$/.test(file))
    .some((file) => fs.readFileSync(path.join(folder, file), "utf8").includes("Failed to get peer address"));
}

/** @returns {number} the exit code */
function main() {
  const text = /** @type {const} */ ({ type: "string" });
  const { values, positionals } = parseArgs({
    options: { only: text, concurrency: text, out: text, mesos: text },
    allowPositionals: true,
  });
  const [name = "", ...asked] = positionals;
  const suite = suites[name];
  if (suite === undefined) {
    console.error(`the first argument must be one of: ${Object.keys(suites).join(", ")}`);
    return 2;
  }
  const { file, axis, isExpected, options, run = runExample } = suite;
  const withFile = fs.readdirSync(examples).filter((one) => fs.existsSync(path.join(examples, one, file)));
  const frameworks = asked.length > 0 ? asked : (suite.frameworks ?? withFile);
  const results = frameworks.map((framework) => ({
    framework,
    cells: run(framework, file, { ...options, ...values }),
  }));
  printResults(results, axis);

  const problems = results.flatMap(({ framework, cells }) =>
    cells.length === 0
      ? [`${framework} gave no result`]
      : cells
          .filter((cell) => !isExpected(cell, framework))
          .map((cell) => `${framework}, ${cell.name}: ${cell.verdict}`),
  );
  const checked = results.reduce((sum, { cells }) => sum + Math.max(cells.length, 1), 0);
  for (const problem of problems) console.error(`unexpected: ${problem}`);
  console.log(`\n${countsLine({ passed: checked - problems.length, failed: problems.length })}`);
  return checked > 0 && problems.length === 0 ? 0 : 1;
}

/**
 * Runs a framework's matrix file in that framework's folder. The sample framework's file is next to this script.
 * @param {string} framework @param {string} file @param {Options} options @returns {Cell[]}
 */
function runExample(framework, file, options) {
  const [cwd, matrix] =
    framework === "sample"
      ? [path.join(root, "examples", "node-framework"), path.join(__dirname, file)]
      : [path.join(examples, framework), file];
  const PATH = [process.env.PATH, toilPrograms].join(path.delimiter);
  const java = framework === "spark" ? { JAVA_HOME: java17Home() } : {};
  /** @type {import("node:child_process").SpawnSyncOptionsWithStringEncoding} */
  const settings = {
    ...{ cwd, env: { ...process.env, PATH, ...java }, encoding: "utf8", maxBuffer: 2 ** 26 },
    stdio: ["ignore", "pipe", "inherit"],
  };
  const [program = "true", ...args] = preparations[framework] ?? [];
  spawnSync(program, args, settings);
  const flags = Object.entries(options).flatMap(([name, value]) => [`--${name}`, value]);
  const { stdout } = spawnSync(cli, ["run", matrix, "--json", ...flags], settings);
  if (!stdout?.trim()) return [];
  /** @type {{out: string, cells: (Omit<Cell, "folder"> & {untested?: true, unverified?: true})[]}} */
  const { out, cells } = JSON.parse(stdout);
  return cells.map((cell) => ({
    ...cell,
    folder: path.join(out, cell.name),
    // A pass without evidence must not count as one here.
    verdict: cell.untested || cell.unverified ? "untested" : cell.verdict,
  }));
}

/**
 * Runs a framework twice on one release. Returns a single cell, which passes if `compare` finds no difference in either
 * direction. The two failures of a framework that always fails must not differ either.
 * @type {typeof runExample}
 */
function runTwice(
  framework,
  file,
  { mesos = "1.11.0", out = path.join(examples, framework, ".mesos-matrix") },
) {
  const runs = path.resolve(out, "twice", framework);
  fs.rmSync(runs, { recursive: true, force: true });
  const only = `mesos=${mesos}`;
  const verdicts = [1, 2].map(
    () => runExample(framework, file, { only, out: runs })[0]?.verdict ?? "no result",
  );
  const expected = framework in alwaysFailing ? "failed" : "passed";
  const problems = verdicts.every((verdict) => verdict === expected)
    ? differencesIn(runs, only)
    : [`its runs ended as ${verdicts.join(" and ")}`];
  const verdict = problems.length === 0 ? "passed" : "failed";
  const reason = problems.join("\n");
  return [{ name: "two runs", folder: runs, coordinates: { mesos }, verdict, reason, warningIds: [] }];
}

/** @param {string} runs a folder with two runs @param {string} cell @returns {string[]} what `compare` printed */
function differencesIn(runs, cell) {
  const cells = fs
    .readdirSync(runs)
    .filter((run) => fs.existsSync(path.join(runs, run, "report.json")))
    .map((run) => path.join(runs, run, cell));
  return [cells, cells.toReversed()].flatMap((pair) => {
    const { stdout, stderr, status } = spawnSync(cli, ["compare", ...pair, "--json"], { encoding: "utf8" });
    return status === 0 && JSON.parse(stdout).outcome === "none" ? [] : [stdout + stderr];
  });
}

/**
 * Prints a Markdown table with a column for each framework, and the reason for each cell that did not pass.
 * @param {{framework: string, cells: Cell[]}[]} results @param {string} axis
 */
function printResults(results, axis) {
  /** @type {Record<string, string>} */
  const marks = { passed: "✓", failed: "✗" };
  const row = (/** @type {string[]} */ ...columns) => console.log(`| ${columns.join(" | ")} |`);
  row(axis, ...results.map(({ framework }) => framework));
  row("---", ...results.map(() => "---"));
  for (const value of new Set(
    results.flatMap(({ cells }) => cells.map(({ coordinates }) => coordinates[axis])),
  )) {
    const verdicts = results.map(
      ({ cells }) => cells.find((cell) => cell.coordinates[axis] === value)?.verdict ?? "-",
    );
    row(value ?? "", ...verdicts.map((verdict) => marks[verdict] ?? verdict));
  }
  for (const { framework, cells } of results)
    for (const { coordinates, verdict, reason } of cells.filter((cell) => !passes(cell)))
      console.log(`\n${framework}, ${axis}=${coordinates[axis]}: ${verdict}, ${reason}`);
}

process.exitCode = main();

// @ts-check
// The test runner behind `npm run check`, `npm test`, `npm run test:full` and `npm run test:release`. It sets up what
// the chosen suites need, and runs them in parallel where possible.
// Usage: test.js SCRIPT [SUITE...] [--all] [--list] [--file PATTERN] [--grep TEXT] [--repeat N] [-- ARGUMENTS OF A SUITE]
"use strict";
const { setMaxListeners } = require("node:events");
const path = require("node:path");
const { parseArgs } = require("node:util");
const { nodeBinary } = require("../../launch/layout");
const { packagesPresent } = require("../../launch/packages");
const { run } = require("../../launch/run");
const { longest } = require("./test-files");
const { cores, withDocker, check } = require("./test-jobs");
const { runJobs } = require("./test-queue");
const { openSandbox, countClusters } = require("./test-sandbox");
const { commands } = require("./test-suites");
const { printSummary } = require("./test-summary");

/** @typedef {import("./test-queue").Job} Job */
/** @typedef {import("./test-jobs").Context} Context */
/** @typedef {ReturnType<typeof readRequest>} Request */

/** @param {string[]} args @returns {Promise<number>} the exit code */
async function main(args) {
  let request;
  try {
    request = readRequest(args);
  } catch (error) {
    console.error(/** @type {Error} */ (error).message);
    return 2;
  }
  if (request.list || request.command === "test:release") console.error(suiteList(request));
  if (request.list) return 0;

  const interruption = new AbortController();
  const { signal } = interruption;
  setMaxListeners(0, signal);
  for (const name of ["SIGINT", "SIGTERM", "SIGHUP"]) {
    process.on(name, () => {
      console.error("\ninterrupted: stopping the tests and removing their clusters");
      interruption.abort();
    });
  }
  // Ctrl-C may also end the reader of a pipe, which must not keep us from cleaning up.
  process.stderr.on("error", () => undefined);

  if (!packagesPresent() && (await setUp([["--only", "packages"]], signal)).failed > 0) return 1;
  const started = Date.now();
  const { results, clusters } = await runSuites(request, signal);
  if (signal.aborted) return 130;
  const seconds = Math.round((Date.now() - started) / 1000);
  const heading = `all in ${seconds} s${clusters === undefined ? "" : `; clusters started on this engine: ${clusters}`}`;
  return printSummary(results, heading) ? 0 : 1;
}

/** @param {string[]} all @throws if the arguments are invalid */
function readRequest(all) {
  const end = all.includes("--") ? all.indexOf("--") : all.length;
  const text = /** @type {const} */ ({ type: "string" });
  const { values, positionals } = parseArgs({
    args: all.slice(0, end),
    allowPositionals: true,
    options: { all: { type: "boolean" }, list: { type: "boolean" }, file: text, grep: text, repeat: text },
  });
  const [command = "", ...names] = positionals;
  const offered = Object.hasOwn(commands, command) ? commands[command] : undefined;
  if (offered === undefined)
    throw new Error(`the first argument must be one of: ${Object.keys(commands).join(", ")}`);
  const unknown = names.filter((name) => !Object.hasOwn(offered, name));
  if (unknown.length > 0)
    throw new Error(
      `${command} has no suite ${unknown.join(" or ")}\nchoose from: ${Object.keys(offered).join(", ")}`,
    );
  const { list = false, file, grep, repeat = "1" } = values;
  if (!/^[1-9]\d*$/.test(repeat)) throw new Error(`--repeat ${repeat} is not a positive whole number`);
  const filtered = file !== undefined || grep !== undefined;
  const suites = Object.entries(offered).filter(([name, { mocha, subject }]) => {
    if (names.length > 0) return names.includes(name);
    return filtered ? mocha : subject === undefined || values.all || list;
  });
  const unfiltered = suites.find(([, { mocha }]) => filtered && !mocha);
  if (unfiltered)
    throw new Error(`--file and --grep do not apply to ${unfiltered[0]}; put its own arguments after --`);
  return { command, suites, list, file, grep, repeat: Number(repeat), args: all.slice(end + 1) };
}

/** Lists the suites. Those of a release are in two groups, each with its total time. @param {Request} request */
function suiteList({ command, suites }) {
  const width = Math.max(...suites.map(([name]) => name.length));
  if (command !== "test:release")
    return suites.map(([name, { about }]) => `${name.padEnd(width)}  ${about}`).join("\n");

  /** @param {string} heading @param {Request["suites"]} members */
  const group = (heading, members) => {
    const total = members.reduce((sum, [, { minutes = 0 }]) => sum + minutes, 0);
    const rows = members.flatMap(([name, { about, minutes, subject }]) => [
      `  ${name.padEnd(width)}  ${(minutes === undefined ? "not timed" : `${minutes} min`).padStart(9)}  ${about}`,
      ...(subject === undefined ? [] : [`${" ".repeat(width + 15)}subject: ${subject}`]),
    ]);
    return members.length === 0 ? [] : [[`${heading}: ${total} min`, ...rows].join("\n")];
  };
  const inGate = suites.filter(([, { subject }]) => subject === undefined);
  const others = suites.filter((suite) => !inGate.includes(suite));
  return [
    ...group("in the gate of every release", inGate),
    ...group("to run by name when their subject changes", others),
  ].join("\n\n");
}

/** @param {Request} request @param {AbortSignal} signal */
async function runSuites({ suites, file, grep, args, repeat }, signal) {
  const sandbox = openSandbox(signal);
  /** @type {Context} */
  const context = { run: sandbox.run, file, grep, args, stream: false };
  const jobs = inOrder(
    suites.flatMap(([suite, { jobs }]) => jobs(context).map((job) => ({ ...job, suite }))),
  );
  context.stream = jobs.length === 1;
  const used = suites.filter(([name]) => jobs.some(({ suite }) => suite === name));
  const calls = new Map(used.flatMap(([, suite]) => suite.setUp ?? []).map((call) => [call.join(" "), call]));

  const finished = new AbortController();
  /** @type {Promise<number> | undefined} */
  let counting;
  const work = async () => {
    const counts = await setUp([...calls.values()], signal);
    if (counts.failed === 0) counting = countClusters(sandbox.run, finished.signal);
    return counts;
  };
  const first = calls.size === 0 ? [] : [{ suite: "set-up", name: "set-up", cores: 1, setUp: true, work }];

  /** @type {import("./test-summary").Result[]} */
  const results = [];
  /** @type {Parameters<typeof runJobs>[1]["ended"]} */
  const ended = ({ suite }, counts) => void results.push({ suite, ...counts });
  const compile = jobs.some((job) => job.compiled) ? compiles(context, jobs, results) : Promise.resolve(true);
  try {
    const all = [...first, ...Array.from({ length: repeat }, () => jobs.map((job) => ({ ...job }))).flat()];
    await runJobs(all, { cores, most: Math.ceil(cores * 1.5), compile, ended, signal });
    // After a failed set-up the compiler may still be running. Stopping it would count as a second failure.
    await compile;
  } finally {
    finished.abort();
    await counting;
    if (!(await sandbox.close(counting !== undefined && (await compile))))
      results.push({ suite: "clean-up", passed: 0, failed: 1, reasons: ["see its output above"] });
  }
  return { results, clusters: await counting };
}

/**
 * Runs the setup script outside the sandbox, because a Docker engine that it starts must outlive the run.
 * @param {string[][]} calls @param {AbortSignal} signal @returns {Promise<import("./test-counts").Counts>}
 */
async function setUp(calls, signal) {
  for (const args of calls) {
    const argv = [process.execPath, path.join(__dirname, "setup.js"), ...args];
    const { code } = await run(argv, { tee: true, timeout: 3600, signal });
    if (code !== 0)
      return { passed: 0, failed: 1, reasons: [`it exited with code ${code}; see its output above`] };
  }
  return { passed: 0, failed: 0 };
}

/**
 * Compiles the product and the tests, and returns whether that succeeded. It counts as a test of the suite `types`.
 * @param {Context} context @param {Job[]} jobs @param {import("./test-summary").Result[]} results
 */
async function compiles(context, jobs, results) {
  const counts = await check(context, "compile", [nodeBinary(), path.join(__dirname, "compile.js")]).work();
  if (counts.failed > 0 || jobs.some(({ suite }) => suite === "types"))
    results.push({ suite: "types", ...counts });
  return counts.failed === 0;
}

/**
 * Orders the jobs so that CPU-bound jobs run at the same time as Docker tests. The longest Docker tests start first.
 * @param {Job[]} jobs
 */
function inOrder(jobs) {
  const busy = jobs.filter((job) => job.cores >= 1);
  const rank = (/** @type {Job} */ { name }) =>
    longest.includes(name) ? longest.indexOf(name) : longest.length;
  const light = jobs.filter((job) => job.cores < 1).toSorted((a, b) => rank(a) - rank(b));
  const alongside = Math.floor((cores - 1) / withDocker);
  return [...busy.slice(0, 1), ...light.slice(0, alongside), ...busy.slice(1), ...light.slice(alongside)];
}

main(process.argv.slice(2)).then((code) => (process.exitCode = code));

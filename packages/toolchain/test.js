// @ts-check
// The test runner behind `npm test` and its sibling scripts; test-runner/request.js has the usage. It sets up what the chosen
// suites need, and runs them in parallel where possible.
"use strict";
require("../../core/launch/require-node");
const { setMaxListeners } = require("node:events");
const path = require("node:path");
const { packagesPresent } = require("../../core/launch/packages");
const { run } = require("../../core/launch/run");
const { mostProcesses } = require("./test-runner/clusters");
const { check } = require("./test-runner/jobs");
const { suiteList } = require("./test-runner/list");
const { runJobs } = require("./test-runner/queue");
const { readRequest, usage } = require("./test-runner/request");
const { openSandbox, countClusters } = require("./test-runner/sandbox");
const { jobsOf, batchesOf } = require("./test-runner/selection");
const { allSuites, suiteNamed, setUpCalls } = require("./test-runner/suites");
const { printSummary } = require("./test-runner/summary");
const { secondsOf, saveTimes } = require("./test-runner/times");

/** @typedef {import("./test-runner/queue").Result} Result */
/** @typedef {import("./test-runner/request").Request} Request */

/** @param {string[]} args @returns {Promise<number>} the exit code */
async function main(args) {
  let request;
  try {
    request = readRequest(args);
  } catch (error) {
    console.error(/** @type {Error} */ (error).message);
    return 2;
  }
  if (request.help) {
    console.log(usage);
    return 0;
  }
  if (request.list || ["test:release", "test:soak", "test:changed"].includes(request.command))
    console.error(suiteList(request));
  if (request.list || request.choices.length === 0) return 0;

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
  if (request.saveTimes) {
    const names = Object.keys(allSuites).flatMap((name) => jobsOf({ name }).map((job) => job.name));
    saveTimes(results, names);
  }
  const seconds = Math.round((Date.now() - started) / 1000);
  const heading = `all in ${seconds} s${clusters === undefined ? "" : `; clusters started on this engine: ${clusters.all}, at most ${clusters.peak} at once`}`;
  return printSummary(results, heading) ? 0 : 1;
}

/**
 * Compiles, and runs the suites that need only the npm packages. Meanwhile it sets up the others, and runs the early
 * ones among them. The rest come last.
 * @param {Request} request @param {AbortSignal} signal
 */
async function runSuites({ choices, grep, args, repeat }, signal) {
  const sandbox = openSandbox(signal);
  const needsSetUp = (/** @type {{suite: string}} */ { suite }) => suiteNamed(suite).setUp !== undefined;
  const isEarly = (/** @type {{suite: string}} */ { suite }) => suiteNamed(suite).early === true;
  const stream = choices.flatMap((choice) => jobsOf(choice, { grep, args })).length * repeat === 1;
  // The slowest jobs start first, so that none of them holds up the end of the run.
  const jobs = choices
    .flatMap((choice) => {
      const run = needsSetUp({ suite: choice.name }) ? sandbox.run : sandbox.runIsolated;
      return jobsOf(choice, { run, grep, args, stream });
    })
    .toSorted((a, b) => secondsOf(b) - secondsOf(a));

  /** @type {Result[]} */
  const results = [];
  const runAll = async (/** @type {typeof jobs} */ some) => {
    const repeated = Array.from({ length: repeat }, () => some).flat();
    results.push(...(await runJobs(repeated, { most: mostProcesses, signal })));
  };
  /** @param {string} suite @param {import("./test-runner/counts").Counts} counts */
  const hasFailed = (suite, counts) => {
    if (counts.failed > 0 || jobs.some((job) => job.suite === suite)) results.push({ suite, ...counts });
    return counts.failed > 0;
  };

  const finished = new AbortController();
  /** @type {ReturnType<typeof countClusters> | undefined} */
  let counting;
  const setUpAndRunEarly = async () => {
    const calls = setUpCalls(jobs.map(({ suite }) => suite));
    if (calls.length === 0 || hasFailed("set-up", await setUp(calls, signal))) return false;
    counting = countClusters(sandbox.run, finished.signal);
    await runAll(jobs.filter(isEarly));
    return true;
  };
  try {
    const compile = check(sandbox, "compile", [process.execPath, path.join(__dirname, "compile.js")]);
    if (hasFailed("types", await compile.work())) return { results };
    const [isSetUp] = await Promise.all([setUpAndRunEarly(), runAll(jobs.filter((job) => !needsSetUp(job)))]);
    if (!isSetUp) return { results };
    for (const batch of batchesOf(jobs.filter((job) => needsSetUp(job) && !isEarly(job))))
      await runAll(batch);
  } finally {
    finished.abort();
    await counting;
    if (!(await sandbox.close(counting !== undefined)))
      results.push({ suite: "clean-up", passed: 0, failed: 1, reasons: ["see its output above"] });
  }
  return { results, clusters: await counting };
}

/**
 * Runs the setup script outside the sandbox, because a Docker engine that it starts must outlive the run.
 * @param {string[][]} calls @param {AbortSignal} signal @returns {Promise<import("./test-runner/counts").Counts>}
 */
async function setUp(calls, signal) {
  for (const args of calls) {
    const argv = [process.execPath, path.join(__dirname, "setup.js"), ...args];
    const { code, stderr } = await run(argv, { tee: true, timeout: 3600, signal });
    if (code !== 0) return { passed: 0, failed: 1, reasons: [setUpFailure(code, stderr)] };
  }
  return { passed: 0, failed: 0 };
}

/**
 * Repeats the set-up's last lines, because they are scattered in the output of the unit tests.
 * @param {number} code @param {string} stderr
 */
function setUpFailure(code, stderr) {
  const lines = stderr.trim().split("\n");
  const last = lines.filter((line) => !/: (still working|done in|already there)/.test(line)).slice(-19);
  return [`it exited with code ${code}`, ...last].join("\n");
}

main(process.argv.slice(2)).then((code) => (process.exitCode = code));

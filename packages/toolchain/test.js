// @ts-check
// The test runner behind `npm test` and its sibling scripts; test-request.js has the usage. It sets up what the chosen
// suites need, and runs them in parallel where possible.
"use strict";
const { setMaxListeners } = require("node:events");
const path = require("node:path");
const { nodeBinary } = require("../../launch/layout");
const { packagesPresent } = require("../../launch/packages");
const { run } = require("../../launch/run");
const { longest } = require("./test-files");
const { cores, withDocker, check } = require("./test-jobs");
const { suiteList } = require("./test-list");
const { runJobs } = require("./test-queue");
const { readRequest, usage } = require("./test-request");
const { openSandbox, countClusters } = require("./test-sandbox");
const { suiteNamed, setUpCalls } = require("./test-suites");
const { printSummary } = require("./test-summary");

/** @typedef {import("./test-queue").Job} Job */
/** @typedef {import("./test-jobs").Context} Context */
/** @typedef {import("./test-request").Request} Request */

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
  if (request.list || ["test:release", "test:changed"].includes(request.command))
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
  const seconds = Math.round((Date.now() - started) / 1000);
  const heading = `all in ${seconds} s${clusters === undefined ? "" : `; clusters started on this engine: ${clusters}`}`;
  return printSummary(results, heading) ? 0 : 1;
}

/** @param {Request} request @param {AbortSignal} signal */
async function runSuites({ choices, file, grep, args, repeat }, signal) {
  const sandbox = openSandbox(signal);
  /** @type {Context} */
  const context = { run: sandbox.run, runIsolated: sandbox.runIsolated, file, grep, args, stream: false };
  const contexts = choices.map(({ name, paths }) => ({ ...context, suite: name, paths }));
  const jobs = inOrder(
    contexts.flatMap((own) =>
      suiteNamed(own.suite)
        .jobs(own)
        .map((job) => ({ ...job, suite: own.suite })),
    ),
  );
  for (const own of contexts) own.stream = jobs.length === 1;
  const calls = setUpCalls(
    choices.map(({ name }) => name).filter((name) => jobs.some(({ suite }) => suite === name)),
  );

  const finished = new AbortController();
  /** @type {Promise<number> | undefined} */
  let counting;
  const work = async () => {
    const counts = await setUp(calls, signal);
    if (counts.failed === 0) counting = countClusters(sandbox.run, finished.signal);
    return counts;
  };
  const first = calls.length === 0 ? [] : [{ suite: "set-up", name: "set-up", cores: 1, setUp: true, work }];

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

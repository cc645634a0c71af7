// @ts-check
// Runs one unit test file at a time for tester.js, with the instrumented modules in place of those in dist/.
"use strict";
require("../test-runner/process");
const { registerHooks } = require("node:module");
const path = require("node:path");
const { pathToFileURL } = require("node:url");
/** @type {{Mocha: typeof import("mocha")}} */
const { Mocha } = require(require.resolve("mocha"));
const { root } = require("../../../core/launch/layout");

/**
 * @typedef {object} Request
 * @property {string} file the test file
 * @property {string[] | undefined} [titles] of the tests and suites to run; the default is all
 * @property {string[]} reload the modules whose top level must run again
 * @property {true} [isBaseline] asks for the coverage
 * @property {{id: string, hitLimit: number}} [mutant] it throws when it has run too often, which ends an endless loop
 */
/**
 * @typedef {object} Coverage
 * @property {number} hits
 * @property {Record<string, number>} [tests] the seconds of each test that reaches the mutant, by its title. Without
 *   them, the mutant also runs while the file loads.
 */
/**
 * @typedef {object} Outcome
 * @property {"passed" | "failed" | "timed out" | "crashed"} end
 * @property {number} seconds
 * @property {Record<string, Coverage>} coverage by the mutant's id
 * @property {string} [failure]
 * @property {string} [failedTitle]
 */

/** @typedef {Record<string, number>} Hits by the mutant's id */
/**
 * The state shared with the instrumented code.
 * @type {{activeMutant?: string | undefined, hitCount?: number | undefined, hitLimit?: number | undefined,
 *   currentTestId?: string | undefined, mutantCoverage: {static: Hits, perTest: Record<string, Hits>}}}
 */
const stryker = { mutantCoverage: { static: {}, perTest: {} } };
Object.assign(globalThis, { __stryker__: stryker });

/** The seconds that each test of the current file took, by its title. @type {Map<string, number>} */
const durations = new Map();

process.once("message", (/** @type {{compiled: Record<string, string>}} */ { compiled }) => {
  const sources = new Map(
    Object.entries(compiled).map(([module, source]) => [pathToFileURL(inDist(module)).href, source]),
  );
  registerHooks({
    load(url, context, next) {
      const source = sources.get(url);
      return source === undefined ? next(url, context) : { format: "commonjs", source, shortCircuit: true };
    },
  });
  process.on("message", (/** @type {Request} */ request) => {
    void runFile(request).then((outcome) => process.send?.(outcome));
  });
});
process.on("disconnect", () => process.exit());

// If Node has nothing left to wait for during a test, that test can never end, however fast the machine is. The delay
// lets a short unreferenced timer fire first. Mocha's own timer would hide that, and tester.js has a time limit anyway.
Mocha.Runnable.prototype.resetTimeout = () => undefined;
/** @type {NodeJS.Timeout | undefined} */
let deadlock;
process.on("beforeExit", () => {
  deadlock = setTimeout(() => {
    throw new Error("the test waits for something that cannot happen");
  }, 500);
});

/** @param {Request} request @returns {Promise<Outcome>} */
async function runFile({ file, titles, reload, isBaseline, mutant }) {
  const started = performance.now();
  Object.assign(stryker.mutantCoverage, { static: {}, perTest: {} });
  stryker.currentTestId = undefined;
  stryker.activeMutant = mutant?.id;
  stryker.hitLimit = mutant?.hitLimit;
  stryker.hitCount = mutant && 0;

  durations.clear();
  unload([file, ...reload]);
  if (!isBaseline) process.channel?.unref();
  const result = await runMocha(file, titles).catch(failed);
  process.channel?.ref();
  clearTimeout(deadlock);
  stryker.activeMutant = undefined;
  if (mutant !== undefined) unload(reload);

  const seconds = (performance.now() - started) / 1000;
  return { ...result, seconds, coverage: isBaseline ? coverage() : {} };
}

/** @typedef {Omit<Outcome, "seconds" | "coverage">} Result */

/** Stops at the first failure. @param {string} file @param {string[] | undefined} titles @returns {Promise<Result>} */
function runMocha(file, titles) {
  return new Promise((resolve) => {
    const mocha = new Mocha({ bail: true, timeout: 0, reporter: "base" });
    if (titles !== undefined) mocha.grep(startsWithOneOf(titles));
    mocha.addFile(inDist(file));
    /** @type {Result} */
    let result = { end: "passed" };
    const runner = mocha.run(() => {
      mocha.dispose();
      resolve(result);
    });
    // A suite's title stands for its hooks, whose effects any of its tests may see.
    const enter = (/** @type {Mocha.Suite | Mocha.Test | undefined} */ part) =>
      (stryker.currentTestId = part?.fullTitle() || undefined);
    runner.on("suite", enter).on("test", enter);
    runner.on("suite end", (suite) => enter(suite.parent)).on("test end", (test) => enter(test.parent));
    runner.on("test end", () => clearTimeout(deadlock));
    recordDurations(runner);
    runner.once("fail", (test, error) => {
      result = test.type === "test" ? { ...failed(error), failedTitle: test.fullTitle() } : failed(error);
    });
  });
}

/** Mocha's own durations leave out the hooks. @param {Mocha.Runner} runner */
function recordDurations(runner) {
  let start = 0;
  runner.on("test", () => (start = performance.now()));
  runner.on("test end", (test) => durations.set(test.fullTitle(), (performance.now() - start) / 1000));
}

/** @param {Error & {code?: unknown}} error @returns {Result} */
function failed(error) {
  return { end: error.code === "ERR_MOCHA_TIMEOUT" ? "timed out" : "failed", failure: String(error.stack) };
}

/** @param {string[]} titles */
function startsWithOneOf(titles) {
  const patterns = titles.map((title) => RegExp.escape(title));
  return titles.length === 0 ? /(?!)/ : new RegExp(`^(${patterns.join("|")})`);
}

/** @returns {Record<string, Coverage>} */
function coverage() {
  const { static: whileLoading, perTest } = stryker.mutantCoverage;
  /** @type {Record<string, Coverage>} */
  const all = Object.fromEntries(Object.entries(whileLoading).map(([id, hits]) => [id, { hits }]));
  for (const [title, reached] of Object.entries(perTest)) {
    const tests = Object.fromEntries([...durations].filter(([test]) => test.startsWith(title)));
    for (const [id, hits] of Object.entries(reached)) {
      const entry = (all[id] ??= { hits: 0, tests: {} });
      entry.hits += hits;
      if (entry.tests !== undefined) Object.assign(entry.tests, tests);
    }
  }
  return all;
}

/** Removes source files from Node's cache, with everything in dist/ that imports them. @param {string[]} files */
function unload(files) {
  const stale = new Set(files.map(inDist));
  const loaded = Object.values(require.cache).filter((one) => one?.filename.startsWith(inDist("")));
  // A Set's loop also visits the entries that it adds.
  for (const file of stale) {
    for (const one of loaded)
      if (one?.children.some((child) => child.filename === file)) stale.add(one.filename);
    delete require.cache[file];
  }
}

/** @param {string} file */
function inDist(file) {
  return path.join(root, "dist", file.replace(/\.ts$/, ".js"));
}

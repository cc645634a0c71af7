// @ts-check
// `npm run test:mutation`: changes modules in one small way at a time, and reports the changes that the unit
// tests miss. Stryker creates the mutants. Its own runner would start a new process, and load Pulumi again, for each mutant
// that runs while a test file loads, as the rows of our table tests do.
"use strict";
const path = require("node:path");
const { parseArgs } = require("node:util");
const { root } = require("../../../core/launch/layout");
const { parseShard } = require("../test-runner/request");
const { enterSandbox } = require("../test-runner/sandbox");
const { instrument } = require("./instrument");
const { report } = require("./report");
const { selectModules } = require("./selection");
const { Tester } = require("./tester");

/** @typedef {import("./instrument").Mutant} Mutant */
/** @typedef {import("./report").Status} Status */
/** @typedef {{mutant: Mutant, file: string, titles?: string[], hits: number, seconds: number}} Trial some tests that reach a mutant */

const usage = `usage: npm run test:mutation [-- [--shard K/N] [--minutes N] PATH...]

A source file or folder selects modules; the default is every module that changed since the last release.
A file or folder in test/unit adds tests to the ones nearest to each module.
--shard takes the Kth of N equal parts of the modules.
--minutes starts no test after that time, and reports. The quickest tests run first.`;

/** @param {string[]} args @returns {Promise<number>} the exit code */
async function main(args) {
  const { values, positionals } = parseArgs({
    args,
    allowPositionals: true,
    options: {
      help: { type: "boolean" },
      shard: { type: "string", default: "1/1" },
      minutes: { type: "string", default: "Infinity" },
    },
  });
  if (values.help === true) {
    console.log(usage);
    return 0;
  }
  const deadline = Number(values.minutes) * 60_000;
  if (!(deadline > 0)) throw new Error(`--minutes takes a positive number, not ${values.minutes}`);
  process.chdir(root);
  const [own, count] = parseShard(values.shard);
  const selected = selectModules(positionals.map((place) => path.relative(".", place)));
  const modules = new Map([...selected].filter((_, i) => i % count === own - 1));
  if (modules.size === 0) {
    console.log("no module to mutate");
    return 0;
  }
  const { mutants, compiled } = await instrument([...modules.keys()]);
  enterSandbox(false);

  const tester = new Tester(compiled);
  /** @type {Map<Mutant, Status>} */
  const statuses = new Map(mutants.map((mutant) => [mutant, "not covered"]));
  try {
    /** @type {Trial[][]} */
    const byFile = [];
    for (const file of new Set([...modules.values()].flat())) {
      const nearest = [...modules.keys()].filter((module) => modules.get(module)?.includes(file));
      byFile.push(await trialsIn(tester, file, mutants, nearest));
    }
    // Most mutants fail a quick test, so few are left for the slow ones.
    for (const trial of byFile.flat().toSorted((a, b) => a.seconds - b.seconds)) {
      const earlier = statuses.get(trial.mutant);
      // A mutant that hangs would cost each further test its whole timeout.
      if (earlier === "killed" || earlier === "timed out") continue;
      const status = performance.now() > deadline ? "unfinished" : await tryMutant(tester, trial);
      if (status !== "survived" || earlier === "not covered") statuses.set(trial.mutant, status);
    }
  } finally {
    tester.stop();
  }
  return report(statuses) ? 0 : 1;
}

/**
 * Runs a test file without a mutant, to learn which of its tests reach each one.
 * @param {InstanceType<typeof Tester>} tester @param {string} file @param {Mutant[]} mutants
 * @param {string[]} reload the modules for which the file was chosen. It also tries those of the others that its tests
 *   call, but not those that it only loads, each of whose mutants would cost a run of the whole file.
 * @returns {Promise<Trial[]>}
 */
async function trialsIn(tester, file, mutants, reload) {
  const { end, failure = "", coverage, seconds } = await tester.run({ file, reload, isBaseline: true }, 600);
  if (end !== "passed") {
    console.error(`${file} ${end} without a mutant, so it kills none\n${failure}`);
    return [];
  }
  const reached = mutants.filter(
    ({ id, module }) => id in coverage && (coverage[id]?.tests !== undefined || reload.includes(module)),
  );
  console.error(`${file} reaches ${reached.length} mutants in ${seconds.toFixed(1)} s`);
  return reached.flatMap((mutant) => {
    const { hits, tests } = /** @type {import("./worker").Coverage} */ (coverage[mutant.id]);
    const batches = tests === undefined ? [{ seconds }] : batchesOf(tests);
    return batches.map((batch) => ({ mutant, file, hits, ...batch }));
  });
}

/**
 * A mutant that many tests reach usually fails one of the first, so it must not wait for the time that all of them take.
 * @param {Record<string, number>} tests the seconds, by title
 */
function batchesOf(tests) {
  const sorted = Object.entries(tests).toSorted(([, a], [, b]) => a - b);
  return [sorted.slice(0, 3), sorted.slice(3, 12), sorted.slice(12)]
    .filter((batch) => batch.length > 0)
    .map((batch) => ({
      titles: batch.map(([title]) => title),
      seconds: batch.reduce((sum, [, seconds]) => sum + seconds, 0),
    }));
}

/** @param {InstanceType<typeof Tester>} tester @param {Trial} trial @returns {Promise<Status>} */
async function tryMutant(tester, { mutant, file, titles, hits, seconds }) {
  const timeout = 10 + 3 * seconds;
  const control = { file, titles, reload: titles === undefined ? [mutant.module] : [] };
  const active = { id: mutant.id, hitLimit: 1000 + 100 * hits };
  const { end, failedTitle } = await tester.run({ ...control, mutant: active }, timeout);
  if (end === "passed") return "survived";
  if (end !== "failed") return end === "timed out" ? end : "inconclusive";
  // An earlier mutant may have left something behind, so the test must pass again without this one.
  const again = await tester.run({ ...control, titles: failedTitle ? [failedTitle] : titles }, timeout);
  if (again.end === "passed") return "killed";
  tester.stop();
  return "inconclusive";
}

main(process.argv.slice(2)).then(
  (code) => (process.exitCode = code),
  (/** @type {Error} */ error) => {
    console.error(error.message);
    process.exitCode = 2;
  },
);

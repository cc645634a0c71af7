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

const usage = `usage: npm run test:mutation [-- [--shard K/N] PATH...]

A source file or folder selects modules; the default is every module that changed since the last release.
A file or folder in test/unit adds tests to the ones nearest to each module.
--shard takes the Kth of N equal parts of the modules.`;

/** @param {string[]} args @returns {Promise<number>} the exit code */
async function main(args) {
  const { values, positionals } = parseArgs({
    args,
    allowPositionals: true,
    options: { help: { type: "boolean" }, shard: { type: "string", default: "1/1" } },
  });
  if (values.help === true) {
    console.log(usage);
    return 0;
  }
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
    // A module's own tests come first, so that few mutants are left for the slower ones.
    const testFiles = [...modules.values()]
      .flatMap((files) => files.map((file, rank) => ({ file, rank })))
      .toSorted((a, b) => a.rank - b.rank);
    for (const file of new Set(testFiles.map((one) => one.file))) {
      const alive = mutants.filter(
        (mutant) => statuses.get(mutant) !== "killed" && modules.get(mutant.module)?.includes(file),
      );
      if (alive.length > 0) await tryMutants(tester, file, alive, statuses);
    }
  } finally {
    tester.stop();
  }
  return report(statuses) ? 0 : 1;
}

/**
 * Runs each mutant against those tests of a file that reach it, and updates its status.
 * @param {InstanceType<typeof Tester>} tester @param {string} file @param {Mutant[]} mutants @param {Map<Mutant, Status>} statuses
 */
async function tryMutants(tester, file, mutants, statuses) {
  const reload = [...new Set(mutants.map(({ module }) => module))];
  const baseline = await tester.run({ file, reload, isBaseline: true }, 600);
  if (baseline.end !== "passed") {
    console.error(`${file} ${baseline.end} without a mutant, so it kills none\n${baseline.failure ?? ""}`);
    return;
  }
  const covered = mutants.filter(({ id }) => id in baseline.coverage);
  console.error(`${file}: trying ${covered.length} of ${mutants.length} mutants`);

  const timeout = 10 + 3 * baseline.seconds;
  for (const mutant of covered) {
    const { titles, hits } = /** @type {import("./worker").Coverage} */ (baseline.coverage[mutant.id]);
    const control = { file, titles, reload: titles === undefined ? [mutant.module] : [] };
    const active = { id: mutant.id, hitLimit: 1000 + 100 * hits };
    const { end, failedTitle } = await tester.run({ ...control, mutant: active }, timeout);
    if (end === "passed") {
      if (statuses.get(mutant) === "not covered") statuses.set(mutant, "survived");
    } else if (end === "failed") {
      // An earlier mutant may have left something behind, so the test must pass again without this one.
      const again = await tester.run({ ...control, titles: failedTitle ? [failedTitle] : titles }, timeout);
      statuses.set(mutant, again.end === "passed" ? "killed" : "inconclusive");
      if (again.end !== "passed") tester.stop();
    } else statuses.set(mutant, end === "timed out" ? end : "inconclusive");
  }
}

main(process.argv.slice(2)).then(
  (code) => (process.exitCode = code),
  (/** @type {Error} */ error) => {
    console.error(error.message);
    process.exitCode = 2;
  },
);

// @ts-check
// Reads the test runner's command line, and decides which suites and files it asks for.
"use strict";
const fs = require("node:fs");
const path = require("node:path");
const { parseArgs } = require("node:util");
const { root } = require("../../../core/launch/layout");
const {
  isIn,
  filesOf,
  suitesAt,
  minutesFor,
  choicesFor,
  changedFiles,
  filesAt,
  isModule,
} = require("./selection");
const { commands, suiteNamed } = require("./suites");

/** @typedef {import("./selection").Choice} Choice */
/** @typedef {ReturnType<typeof readRequest>} Request */

const usage = `Usage: npm run SCRIPT -- [SUITE | PATH]... [OPTION]... [-- SUITE'S ARGUMENTS]

Scripts:
  check         formatting, types, lint and unit tests
  test          those, and the main uses once each on real Mesos
  test:full     the rest of CI
  test:release  the gate of a release
  test:soak     the weekly repetitions, releases and engines
  test:changed  the tests that your changes need

A PATH is a test file or folder of any suite; its tests tagged @long or @soak
run only with test:release, test:soak or --grep. For test:changed, it is a
path that has changed. A suite that is a script always runs whole.

Options:
  --list           list the suites instead of running them
  --all            test:release, test:changed: also the later tiers
  --shard K/N      only the Kth of N groups of suites with similar times
  --since REV      test:changed: compare with REV (default: origin's main)
  --file PATTERN   only the test files whose path matches
  --grep PATTERN   only the tests whose title matches
  --repeat N       run everything N times
  --save-times     update test/times.json
  -h, --help       show this text

Example: npm test -- test/unit/plan --grep quorum`;

/** @param {string[]} all @throws if the arguments are invalid */
function readRequest(all) {
  const end = all.includes("--") ? all.indexOf("--") : all.length;
  const text = /** @type {const} */ ({ type: "string" });
  const flag = /** @type {const} */ ({ type: "boolean" });
  const { values, positionals } = parseArgs({
    args: all.slice(0, end),
    allowPositionals: true,
    options: {
      all: flag,
      list: flag,
      help: { ...flag, short: "h" },
      since: text,
      file: text,
      grep: text,
      repeat: text,
      shard: text,
      "save-times": flag,
    },
  });
  const [command = "", ...words] = positionals;
  const { help = false, list = false, since, file, grep, repeat = "1" } = values;
  if (!/^[1-9]\d*$/.test(repeat)) throw new Error(`--repeat ${repeat} is not a positive whole number`);
  if (since !== undefined && (command !== "test:changed" || words.length > 0))
    throw new Error("--since applies only to test:changed, without a path");
  const filtered = file !== undefined || grep !== undefined;
  const { all: withLater = false, shard = "1/1", "save-times": saveTimes = false } = values;
  if (saveTimes && (filtered || words.some((word) => word.includes("/"))))
    throw new Error("--save-times needs whole suites\nleave out the paths, --file and --grep");
  const { now, later, modules } =
    command === "test:changed"
      ? forChanges(words, since, withLater)
      : { now: forCommand(command, words, filtered, withLater), later: [], modules: [] };
  const choices = shardOf(now, shard)
    .filter(({ name }) => !filtered || suiteNamed(name).mocha)
    .map((choice) => (file === undefined ? choice : narrowed(choice, (one) => new RegExp(file).test(one))));
  return {
    command,
    choices: grep === undefined ? choices : eachFileOnce(choices),
    later,
    modules,
    help,
    list,
    grep,
    saveTimes,
    repeat: Number(repeat),
    args: all.slice(end + 1),
  };
}

/** @param {Choice} choice @param {(file: string) => boolean} fits @returns {Choice} */
const narrowed = (choice, fits) => ({
  ...choice,
  files: (choice.files ?? filesOf(choice.name)).filter(fits),
});

/**
 * --grep ignores the tags, so a file with tests of several tiers would run for each of them. The last tier keeps it,
 * because its set-up includes the others'.
 * @param {Choice[]} choices
 */
function eachFileOnce(choices) {
  return choices.map((choice, i) => {
    const later = choices.slice(i + 1).flatMap(({ name, files = filesOf(name) }) => files);
    return narrowed(choice, (file) => !later.includes(file));
  });
}

/** @param {string} shard @returns {[own: number, count: number]} */
function parseShard(shard) {
  const [own = 0, count = 0] = /^\d{1,2}\/\d{1,2}$/.test(shard) ? shard.split("/").map(Number) : [];
  if (own < 1 || own > count) throw new Error(`--shard ${shard} is not K/N with K from 1 to N, such as 2/5`);
  return [own, count];
}

/** Assigns each suite, slowest first, to the shard with the fewest minutes. @param {Choice[]} choices @param {string} shard */
function shardOf(choices, shard) {
  const [own, count] = parseShard(shard);
  const loads = Array.from({ length: count }, () => 0);
  const ours = new Set();
  for (const choice of choices.toSorted((a, b) => minutesFor([b]) - minutesFor([a]))) {
    const least = Math.min(...loads);
    const at = loads.indexOf(least);
    loads[at] = least + minutesFor([choice]);
    if (at === own - 1) ours.add(choice);
  }
  return choices.filter((choice) => ours.has(choice));
}

/** @param {string[]} words @param {string | undefined} since @param {boolean} withLater */
function forChanges(words, since, withLater) {
  const missing = words.filter((word) => !exists(word));
  if (missing.length > 0)
    throw new Error(`there is no path ${missing.join(" or ")}\nto compare with a revision, use --since`);
  const files =
    words.length > 0 ? words.map(fromRoot).flatMap((place) => filesAt(place)) : changedFiles(since);
  const { all, now, later } = choicesFor(files);
  const modules = files.filter((file) => isModule(file));
  return withLater ? { now: all, later: [], modules } : { now, later, modules };
}

/**
 * @param {string} command @param {string[]} words suites and paths @param {boolean} filtered
 * @param {boolean} all whether to add the soak tier to the gate @returns {Choice[]}
 */
function forCommand(command, words, filtered, all) {
  const own = Object.hasOwn(commands, command) ? commands[command] : undefined;
  if (own === undefined) throw new Error(usage);
  const offered = command === "test:release" ? { ...own, ...commands["test:soak"] } : own;
  if (words.length === 0) return Object.keys(all || filtered ? offered : own).map((name) => ({ name }));

  const known = Object.entries(offered).flatMap(([name, { parts = {} }]) => [name, ...Object.keys(parts)]);
  const names = known.filter((name) => words.includes(name));
  const paths = words.filter((word) => !known.includes(word));
  const unknown = paths.filter((word) => !/[/.]/.test(word) && !exists(word));
  if (unknown.length > 0)
    throw new Error(
      `${command} has no suite ${unknown.join(" or ")}\nchoose from: ${Object.keys(offered).join(", ")}`,
    );
  const choices = [
    ...names.map((name) => ({ name })),
    ...forPaths(paths, filtered ? [] : Object.values(own).flatMap(({ tag }) => tag ?? [])).filter(
      ({ name }) => !names.includes(name),
    ),
  ];
  const unfiltered = choices.find(({ name }) => filtered && !suiteNamed(name).mocha);
  if (unfiltered)
    throw new Error(`--file and --grep do not apply to ${unfiltered.name}; put its own arguments after --`);
  return choices;
}

/** @param {string[]} words @param {string[]} tags the tags whose tests run too @returns {Choice[]} */
function forPaths(words, tags) {
  const wrong = words.filter((word) => !exists(word) || suitesAt(fromRoot(word)).length === 0);
  if (wrong.length > 0)
    throw new Error(
      `there are no tests at ${wrong.join(" or ")}\nname a test file or folder, or give a source file to npm run test:changed`,
    );
  const paths = words.map(fromRoot);
  const names = paths.flatMap((place) => suitesAt(place, tags));
  return [...new Set(names)].map((name) =>
    narrowed({ name }, (file) => paths.some((place) => isIn(file, place))),
  );
}

/** npm runs scripts in the root, so a path starts from the folder in which npm was called. @param {string} word */
function fromRoot(word) {
  const typed = path.resolve(process.env.INIT_CWD ?? "", word);
  return path.relative(root, fs.existsSync(typed) ? typed : word);
}

/** @param {string} word */
const exists = (word) => fs.existsSync(path.join(root, fromRoot(word)));

module.exports = { parseShard, readRequest, usage };

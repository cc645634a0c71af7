// @ts-check
// Reads the test runner's command line, and decides which suites and files it asks for.
"use strict";
const fs = require("node:fs");
const path = require("node:path");
const { parseArgs } = require("node:util");
const { root } = require("../../launch/layout");
const { suitesAt, suitesWithLongAt, choicesFor, changedFiles, filesAt } = require("./test-selection");
const { commands, suiteNamed } = require("./test-suites");

/** @typedef {import("./test-selection").Choice} Choice */
/** @typedef {ReturnType<typeof readRequest>} Request */

const usage = `Usage: npm run SCRIPT -- [SUITE | PATH]... [OPTION]... [-- SUITE'S ARGUMENTS]

Scripts:
  check         formatting, types, lint and unit tests
  test          those, and the main uses once each on real Mesos
  test:full     the rest of CI
  test:release  the gate of a release, or other slow suites by name
  test:changed  the suites that your changes need

A PATH is a test file or folder of any suite; its tests tagged @long run only
with test:release or --grep. For test:changed, it is a path that has changed.
A suite that is a script always runs whole.

Options:
  --list           list the suites instead of running them
  --all            test:release: also the suites outside the gate
  --since REV      test:changed: compare with REV (default: origin's main)
  --file PATTERN   only the test files whose path matches
  --grep PATTERN   only the tests whose title matches
  --repeat N       run everything N times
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
    },
  });
  const [command = "", ...words] = positionals;
  const { help = false, list = false, since, file, grep, repeat = "1" } = values;
  if (!/^[1-9]\d*$/.test(repeat)) throw new Error(`--repeat ${repeat} is not a positive whole number`);
  if (since !== undefined && (command !== "test:changed" || words.length > 0))
    throw new Error("--since applies only to test:changed, without a path");
  const filtered = file !== undefined || grep !== undefined;
  const choices =
    command === "test:changed"
      ? forChanges(words, since, filtered)
      : forCommand(command, words, filtered, values.all || list);
  return { command, choices, help, list, file, grep, repeat: Number(repeat), args: all.slice(end + 1) };
}

/** @param {string[]} words @param {string | undefined} since @param {boolean} filtered @returns {Choice[]} */
function forChanges(words, since, filtered) {
  const missing = words.filter((word) => !exists(word));
  if (missing.length > 0)
    throw new Error(`there is no path ${missing.join(" or ")}\nto compare with a revision, use --since`);
  const files = words.length > 0 ? words.map(fromRoot).flatMap(filesAt) : changedFiles(since);
  return choicesFor(files).filter(({ name }) => !filtered || suiteNamed(name).mocha);
}

/**
 * @param {string} command @param {string[]} words suites and paths @param {boolean} filtered
 * @param {boolean} all whether to include the release suites outside the gate @returns {Choice[]}
 */
function forCommand(command, words, filtered, all) {
  const offered = Object.hasOwn(commands, command) ? commands[command] : undefined;
  if (offered === undefined) throw new Error(usage);
  if (words.length === 0)
    return Object.entries(offered)
      .filter(([, { mocha, subject }]) => (filtered ? mocha : subject === undefined || all))
      .map(([name]) => ({ name }));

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
    ...forPaths(paths, command === "test:release" && !filtered).filter(({ name }) => !names.includes(name)),
  ];
  const unfiltered = choices.find(({ name }) => filtered && !suiteNamed(name).mocha);
  if (unfiltered)
    throw new Error(`--file and --grep do not apply to ${unfiltered.name}; put its own arguments after --`);
  return choices;
}

/** @param {string[]} words @param {boolean} long whether to add the suite `long` @returns {Choice[]} */
function forPaths(words, long) {
  const wrong = words.filter((word) => !exists(word) || suitesAt(fromRoot(word)).length === 0);
  if (wrong.length > 0)
    throw new Error(
      `there are no tests at ${wrong.join(" or ")}\nname a test file or folder, or give a source file to npm run test:changed`,
    );
  const paths = words.map(fromRoot);
  const names = paths.flatMap(long ? suitesWithLongAt : suitesAt);
  return [...new Set(names)].map((name) => ({ name, paths }));
}

/** npm runs scripts in the root, so a path starts from the folder in which npm was called. @param {string} word */
function fromRoot(word) {
  const typed = path.resolve(process.env.INIT_CWD ?? "", word);
  return path.relative(root, fs.existsSync(typed) ? typed : word);
}

/** @param {string} word */
const exists = (word) => fs.existsSync(path.join(root, fromRoot(word)));

module.exports = { readRequest, usage };

// @ts-check
// Chooses suites by path: those that contain a test, and those that a changed file calls for.
"use strict";
const { spawnSync } = require("node:child_process");
const fs = require("node:fs");
const path = require("node:path");
const { root } = require("../../../core/launch/layout");
const { run } = require("../../../core/launch/run");
const faults = require("../../../test/soak/faults/faults.json");
const { hasTag } = require("./jobs");
const { subjects } = require("./subjects");
const { allSuites, commands, isInCi, suiteNamed } = require("./suites");
const { minutesOf } = require("./times");

/**
 * @typedef {object} Choice
 * @property {string} name the suite
 * @property {string[]} [because] the changed files that call for it
 * @property {string[]} [files] the test files to run, instead of the whole suite
 */

/** @param {string} file @param {string} place */
const isIn = (file, place) => file === place || file.startsWith(`${place}/`);

/** Listed from the sources, because dist may still contain deleted ones. */
const testSources = ["test", "packages/simulator/test"]
  .flatMap((folder) =>
    fs
      .readdirSync(path.join(root, folder), { recursive: true, encoding: "utf8" })
      .map((name) => `${folder}/${name}`),
  )
  .filter((file) => file.endsWith(".ts"))
  .toSorted();
const testFiles = testSources.filter((file) => file.endsWith(".test.ts"));
const suiteNames = Object.keys(allSuites);

/** Returns the suites of this path, or else of its nearest parent. @param {string} place @returns {string[]} */
function ownersOf(place) {
  const names = suiteNames.filter((name) => allSuites[name]?.places?.includes(place));
  return names.length > 0 || path.dirname(place) === place ? names : ownersOf(path.dirname(place));
}

/** @type {Map<string, string[]>} */
const filesBySuite = new Map();

/** Returns the files in which a suite has tests. @param {string} name @returns {string[]} */
function filesOf(name) {
  const { tag, borrows } = suiteNamed(name);
  const files =
    filesBySuite.get(name) ??
    testFiles.filter(
      (file) => ownersOf(file).includes(name) || (tag && hasTag(file, tag)) || borrows?.(file),
    );
  filesBySuite.set(name, files);
  return files;
}

/**
 * Returns the suites that have tests at or below this path.
 * @param {string} place @param {string[]} [tags] the tags whose tests count too @returns {string[]}
 */
function suitesAt(place, tags = []) {
  const owners = ownersOf(place);
  return suiteNames.filter((name) => {
    const { places = [], tag = "" } = suiteNamed(name);
    if (owners.includes(name) || places.some((one) => isIn(one, place))) return true;
    return tags.includes(tag) && filesOf(name).some((file) => isIn(file, place));
  });
}

/**
 * @param {Choice} choice @param {Partial<import("./jobs").Context>} [context] not needed to list the jobs
 * @returns {import("./queue").Job[]}
 */
function jobsOf({ name, files = filesOf(name) }, context) {
  return suiteNamed(name)
    .jobs({ run, grep: undefined, args: [], stream: false, ...context, files })
    .map((job) => ({ ...job, suite: name }));
}

/**
 * Gives each soak suite a batch of its own. One of its tests can hold all clusters for many minutes, and another suite's
 * file would reach its time limit while it waits.
 * @param {import("./queue").Job[]} jobs
 */
function batchesOf(jobs) {
  const soak = Object.keys(commands["test:soak"] ?? {});
  return [
    jobs.filter(({ suite }) => !soak.includes(suite)),
    ...soak.map((name) => jobs.filter(({ suite }) => suite === name)),
  ].filter((batch) => batch.length > 0);
}

/** Estimates how long these suites take on two cores, after their set-up. @param {Choice[]} choices */
function minutesFor(choices) {
  const listed = choices.reduce((sum, { name }) => sum + (suiteNamed(name).minutes ?? 0), 0);
  return listed + minutesOf(choices.flatMap((one) => (suiteNamed(one.name).minutes ? [] : jobsOf(one))));
}

/** Returns the suites and test files that a change of this file calls for, besides the checks. @param {string} file */
function testsFor(file) {
  if (file.endsWith(".test.ts")) return [file];
  if (file.endsWith("/README.md") && !isIn(file, "docs")) return [];
  const bySubject = Object.entries(subjects)
    .flatMap(([start, wanted]) => (file.startsWith(start) ? wanted : []))
    .flatMap((wanted) =>
      typeof wanted === "string" ? [wanted] : testFiles.filter((one) => wanted.test(one)),
    );
  const byFault = faults.flatMap((fault) => (fault.file === file ? [fault.noticedBy, "faults"] : []));
  return [...ownersOf(file), ...bySubject, ...byFault, ...testsUsing(file)];
}

/** The test sources that name each file or folder. @type {Map<string, {file: string}[]> | undefined} */
let users;

/** Finds the tests that import or start a test helper, also indirectly. @param {string} helper */
function testsUsing(helper) {
  if (!isIn(helper, "test")) return [];
  const bare = (/** @type {string} */ file) => file.replace(/\.[jt]s$/, "");
  const usesOf = (/** @type {string} */ file) => {
    const names =
      fs.readFileSync(path.join(root, file), "utf8").match(/(?<="|"dist\/)(\.\.?|test)\/[^"\s]+(?=")/g) ?? [];
    return names.map((name) => ({
      file,
      place: bare(name.startsWith(".") ? path.join(file, "..", name) : name),
    }));
  };
  users ??= Map.groupBy(testSources.flatMap(usesOf), ({ place }) => place);
  const reached = new Set([helper]);
  for (const used of reached)
    for (let place = bare(used); place !== "."; place = path.dirname(place))
      for (const { file } of users.get(place) ?? []) reached.add(file);
  return [...reached].flatMap((file) => (file.endsWith(".test.ts") ? [file] : ownersOf(file)));
}

/**
 * Chooses the tests for a change. Of the tiers after CI, only changed test files of the gate run now.
 * @param {string[]} changed relative to the repository's root @returns {{all: Choice[], now: Choice[], later: Choice[]}}
 */
function choicesFor(changed) {
  const needs = changed.map((file) => ({ file, tests: new Set(testsFor(file)) }));
  /** @param {string} name @param {typeof needs} some @returns {Choice[]} */
  const choose = (name, some) => {
    if (Object.hasOwn(commands.check ?? {}, name)) return some.length > 0 ? [{ name }] : [];
    const files = filesOf(name).filter((file) => some.some(({ tests }) => tests.has(file)));
    const because = some
      .filter(({ tests }) => [name, ...files].some((one) => tests.has(one)))
      .map(({ file }) => file);
    const isWhole = !suiteNamed(name).mocha || some.some(({ tests }) => tests.has(name));
    return because.length === 0 ? [] : [{ name, because, ...(isWhole ? {} : { files }) }];
  };
  /** @param {string} name @param {string} file */
  const isDue = (name, file) =>
    isInCi(name) || (Object.hasOwn(commands["test:release"] ?? {}, name) && file.endsWith(".test.ts"));
  const those = (/** @type {typeof isDue} */ fit) =>
    suiteNames.flatMap((name) =>
      choose(
        name,
        needs.filter(({ file }) => fit(name, file)),
      ),
    );
  return { all: those(() => true), now: those(isDue), later: those((name, file) => !isDue(name, file)) };
}

/**
 * Lists the files that have changed since this branch left a revision, committed or not. A moved file has both names.
 * @param {string | undefined} since by default the remote's main branch, or without one the last commit
 */
function changedFiles(since, cwd = root) {
  const git = (/** @type {string[]} */ ...args) => {
    const { status, stdout } = spawnSync("git", args, { cwd, encoding: "utf8" });
    return status === 0 ? stdout : "";
  };
  const revisions = since === undefined ? ["origin/HEAD", "origin/main", "HEAD"] : [since];
  const base = revisions
    .map((one) => git("merge-base", "--end-of-options", one, "HEAD").trim())
    .find(Boolean);
  if (base === undefined)
    throw new Error(
      `git finds no common commit of HEAD and ${revisions[0]}\npass a branch, tag or commit to --since, or name the changed files`,
    );
  const changed = git("diff", "-z", "--name-only", "--no-renames", base, "--");
  return `${changed}${git("ls-files", "-z", "--others", "--exclude-standard")}`.split("\0").filter(Boolean);
}

/** Lists a file, or the files in a folder that git does not ignore. @param {string} place @returns {string[]} */
function filesAt(place, cwd = root) {
  const isPresent = (/** @type {string} */ file) => fs.existsSync(path.join(cwd, file));
  if (isPresent(place) && fs.statSync(path.join(cwd, place)).isFile()) return [place];
  const args = ["ls-files", "-z", "--cached", "--others", "--exclude-standard", "--", place || "."];
  return spawnSync("git", args, { cwd, encoding: "utf8" })
    .stdout.split("\0")
    .filter(Boolean)
    .filter(isPresent);
}

/** Whether a file is a module of the product, which the mutation tests can change. @param {string} file */
function isModule(file, cwd = root) {
  return (
    /^(?:automation|components|core|legacy)\/.*(?<!\.d)\.ts$/.test(file) &&
    fs.existsSync(path.join(cwd, file))
  );
}

module.exports = {
  isIn,
  filesOf,
  suitesAt,
  jobsOf,
  batchesOf,
  minutesFor,
  testsFor,
  choicesFor,
  changedFiles,
  isModule,
  filesAt,
};

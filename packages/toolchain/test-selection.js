// @ts-check
// Chooses suites by path: those that contain a test, and those that a changed file calls for.
"use strict";
const { spawnSync } = require("node:child_process");
const fs = require("node:fs");
const path = require("node:path");
const { root } = require("../../launch/layout");
const faults = require("../../test/soak/faults/faults.json");
const { hasLongTests } = require("./test-jobs");
const { subjects } = require("./test-subjects");
const { allSuites, commands } = require("./test-suites");

/**
 * @typedef {object} Choice
 * @property {string} name the suite
 * @property {string[]} [because] the changed files that call for it
 * @property {string[]} [paths] the files or folders to run, instead of the whole suite
 */

/** @param {string} file @param {string} place */
const isIn = (file, place) => `${file}/`.startsWith(`${place}/`);

const exists = (/** @type {string} */ file) => fs.existsSync(path.join(root, file));

/** Returns the suites that have tests at or below this path. @param {string} file @returns {string[]} */
function suitesAt(file) {
  const having = (/** @type {(place: string) => boolean} */ fits) =>
    Object.keys(allSuites).filter((name) => allSuites[name]?.places?.some(fits));
  const below = having((place) => isIn(place, file));
  if (below.length > 0) return below;
  return path.dirname(file) === file ? [] : nearest(path.dirname(file));
}

/** Returns the suites of this folder, or else of its nearest parent. @param {string} folder @returns {string[]} */
function nearest(folder) {
  const names = Object.keys(allSuites).filter((name) => allSuites[name]?.places?.includes(folder));
  return names.length > 0 || path.dirname(folder) === folder ? names : nearest(path.dirname(folder));
}

/** Like `suitesAt`, but with the suite `long` if it has tests there. @param {string} place @returns {string[]} */
function suitesWithLongAt(place) {
  const names = suitesAt(place);
  const long =
    names.some((name) => ["e2e", "integration"].includes(name)) && filesAt(place).some(hasLongTests);
  return long ? [...names, "long"] : names;
}

/** Returns the suites that a change of this file calls for, besides the checks. @param {string} file */
function suitesFor(file) {
  if (file.endsWith(".test.ts"))
    return exists(file) ? [...suitesWithLongAt(file), ...(subjects[file] ?? [])] : [];
  if (file.endsWith("/README.md") && !isIn(file, "docs")) return [];
  const bySubject = Object.entries(subjects).flatMap(([start, names]) =>
    file.startsWith(start) ? names : [],
  );
  return [
    ...suitesAt(file),
    ...bySubject,
    ...(faults.some((fault) => fault.file === file) ? ["faults"] : []),
  ];
}

/** Finds the tests that import one of these test helpers, also indirectly. @param {string[]} changed */
function testsImporting(changed) {
  const reached = new Set(changed.filter((file) => /^test\/.*(?<!\.test)\.ts$/.test(file)));
  if (reached.size === 0) return [];
  const sources = ["test", "packages/simulator/test"].flatMap(filesAt).filter((file) => file.endsWith(".ts"));
  const modules = sources.map((file) => {
    const names = fs.readFileSync(path.join(root, file), "utf8").match(/(?<=from ")\.[^"]+/g) ?? [];
    return { file, imports: names.map((name) => path.join(file, "..", `${name}.ts`)) };
  });
  for (const helper of reached)
    for (const { file, imports } of modules) if (imports.includes(helper)) reached.add(file);
  return [...reached].filter((file) => file.endsWith(".test.ts"));
}

/** @param {string[]} changed relative to the repository's root @returns {Choice[]} */
function choicesFor(changed) {
  const files = [...new Set([...changed, ...testsImporting(changed)])];
  const needs = files.map((file) => ({ file, names: suitesFor(file) }));
  return Object.entries(allSuites).flatMap(([name, { mocha }]) => {
    if (Object.hasOwn(commands.check ?? {}, name)) return files.length > 0 ? [{ name }] : [];
    const because = needs.filter(({ names }) => names.includes(name)).map(({ file }) => file);
    const onlyTests = mocha && because.every((file) => file.endsWith(".test.ts"));
    return because.length === 0 ? [] : [{ name, because, ...(onlyTests ? { paths: because } : {}) }];
  });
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
function filesAt(place) {
  if (exists(place) && fs.statSync(path.join(root, place)).isFile()) return [place];
  const args = ["ls-files", "-z", "--cached", "--others", "--exclude-standard", "--", place || "."];
  return spawnSync("git", args, { cwd: root, encoding: "utf8" })
    .stdout.split("\0")
    .filter(Boolean)
    .filter(exists);
}

module.exports = { suitesAt, suitesWithLongAt, suitesFor, choicesFor, changedFiles, filesAt };

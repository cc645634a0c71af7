// @ts-check
// Chooses the modules to mutate, and the unit tests of each. Paths are relative to the repository's root.
"use strict";
const { execFileSync } = require("node:child_process");
const fs = require("node:fs");
const path = require("node:path");
const { root } = require("../../../core/launch/layout");
const { changedFiles, filesAt, isModule } = require("../test-runner/selection");

/** A module with fewer test files than this also gets those of the modules that import it. */
const fewestTests = 5;

/**
 * @param {string[]} places source files, folders and unit tests. Without a source, the modules are those that have changed
 *   since the last release.
 * @returns {Map<string, string[]>} module -> test files, the nearest first
 */
function selectModules(places, cwd = root) {
  const missing = places.find((place) => !fs.existsSync(path.join(cwd, place)));
  if (missing !== undefined)
    throw new Error(`${missing} does not exist\nname a file or folder of the repository`);
  const named = places.flatMap((place) => filesAt(place, cwd));
  const isSourceNamed = places.some((place) => !place.startsWith("test/"));
  const candidates = isSourceNamed ? named : changedFiles(lastRelease(cwd), cwd);
  const modules = candidates.filter((file) => isModule(file, cwd));
  if (isSourceNamed && modules.length === 0)
    throw new Error(
      `there is no module in ${places.join(" or ")}\nname a TypeScript file or folder of the product`,
    );
  const importers = importersIn(cwd);
  const added = named.filter(isUnitTest);
  return new Map(modules.map((module) => [module, [...new Set([...testsOf(module, importers), ...added])]]));
}

/** Finds the commit that gave the package its version. A clone may lack the tags. @param {string} cwd */
function lastRelease(cwd) {
  const args = ["log", "-1", "--format=%H", '-G^  "version":', "--", "package.json"];
  return execFileSync("git", args, { cwd, encoding: "utf8" }).trim();
}

/** Follows the imports backwards, so that a private file gets the tests of its folder's entry files. @param {string} module @param {Map<string, string[]>} importers */
function testsOf(module, importers) {
  const seen = new Set([module]);
  /** @type {string[]} */
  const tests = [];
  for (let level = [module]; level.length > 0 && tests.length < fewestTests;) {
    level = [...new Set(level.flatMap((file) => importers.get(file) ?? [])).difference(seen)].toSorted();
    for (const file of level) seen.add(file);
    tests.push(...level.filter(isUnitTest));
  }
  return tests;
}

/** @param {string} cwd @returns {Map<string, string[]>} file -> the files that import a value from it */
function importersIn(cwd) {
  const pattern = /^(?:import|export) (?!type )[^;]*? from "(\.[^"]+)";$|\bimport\("(\.[^"]+)\.js"\)/gm;
  /** @type {Map<string, string[]>} */
  const importers = new Map();
  for (const file of filesAt("", cwd).filter((one) => one.endsWith(".ts")))
    for (const [, eager, lazy] of fs.readFileSync(path.join(cwd, file), "utf8").matchAll(pattern))
      importers.getOrInsert(path.join(path.dirname(file), `${eager ?? lazy}.ts`), []).push(file);
  return importers;
}

/** @param {string} file */
function isUnitTest(file) {
  return /^test\/unit\/.*\.test\.ts$/.test(file);
}

module.exports = { selectModules };

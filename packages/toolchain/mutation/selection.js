// @ts-check
// Chooses the modules to mutate, and the unit tests of each. Paths are relative to the repository's root.
"use strict";
const fs = require("node:fs");
const path = require("node:path");

const listFile = "test/mutated-modules.txt";

/** @param {string[]} args source files, folders and unit tests @returns {Map<string, string[]>} module -> test files */
function selectModules(args) {
  const listed = readList();
  const paths = args.map((arg) => path.relative(".", arg));
  const addedTests = paths.filter((one) => one.startsWith("test/"));
  const sources = paths.filter((one) => !addedTests.includes(one));
  const modules =
    sources.length === 0 ? [...listed.keys()] : sources.flatMap((one) => modulesAt(one, [...listed.keys()]));

  const unitTests = testsAt("test/unit").map((file) => ({ file, imports: importsOf(file) }));
  return new Map(
    modules.map((module) => {
      requireFile(module);
      const importers = unitTests.filter(({ imports }) => imports.includes(module)).map(({ file }) => file);
      const line = listed.get(module) ?? [];
      const named = line.filter((place) => !place.startsWith("-"));
      const first = named.filter((place) => place.endsWith(".ts"));
      const all = new Set([...first, ...importers, ...named, ...addedTests].flatMap(testsAt));
      return [module, [...all].filter((file) => !line.includes(`-${file}`))];
    }),
  );
}

/** @returns {Map<string, string[]>} module -> the tests that follow it on its line */
function readList() {
  const lines = fs.readFileSync(listFile, "utf8").match(/^[^#\s].*/gm) ?? [];
  return new Map(
    lines.map((line) => {
      const [module = "", ...tests] = line.trim().split(/\s+/);
      return [module, tests];
    }),
  );
}

/** A file need not be listed; a folder selects the listed modules in it. @param {string} place @param {string[]} listed */
function modulesAt(place, listed) {
  const found = place.endsWith(".ts") ? [place] : listed.filter((module) => module.startsWith(`${place}/`));
  if (found.length === 0) throw new Error(`${listFile} has no module in ${place}`);
  return found;
}

/** @param {string} place a file or folder @returns {string[]} */
function testsAt(place) {
  requireFile(place);
  return place.endsWith(".ts") ? [place] : fs.globSync(`${place}/**/*.test.ts`).toSorted();
}

/** @param {string} file @returns {string[]} */
function importsOf(file) {
  const imports = fs.readFileSync(file, "utf8").matchAll(/^(?!import type).*from "(\.[^"]+)";$/gm);
  return [...imports].map(([, target]) => path.join(path.dirname(file), `${target}.ts`));
}

/** @param {string} file */
function requireFile(file) {
  if (!fs.existsSync(file)) throw new Error(`${file} does not exist\ncheck the arguments and ${listFile}`);
}

module.exports = { selectModules };

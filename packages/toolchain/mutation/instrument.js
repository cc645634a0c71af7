// @ts-check
// Has Stryker put all of a module's mutants into its code, each behind a switch.
"use strict";
const fs = require("node:fs");
const { createRequire } = require("node:module");
const path = require("node:path");
const { cacheDir, root } = require("../../../core/launch/layout");
const { packagesPresent } = require("../../../core/launch/packages");
const { must } = require("../../../core/launch/run");

/** @typedef {{id: string, module: string, line: number, column: number, original: string, replacement: string}} Mutant */
/** @typedef {{line: number, column: number}} Position both count from 0 */
/** @typedef {{id: string, fileName: string, replacement: string, location: {start: Position, end: Position}}} StrykerMutant */

/**
 * @param {string[]} modules
 * @returns {Promise<{mutants: Mutant[], compiled: Record<string, string>}>} `compiled` has each module's JavaScript
 */
async function instrument(modules) {
  const { Instrumenter } = await loadStryker();
  const silent = { debug() {}, info() {}, warn: console.error, isDebugEnabled: () => false };
  const sources = new Map(modules.map((name) => [name, fs.readFileSync(name, "utf8")]));
  /** @type {{files: {name: string, content: string}[], mutants: StrykerMutant[]}} */
  const { files, mutants } = await new Instrumenter(silent).instrument(
    [...sources].map(([name, content]) => ({ name, content, mutate: true })),
    { plugins: null, excludedMutations: [], ignorers: [] },
  );

  // TypeScript 7 has no API for a single file, and esbuild's exports cannot be mocked.
  const { transpileModule, ModuleKind, ScriptTarget } = require("typescript");
  const compilerOptions = { module: ModuleKind.CommonJS, target: ScriptTarget.ES2023 };
  return {
    mutants: mutants.map((mutant) => mutantOf(mutant, sources.get(mutant.fileName) ?? "")),
    compiled: Object.fromEntries(
      files.map(({ name, content }) => [name, transpileModule(content, { compilerOptions }).outputText]),
    ),
  };
}

/** Installs the locked packages in the cache folder, unless they are already installed. */
async function loadStryker() {
  const folder = path.join(cacheDir, "stryker");
  fs.mkdirSync(folder, { recursive: true });
  for (const name of ["package.json", "package-lock.json"])
    fs.copyFileSync(path.join(__dirname, name), path.join(folder, name));
  if (!packagesPresent(folder)) {
    console.error(`installing Stryker in ${folder}`);
    await must(["npm", "ci", "--prefix", folder, "--ignore-scripts", "--no-audit"], {
      cwd: root,
      timeout: 900,
    });
  }
  return createRequire(path.join(folder, "package.json"))("@stryker-mutator/instrumenter");
}

/** @param {StrykerMutant} mutant @param {string} source @returns {Mutant} */
function mutantOf({ id, fileName, replacement, location: { start, end } }, source) {
  const lines = source.split("\n");
  const offset = (/** @type {Position} */ { line, column }) =>
    lines.slice(0, line).reduce((sum, text) => sum + text.length + 1, column);
  const original = source.slice(offset(start), offset(end));
  return { id, module: fileName, line: start.line + 1, column: start.column + 1, original, replacement };
}

module.exports = { instrument };

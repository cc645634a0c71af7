// @ts-check
// The tools with which the tests try the files that `init` writes, Compose and the GitHub Action. Each is cached in a
// folder of its own.
"use strict";
const fs = require("node:fs");
const path = require("node:path");
const { cacheDir, root } = require("../../../core/launch/layout");
const { installFromConda } = require("../set-up/conda");
const debian = require("../set-up/debian");
const { makePython, pythonPath } = require("../set-up/python");

/**
 * @typedef {object} Tool
 * @property {string} folder has the programs in `bin`, and the file `whole` once the installation is complete
 * @property {() => Promise<void>} install
 */

/** A tool from conda-forge. One for the JVM runs on this machine's Java. @param {string} name @param {string} version */
function fromConda(name, version) {
  const folder = path.join(cacheDir, "build-tools", `${name}-${version}`);
  const install = async () => {
    fs.rmSync(folder, { recursive: true, force: true });
    await installFromConda(folder, ["--no-deps", `${name}=${version}`], name);
    fs.writeFileSync(path.join(folder, "whole"), "");
  };
  return { folder, install };
}

/** @param {string} name */
function fromPython(name) {
  const requirements = path.join(root, "test/helpers/build-tools/requirements", `${name}.txt`);
  const folder = pythonPath(name, requirements);
  return { folder, install: () => makePython(folder, requirements, name) };
}

/** @type {Record<string, Tool>} */
const buildTools = {
  pytest: fromPython("pytest"),
  compose: fromConda("docker-compose", "5.5.1"),
  gradle: fromConda("gradle", "9.3.1"),
  // The oldest Gradle that we try, because many builds still use version 8.
  gradle8: fromConda("gradle", "8.11.1"),
  // Gradle 8 and Spark 3.5 do not run on Java 25.
  "java-17": fromConda("openjdk", "17.0.18"),
  sbt: fromConda("sbt", "1.12.6"),
  tox3: fromPython("tox3"),
  tox4: fromPython("tox4"),
};

/** @type {Record<string, Tool>} */
const allTools = {
  ...buildTools,
  act: fromConda("act", "0.2.87"),
  actionlint: fromConda("actionlint", "1.7.12"),
  moto: fromPython("moto"),
  // It has the same cgroup bug as the 11.0.16 of ZooKeeper's images, which conda-forge lacks.
  "old-java": fromConda("openjdk", "17.0.3"),
};

/** Programs that the soak suite takes from PATH, and the Debian packages that provide them. */
const onPath = { go: "golang-go", cargo: "cargo" };

/** @param {Record<string, Tool>} tools */
const missingTools = (tools) =>
  Object.entries(tools).filter(([, { folder }]) => !fs.existsSync(path.join(folder, "whole")));

function missingPackages() {
  const folders = (process.env.PATH ?? "").split(path.delimiter);
  return Object.entries(onPath).flatMap(([program, name]) =>
    folders.some((folder) => fs.existsSync(path.join(folder, program))) ? [] : [name],
  );
}

/** @param {Record<string, Tool>} tools @param {(line: string) => void} onProgress */
async function installTools(tools, onProgress) {
  for (const [name, { install }] of missingTools(tools)) {
    onProgress(name);
    await install();
  }
}

/**
 * Checks for some tools and installs them, as a step of the set-up.
 * @param {("act" | "actionlint" | "compose" | "gradle" | "java-17" | "moto" | "old-java" | "pytest")[]} names
 */
function toolStep(...names) {
  const tools = Object.fromEntries(
    Object.entries(allTools).filter(([key]) => names.some((name) => name === key)),
  );
  return {
    present: () => missingTools(tools).length === 0,
    provide: (/** @type {(line: string) => void} */ onProgress) => installTools(tools, onProgress),
  };
}

const buildToolsPresent = () => missingTools(buildTools).length === 0 && missingPackages().length === 0;

/** @param {(line: string) => void} onProgress */
async function provideBuildTools(onProgress) {
  const missing = missingPackages();
  if (missing.length > 0) await debian.install(missing, `the tests need ${missing.join(", ")}`);
  await installTools(buildTools, onProgress);
}

/** Returns the folder of a tool's programs. @param {string} name */
function toolPrograms(name) {
  const folder = allTools[name]?.folder;
  const step = name in buildTools ? "build-tools" : name.replace("actionlint", "act");
  if (folder === undefined || !fs.existsSync(path.join(folder, "whole")))
    throw new Error(`${name} is not installed; run: node packages/toolchain/setup.js --only ${step}`);
  return path.join(folder, "bin");
}

/** Returns the value of JAVA_HOME for a program that needs Java 17. */
const java17Home = () => path.join(toolPrograms("java-17"), "../lib/jvm");

module.exports = { toolStep, buildToolsPresent, provideBuildTools, toolPrograms, java17Home };

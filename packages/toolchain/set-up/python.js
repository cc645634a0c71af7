// @ts-check
// Cached Python virtual environments, one per requirements file.
"use strict";
const crypto = require("node:crypto");
const fs = require("node:fs");
const path = require("node:path");
const { cacheDir, root } = require("../../../core/launch/layout");
const { run, must } = require("../../../core/launch/run");
const debian = require("./debian");

/**
 * Returns the cache path of the virtual environment for a requirements file. An environment keeps the interpreter that
 * made it, so the path also depends on the project's version of Python.
 * @param {string} name @param {string} requirements the path of the requirements file
 */
function pythonPath(name, requirements) {
  const hash = crypto.createHash("sha256").update(fs.readFileSync(requirements)).digest("hex").slice(0, 16);
  const version = fs.readFileSync(path.join(root, ".python-version"), "utf8").trim();
  return path.join(cacheDir, "python", `${name}-${version}-${hash}`);
}

/**
 * Returns the path of the file that marks a virtual environment as complete. The marker is needed because a virtual
 * environment cannot be built elsewhere and then moved into place.
 * @param {string} target
 */
const completionMarker = (target) => path.join(target, "whole");

/** @param {string} target */
const pythonPresent = (target) => fs.existsSync(completionMarker(target));

/**
 * Creates a virtual environment and installs the requirements into it, unless it already exists.
 * @param {string} target
 * @param {string} requirements the requirements file; pip verifies any hashes that it lists
 * @param {string} what the name of the tool that needs the environment
 */
async function makePython(target, requirements, what) {
  if (pythonPresent(target)) return;
  const venv = ["python3", "-m", "venv", "--clear", target];
  // Version managers look for .python-version in the working folder.
  const options = { cwd: root, timeout: 300 };
  if ((await run(venv, options)).code !== 0) {
    await debian.install(["python3-venv"], `${what} needs Python 3 with venv`);
    await must(venv, options);
  }
  const pinned = ["--no-deps", "--only-binary", ":all:", "-r", requirements];
  await must([path.join(target, "bin", "pip"), "install", "--quiet", ...pinned], { timeout: 600 });
  fs.writeFileSync(completionMarker(target), "");
}

module.exports = { pythonPath, pythonPresent, makePython };

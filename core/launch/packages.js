// @ts-check
"use strict";
const fs = require("node:fs");
const path = require("node:path");
const layout = require("./layout");
const { must } = require("./run");

/**
 * @typedef {object} Locked an entry of npm's lock files
 * @property {string} [version]
 * @property {string} [integrity]
 * @property {boolean} [optional]
 * @property {string[]} [os]
 * @property {string[]} [cpu]
 * @property {string[]} [libc]
 */

/** Whether node_modules matches package-lock.json, according to npm's record of what it installed. */
function packagesPresent(root = layout.root) {
  const wanted = entries(path.join(root, "package-lock.json"));
  const installed = entries(path.join(root, "node_modules", ".package-lock.json"));
  if (wanted === undefined || installed === undefined) return false;
  const missing = Object.entries(wanted).some(([name, entry]) => {
    const have = installed[name];
    if (have === undefined) return !(entry.optional && isForOtherMachines(entry));
    return have.version !== entry.version || have.integrity !== entry.integrity;
  });
  return !missing && Object.keys(installed).every((name) => name in wanted);
}

/** @param {string} file @returns {Record<string, Locked> | undefined} */
function entries(file) {
  if (!fs.existsSync(file)) return undefined;
  const { packages } = JSON.parse(fs.readFileSync(file, "utf8"));
  delete packages[""]; // the project itself
  return packages;
}

/**
 * Whether a locked package is meant for another platform, and so need not be installed. We do not detect the C library,
 * so a libc-specific package is never required.
 * @param {Locked} entry
 */
const isForOtherMachines = ({ os, cpu, libc }) =>
  (os !== undefined && !os.includes(process.platform)) ||
  (cpu !== undefined && !cpu.includes(process.arch)) ||
  libc !== undefined;

/** Installs exactly the locked packages, without running install scripts. */
async function installPackages() {
  // The compiler is a development dependency, which npm would omit in a CI job that sets NODE_ENV=production.
  await must(
    ["npm", "ci", "--include=dev", "--ignore-scripts", "--no-audit", "--no-fund", "--loglevel=error"],
    {
      cwd: layout.root,
      timeout: 900,
    },
  );
  // The stacks of a clone up to 0.5 store this path in their commands, and a plain `pulumi destroy` runs them unchanged.
  const storedNode = path.join(layout.root, "node_modules", `node-linux-${process.arch}`, "bin", "node");
  fs.mkdirSync(path.dirname(storedNode), { recursive: true });
  fs.writeFileSync(storedNode, '#!/bin/sh\nexec node "$@"\n', { mode: 0o755 });
}

module.exports = { packagesPresent, installPackages };

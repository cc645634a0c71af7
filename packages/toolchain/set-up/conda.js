// @ts-check
"use strict";
const { Precondition } = require("../../../core/launch/precondition");
const { must, run } = require("../../../core/launch/run");

/**
 * Installs packages from conda-forge into a folder of their own.
 * @param {string} folder @param {string[]} packages may include options of `micromamba create`
 * @param {string} what names the packages for a user who lacks micromamba
 */
async function installFromConda(folder, packages, what) {
  if ((await run(["micromamba", "--version"])).code !== 0)
    throw new Precondition(`micromamba is not installed, and the tests get ${what} from conda-forge`, [
      "https://mamba.readthedocs.io/en/latest/installation/micromamba-installation.html   # install it, then run this again",
    ]);
  const source = ["--override-channels", "-c", "conda-forge"];
  await must(["micromamba", "create", "-y", "-p", folder, ...source, ...packages], { timeout: 1200 });
}

module.exports = { installFromConda };

// @ts-check
// Finds out which of our tests Mocha's command line asks for.
"use strict";
const path = require("node:path");
const { root } = require("../../../core/launch/layout");

/** @type {{loadOptions: (args: string[]) => {_: string[], watch?: boolean}}} */
const { loadOptions } = require(require.resolve("mocha/lib/cli/options.cjs"));

const withoutDocker = ["test/unit", "packages/simulator/test/unit"];

/** @returns {{paths: string[], named: boolean, watch: boolean} | undefined} paths relative to the repository's root */
function readCommandLine() {
  const { _: given, watch = false } = loadOptions(["--no-config", ...process.argv.slice(2)]);
  const paths = given.filter((one) => one !== "inspect").map((one) => path.relative(root, one));
  if (paths.length === 0)
    return process.cwd() === root ? { paths: withoutDocker, named: false, watch } : undefined;
  const ours = paths.every((one) => /^(packages\/simulator\/)?test(\/|$)/.test(one) && !one.endsWith(".js"));
  return ours ? { paths, named: true, watch } : undefined;
}

module.exports = { ownTests: readCommandLine() };

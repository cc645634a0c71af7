// @ts-check
// Gives `npx mocha` what test.js gives its jobs: the set-up, a current build, and a sandbox. The tests run from dist/,
// because the product starts its own compiled files as child processes.
"use strict";
const { spawnSync } = require("node:child_process");
const { registerHooks } = require("node:module");
const path = require("node:path");
const { root } = require("../../../core/launch/layout");
const { ownTests } = require("./mocha-paths");
const { usesLab } = require("./jobs");
const { enterSandbox } = require("./sandbox");
const { suitesAt } = require("./selection");
const { setUpCalls, suiteNamed } = require("./suites");

/** @param {string} script @param {string[]} args */
function must(script, ...args) {
  const { status } = spawnSync(process.execPath, [path.join(__dirname, "..", script), ...args], {
    stdio: [0, 2, 2],
  });
  if (status !== 0) process.exit(status ?? 1);
}

if (ownTests?.watch) {
  console.error(
    "--watch would test the first build again and again\nrun npx mocha after each change instead",
  );
  process.exit(2);
}

const suites = (ownTests?.paths ?? []).flatMap((place) => suitesAt(place, ["@long", "@soak"]));
const calls = setUpCalls(suites);
if (calls.length > 0 && suites.some((name) => suiteNamed(name).setUp === undefined)) {
  console.error(
    "unit tests must not see Docker, so they cannot share a process with other tests\npass these paths to npm test instead",
  );
  process.exit(2);
}
for (const args of calls) must("setup.js", ...args);
must("compile.js");
enterSandbox(calls.length > 0);
require("./process");
if (calls.length === 0) require("./watchdog");

let needsLab = false;
registerHooks({
  resolve(specifier, context, next) {
    if (!specifier.endsWith(".test.ts")) return next(specifier, context);
    const file = path.relative(root, specifier);
    needsLab ||= usesLab(file);
    return next(path.join(root, "dist", file.replace(/ts$/, "js")), context);
  },
});

exports.mochaGlobalSetup = async () => {
  if (needsLab) await require(path.join(root, "dist/test/lab/global-setup.js")).mochaGlobalSetup();
};

// @ts-check
// Makes `npx mocha [PATH...]` run our TypeScript tests. Without a path, it runs those that need no Docker.
"use strict";
const { ownTests } = require("./packages/toolchain/test-runner/mocha-paths");

// Mocha also finds this file when it runs an example or compiled tests, which must get its default settings.
if (ownTests !== undefined)
  module.exports = {
    spec: ownTests.named ? [] : ownTests.paths,
    extension: ["test.ts"],
    recursive: true,
    timeout: 300_000,
    require: [require.resolve("./packages/toolchain/test-runner/mocha-setup")],
  };

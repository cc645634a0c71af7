// @ts-check
// Scheduling hints for test files: which start first, and which must not overlap. All other files can run in parallel,
// because each uses its own uniquely named clusters and hosts.
"use strict";

/** The slowest files start first, so that none of them holds up the end of the run. */
const longest = [
  "test/e2e/hosts.test.ts",
  "test/e2e/current-machine.test.ts",
  "test/e2e/upgrade.test.ts",
  "test/integration/preview.test.ts",
  "test/e2e/package.test.ts",
  "test/e2e/run.test.ts",
  "test/e2e/pool.test.ts",
  "test/e2e/frameworks.test.ts",
  "test/e2e/robust.test.ts",
  "test/integration/pulumi-up.test.ts",
  "test/integration/host-scripts.test.ts",
  "test/integration/causes.test.ts",
  "test/e2e/preview.test.ts",
  "test/e2e/interruption.test.ts",
  "test/e2e/secrets.test.ts",
];

/** The unit test files that take several seconds, slowest first. They are assigned to cores before the faster files. */
const slowUnits = [
  "test/unit/config/hostile.test.ts",
  "test/unit/setup/build.test.ts",
  "test/unit/hosts/between-hosts.test.ts",
  "test/unit/config/compatibility/config.test.ts",
  "test/unit/components/apps.test.ts",
  "test/unit/setup/pulumi.test.ts",
  "test/unit/matrix/bisect.test.ts",
  "test/unit/cluster/housekeeping-commands.test.ts",
  "test/unit/setup/engine.test.ts",
  "test/unit/engine/datagrams.test.ts",
];

/** Groups of test files that share an exclusive resource and must not run at the same time. */
const exclusiveGroups = {
  // `gc` removes all abandoned resources on the engine, including leftovers that other tests expect to find.
  garbage: [
    "test/e2e/hosts.test.ts",
    "test/e2e/housekeeping.test.ts",
    "test/e2e/interruption.test.ts",
    "test/e2e/pool.test.ts",
    "test/e2e/run.test.ts",
  ],
};

/**
 * Test files that need exclusive use of the machine. They run after all other files.
 * @type {string[]}
 */
const alone = [];

module.exports = { longest, slowUnits, exclusiveGroups, alone };

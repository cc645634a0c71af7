// @ts-check
// Scheduling hints: the test files that start first, or run alone.
"use strict";

/** The slowest files start first, so that none of them holds up the end of the run. */
const longest = [
  "test/e2e/quick/drills.test.ts",
  "test/e2e/quick/pulumi-up.test.ts",
  "test/e2e/message-drills.test.ts",
  "test/e2e/reuse.test.ts",
  "test/e2e/containers.test.ts",
  "test/e2e/package.test.ts",
  "test/e2e/namesakes.test.ts",
  "test/e2e/shared-backend.test.ts",
  "test/e2e/hosts.test.ts",
  "test/e2e/upgrade.test.ts",
  "test/e2e/drills.test.ts",
  "test/e2e/watch.test.ts",
  "test/e2e/fixtures.test.ts",
  "test/e2e/preview.test.ts",
  "test/e2e/verdicts.test.ts",
  "test/e2e/lend.test.ts",
  "test/e2e/marathon.test.ts",
  "test/e2e/owner.test.ts",
  "test/integration/preview.test.ts",
  "test/e2e/pool.test.ts",
  "test/integration/cgroup-v2.test.ts",
  "test/e2e/test-command.test.ts",
  "test/e2e/run.test.ts",
  "test/integration/library.test.ts",
  "test/integration/stored.test.ts",
  "test/integration/shrink.test.ts",
  "test/soak/sweeps/trial.test.ts",
  "test/soak/sweeps/slow-restart.test.ts",
  "test/soak/sweeps/example.test.ts",
  "test/soak/sweeps/mistakes.test.ts",
];

/** The unit test files that take several seconds, slowest first. They are assigned to cores before the faster files. */
const slowUnits = [
  "test/unit/preview/revision-property.test.ts",
  "test/unit/preview/revision.test.ts",
  "test/unit/config/hostile.test.ts",
  "test/unit/clusters/owner-commands.test.ts",
  "test/unit/runs/watch-session.test.ts",
  "test/unit/setup/build.test.ts",
  "test/unit/report/released-runs.test.ts",
  "test/unit/runs/junit-collect.test.ts",
  "test/unit/hosts/login-files.test.ts",
  "test/unit/worker/pool.test.ts",
  "test/unit/runs/bisect.test.ts",
];

/** These keep every processor busy on purpose, which would make the tests beside them miss their deadlines. */
const exclusive = ["test/soak/sweeps/exact.test.ts"];

module.exports = { longest, slowUnits, exclusive };

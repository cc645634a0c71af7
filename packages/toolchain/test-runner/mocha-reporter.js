// @ts-check
// Mocha's `spec` reporter, which also writes counts, failures, skips and durations to a JSON file for the
// summary.
"use strict";
const fs = require("node:fs");
const path = require("node:path");
const { reporters } = require("mocha");

/** @typedef {{file: string, test: string, seconds: number}} Duration with the hooks that ran before it */

module.exports = class extends reporters.Spec {
  /** @param {import("mocha").Runner} runner @param {import("mocha").MochaOptions} options */
  constructor(runner, options) {
    super(runner, options);
    /** @type {Duration[]} */
    const durations = [];
    // Hooks start the shared clusters, so their time counts too, except for the wait for other tests.
    let hooks = 0;
    runner.on("hook end", ({ title, duration = 0 }) => {
      if (!title.includes("waitForClusters")) hooks += duration;
    });
    /** @type {string[]} */
    const skipped = [];
    /** @type {string[]} */
    const unexplained = [];
    runner.on("pending", (test) => {
      const reason = /\[(needs .+?)\]/.exec(test.fullTitle())?.[1];
      if (reason !== undefined) skipped.push(reason);
      else unexplained.push(`${test.fullTitle()}\nonly test/helpers/needs.ts may skip a test`);
    });
    runner.on("test end", (test) => {
      if (test.isPending()) return;
      const file = path.relative(path.join(process.cwd(), "dist"), test.file ?? "").replace(/\.js$/, ".ts");
      durations.push({ file, test: test.fullTitle(), seconds: (hooks + (test.duration ?? 0)) / 1000 });
      hooks = 0;
    });
    const save = (/** @type {boolean} */ finished) => {
      const file = process.env.MESOS_MATRIX_COUNTS;
      const { passes, failures } = this.stats;
      const reasons = this.failures.map(
        (test) => `${test.fullTitle()}\n${test.err?.stack ?? test.err?.message}`,
      );
      reasons.push(...unexplained);
      const counts = { passed: passes, failed: failures + unexplained.length, skipped, reasons, durations };
      if (file) fs.writeFileSync(file, JSON.stringify({ ...counts, finished }));
    };
    // Mocha prints errors only at its end, which a file that reaches its time limit never sees.
    for (const event of ["pass", "fail"])
      runner.on(event, () => {
        if (this.stats.failures > 0) save(false);
      });
    runner.once("end", () => {
      save(true);
      // A test that fails halfway may leave a socket open, which would keep Mocha alive until the suite's time limit.
      if (this.stats.failures > 0) setTimeout(() => process.exit(1), 60_000).unref();
    });
  }
};

// @ts-check
// Mocha's `spec` reporter, which also writes counts, failures, skips and durations to a JSON file for the
// summary.
"use strict";
const fs = require("node:fs");
const path = require("node:path");
const { reporters } = require("mocha");

/** @typedef {{file: string, test: string, seconds: number}} Duration seconds since the previous test ended */

/**
 * Returns the skip reason that `test/helpers/needs.ts` recorded on a test or on an enclosing suite.
 * @param {(import("mocha").Test | import("mocha").Suite) & {skipReason?: string} | undefined} node
 * @returns {string | undefined}
 */
const skipReason = (node) => node && (node.skipReason ?? skipReason(node.parent));

module.exports = class extends reporters.Spec {
  /** @param {import("mocha").Runner} runner @param {import("mocha").MochaOptions} options */
  constructor(runner, options) {
    super(runner, options);
    /** @type {Duration[]} */
    const durations = [];
    // Measure from the end of the previous test, so that durations include the hooks that start shared
    // clusters.
    let since = Date.now();
    /** @type {string[]} */
    const skipped = [];
    /** @type {string[]} */
    const unexplained = [];
    runner.on("pending", (test) => {
      const reason = skipReason(test);
      if (reason !== undefined) skipped.push(reason);
      else unexplained.push(`${test.fullTitle()}\nonly needsRoot() may skip a test`);
    });
    runner.on("test end", (test) => {
      if (test.isPending()) return;
      const now = Date.now();
      const file = path.relative(path.join(process.cwd(), "dist"), test.file ?? "").replace(/\.js$/, ".ts");
      durations.push({ file, test: test.fullTitle(), seconds: (now - since) / 1000 });
      since = now;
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

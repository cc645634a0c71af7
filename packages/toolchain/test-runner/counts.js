// @ts-check
// Adds up and formats the pass, fail and skip counts of a test run.
"use strict";

/**
 * @typedef {object} Counts
 * @property {number} passed
 * @property {number} failed
 * @property {string[]} [skipped] the reason for each skipped test
 * @property {string[]} [reasons] a text for each failure, starting with the test's name
 * @property {import("./mocha-reporter").Duration[]} [durations]
 */

/** @param {Counts[]} parts @returns {Counts} */
const total = (parts) => ({
  passed: parts.reduce((sum, { passed }) => sum + passed, 0),
  failed: parts.reduce((sum, { failed }) => sum + failed, 0),
  skipped: parts.flatMap(({ skipped = [] }) => skipped),
});

/** @param {Counts} counts */
function countsLine({ passed, failed, skipped = [] }) {
  return `${passed} passed, ${failed} failed${skipped.length > 0 ? `, ${skipped.length} skipped` : ""}`;
}

/** Returns one line per skip reason, the most frequent first. @param {Counts} counts */
function skippedLines({ skipped = [] }) {
  return [...new Set(skipped)]
    .map((reason) => ({ reason, count: skipped.filter((other) => other === reason).length }))
    .sort((a, b) => b.count - a.count)
    .map(({ reason, count }) => `${count} ${count === 1 ? "test" : "tests"}: ${reason}`);
}

/**
 * Reads the counts from the last line of totals that a script printed: its own, Mocha's, or that of `mesos-matrix run`.
 * A script without totals counts as one test, and a failed script as at least one failure.
 * @param {string} output @param {boolean} succeeded @returns {Counts}
 */
function countsIn(output, succeeded) {
  const totals =
    /^(\d+) passed, (\d+) failed|^(\d+) of (\d+) cells passed|^ {2}(\d+) passing.*(?:\n {2}(\d+) failing)?/gm;
  const last = [...output.matchAll(totals)].at(-1);
  if (last === undefined) return succeeded ? { passed: 1, failed: 0 } : { passed: 0, failed: 1 };
  const passed = Number(last[1] ?? last[3] ?? last[5]);
  const failed = last[4] === undefined ? Number(last[2] ?? last[6] ?? 0) : Number(last[4]) - passed;
  return { passed, failed: succeeded ? failed : Math.max(failed, 1) };
}

module.exports = { countsIn, total, countsLine, skippedLines };

// @ts-check
// Collects the results of a test run, and prints its summary. Only the totals go to stdout.
"use strict";
const fs = require("node:fs");
const path = require("node:path");
const { root } = require("../../../core/launch/layout");
const { total, countsLine, skippedLines } = require("./counts");

/** @typedef {import("./queue").Result} Result */

const durationsFile = path.join(root, "dist", "test-durations.json");

/**
 * @param {Result[]} results @param {string} heading
 * @returns {boolean} whether tests ran and all of them passed
 */
function printSummary(results, heading) {
  reportDurations(results.flatMap(({ durations = [] }) => durations));
  const suites = [...new Set(results.map(({ suite }) => suite))];
  const countsOf = (/** @type {string} */ name) => total(results.filter(({ suite }) => suite === name));
  const all = total(results);
  section(
    heading,
    suites.map((name) => `${name}: ${countsLine(countsOf(name))}`),
  );
  section("skipped", skippedLines(all));
  const failures = results.flatMap(({ suite, reasons = [] }) =>
    reasons.map((one) => `${suite}: ${shortenFailure(one)}`),
  );
  section("failed", failures);
  const { MM_TEST_FAILURES: forCi, MM_TEST_RUN: outerRun } = process.env;
  if (forCi && !outerRun) fs.appendFileSync(forCi, failures.map((one) => `failed in ${one}\n`).join(""));
  if (all.passed + all.failed === 0) console.error("no test ran; check the paths and patterns");
  console.log(countsLine(all));
  return all.failed === 0 && all.passed > 0;
}

/** @param {string} heading @param {string[]} lines */
function section(heading, lines) {
  if (lines.length > 0) console.error(`\n== ${heading}\n  ${lines.join("\n  ")}`);
}

/**
 * Shortens a failure for the summary at the end of the log, because some CI systems keep only the end.
 * @param {string} text
 */
function shortenFailure(text) {
  const lines = text.trim().split("\n");
  const more = lines.length - 20;
  return [...lines.slice(0, 20), ...(more > 0 ? [`(${more} more lines above)`] : [])].join("\n    ");
}

/**
 * Prints the slowest tests, and saves all test durations to a file.
 * @param {import("./mocha-reporter").Duration[]} durations
 */
function reportDurations(durations) {
  if (durations.length === 0) return;
  const slowest = durations.toSorted((a, b) => b.seconds - a.seconds);
  fs.writeFileSync(durationsFile, JSON.stringify(slowest, undefined, 1));
  section(
    `slowest tests; all durations are in ${path.relative(root, durationsFile)}`,
    slowest.slice(0, 10).map(({ seconds, file, test }) => `${seconds.toFixed(1)} s  ${file}: ${test}`),
  );
}

module.exports = { printSummary };

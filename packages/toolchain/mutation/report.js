// @ts-check
"use strict";

/** @typedef {import("./instrument").Mutant} Mutant */
/**
 * Only a failed test kills a mutant. A timeout may be the fault of a busy machine. A mutant is inconclusive if it ended
 * the process, or if its test then failed without it too. It is unfinished if time ran out before its slowest tests.
 * @typedef {"killed" | "survived" | "not covered" | "timed out" | "inconclusive" | "unfinished"} Status
 */

/** @type {Status[]} */
const columns = ["killed", "survived", "not covered", "timed out", "inconclusive", "unfinished"];
const requiredScore = 85;

/**
 * Prints each mutant that was not killed, and then the score of each module.
 * @param {Map<Mutant, Status>} statuses @returns {boolean} whether the total score is high enough
 */
function report(statuses) {
  const results = [...statuses].map(([mutant, status]) => ({ ...mutant, status }));
  for (const { module, line, column, status, original, replacement } of results)
    if (status !== "killed")
      console.log(`${module}:${line}:${column} ${status}: ${shorten(original)}  ->  ${shorten(replacement)}`);

  console.log(`\n score  ${columns.join("  ")}`);
  for (const module of new Set(results.map((one) => one.module))) {
    const own = results.filter((one) => one.module === module);
    console.log(row(module, own));
  }
  console.log(row("total", results));

  const passed = scoreOf(results) >= requiredScore;
  if (!passed) console.log(`\nthe tests must kill at least ${requiredScore}% of the mutants`);
  return passed;
}

/** @param {{status: Status}[]} results @returns {number} in percent, rounded down to one decimal */
function scoreOf(results) {
  return (
    Math.floor((1000 * results.filter(({ status }) => status === "killed").length) / results.length) / 10
  );
}

/** @param {string} name @param {{status: Status}[]} results */
function row(name, results) {
  const counts = columns.map((column) =>
    String(results.filter(({ status }) => status === column).length).padStart(column.length),
  );
  return [`${scoreOf(results).toFixed(1)}%`.padStart(6), ...counts, name].join("  ");
}

/** @param {string} code */
function shorten(code) {
  const line = code.replaceAll(/\s+/g, " ");
  return line.length > 70 ? `${line.slice(0, 67)}...` : line;
}

module.exports = { report };

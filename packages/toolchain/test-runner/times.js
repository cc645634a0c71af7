// @ts-check
// The measured time of each job. It decides which files start first, and gives the estimates of --list.
"use strict";
const fs = require("node:fs");
const path = require("node:path");
const { root } = require("../../../core/launch/layout");

const file = path.join(root, "test", "times.json");

/** @type {Record<string, number>} */
const times = JSON.parse(fs.readFileSync(file, "utf8"));

/** The times were measured on two cores, which run this many jobs at once. */
const atOnce = 3;

/** A job that was never timed is taken for a typical file with a few clusters. @param {{name: string}} job */
const secondsOf = ({ name }) => times[name] ?? 60;

/** Estimates how long these jobs take on two cores. @param {{name: string, alone?: boolean}[]} jobs */
function minutesOf(jobs) {
  const sum = (/** @type {number[]} */ all) => all.reduce((a, b) => a + b, 0);
  const shared = jobs.filter(({ alone }) => !alone).map(secondsOf);
  const alone = jobs.filter((job) => job.alone).map(secondsOf);
  return (Math.max(sum(shared) / atOnce, ...shared) + sum(alone)) / 60;
}

/** @param {import("./queue").Result[]} results @param {string[]} names the jobs that exist */
function saveTimes(results, names) {
  const measured = new Map(
    results.filter(({ failed }) => failed === 0).map((one) => [one.name, one.seconds]),
  );
  const entries = names.toSorted().map((name) => [name, measured.get(name) ?? times[name]]);
  fs.writeFileSync(file, `${JSON.stringify(Object.fromEntries(entries), undefined, 2)}\n`);
}

module.exports = { secondsOf, minutesOf, saveTimes };

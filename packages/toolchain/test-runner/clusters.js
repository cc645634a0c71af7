// @ts-check
// Limits the clusters that the processes of a test run use at once. Mocha loads this file for its root hooks.
"use strict";
const fs = require("node:fs");
const os = require("node:os");
const path = require("node:path");
const { setTimeout: pause } = require("node:timers/promises");

/** Cap the parallelism, because too many clusters at once would exhaust a small machine's networks and ports. */
const cores = Math.min(os.availableParallelism(), 4);

/** Three tests with a cluster each saturate two cores. */
const mostProcesses = Math.ceil(cores * 1.5);

/** One more than the processes, so that a test with two clusters does not leave a core idle. */
const mostClusters = mostProcesses + 1;

/** @typedef {{pid: number, clusters: number}} Booking */

/**
 * Decides whether a process may go on. Bookings are served in order, so a large one cannot starve, and one that
 * exceeds the limit runs alone. A new booking replaces the process's earlier one, so waiting cannot deadlock.
 * @param {Booking[]} log @param {number} pid @param {number} limit @param {(pid: number) => boolean} isAlive
 */
function isGranted(log, pid, limit, isAlive) {
  const newest = new Map(log.map((booking) => [booking.pid, booking]));
  let ahead = 0;
  for (const booking of log.filter((one) => newest.get(one.pid) === one)) {
    if (booking.pid === pid) return ahead === 0 || ahead + booking.clusters <= limit;
    if (booking.clusters > 0 && isAlive(booking.pid)) ahead += booking.clusters;
  }
  return true;
}

/** @param {number} pid */
function isRunning(pid) {
  try {
    return process.kill(pid, 0);
  } catch {
    return false;
  }
}

/** Waits until this process may use that many clusters. @param {number} clusters */
async function book(clusters) {
  const folder = process.env.MM_TEST_RUN;
  if (!folder) return;
  const file = path.join(folder, "bookings");
  fs.appendFileSync(file, `${process.pid} ${Math.min(clusters, mostClusters)}\n`);
  const log = () =>
    [...fs.readFileSync(file, "utf8").matchAll(/(\d+) (\d+)\n/g)].map(([, pid, count]) => ({
      pid: Number(pid),
      clusters: Number(count),
    }));
  if (clusters > 0) while (!isGranted(log(), process.pid, mostClusters, isRunning)) await pause(250);
}

/**
 * Returns what `needsClusters` has declared for a test or for its nearest suite.
 * @param {(import("mocha").Test | import("mocha").Suite) & {clusters?: number} | undefined} node @returns {number}
 */
const clustersOf = (node) => (node === undefined ? 1 : (node.clusters ?? clustersOf(node.parent)));

/** The wait is in a hook of its own, so that it counts against no test's timeout. @this {import("mocha").Context} */
function waitForClusters() {
  this.timeout(0);
  const hook = this.runnable();
  return book(clustersOf(hook.title.startsWith('"before all"') ? hook.parent : this.currentTest));
}

const mochaHooks = { beforeAll: waitForClusters, beforeEach: waitForClusters, afterAll: () => book(0) };

module.exports = { mostProcesses, mostClusters, isGranted, waitForClusters, mochaHooks };

// @ts-check
// Runs the jobs of a test run a few at a time, and prints each one's result.
"use strict";
const timers = require("node:timers");
const { countsLine } = require("./counts");

/** @typedef {import("./counts").Counts} Counts */

/**
 * @typedef {object} Job
 * @property {string} suite
 * @property {string} name
 * @property {() => Promise<Counts & {output?: string}>} work
 * @property {boolean} [alone] whether it uses all cores by itself
 * @property {boolean} [severalClusters] whether one of its tests books more than one cluster
 */

/** @typedef {Counts & {suite: string, name?: string, seconds?: number}} Result */

/**
 * Runs the jobs in their order, but those that need the machine to themselves last.
 * @param {Job[]} jobs
 * @param {{most: number, signal: AbortSignal, print?: (text: string) => void}} options
 * @returns {Promise<Result[]>} a job that the signal stopped has no result
 */
async function runJobs(jobs, { most, signal, print = console.error }) {
  /** @type {Set<Job & {since: number}>} */
  const running = new Set();
  /** @type {Result[]} */
  const results = [];
  const secondsSince = (/** @type {number} */ since) => Math.round((Date.now() - since) / 1000);

  /**
   * Two jobs with several clusters each would book them all and stall the other jobs, so the second is put off.
   * @param {Job[]} queue
   */
  function takeNext(queue) {
    const isCrowded = [...running].some((job) => job.severalClusters);
    const index = queue.findIndex((job) => !(isCrowded && job.severalClusters));
    return queue.splice(Math.max(index, 0), 1)[0];
  }

  /** @param {Job[]} queue */
  async function takeFrom(queue) {
    for (let job; !signal.aborted && (job = takeNext(queue)) !== undefined;) {
      const { suite, name } = job;
      const entry = { ...job, since: Date.now() };
      running.add(entry);
      const { output = "", ...counts } = await job.work();
      running.delete(entry);
      if (signal.aborted) return;
      const seconds = secondsSince(entry.since);
      print(`\n== ${name}: ${countsLine(counts)}, ${seconds} s`);
      if (output.trim() !== "") print(output.trimEnd());
      results.push({ suite, name, seconds, ...counts });
    }
  }

  const ticker = timers.setInterval(() => {
    const now = [...running].map(({ name, since }) => `${name} (${secondsSince(since)} s)`);
    print(`\n== running: ${now.join(", ")}; ${jobs.length - results.length - running.size} more wait`);
  }, 60_000);
  try {
    const shared = jobs.filter(({ alone }) => !alone);
    await Promise.all(Array.from({ length: most }, () => takeFrom(shared)));
    await takeFrom(jobs.filter(({ alone }) => alone));
    return results;
  } finally {
    timers.clearInterval(ticker);
  }
}

module.exports = { runJobs };

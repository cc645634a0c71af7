// @ts-check
// Runs the jobs of a test run in parallel, up to the number of cores.
"use strict";
const timers = require("node:timers");
const { countsLine } = require("./test-counts");

/** @typedef {import("./test-counts").Counts} Counts */

/**
 * @typedef {object} Job
 * @property {string} suite
 * @property {string} name
 * @property {number} cores how many cores it keeps busy; less than one if it often waits
 * @property {() => Promise<Counts & {output?: string}>} work
 * @property {boolean} [filler] whether it may start on busy cores once only fillers wait, to use idle moments
 * @property {boolean} [compiled] whether it needs the compiled sources
 * @property {boolean} [setUp] whether it is a setup job
 * @property {boolean} [needsSetUp] whether it waits for the setup jobs, and is dropped if one fails
 */

/**
 * Runs the jobs, starting each as soon as there is capacity for it. A job's output is printed when it finishes.
 * @param {Job[]} jobs
 * @param {{cores: number, most?: number, compile: Promise<boolean>, ended: (job: Job, counts: Counts) =>
 * void, signal: AbortSignal, print?: (text: string) => void}} options
 * most: the maximum number of concurrent jobs; compile: whether compilation succeeded; signal: drops the waiting jobs
 */
async function runJobs(jobs, { cores, most = Infinity, compile, ended, signal, print = console.error }) {
  /** @type {Map<Job, {since: number, end: Promise<void>}>} */
  const running = new Map();
  const waiting = new Set(jobs);
  /** @type {boolean | undefined} */
  let compiles;
  const known = compile.then((well) => {
    compiles = well;
  });

  const fits = (/** @type {Job} */ job, /** @type {number} */ room) => {
    if (job.compiled && !compiles) return false;
    if (job.needsSetUp && [...running.keys(), ...waiting].some(({ setUp }) => setUp)) return false;
    const busy = [...running.keys()].reduce(
      (sum, other) => sum + other.cores,
      compiles === undefined ? 1 : 0,
    );
    return running.size === 0 || (running.size < most && busy + job.cores <= room);
  };
  const nextJob = () => {
    const isExclusive = [...running.keys()].some((job) => job.cores >= cores);
    const room = !isExclusive && [...waiting].every((job) => job.filler) ? cores + 1 : cores;
    return [...waiting].find((job) => fits(job, room));
  };
  const begin = async (/** @type {Job} */ job) => {
    const started = Date.now();
    const { output = "", ...counts } = await job.work();
    running.delete(job);
    // A job that was stopped has no result.
    if (signal.aborted) return;
    const seconds = Math.round((Date.now() - started) / 1000);
    print(`\n== ${job.name}: ${countsLine(counts)}, ${seconds} s`);
    if (output.trim() !== "") print(output.trimEnd());
    ended(job, counts);
    if (job.setUp && counts.failed > 0) for (const one of waiting) if (one.needsSetUp) waiting.delete(one);
  };

  const ticker = timers.setInterval(() => {
    const seconds = (/** @type {number} */ since) => Math.round((Date.now() - since) / 1000);
    const now = [...running].map(([{ name }, { since }]) => `${name} (${seconds(since)} s)`);
    print(`\n== running: ${now.join(", ") || "the compiler"}; ${waiting.size} more wait`);
  }, 60_000);
  if (jobs.length === 1) timers.clearInterval(ticker);
  try {
    while (waiting.size > 0 || running.size > 0) {
      if (signal.aborted) waiting.clear();
      if (compiles === false) for (const job of waiting) if (job.compiled) waiting.delete(job);
      for (let next; (next = nextJob()) !== undefined;) {
        waiting.delete(next);
        running.set(next, { since: Date.now(), end: begin(next) });
      }
      const ends = [...running.values()].map(({ end }) => end);
      if (compiles === undefined) ends.push(known);
      if (ends.length > 0) await Promise.race(ends);
    }
  } finally {
    timers.clearInterval(ticker);
  }
}

module.exports = { runJobs };

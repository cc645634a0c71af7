// @ts-check
"use strict";
const { setTimeout: pause } = require("node:timers/promises");

/**
 * Runs `gc` until nothing of a run is left. A cancelled run may outlive its step and still be removing its clusters, and
 * `gc` leaves those alone.
 * @param {() => Promise<import("../../../core/launch/run").Ended>} gc
 * @param {{seconds: number, pauseSeconds: number}} limits GitHub ends a cancelled job after five minutes
 * @returns {Promise<string | undefined>} a message if something may be left
 */
async function cleanUp(gc, { seconds, pauseSeconds } = { seconds: 240, pauseSeconds: 5 }) {
  const deadline = performance.now() + seconds * 1000;
  for (;;) {
    const { stdout, stderr } = await gc();
    if (!stdout.startsWith("[")) return `the run's remains could not be listed\n${stderr.trim()}`;
    /** @type {{name: string, outcome: string, why: string}[]} */
    const outcomes = JSON.parse(stdout);
    const left = outcomes.filter(({ outcome }) => outcome !== "removed");
    if (left.length === 0) return undefined;
    if (performance.now() >= deadline || left.every(({ outcome }) => outcome !== "stays"))
      return [
        "the run could not be cleaned up",
        ...left.map(({ name, why }) => `${name}: ${why}`),
        "for Google Cloud, run this once they have expired: mesos-matrix gc --project ID",
      ].join("\n");
    await pause(pauseSeconds * 1000);
  }
}

module.exports = { cleanUp };

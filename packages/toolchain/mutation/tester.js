// @ts-check
"use strict";
const { fork } = require("node:child_process");
const path = require("node:path");

/** @typedef {import("./worker").Outcome} Outcome */

const runsPerWorker = 1000;

/** Runs tests in one worker process, and replaces it if a mutant makes it hang or exit. */
class Tester {
  /** @type {import("node:child_process").ChildProcess | undefined} */
  #worker;
  #compiled;
  #runs = 0;

  /** @param {Record<string, string>} compiled the instrumented modules */
  constructor(compiled) {
    this.#compiled = compiled;
  }

  /** @param {import("./worker").Request} request @param {number} timeout in seconds @returns {Promise<Outcome>} */
  async run(request, timeout) {
    // A module that is loaded again leaves its old copy in memory.
    if (++this.#runs % runsPerWorker === 0) this.stop();
    if (this.#worker?.connected !== true) {
      this.stop();
      this.#worker = fork(path.join(__dirname, "worker.js"), { stdio: "ignore" });
      this.#worker.send({ compiled: this.#compiled });
      // Loading the packages takes seconds, which must not count against a mutant's time.
      await this.#send({ file: request.file, titles: [], reload: [] }, 600);
    }
    const outcome = await this.#send(request, timeout);
    if (outcome.end === "timed out" || outcome.end === "crashed") this.stop();
    return outcome;
  }

  stop() {
    this.#worker?.kill("SIGKILL");
    this.#worker = undefined;
  }

  /** @param {import("./worker").Request} request @param {number} timeout @returns {Promise<Outcome>} */
  #send(request, timeout) {
    const worker = /** @type {import("node:child_process").ChildProcess} */ (this.#worker);
    return new Promise((resolve) => {
      const finish = (/** @type {Outcome} */ outcome) => {
        clearTimeout(timer);
        worker.off("message", finish).off("exit", crash);
        resolve(outcome);
      };
      const crash = () => finish({ end: "crashed", seconds: 0, coverage: {} });
      const timer = setTimeout(finish, timeout * 1000, { end: "timed out", seconds: timeout, coverage: {} });
      worker.on("message", finish).on("exit", crash);
      worker.send(request, (error) => error && crash());
    });
  }
}

module.exports = { Tester };

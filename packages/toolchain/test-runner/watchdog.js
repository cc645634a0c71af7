// @ts-check
// Fails a unit test that hangs, whatever timeout it has set. Mocha's own timer cannot fire during an endless loop, so a
// second thread keeps the time. Mocha loads this file for unit tests only, and the thread runs it too.
"use strict";
const fs = require("node:fs");
const inspector = require("node:inspector");
const os = require("node:os");
const { isMainThread, parentPort, Worker } = require("node:worker_threads");

/** How long a test, a hook or the loading of a file may take. The variable is for the tests of this file. */
const limitSeconds = Number(process.env.MM_TEST_HANG_SECONDS ?? 25);

/** The load average per core if only the unit tests are running. */
const ownLoad = 2;

/** Tells the thread what Mocha is running. */
function watchMocha() {
  const { Runnable, Suite } = require("mocha");
  const thread = new Worker(__filename);
  /** @type {import("mocha").Runnable | undefined} */
  let current;
  thread.on("message", ({ name, reason }) => {
    if (current?.fullTitle() === name) current?.callback?.(new Error(reason));
  });
  thread.unref();

  // Mocha's parallel mode has no public events in the process that runs the test.
  const { run } = Runnable.prototype;
  Runnable.prototype.run = function (done) {
    current = this;
    thread.postMessage(this.fullTitle());
    run.call(this, (error) => {
      current = undefined;
      thread.postMessage(undefined);
      done(error);
    });
  };
  const { emit } = Suite.prototype;
  Suite.prototype.emit = function (/** @type {string} */ event, /** @type {unknown[]} */ ...args) {
    if (event === "pre-require") thread.postMessage(`loading ${String(args[1])}`);
    if (event === "post-require") thread.postMessage(undefined);
    return Reflect.apply(emit, this, [event, ...args]);
  };
}

/** Asks the main thread to fail an overdue test, and kills the process if that thread is blocked. */
function keepTime() {
  const reason = `timed out after ${limitSeconds} s`;
  /** @type {NodeJS.Timeout | undefined} */
  let timer;
  parentPort?.on("message", (/** @type {string | undefined} */ name) => {
    clearInterval(timer);
    if (name === undefined) return;
    let seconds = 0;
    timer = setInterval(() => {
      // If other programs crowd the machine, a healthy test slows down, and so does this clock.
      seconds += 0.25 * Math.min(1, (ownLoad * os.availableParallelism()) / (os.loadavg()[0] ?? 0));
      if (seconds >= limitSeconds) parentPort?.postMessage({ name, reason });
      if (seconds >= limitSeconds + 2) kill(`${name}\n${reason} without yielding, so its process was killed`);
    }, 250);
  });
}

/** @param {string} failure */
function kill(failure) {
  // A thread's console writes through the main thread.
  fs.writeSync(2, `\n${failure}\n`);
  const counts = process.env.MESOS_MATRIX_COUNTS;
  if (counts) fs.appendFileSync(`${counts}.hung`, `${failure}\0`);
  process.kill(process.pid, "SIGKILL");
}

if (!isMainThread) keepTime();
// A test that waits at a breakpoint does not hang.
else if (inspector.url() === undefined) watchMocha();

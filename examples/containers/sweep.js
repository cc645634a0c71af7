// @ts-check
// Gives the scheduler a service and a job, and waits for both and for the drill. The scheduler may die at any time.
"use strict";
const assert = require("node:assert/strict");
const fs = require("node:fs");
const { setTimeout: pause } = require("node:timers/promises");

const { MESOS_MATRIX_SCHEDULER_HOST: host, MESOS_MATRIX_SCHEDULER_PORT: port } = process.env;
const { MESOS_MATRIX_DRILL: drill, MESOS_MATRIX_OUT: out } = process.env;
const url = `http://${host}:${port}/tasks`;
const commands = ["sleep 3600", "true"];

/** Adds the next command that the scheduler lacks. Returns the states of its tasks. */
async function advance() {
  const signal = AbortSignal.timeout(5000);
  const tasks = /** @type {{state: string}[]} */ (await (await fetch(url, { signal })).json());
  // A request that failed may still have been saved, so ask before each one.
  const body = commands[tasks.length];
  // One launch at a time gives every run the same steps. Otherwise the two tasks would sometimes share an ACCEPT.
  const isDue = tasks.every(({ state }) => state === "TASK_RUNNING");
  if (body !== undefined && isDue) await fetch(url, { method: "POST", body, signal });
  return tasks.map(({ state }) => state).join(", ");
}

async function main() {
  let deadline = Infinity;
  for (; ; await pause(200)) {
    const isOver = !drill || fs.existsSync(`${out}/drilled`);
    const states = await advance().catch(() => "unknown");
    if (isOver && states === "TASK_RUNNING, TASK_FINISHED") break;
    if (isOver) deadline = Math.min(deadline, Date.now() + 45_000);
    assert.ok(Date.now() < deadline, `the tasks are still ${states}`);
  }
  console.log("the service is running, and the job has finished");
}

main().catch((error) => {
  console.error(error);
  process.exitCode = 1;
});

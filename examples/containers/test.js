// @ts-check
// Gives the scheduler two commands, and waits until Mesos has run one and is running the other.
"use strict";
const assert = require("node:assert/strict");
const { setTimeout: pause } = require("node:timers/promises");

const { MESOS_MATRIX_SCHEDULER_HOST: host, MESOS_MATRIX_SCHEDULER_PORT: port } = process.env;
const url = `http://${host}:${port}/tasks`;

/** @returns {Promise<string[]>} */
async function states() {
  const tasks = /** @type {{state: string}[]} */ (await (await fetch(url)).json());
  return tasks.map(({ state }) => state);
}

async function main() {
  assert.deepEqual(await states(), [], "the database has rows from another test");
  // The first command succeeds only if a task can connect to the database.
  for (const body of ["bash -c ': < /dev/tcp/$PGHOST/$PGPORT'", "sleep 3600"])
    await fetch(url, { method: "POST", body });
  for (let now = await states(); now.join() !== "TASK_FINISHED,TASK_RUNNING"; now = await states()) {
    assert.ok(!now.includes("TASK_FAILED"), "a task failed");
    await pause(200);
  }
  console.log("one task has finished, and one is running");
}

main().catch((error) => {
  console.error(error);
  process.exitCode = 1;
});

// @ts-check
// Waits until the master shows two running tasks of the scheduler that Marathon has started.
"use strict";
const { once } = require("node:events");
const { json } = require("node:stream/consumers");
const { setTimeout: pause } = require("node:timers/promises");
const { request } = require("../node-framework/access");

/** @typedef {{frameworks: {name: string, tasks: {state: string}[]}[]}} State */

const [host, port] = (process.env.MESOS_MATRIX_MASTER ?? "").split(":");

/** @returns {Promise<number>} */
async function runningTasks() {
  const [response] = await once(request({ host, port, path: "/state" }).end(), "response");
  const { frameworks } = /** @type {State} */ (await json(response));
  const tasks = frameworks.filter(({ name }) => name === "mesos-matrix-sample").flatMap((one) => one.tasks);
  return tasks.filter(({ state }) => state === "TASK_RUNNING").length;
}

async function main() {
  while ((await runningTasks()) !== 2) await pause(200);
  console.log("the scheduler runs two tasks");
}

main().catch((error) => {
  console.error(error);
  process.exitCode = 1;
});

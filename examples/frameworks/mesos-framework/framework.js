// Runs three tasks through npm's mesos-framework, and exits with 0 when all have finished.
/// <reference path="./mesos-framework.d.ts" />
"use strict";
const { Scheduler, Mesos } = require("mesos-framework");
const { splitEvents } = require("./split-events");

const wanted = 3;
const { MESOS_MATRIX_MASTER: master, MESOS_MATRIX_OUT: out = "." } = process.env;
if (master === undefined) throw new Error("MESOS_MATRIX_MASTER is not set: run this through mesos-matrix");
const [masterUrl = "", port = ""] = master.split(":");
const { CommandInfo } = Mesos.getMesos();

const scheduler = new Scheduler({
  masterUrl,
  port,
  frameworkName: "mesos-framework",
  masterConnectionTimeout: 60,
  restartStates: [],
  logging: { path: out, fileName: "framework.log", level: "info" },
  tasks: {
    hello: {
      priority: 1,
      instances: wanted,
      commandInfo: new CommandInfo(null, null, true, "echo hello", null, null),
      resources: { cpus: 0.1, mem: 32, ports: 0, disk: 10 },
    },
  },
});

/**
 * Exits explicitly, because the client would keep the process alive.
 * @param {number} code
 * @param {string} text
 */
function end(code, text) {
  console.log(text);
  scheduler.teardown();
  setTimeout(() => process.exit(code), 500);
}

const finished = new Set();
splitEvents(scheduler);
scheduler.on("ready", () => scheduler.subscribe());
scheduler.on("error", ({ message }) => end(1, message));
scheduler.on("update", ({ status }) => {
  const { state, message = "", task_id: task } = status;
  if (state === "TASK_FINISHED" && finished.add(task.value).size === wanted) end(0, "all tasks finished");
  else if (!/STAGING|STARTING|RUNNING|FINISHED/.test(state)) end(1, `${task.value}: ${state} ${message}`);
});

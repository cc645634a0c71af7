// Uses npm's mesos-framework to keep two tasks running until the drill is over. The library is responsible for
// reconnecting and for replacing tasks.
"use strict";
const fs = require("node:fs");
const path = require("node:path");
const { Scheduler, Mesos } = require("mesos-framework");
const { splitEvents } = require("./split-events");

const wanted = 2;
const { MESOS_MATRIX_MASTER: master = "", MESOS_MATRIX_OUT: out = "." } = process.env;
// The library accepts only one master address.
const [masterUrl = "", port = ""] = master.split(":");
const { CommandInfo } = Mesos.getMesos();

const scheduler = new Scheduler({
  masterUrl,
  port,
  frameworkName: "mesos-framework",
  // The timeout must be longer than the 15 seconds between heartbeats.
  masterConnectionTimeout: 20,
  restartStates: ["TASK_FAILED", "TASK_LOST", "TASK_ERROR"],
  killUnknownTasks: true,
  logging: { path: out, fileName: "framework.log", level: "info" },
  tasks: {
    service: {
      priority: 1,
      instances: wanted,
      commandInfo: new CommandInfo(null, null, true, "sleep 86400", null, null),
      resources: { cpus: 0.1, mem: 32, ports: 0, disk: 10 },
    },
  },
});

const running = new Set();
splitEvents(scheduler);
scheduler.on("ready", () => scheduler.subscribe());
scheduler.on("error", (error) => console.log(error.message ?? error));
scheduler.on("update", ({ status: { state, task_id: task } }) => {
  console.log(task.value, state);
  if (state === "TASK_RUNNING") running.add(task.value);
  else running.delete(task.value);
});
const waiting = setInterval(() => {
  if (!fs.existsSync(path.join(out, "drilled")) || running.size < wanted) return;
  clearInterval(waiting);
  console.log("all tasks are running after the drill");
  scheduler.teardown();
  // Exit explicitly, because the client would keep the process alive.
  setTimeout(() => process.exit(0), 500);
}, 200);

// @ts-check
// A sample framework, used as a test. It finds the cluster in the environment that mesos-matrix gives every test command.
//   node main.js [TASKS] [SECONDS A TASK] [--mistake=NAME] [--patience=SECONDS]
// The defaults are 2 tasks, 0 seconds and no mistake. The tasks may take 110 seconds longer than they sleep.
// It exits with 0 when all tasks have finished. During a drill, it keeps the tasks running until the drill is over.
"use strict";
const fs = require("node:fs");
const net = require("node:net");
const path = require("node:path");
const { parseArgs } = require("node:util");
const { principal } = require("./access");
const { Connection } = require("./connection");
const { Scheduler } = require("./scheduler");

/**
 * Typical framework mistakes that can be switched on to see a drill catch them. examples/README.md lists which
 * drill catches each mistake.
 */
const mistakes = [
  "no-resubscription",
  "new-framework-id",
  "no-heartbeat-timeout",
  "no-kill",
  "no-acknowledgement",
];

const { values, positionals } = parseArgs({
  options: { mistake: { type: "string" }, patience: { type: "string", default: "110" } },
  allowPositionals: true,
});
const { mistake, patience } = values;
const [tasks = 2, seconds = 0] = positionals.map(Number);
const { MESOS_MATRIX_MASTERS: masters, MESOS_MATRIX_DRILL: drill, MESOS_MATRIX_OUT: out = "." } = process.env;

/**
 * Prints a message and exits.
 * @param {number} code
 * @param {string} text the message; its last line appears in the table of results
 * @returns {never}
 */
function end(code, text) {
  console.log(text);
  process.exit(code);
}

if (!masters) end(2, "MESOS_MATRIX_MASTERS is not set: run this through mesos-matrix");
if (!/^\d+$/.test(patience)) end(2, `--patience must be a number of seconds, not ${patience}`);
if (mistake !== undefined && !mistakes.includes(mistake))
  end(2, `--mistake must be one of ${mistakes.join(", ")}`);

// Masters before 1.1 reject unknown capabilities.
const knowsPartitions = !/^(0\.|1\.0\.)/.test(process.env.MESOS_MATRIX_MESOS_VERSION ?? "");
const frameworkInfo = {
  name: "mesos-matrix-sample",
  user: "root",
  principal,
  // Checkpointing lets tasks survive a restart of their agent.
  checkpoint: true,
  // Tasks survive if the scheduler is disconnected for up to an hour.
  failover_timeout: 3600,
  // PARTITION_AWARE lets tasks survive a network partition.
  capabilities: knowsPartitions ? [{ type: "PARTITION_AWARE" }] : [],
};
const connection = new Connection(masters.split(","), frameworkInfo, mistake);
const command = `echo hello from Mesos; pwd; sleep ${drill ? 86_400 : seconds}`;
const scheduler = new Scheduler(connection, { tasks, command, mistake });

let finishing = false;

/** @param {number} code @param {string} text */
function finish(code, text) {
  if (finishing) return;
  finishing = true;
  void connection.teardown().then(() => end(code, text));
}

connection.on("ERROR", ({ message }) => end(1, `the master reports an error: ${message}`));
// As a Marathon app, pass a TCP health check from the first subscription on.
if (process.env.MARATHON_APP_ID)
  connection.once("SUBSCRIBED", () =>
    net.createServer((socket) => socket.destroy()).listen(Number(process.env.PORT0)),
  );
// End the run when a task fails, because a retry would hide the failure.
scheduler.on("failed", (task) => finish(1, task));
if (drill) {
  setInterval(() => {
    if (fs.existsSync(path.join(out, "drilled")) && scheduler.count("TASK_RUNNING") === tasks)
      finish(0, `${tasks} tasks are running after the drill`);
  }, 200);
} else {
  scheduler.on("lost", (task) => finish(1, task));
  scheduler.on("change", () => {
    if (scheduler.count("TASK_FINISHED") === tasks) finish(0, `${tasks} tasks finished`);
  });
  const late = () => finish(1, `only ${scheduler.count("TASK_FINISHED")} of ${tasks} tasks finished in time`);
  setTimeout(late, (Number(patience) + seconds) * 1000);
}
void connection.run();

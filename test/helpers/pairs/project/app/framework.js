// The sample framework with one task that runs until the end, and prints a variable. A trial copies the sample here.
"use strict";
const { principal } = require("./sample/access");
const { Connection } = require("./sample/connection");
const { Scheduler } = require("./sample/scheduler");

/** @param {{token: string, image?: string}} task the variable's value, and the image of a Docker task */
function startFramework({ token, image }) {
  class TaskConnection extends Connection {
    call(type, contents, onLost) {
      for (const task of contents?.operations?.[0]?.launch.task_infos ?? []) {
        task.command.environment = { variables: [{ name: "TOKEN", value: token }] };
        if (image) task.container = { type: "DOCKER", docker: { image, network: "HOST" } };
      }
      return super.call(type, contents, onLost);
    }
  }
  const info = { name: "pairs", user: "root", principal, checkpoint: true, failover_timeout: 3600 };
  const masters = process.env.MASTER ?? process.env.MESOS_MATRIX_MASTERS;
  const connection = new TaskConnection(masters.split(","), info);
  const scheduler = new Scheduler(connection, { tasks: 1, command: 'echo "$TOKEN"; exec sleep 86400' });
  let failure;
  connection.on("ERROR", ({ message }) => (failure = message));
  scheduler.on("failed", (description) => (failure = description));
  void connection.run();
  return () => ({
    failure,
    isRunning: scheduler.count("TASK_RUNNING") === 1,
    launches: scheduler.slots[0].launches,
  });
}

module.exports = { startFramework };

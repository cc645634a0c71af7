// @ts-check
// Launches one task, and wrongly assumes that its first status update is TASK_RUNNING.
"use strict";
const { Connection } = require("./node-framework/connection");

const masters = (process.env.MESOS_MATRIX_MASTERS ?? "").split(",");
const connection = new Connection(masters, { name: "shop", user: "root" }, undefined);

connection.once("OFFERS", ({ offers: [{ id, agent_id }] }) => {
  const resources = [
    { name: "cpus", type: "SCALAR", scalar: { value: 1 } },
    { name: "mem", type: "SCALAR", scalar: { value: 512 } },
  ];
  const task = {
    name: "web",
    task_id: { value: "web" },
    agent_id,
    resources,
    command: { value: "sleep 600" },
  };
  const operations = [{ type: "LAUNCH", launch: { task_infos: [task] } }];
  void connection.call("ACCEPT", { offer_ids: [id], operations });
});

connection.once("UPDATE", ({ status: { state } }) => {
  const isUp = state === "TASK_RUNNING";
  console.log(isUp ? "the service is up" : "the service did not come up");
  void connection.teardown().then(() => process.exit(isUp ? 0 : 1));
});

void connection.run();

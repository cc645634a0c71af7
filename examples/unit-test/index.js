// A program with a cluster, and a resource of its own that needs the leader.
"use strict";
const command = require("@pulumi/command");
const { Cluster } = require("mesos-matrix");

const cluster = new Cluster("ci", { mesos: "1.11.0", masters: { count: 3 } });

exports.weight = new command.local.Command("weight", {
  create: `curl -sSfL -X PUT -d '[{"role":"shop","weight":2}]' "$MASTER/weights"`,
  environment: { MASTER: cluster.leaderUrl },
});

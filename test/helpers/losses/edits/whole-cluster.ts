// Edits to every node at once. The cluster has no Marathon, because the simulated one cannot follow it to TLS.
import type { Chain } from "../chain";
import { smallCluster } from "./small-cluster";

export const wholeClusterEdits: Chain = {
  tool: "pulumi up",
  start: {
    ...smallCluster,
    marathon: undefined,
    apps: undefined,
    target: { kind: "local", subnet: "10.201.0.0/16" },
  },
  files: { "mesos/Own": "ARG BASE\nFROM ${BASE}\nENV EDITION=2\n" },
  edits: [
    {
      title: "ZooKeeper gets another path",
      set: { "zookeeper.path": "/other" },
      refusal: /ZooKeeper path|zookeeper\.path/,
    },
    {
      title: "the cluster gets another subnet",
      set: { "target.subnet": "10.202.0.0/16" },
      refusal: /cannot move/,
    },
    {
      title: "the timings become fast, and the cluster gets a lifetime",
      set: { timings: "fast", ttl: "8h" },
    },
    {
      title: "the master and the agent get images of the user's",
      set: {
        "masters.image": { custom: { repository: "<repository>", tag: "<tag>" } },
        "agents.0.image": {
          build: { context: "mesos", dockerfile: "Own", args: { BASE: "<repository>:<tag>" } },
        },
      },
    },
    {
      title: "the master and the agent return to Apache's image, and the agent runs Docker tasks",
      set: {
        "masters.image": undefined,
        "agents.0.image": undefined,
        "agents.0.containerizers": "docker,mesos",
      },
    },
    { title: "TLS and authentication are turned on", set: { tls: true, authentication: true } },
  ],
};

// Edits to every node at once. The cluster has no Marathon, because the simulated one cannot follow it to TLS.
import { releaseCommit } from "../../derived-candidate";
import { robot } from "../../registry";
import type { Chain } from "../chain";
import { db, smallCluster } from "./small-cluster";

export const wholeClusterEdits: Chain = {
  tool: "pulumi up",
  start: {
    ...smallCluster,
    marathon: undefined,
    apps: undefined,
    target: { kind: "local", subnet: "10.201.0.0/16" },
    ttl: "8h",
    // The mirror of Docker Hub is empty, so the image must be built here.
    containers: { db: { ...db, image: undefined, build: "db" } },
  },
  files: {
    "db/Dockerfile": "ARG MESOS_MATRIX_DEBIAN\nFROM ${MESOS_MATRIX_DEBIAN}\n",
    "mesos/Own": "ARG BASE\nFROM ${BASE}\nENV EDITION=2\n",
  },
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
      title: "the cluster gets fast timings, a longer lifetime and a mirror of Docker Hub",
      set: {
        timings: "fast",
        ttl: "9h",
        registry: {
          address: "<registry>",
          username: robot.username,
          password: { secret: { env: "REGISTRY_PASSWORD" } },
        },
      },
    },
    {
      title: "the cluster's lifetime is removed",
      set: { ttl: undefined, timings: undefined, registry: undefined },
    },
    {
      title: "the master and the agent get images of the user's",
      set: {
        mesos: {
          commit: releaseCommit,
          base: "1.11.0",
          image: { custom: { repository: "<repository>", tag: "<tag>" } },
        },
        "masters.image": { archive: "<archive>" },
        "agents.0.image": {
          build: { context: "mesos", dockerfile: "Own", args: { BASE: "<repository>:<tag>" } },
        },
      },
    },
    {
      title: "the master and the agent return to Apache's image, and the agent runs Docker tasks",
      set: {
        mesos: smallCluster.mesos,
        "masters.image": undefined,
        "agents.0.image": undefined,
        "agents.0.containerizers": "docker,mesos",
      },
    },
    { title: "TLS and authentication are turned on", set: { tls: true, authentication: true } },
  ],
};

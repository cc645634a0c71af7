// The cluster with which the chains begin.
import { debian } from "../../containers-example";
import { patient } from "../../harness";
import { app } from "../contents";

export const agent = { resources: "cpus:1;mem:512;disk:256", attributes: { rack: "a" } };
export const additiveAgent = { ...agent, flags: { reconfiguration_policy: "additive" } };

export const db = { image: debian, command: ["sleep", "infinity"], init: true, volumes: ["rows:/data"] };

export const smallCluster = {
  mesos: { version: "1.11.0", image: "apache" },
  masters: { flags: { ...patient, allocation_interval: "100ms" } },
  agents: [agent],
  marathon: { version: "1.7.216", image: "simulator" },
  apps: [app],
  containers: { db },
  // All but data-deleted, which none of these may accept.
  confirm: [
    "tasks-lost",
    "container-data-loss",
    "quorum-loss",
    "registry-loss",
    "zookeeper-data-loss",
    "downgrade-refused",
    "marathon-state-loss",
  ],
};

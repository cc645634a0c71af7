// Edits to two agents of 1.11.0, of which only agent-1 has `reconfiguration_policy: additive`.
import type { Chain, Edit, Settings } from "../chain";
import { additiveAgent, agent, db, smallCluster } from "./small-cluster";

const both = (key: string, value: unknown): Settings => ({
  [`agents.0.${key}`]: value,
  [`agents.1.${key}`]: value,
});

/** One edit that replaces agents, one that restarts an agent in its container, and one that deletes data. */
const mainEdits: readonly Edit[] = [
  { title: "agents get one more attribute", set: both("attributes.kind", "infra") },
  { title: "an agent gets a flag", set: { "agents.1.flags.gc_delay": "2weeks" } },
  { title: "a container's volume is renamed", set: { "containers.db.volumes": ["tables:/data"] } },
];

export const agentEdits: Chain = {
  tool: "mesos-matrix up",
  start: { ...smallCluster, agents: [additiveAgent, agent] },
  files: {
    "compose.yaml": JSON.stringify({
      services: { db: { ...db, volumes: ["tables:/data"], profiles: ["data"] } },
      volumes: { tables: {} },
    }),
  },
  edits: [
    ...mainEdits,
    { title: "agents get more resources", set: both("resources", "cpus:2;mem:512;disk:300") },
    {
      title: "agents' resources shrink, and their reservations still fit",
      set: both("resources", "cpus:1;mem:512;disk:200"),
    },
    {
      title: "agents' resources shrink, and their reservations no longer fit",
      set: both("resources", "cpus:1;mem:512;disk:60"),
    },
    {
      title:
        "one agent's attribute changes, and the other gets an attribute together with the additive policy",
      set: {
        "agents.0.attributes.rack": "b",
        "agents.1.attributes.row": "1",
        "agents.1.flags.reconfiguration_policy": "additive",
      },
    },
    {
      title: "an agent is added, and the timeouts and rules change",
      set: {
        "agents.1.count": 2,
        readyTimeout: "6m",
        readyTask: true,
        appsTimeout: "6m",
        allow: ["agent-ignored"],
        confirm: [...smallCluster.confirm, "marathon-below-minimum"],
      },
    },
    {
      title: "an agent without persistent volumes is removed, and the containers move to a Compose file",
      set: {
        "agents.1.count": 1,
        containers: {
          file: "compose.yaml",
          services: ["db"],
          profiles: ["data"],
          masters: [],
          agents: [],
          zookeeper: [],
        },
      },
    },
    {
      title: "the first group of agents is removed",
      set: {
        agents: [
          { ...additiveAgent, resources: "cpus:1;mem:512;disk:60", attributes: "rack:a;kind:infra;row:1" },
        ],
      },
    },
  ],
};

export const editsInCi: Chain = { ...agentEdits, edits: mainEdits };

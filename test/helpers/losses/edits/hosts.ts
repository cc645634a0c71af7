// Edits to the hosts of a cluster in the lab. Its master is on `main`, and db on the first host that may run agents.
import type { Chain } from "../chain";
import { agent, smallCluster } from "./small-cluster";

const host = (name: string, n: number, ...roles: string[]): object => ({
  name,
  address: `<address${n}>`,
  roles,
});

const main = host("main", 1, "master", "zookeeper", "marathon");
const first = host("first", 2, "agent", "zookeeper");
const second = host("second", 3, "agent", "zookeeper");
const third = host("third", 4, "agent", "zookeeper");
const fourth = host("fourth", 5, "agent", "zookeeper");

export const labSize = 5;

export const hostEdits: Chain = {
  tool: "mesos-matrix up",
  start: {
    ...smallCluster,
    target: { kind: "ssh", identity: "<identity>", knownHosts: "<knownHosts>", hosts: [main, first, second] },
    zookeeper: { count: 3 },
    agents: [{ ...agent, count: 2 }],
  },
  edits: [
    {
      title: "a host is added for a new agent",
      set: { "target.hosts": [main, first, second, third], "agents.0.count": 3 },
    },
    {
      title: "a host with an agent and a ZooKeeper server is swapped",
      set: { "target.hosts": [main, first, fourth, third] },
    },
    {
      title: "the host with the user's container is removed",
      set: { "target.hosts": [main, fourth, third] },
    },
    {
      title: "a host loses its ZooKeeper server, so that another has two",
      set: { "target.hosts": [main, fourth, host("third", 4, "agent")] },
    },
    {
      title: "the ZooKeeper servers are spread again",
      set: { "target.hosts": [main, fourth, third], "target.spread": true },
    },
    {
      title: "the logins and the firewall are written out",
      set: {
        "target.user": "root",
        "target.port": 22,
        "target.identity": undefined,
        "target.knownHosts": undefined,
        "target.firewall": "strict",
        "target.prepare": true,
        ...Object.fromEntries(
          [0, 1, 2].flatMap((i) => [
            [`target.hosts.${i}.identity`, "<identity>"],
            [`target.hosts.${i}.knownHosts`, "<knownHosts>"],
          ]),
        ),
        "target.hosts.0.user": "root",
        "target.hosts.0.port": 22,
        "target.hosts.0.hostKey": "<hostKey1>",
        "target.hosts.0.privateAddress": "<address1>",
      },
    },
    {
      title: "the only master moves, because its host loses that role",
      set: {
        "target.hosts.0.roles": ["zookeeper", "marathon"],
        "target.hosts.2.roles": ["master", "agent", "zookeeper"],
      },
    },
    { title: "the cluster moves from its hosts to this machine", set: { target: { kind: "local" } } },
  ],
};

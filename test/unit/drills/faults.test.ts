import assert from "node:assert/strict";
import { connectionsOf, frameworkConnections } from "../../../automation/drills/connections";
import { drillNames } from "../../../core/model/spec/drill-spec";
import { factsOfPlan, factsOfSpec } from "../../../core/drills/obstacles";
import { faultsOf } from "../../../core/drills/faults";
import type { ClusterPlan, ReadinessNode } from "../../../core/model/plan";
import { cluster, clusterFile } from "../config/problems";
import { samplePlan } from "../fixtures";

const apache = 'mesos: { version: "1.11.0", image: apache }';
const overSsh = "target: { kind: ssh, hosts: [192.0.2.10] }";

function planOf(keys: string): ClusterPlan {
  const spec = cluster(clusterFile(`${apache}\n${keys}`));
  return samplePlan(spec);
}

function nodeOf({ readiness }: ClusterPlan, key: string): ReadinessNode {
  return readiness.nodes.find((node) => node.key === key) ?? assert.fail(key);
}

function targetsFor(plan: ClusterPlan): Parameters<typeof faultsOf>[2] {
  const connections = [{ port: 5050, peer: "192.0.2.10", peerPort: 40_000 }];
  return { leader: nodeOf(plan, "master-1"), agent: nodeOf(plan, "agent-1"), connections };
}

describe("fault planning for drills", () => {
  it("never drops packets if the containers share their host's network", () => {
    const kinds = (plan: ClusterPlan): string[] =>
      drillNames.flatMap((name) => faultsOf(name, plan, targetsFor(plan)).map(({ kind }) => kind));
    assert.ok(kinds(planOf("")).includes("drop-packets"));
    assert.ok(!kinds(planOf(overSsh)).includes("drop-packets"));
  });

  it("pauses an agent's whole container if it uses the host network and has no supervisor", () => {
    const kinds = ["", "agents: [{ install: 'true' }]"].map((keys) => {
      const plan = planOf(`${overSsh}\n${keys}`);
      return faultsOf("agent-partitioned", plan, targetsFor(plan))[0]?.kind;
    });
    assert.deepEqual(kinds, ["suspend-process", "freeze"]);
  });

  it("kills just enough ZooKeeper servers to lose the quorum", () => {
    const killed = [1, 3, 5].map((count) => {
      const plan = planOf(`zookeeper: { count: ${count} }`);
      return faultsOf("zookeeper-quorum-lost", plan, targetsFor(plan)).length;
    });
    assert.deepEqual(killed, [1, 2, 3]);
  });

  it("derives the same cluster properties from a cluster file and from the resulting plan", () => {
    const timeouts = [
      "",
      "timings: fast",
      "timings: fast\nflags: { agent_ping_timeout: 2500ms }",
      "masters: { count: 3, flags: { max_agent_ping_timeouts: 2 } }\nagents: [{ install: 'true' }]",
      "masters: { env: { MESOS_AGENT_PING_TIMEOUT: 1mins } }",
    ].map((keys) => {
      const facts = factsOfSpec(cluster(clusterFile(`${apache}\n${keys}`)));
      assert.deepEqual(factsOfPlan(planOf(keys)), facts, keys);
      return facts.pings.timeout;
    });
    assert.deepEqual(timeouts, [75, 4, 10, 30, 300]);
  });
});

describe("connection selection for the connection-cut drill", () => {
  it("selects only the framework's connections if the cluster has its own network", () => {
    const plan = planOf("");
    const [master, agent, server] = ["master-1", "agent-1", "zookeeper-1"].map(
      (key) => nodeOf(plan, key).address,
    );
    const listing = `LISTEN 0 4096 127.0.0.11:36000 0.0.0.0:*
LISTEN 0 4096 ${master}:5050 0.0.0.0:*
ESTAB 0 0 ${master}:5050 ${agent}:41000
ESTAB 0 0 ${master}:42000 ${server}:2181
ESTAB 0 0 ${master}:5050 10.192.0.1:43000
ESTAB 0 0 ${master}:44000 10.192.0.1:45000
TIME-WAIT 0 0 ${master}:5050 10.192.0.1:46000`;
    assert.deepEqual(frameworkConnections(plan, connectionsOf({ port: 5050 }, listing), new Map()), [
      { port: 5050, peer: "10.192.0.1", peerPort: 43_000 },
      { port: 44_000, peer: "10.192.0.1", peerPort: 45_000 },
    ]);
  });

  it("selects only the framework's connections if all nodes share one address", () => {
    const line = (state: string, port: number, peerPort: number, pid?: number): string =>
      `${state} 0 0 192.0.2.10:${port} 192.0.2.10:${peerPort}${pid === undefined ? "" : ` users:(("mesos",pid=${pid},fd=9))`}`;
    const ofMaster = [
      ...[line("LISTEN", 5050, 0, 7), line("ESTAB", 5050, 41_000, 7), line("ESTAB", 5050, 43_000, 7)],
      ...[line("ESTAB", 42_000, 2181, 7), line("ESTAB", 44_000, 5051, 7), line("ESTAB", 22, 47_000)],
    ];
    // The agent runs in the host's PID namespace, so its socket list also shows the SSH tunnel that the framework
    // connects through.
    const ofAgent = [
      line("LISTEN", 5051, 0, 8),
      line("ESTAB", 41_000, 5050, 8),
      line("ESTAB", 43_000, 5050, 99),
    ];
    const others = new Map([["agent-1", connectionsOf({ port: 5051 }, ofAgent.join("\n"))]]);
    assert.deepEqual(
      frameworkConnections(planOf(overSsh), connectionsOf({ port: 5050 }, ofMaster.join("\n")), others),
      [{ port: 5050, peer: "192.0.2.10", peerPort: 43_000 }],
    );
  });
});

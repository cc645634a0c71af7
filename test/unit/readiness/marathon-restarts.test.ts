import assert from "node:assert/strict";
import { likelyCause } from "../../../automation/observation/evidence/causes/table";
import type { EngineEvent, Evidence } from "../../../automation/observation/evidence/evidence";
import { parseCluster } from "../../../core/config/cluster/cluster-file";
import type { ClusterSpec } from "../../../core/model/spec/spec";
import { withoutLogNoise } from "../../../core/mesos/log-noise";
import { marathonSessionSeconds } from "../../../core/model/node-settings";
import { changesBetween } from "../../../core/update/changes/changes";
import { planCluster } from "../../../core/plan/cluster";
import { judge, type ReadinessJudgement } from "../../../core/readiness/judge";
import type { NodeObservation } from "../../../core/observation/observation";
import { at, evidence, logLines } from "../evidence/fixtures";
import { clusterSpec, marathon, planInputs } from "../fixtures";

const masters = { ...clusterSpec().masters, count: 3 };
const spec = clusterSpec({ masters, marathon: marathon() });
const plan = planCluster(spec, planInputs());
const addressOf = (key: string): string => {
  const { address, port } = plan.readiness.nodes.find((node) => node.key === key)!;
  return `${address}:${port}`;
};

describe("the readiness check while Marathon restarts", () => {
  const running = { status: "running", exitCode: 0, restarts: 0, published: {}, publishedUdp: {} };
  const info = { leader: addressOf("marathon-1"), frameworkId: "f" };

  /**
   * Checks the readiness of a healthy cluster in which master-2 is the leader and one framework is active. `change`
   * overrides the observed state of Marathon.
   */
  const readinessWith = (change: Partial<NodeObservation>): ReadinessJudgement =>
    judge(
      plan.readiness.nodes.map((node) => ({
        ...{ node, container: running, healthy: true, version: node.reports, error: undefined, unmet: [] },
        metrics: {
          "master/elected": Number(node.key === "master-2"),
          "master/slaves_active": 2,
          "master/frameworks_active": 1,
          "registrar/log/recovered": 1,
          "slave/registered": 1,
        },
        ...(node.role === "marathon" ? { marathon: info, ...change } : {}),
      })),
    );

  it("tolerates Marathon exiting after a failover, but not Marathon failing to start", () => {
    const dead = (exitCode: number, status = "restarting"): number =>
      readinessWith({ healthy: false, container: { ...running, status, exitCode, restarts: 7 } }).dead.length;
    assert.deepEqual([dead(103), dead(104), dead(101)], [0, 0, 0]);
    assert.deepEqual([dead(107), dead(137), dead(103, "exited")], [1, 1, 1]);
  });

  it("does not pass while Marathon is still connected to the previous leading master", () => {
    const missing = (master: string): string[] =>
      readinessWith({ marathon: { ...info, master } }).missing.map(({ condition }) => condition);
    assert.deepEqual(missing(`http://${addressOf("master-1")}/`), [
      "marathon-1 follows master-2 (it restarts when the leading master changes)",
    ]);
    assert.deepEqual(missing(`http://${addressOf("master-2")}/`), []);
    assert.deepEqual(missing("https://mesos.example/"), []);
  });

  it("shows socket error details in the failure message but not in progress output", () => {
    const errors = ["connect ECONNREFUSED 127.0.0.1:32793", "socket hang up", "read ECONNRESET"];
    const all = errors.map((error) => readinessWith({ healthy: false, marathon: undefined, error }));
    assert.deepEqual(
      [...new Set(all.map(({ progress }) => progress))],
      [
        "3/3 masters, leader elected, 2/2 agents, 0/1 Marathons, waiting until marathon-1 answers on port 8080",
      ],
    );
    assert.match(all[1]?.missing[0]?.condition ?? "", /\(socket hang up\)$/);
  });

  it("raises the default readiness timeout if the cluster has Marathon", () => {
    const timeout = (keys: string): number =>
      parseCluster(
        `{ apiVersion: mesos-matrix/v1, kind: Cluster, cluster: { mesos: "1.8.1", ${keys} } }`,
        "c.yaml",
        {
          defaultName: "c",
        },
      ).readyTimeout;
    const all = ["", 'marathon: "1.7.216"', 'marathon: "1.7.216", readyTimeout: 1m'].map(timeout);
    assert.deepEqual(all, [120, 300, 60]);
  });

  it("quotes a Java exception's messages without its stack frames", () => {
    // These lines were written by hand in logback's format, not recorded from Marathon.
    const messages = [
      "[2026-12-25 22:01:07,120] ERROR Terminating due to uncaught exception in thread main:1",
      "java.lang.IllegalArgumentException: requirement failed: --zk is not a ZooKeeper URL",
      "Caused by: java.net.URISyntaxException: Illegal character in path",
    ] as const;
    const frames = Array<string>(20).fill("\tat scala.Predef$.require(Predef.scala:277)");
    const guice = [
      "  at mesosphere.marathon.MarathonModule.configure(Unknown Source)",
      "  while locating akka.actor.ActorRef",
    ];
    const log = [
      messages[0],
      messages[1],
      ...guice,
      ...frames,
      messages[2],
      ...frames,
      "\t... 12 common frames omitted",
    ];
    assert.deepEqual(withoutLogNoise([...log, "\t... 3 more", "  at least one"]), [
      ...messages,
      "  at least one",
    ]);
  });
});

describe("marathonSessionSeconds", () => {
  it("adds one ZooKeeper tick to the session timeout after clamping it to ZooKeeper's limits", () => {
    const seconds = (timings: ClusterSpec["timings"], flags = {}): number => {
      const own = planCluster(clusterSpec({ timings, marathon: marathon({ flags }) }), planInputs());
      return marathonSessionSeconds(
        own,
        own.containers.find(({ role }) => role === "marathon")!,
      );
    };
    assert.deepEqual([seconds("default"), seconds("fast")], [12, 2.5]);
    assert.deepEqual(
      ["1000", "600000"].map((ms) => seconds("default", { zk_session_timeout: ms })),
      [6, 42],
    );
  });
});

describe("preview of a change to the masters", () => {
  const consequences = (before: ClusterSpec): string => {
    const after = { ...before, masters: { ...masters, flags: { max_agent_ping_timeouts: "9" } } };
    const { changes } = changesBetween(planCluster(before, planInputs()), planCluster(after, planInputs()));
    return changes.flatMap((change) => change.consequences.map(({ text }) => text)).join("\n");
  };

  it("warns about a Marathon restart only if the cluster includes Marathon", () => {
    assert.match(
      consequences(spec),
      /Marathon exits when the leading master changes, and is back within about a minute/,
    );
    assert.doesNotMatch(consequences(clusterSpec({ masters })), /Marathon/);
  });
});

describe("likelyCause when Marathon restarted during a failed test", () => {
  const event = (second: number, action: string, exitCode?: number): EngineEvent => ({
    ...{ at: at(second), node: "marathon-1", action, exitCode, signal: undefined },
  });
  const cause = (line: string, exitCode: number, status = "running", version = "1.7.216"): string => {
    const base: Evidence = evidence({ engine: [event(1, "start"), event(15, "die", exitCode)] });
    const containerState = {
      status,
      exitCode: status === "running" ? 0 : exitCode,
      restarts: 2,
      outOfMemory: false,
      error: "",
    };
    const own = {
      ...base.nodes[0]!,
      plan: plan.containers.find(({ role }) => role === "marathon")!,
      finalState: { ...containerState, lived: status === "running" ? undefined : 3 },
      version,
    };
    return likelyCause({
      ...base,
      nodes: [...base.nodes, own],
      test: { ...base.test!, lines: logLines(line) },
    }).id;
  };

  it("does not blame a routine Marathon restart for an unrelated failure", () => {
    for (const status of ["running", "restarting"]) {
      assert.equal(cause("No module named 'requests'", 103, status), "missing-module");
      assert.equal(cause("expected 2 to equal 3", 103, status), "unknown");
      assert.equal(cause("expected 2 to equal 3", 104, status), "unknown");
      assert.equal(cause("expected 2 to equal 3", 137, status, "1.4.13"), "unknown");
    }
  });

  it("blames the restart if the test could not reach Marathon", () => {
    assert.equal(cause(`connect ECONNREFUSED ${addressOf("marathon-1")}`, 103), "marathon-restarted");
    assert.equal(cause(`GET http://${addressOf("marathon-1")}/v2/apps: 200`, 103), "unknown");
  });

  it("blames Marathon if it exited for a reason other than a failover", () => {
    assert.equal(cause("expected 2 to equal 3", 107), "node-died");
  });
});

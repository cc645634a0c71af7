import assert from "node:assert/strict";
import { planCluster } from "../../../core/plan/cluster";
import type { ReadinessNode } from "../../../core/model/plan";
import { judge } from "../../../core/readiness/judge";
import type { NodeObservation } from "../../../core/observation/observation";
import { proveReady } from "../../../core/readiness/prove";
import { gentlePause, waitFor } from "../../../core/base/wait";
import { cluster, clusterFile } from "../config/problems";
import type { FakeObject } from "../fake/docker";
import { useFakeMachine } from "../fake/machine";
import { clusterSpec, marathon, planInputs, samplePlan } from "../fixtures";

const running = { status: "running", exitCode: 0, restarts: 0, published: {}, publishedUdp: {} };

const healthyObservation = (node: ReadinessNode): NodeObservation => ({
  node,
  container: running,
  healthy: true,
  metrics: {
    "master/elected": 1,
    "master/slaves_active": 2,
    "registrar/log/recovered": 1,
    "slave/registered": 1,
  },
  version: node.reports,
  error: undefined,
  unmet: [],
});

const seen = (change: (node: ReadinessNode) => Partial<NodeObservation>): NodeObservation[] =>
  planCluster(
    clusterSpec({ masters: { ...clusterSpec().masters, version: "1.8.0-rc3" } }),
    planInputs(),
  ).readiness.nodes.map((node) => ({ ...healthyObservation(node), ...change(node) }));

const missing = (change: (node: ReadinessNode) => Partial<NodeObservation>): string[] =>
  judge(seen(change)).missing.map((m) => m.condition);

describe("readiness check", () => {
  it("passes when all readiness conditions are met", () => {
    const judgement = judge(seen(() => ({})));
    assert.deepEqual(judgement.missing, []);
    assert.equal(judgement.leader?.key, "master-1");
    assert.equal(judgement.progress, "1/1 masters, leader elected, 2/2 agents");
  });

  it("names an agent that is not registered", () => {
    const found = missing((node) => (node.key === "agent-2" ? { metrics: { "slave/registered": 0 } } : {}));
    assert.deepEqual(found, ["agent-2 is registered (slave/registered = 1)"]);
  });

  it("reports a problem if the leading master has fewer agents than expected", () => {
    const found = missing((node) =>
      node.role === "master"
        ? { metrics: { "master/elected": 1, "master/slaves_active": 1, "registrar/log/recovered": 1 } }
        : {},
    );
    assert.deepEqual(found, ["the leading master counts 2 agents (master/slaves_active is still 1)"]);
  });

  it("requires exactly one leading master", () => {
    const none = missing((node) =>
      node.role === "master" ? { metrics: { "registrar/log/recovered": 1 } } : {},
    );
    assert.deepEqual(none, ["one master leads (none does now, by master/elected)"]);
  });

  it("does not wait for the log of a master that keeps its registry in memory", () => {
    const metrics = { "master/elected": 1, "master/slaves_active": 1, "slave/registered": 1 };
    const waitsWith = (masters: string): number => {
      const spec = cluster(clusterFile(`mesos: "1.11.0"\nmasters: ${masters}`));
      const { nodes } = samplePlan(spec).readiness;
      return judge(nodes.map((node) => ({ ...healthyObservation(node), metrics }))).missing.length;
    };
    assert.equal(waitsWith("{ flags: { registry: in_memory } }"), 0);
    assert.equal(waitsWith("{ env: { MESOS_REGISTRY: in_memory } }"), 0);
    assert.equal(waitsWith("{ flags: { registry: replicated_log } }"), 1);
  });

  it("waits for the replicated log to recover only on Mesos 1.0 and newer", () => {
    const metrics = { "master/elected": 1, "master/slaves_active": 2 };
    const found = missing((node) => (node.role === "master" ? { metrics } : {}));
    assert.deepEqual(found, ["master-1 has recovered its log (registrar/log/recovered = 1)"]);
    const old = planCluster(
      clusterSpec({ masters: { ...clusterSpec().masters, version: "0.28.3" } }),
      planInputs(),
    ).readiness.nodes.map((node) =>
      node.role === "master" ? { ...healthyObservation(node), metrics } : healthyObservation(node),
    );
    assert.deepEqual(judge(old).missing, []);
  });

  it("reports the expected and actual versions if a node runs the wrong version", () => {
    const wrong = judge(seen((node) => (node.key === "agent-1" ? { version: "1.7.1" } : {}))).wrongVersions;
    assert.deepEqual(
      wrong.map(({ node, reports }) => [node.key, node.version, reports]),
      [["agent-1", "1.11.0", "1.7.1"]],
    );
    const vendor = judge(seen((node) => (node.key === "agent-1" ? { version: "1.11.0-2.0.1" } : {})));
    assert.deepEqual(vendor.wrongVersions, []);
  });

  it("distinguishes release candidates by their commit", () => {
    const of = (commit: string | undefined): string[] =>
      judge(seen((node) => (node.role === "master" ? { commit } : {}))).wrongVersions.map(
        ({ reports }) => reports,
      );
    assert.deepEqual(of("85462fc183a60ae18d85729bccb1fffb59aa572c"), ["1.8.0-rc1 (commit 85462fc183a6)"]);
    assert.deepEqual(of("acefa90695a32f8e8d6361f8192a6522aeaadbb9"), []);
    assert.deepEqual(of("0123456789abcdef0123456789abcdef01234567"), [], "a vendor's own commit");
    assert.deepEqual(of(undefined), []);
  });

  it("accepts a Clusterd release that reports version 1.11.0, unless its commit is wrong", () => {
    const wrong = (expectedVersion: string, version: string, commit?: string): string[] => {
      const spec = clusterSpec({ masters: { ...clusterSpec().masters, version: expectedVersion } });
      const nodes = planCluster(spec, planInputs()).readiness.nodes.map((node) => ({
        ...healthyObservation(node),
        ...(node.role === "master" ? { version, commit } : {}),
      }));
      return judge(nodes).wrongVersions.map(({ reports }) => reports);
    };
    assert.deepEqual(wrong("1.11.0-0.9.0", "1.11.0"), []);
    assert.deepEqual(wrong("1.11.0-0.3.0", "1.12.0"), [], "built with CMake");
    assert.deepEqual(wrong("1.11.0-0.9.0", "1.12.0"), ["1.12.0"]);
    assert.deepEqual(wrong("1.11.0-0.9.0", "1.11.0", "04bc7ee1984d86fbb0bd782ccc69ce44c13ae4b9"), [
      "1.11.0 (commit 04bc7ee1984d)",
    ]);
  });

  it("verifies an untagged build by the commit that each node reports", () => {
    const readinessWith = (commit: string | undefined, version = "1.12.0"): ReturnType<typeof judge> =>
      judge(
        planCluster(
          clusterSpec({ masters: { ...clusterSpec().masters, commit: "c1b42f79d157aa9" } }),
          planInputs(),
        ).readiness.nodes.map((node) => ({
          ...healthyObservation(node),
          ...(node.role === "master" ? { version, commit } : {}),
        })),
      );
    assert.deepEqual(readinessWith("c1b42f79d157aa900be5cbb0c1023f1479962aa7").wrongVersions, []);
    assert.deepEqual(readinessWith("c1b42f79").wrongVersions, []);
    const [wrong] = readinessWith("acefa90695a32f8e8d6361f8192a6522aeaadbb9", "1.11.0").wrongVersions;
    assert.equal(wrong?.node.key, "master-1");
    assert.equal(wrong.reports, "1.11.0 of commit acefa90695a3");
    const silent = readinessWith(undefined);
    assert.deepEqual(silent.wrongVersions, []);
    assert.deepEqual(
      silent.nodesWithoutCommit.map(({ key }) => key),
      ["master-1"],
    );
  });

  it("gives up on a container that has exited or keeps crashing, but waits for a slow one", () => {
    const dead = (container: NodeObservation["container"]): number =>
      judge(seen((node) => (node.key === "agent-1" ? { container, healthy: false } : {}))).dead.length;
    assert.equal(dead({ ...running, status: "exited", exitCode: 1 }), 1);
    assert.equal(dead({ ...running, status: "restarting", exitCode: 1, restarts: 5 }), 1);
    assert.equal(dead({ ...running, status: "restarting", exitCode: 1, restarts: 1 }), 0);
    assert.equal(dead({ ...running, status: "created" }), 0);
    assert.equal(dead({ ...running, restarts: 5 }), 0);
    assert.equal(dead(undefined), 0);
  });
});

describe("the container that keeps a cluster from being ready", () => {
  const machine = useFakeMachine();

  async function report(container: Partial<FakeObject>): Promise<string> {
    const { readiness } = planCluster(clusterSpec(), planInputs());
    const node = { ...readiness.nodes.find(({ role }) => role === "master")!, container: "a" };
    machine.add("a", container);
    await machine.serve(node, () => new Error("starting"));
    const proof = await proveReady(
      { ...readiness, nodes: [node], timeoutSeconds: 0 },
      { onProgress: () => undefined },
    );
    return "ready" in proof ? "ready" : proof.message.replace(/^[^]*\ncontainer /, "");
  }

  it("has no exit code once it has restarted, since the engine has reset it", async () => {
    assert.match(await report({ restarts: 5 }), /^a runs, 5 restarts; its last lines:/);
  });

  it("has each line of its log quoted once, with its count", async () => {
    const log = ["starting", "no disk", "starting", "no disk", "no disk"];
    assert.equal(
      await report({ state: "restarting", exitCode: 7, restarts: 3, log }),
      "a exited with code 7, 3 restarts; its last lines:\n  | starting (2 times)\n  | no disk (3 times)",
    );
    const flood = ["the cause", ...Array.from({ length: 40 }, () => "retrying")];
    assert.match(await report({ log: flood }), /:\n {2}\| the cause\n {2}\| retrying \(40 times\)$/);
  });
});

describe("waitFor", () => {
  const options = { timeoutSeconds: 60, pauseMilliseconds: 1 };

  it("polls until the condition is met, and returns the last value", async () => {
    let polls = 0;
    const ended = await waitFor(
      () =>
        Promise.resolve({ state: ++polls === 3 ? ("ready" as const) : ("waiting" as const), value: polls }),
      options,
    );
    assert.equal(ended.ended, "ready");
    assert.equal(ended.value, 3);
  });

  it("stops before the deadline only if the probe reports that the condition can never be met", async () => {
    const hopeless = await waitFor(() => Promise.resolve({ state: "hopeless" as const, value: 1 }), options);
    assert.equal(hopeless.ended, "hopeless");
    const late = await waitFor(() => Promise.resolve({ state: "waiting" as const, value: 1 }), {
      ...options,
      timeoutSeconds: 0.05,
    });
    assert.equal(late.ended, "deadline");
  });

  it("pauses longer after a slow poll, up to four times the usual pause", () => {
    assert.deepEqual(
      [10, 100, 1000].map((took) => gentlePause(500, took)),
      [500, 900, 2000],
    );
  });

  it("rejects when its signal aborts", async () => {
    const cancel = new AbortController();
    const waiting = waitFor(() => Promise.resolve({ state: "waiting" as const, value: 1 }), {
      ...options,
      signal: cancel.signal,
    });
    cancel.abort(new Error("stopped"));
    await assert.rejects(waiting);
  });
});

describe("readiness check for Marathon", () => {
  const plan = planCluster(clusterSpec({ marathon: marathon({ count: 2 }) }), planInputs());
  const [first, second] = plan.readiness.nodes.filter(({ role }) => role === "marathon");
  const at = (node: ReadinessNode | undefined): string => `${node?.address ?? ""}:${node?.port ?? 0}`;
  const seenOf = (change: (node: ReadinessNode) => Partial<NodeObservation>): NodeObservation[] =>
    plan.readiness.nodes.map((node) => ({
      ...healthyObservation(node),
      metrics: { ...healthyObservation(node).metrics, "master/frameworks_active": 1 },
      ...(node.role === "marathon" ? { marathon: { leader: at(first), frameworkId: "f" } } : {}),
      ...change(node),
    }));
  const missingOf = (change: (node: ReadinessNode) => Partial<NodeObservation>): string[] =>
    judge(seenOf(change)).missing.map(({ condition }) => condition);

  it("passes when all instances agree on a leader and the framework is registered", () => {
    const judgement = judge(seenOf(() => ({})));
    assert.deepEqual(judgement.missing, []);
    assert.match(judgement.progress, /, 2\/2 Marathons$/);
  });

  it("reports the name and port of an instance that does not respond", () => {
    const found = missingOf((node) =>
      node.key === "marathon-2" ? { healthy: false, error: "/ping answers 404", marathon: undefined } : {},
    );
    assert.deepEqual(found, ["marathon-2 answers on port 8080 (/ping answers 404)"]);
  });

  it("fails if the instances have no agreed leader or the framework is not registered", () => {
    const none = missingOf((node) =>
      node.role === "marathon" ? { marathon: { leader: undefined, frameworkId: undefined } } : {},
    );
    assert.deepEqual(none, [
      "marathon-1 knows a leading Marathon (/v2/info: leader)",
      "marathon-2 knows a leading Marathon (/v2/info: leader)",
    ]);
    const split = missingOf((node) =>
      node.key === "marathon-2" ? { marathon: { leader: at(second), frameworkId: "f" } } : {},
    );
    assert.deepEqual(split, ["all Marathons name one leader among them (/v2/info: leader)"]);
    const unregistered = missingOf((node) =>
      node.role === "marathon" ? { marathon: { leader: at(first), frameworkId: undefined } } : {},
    );
    assert.match(unregistered.join(), /^marathon-1 is registered at the leading master/);
    const gone = missingOf((node) =>
      node.role === "master" ? { metrics: healthyObservation(node).metrics } : {},
    );
    assert.match(gone.join(), /^marathon-1 is registered at the leading master/);
  });

  it("reports a Marathon that runs the wrong version", () => {
    const { wrongVersions } = judge(
      seenOf((node) => (node.role === "marathon" ? { version: "1.7.37" } : {})),
    );
    assert.deepEqual(
      wrongVersions.map(({ node, reports }) => [node.key, reports]),
      [
        ["marathon-1", "1.7.37"],
        ["marathon-2", "1.7.37"],
      ],
    );
  });
});

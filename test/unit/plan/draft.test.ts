import assert from "node:assert/strict";
import { idResetOf } from "../../../core/plan/agent-identity";
import { changesBetween } from "../../../core/update/changes/changes";
import {
  draftPlan,
  draftRefusal,
  finishPlan,
  lostNodes,
  type Obstacles,
  reusablePlan,
} from "../../../core/update/draft";
import { hasFixedPorts, withFixedPorts } from "../../../core/placement/fixed-ports";
import { changingPrograms } from "../../../core/plan/living-containers";
import type { RequestOptions } from "../../../core/update/request";
import { unresolvedInputs } from "../../../core/plan/sample-inputs";
import type { ClusterPlan } from "../../../core/model/plan";
import { planOf, specOf } from "./edits";
import { deployedWith, onHosts, requestOf } from "./requests";
import { containerIn } from "../fixtures";

function draft(
  settings: object,
  options: Partial<RequestOptions>,
  obstacles: Partial<Obstacles> = {},
): ClusterPlan {
  const request = requestOf(settings, options);
  const inputs = unresolvedInputs(request.spec, undefined, options.deployed?.plan);
  return draftPlan(request, inputs, { lost: [], ...obstacles }).plan;
}

const operations = (before: ClusterPlan, after: ClusterPlan, kind: string): string[] =>
  changesBetween(before, after).operations.flatMap((one) =>
    one.kind === kind ? `${one.operation} ${one.key}` : [],
  );

describe("the draft of a plan", () => {
  const before = planOf({ agents: [{ count: 2 }] });
  const deployed = deployedWith(before);
  const newFlag = { agents: [{ count: 2 }], flags: { logging_level: "WARNING" } };

  const inPlace = [
    ["changes a flag inside the containers", { deployed }, {}, ["master-1", "agent-1", "agent-2"]],
    [
      "recreates a node that does not respond",
      { deployed },
      { failing: new Set(["agent-1"]) },
      ["master-1", "agent-2"],
    ],
    [
      "recreates an agent whose reservations no longer fit",
      { deployed },
      { outgrown: ["agent-2"] },
      ["master-1", "agent-1"],
    ],
    ["recreates every changed node with --refresh-images", { deployed, refresh: true }, {}, []],
  ] as const;
  for (const [title, options, obstacles, keys] of inPlace)
    it(title, () =>
      assert.deepEqual([...changingPrograms(before, draft(newFlag, options, obstacles))], keys),
    );

  it("gives only an outgrown agent an empty work_dir", () => {
    const smaller = { agents: [{ count: 2, resources: "cpus:0.5;mem:64" }] };
    assert.deepEqual(operations(before, draft(smaller, { deployed }), "volume"), []);
    assert.deepEqual(operations(before, draft(smaller, { deployed }, { outgrown: ["agent-2"] }), "volume"), [
      "replace agent-2-work",
    ]);
  });

  const fixed = deployedWith(withFixedPorts(before));
  const ports = [
    ["a new cluster", undefined, undefined, false],
    ["a new cluster that asks for them", undefined, true, true],
    ["a cluster without them", deployed, undefined, false],
    ["a cluster that now asks for them", deployed, true, true],
    ["a cluster that was created with them", fixed, undefined, true],
    ["a cluster that gives them up", fixed, false, false],
  ] as const;
  for (const [title, deployed, fixedPorts, expected] of ports)
    it(`publishes ${expected ? "the standard" : "random"} ports for ${title}`, () => {
      assert.equal(hasFixedPorts(draft({}, { deployed, fixedPorts })), expected);
    });

  it("renews what an earlier release created only with --refresh-images", () => {
    const settings = { tls: true, mesosDns: "0.6.0", agents: [{ count: 1, containerizers: "docker,mesos" }] };
    const current = planOf(settings);
    const withoutDns = containerIn(planOf({ ...settings, mesosDns: undefined }), "master-1");
    const containers = current.containers.map((one) => {
      if (one.key === "master-1") return { ...one, uploads: withoutDns.uploads };
      return one.key === "agent-1" ? { ...one, hostCgroups: true } : one;
    });
    const old = { ...current, containers } as ClusterPlan;
    assert.deepEqual(operations(old, draft(settings, { deployed: deployedWith(old) }), "container"), []);
    const renewed = draft(settings, { deployed: deployedWith(old), refresh: true });
    assert.deepEqual(operations(old, renewed, "container").sort(), ["replace agent-1", "replace master-1"]);
  });
});

describe("the draft for a cluster on hosts", () => {
  const before = planOf(onHosts(1, 2, 3));
  const deployed = deployedWith(before);
  const gone = deployedWith(before, { ownership: undefined });
  const neverReady = deployedWith(before, { applied: undefined });
  const replaced = (after: ClusterPlan): string[] =>
    operations(before, after, "container").filter((one) => one.startsWith("replace zookeeper"));

  it("keeps the ZooKeeper servers that stay during a swap, even with --refresh-images", () => {
    for (const refresh of [false, true])
      assert.deepEqual(replaced(draft(onHosts(1, 2, 4), { deployed, refresh })), []);
  });

  it("recreates the masters in that case", () => {
    const after = draft(
      { ...onHosts(1, 2, 4), flags: { logging_level: "WARNING" } },
      { deployed, refresh: true },
    );
    assert.deepEqual([...changingPrograms(before, after)], []);
  });

  it("plans a swap like a new cluster if nothing of the old one is left", () => {
    const members = (plan: ClusterPlan): unknown => containerIn(plan, "zookeeper-1").uploads;
    assert.deepEqual(members(draft(onHosts(1, 2, 4), { deployed: gone })), members(planOf(onHosts(1, 2, 4))));
  });

  const reuse = [
    ["a new cluster", {}, 3, false],
    ["a running cluster whose nodes move", { deployed }, 4, true],
    ["--refresh-images", { deployed, refresh: true }, 3, false],
    ["a removed cluster on the same hosts", { deployed: gone }, 3, true],
    ["a removed cluster whose nodes move", { deployed: gone }, 4, false],
  ] as const;
  for (const [title, options, third, expected] of reuse)
    it(`${expected ? "reuses" : "reuses no"} containers for ${title}`, () => {
      const settings = onHosts(1, 2, third);
      assert.equal(
        reusablePlan(requestOf(settings, options), draft(settings, options)) !== undefined,
        expected,
      );
    });

  const few = (key: string, ...hosts: number[]): object => ({
    ...onHosts(...hosts),
    zookeeper: { count: 1 },
    masters: { count: 1 },
    agents: [{ count: 3 }],
    [key]: key === "agents" ? [{ count: 3 }] : { count: 3 },
  });
  const unready = (key: string) => deployedWith(planOf(few(key, 1, 2, 3)), { applied: undefined });
  const refusals = [
    ["a new cluster", undefined, onHosts(1, 2, 3), undefined],
    ["one swap", deployed, onHosts(1, 2, 4), undefined],
    ["two swaps at once", deployed, onHosts(1, 4, 5), "nothing changed in test:"],
    ["a retry of a cluster that was never ready", neverReady, onHosts(1, 2, 3), undefined],
    [
      "moving one of its three masters",
      unready("masters"),
      few("masters", 1, 2, 4),
      "nothing changed: test never became ready",
    ],
    [
      "moving one of its three servers",
      unready("zookeeper"),
      few("zookeeper", 1, 2, 4),
      "nothing changed: test never became ready",
    ],
    [
      "moving its agents, and its only master and server",
      unready("agents"),
      few("agents", 4, 2, 3),
      undefined,
    ],
  ] as const;
  for (const [title, running, settings, start] of refusals)
    it(`${start === undefined ? "allows" : "refuses"} ${title}`, () => {
      assert.equal(
        draftRefusal(running, draft(settings, { deployed: running }), [])?.slice(0, start?.length),
        start,
      );
    });

  it("counts only masters, servers and agents as lost, and none before the cluster was ready", () => {
    const settings = {
      ...onHosts(1),
      zookeeper: { count: 1 },
      masters: { count: 1 },
      agents: [{ count: 1 }],
      marathon: "1.8.244",
    };
    const plan = planOf(settings);
    const remote = unresolvedInputs(specOf(settings)).remote!;
    const emptied = {
      ...remote,
      hosts: remote.hosts.map((host) => ({ ...host, volumes: ["test-master-1-other"] })),
    };
    assert.deepEqual(lostNodes(deployedWith(plan), emptied), ["zookeeper-1", "master-1", "agent-1"]);
    assert.deepEqual(lostNodes(deployedWith(plan, { applied: undefined }), emptied), []);
    assert.deepEqual(lostNodes(undefined, emptied), []);
  });

  it("loses no node of a local cluster, or of hosts that were not inspected", () => {
    assert.deepEqual(lostNodes(deployedWith(planOf({}), { hosts: [] }), undefined), []);
    assert.deepEqual(lostNodes(deployed, undefined), []);
  });
});

describe("the nodes that have lost their data", () => {
  const first = planOf(onHosts(1, 2, 3));
  const ip = (n: number): string => `192.0.2.${n}`;
  const ofThird = ["zookeeper-3", "master-3", "agent-3"];

  function lost(settings: object, { inStack = [1, 2, 3], reinstalled = [] as number[] } = {}): string[] {
    const remote = unresolvedInputs(specOf(settings), undefined, first).remote!;
    const hosts = remote.hosts.map((host) => {
      const volumes = first.volumes.filter((one) => one.host === host.name).map(({ name }) => name);
      return { ...host, volumes: reinstalled.map(ip).includes(host.ip) ? [] : volumes };
    });
    return lostNodes(deployedWith(first, { hosts: inStack.map(ip) }), { ...remote, hosts });
  }

  it("are those of a reinstalled host", () => {
    assert.deepEqual(lost(onHosts(1, 2, 3)), []);
    assert.deepEqual(lost(onHosts(1, 2, 3), { reinstalled: [3] }), ofThird);
  });

  it("are those of an unlisted host only once it is forgotten", () => {
    assert.deepEqual(lost(onHosts(1, 2, 4)), []);
    assert.deepEqual(lost(onHosts(1, 2, 4), { inStack: [1, 2] }), ofThird);
  });

  it("stop an update if they are a majority", () => {
    const deployed = deployedWith(first);
    const keys = lost(onHosts(1, 2, 4), { inStack: [1, 2], reinstalled: [2] });
    assert.match(
      draftRefusal(deployed, draft(onHosts(1, 2, 4), { deployed }), keys) ?? "",
      /nothing changed[^]*only master-1 of 3 masters still has its data/,
    );
  });
});

describe("the finished plan", () => {
  const settings = (resources: string, cmd = "sleep 1"): object => ({
    agents: [{ count: 2, resources }],
    marathon: "1.8.244",
    apps: [{ id: "/web", cmd, cpus: 0.1, mem: 32 }],
  });
  const before = planOf(settings("cpus:2;mem:512"));
  const deployed = deployedWith(before);
  const finished = (next: object, options: Partial<RequestOptions>): ClusterPlan =>
    finishPlan(requestOf(next, options), draft(next, options));
  const resetIds = (plan: ClusterPlan): string[] =>
    plan.containers.flatMap((one) => (idResetOf(one) === undefined ? [] : one.key));

  it("resets the ids that Mesos would refuse", () => {
    assert.deepEqual(resetIds(finished(settings("cpus:1;mem:512"), { deployed })), ["agent-1", "agent-2"]);
    assert.deepEqual(resetIds(finished(settings("cpus:1;mem:512"), {})), []);
  });

  it("leaves the nodes that are held back as they are", () => {
    const heldBack = { from: before, keys: ["agent-2"] };
    assert.deepEqual(
      operations(before, finished(settings("cpus:1;mem:512"), { deployed, heldBack }), "container"),
      ["replace agent-1"],
    );
  });

  it("gives only a changed app a new revision", () => {
    assert.equal(finished(settings("cpus:2;mem:512"), { deployed }).apps[0]!.revision, undefined);
    assert.notEqual(
      finished(settings("cpus:2;mem:512", "sleep 2"), { deployed }).apps[0]!.revision,
      undefined,
    );
  });
});

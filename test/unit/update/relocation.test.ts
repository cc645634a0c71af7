import assert from "node:assert/strict";
import {
  formerAgents,
  leavingMasters,
  planVacating,
  recreatedAgents,
  type Relocation,
  relocationOf,
  type Stray,
  straysAmong,
} from "../../../core/change/relocation";
import type { SshTarget } from "../../../core/model/spec/spec";
import { buildHost } from "../../../core/config/targets/target";
import { planCluster } from "../../../core/plan/cluster";
import type { ClusterChange, Deployed } from "../../../core/model/cluster-change";
import { LABEL } from "../../../core/model/labels";
import { withSurvivingContainers } from "../../../core/plan/living-containers";
import { logicalName } from "../../../core/model/logical-names";
import { unresolvedInputs } from "../../../core/plan/sample-inputs";
import type { ClusterPlan, HostPlan } from "../../../core/model/plan";
import { cluster, clusterFile } from "../config/problems";

const base = cluster(
  clusterFile('mesos: { version: "1.10.0", image: apache }\ntarget: { kind: ssh, hosts: [a] }'),
);

/** A cluster with a ZooKeeper server, a master and an agent on each of the hosts 192.0.2.n. */
function planOn(numbers: readonly number[], before?: ClusterPlan, masters = 3): ClusterPlan {
  const hosts = numbers.map((n, i) => buildHost({ address: `192.0.2.${n}` }, i));
  const spec = {
    ...base,
    target: { ...(base.target as SshTarget), hosts },
    zookeeper: { count: 3, version: "3.5", image: { kind: "apache" } } as const,
    masters: { ...base.masters, count: masters },
    agents: base.agents.map((group) => ({ ...group, count: 3 })),
  };
  return planCluster(spec, unresolvedInputs(spec, undefined, before));
}

const first = planOn([1, 2, 3]);
const swapped = planOn([1, 2, 4], first);
const third = first.hosts[2]!;
const deployed = (applied: ClusterPlan | undefined, plan = applied): Deployed =>
  ({ applied, plan }) as Deployed;
const keysOf = (nodes: readonly { readonly key: string }[]): string => nodes.map(({ key }) => key).join(" ");
const addressOf = (wanted: string): string =>
  first.readiness.nodes
    .flatMap(({ key, address, port }) => (key === wanted ? `${address}:${port}` : []))
    .join();
const stray = (key: string, more: Partial<Stray> = {}): Stray => ({
  name: key,
  key,
  role: key.replace(/-\d+$/, ""),
  host: third,
  ...more,
});

function vacating(
  change: Partial<Relocation>,
  strays: readonly Stray[] = [],
): ReturnType<typeof planVacating> {
  const relocation = {
    before: deployed(first),
    after: first,
    moves: [],
    lost: [],
    readdressed: [],
    ...change,
  };
  return planVacating(relocation, relocation.after.readiness, strays);
}

describe("the nodes that an update moves", () => {
  const movesOf = (before: Deployed, plan: ClusterPlan): string =>
    [...new Set(relocationOf(before, { plan } as ClusterChange["after"]).moves)].join(" ");

  it("are those on another host than in the applied or the attempted plan", () => {
    const all = "zookeeper-3 master-3 agent-3";
    assert.deepEqual([movesOf(deployed(first), first), movesOf(deployed(first), swapped)], ["", all]);
    assert.deepEqual(
      [movesOf(deployed(first, swapped), first), movesOf(deployed(undefined, first), swapped)],
      [all, all],
    );
  });

  it("come with the nodes that have lost their data, and the hosts with a new address", () => {
    const hosts = first.hosts.map((host) =>
      host === third ? { ...host, id: "192.0.2.3", ip: "192.0.2.9" } : host,
    );
    const after = { plan: { ...first, hosts }, lost: ["agent-1"] } as unknown as ClusterChange["after"];
    const { lost, readdressed } = relocationOf(deployed(first), after);
    assert.deepEqual([lost, readdressed], [["agent-1"], [third.key]]);
    assert.deepEqual(relocationOf(deployed(first), { plan: first } as ClusterChange["after"]).lost, []);
  });
});

describe("a running container is a stray", () => {
  const labelsOf = (wanted: string): Record<string, string> => ({
    ...first.containers.find(({ key }) => key === wanted)!.labels,
  });
  const surplus = { ...labelsOf("master-3"), [LABEL.node]: "master-5" };
  const table: readonly [string, Record<string, string>, HostPlan, ClusterPlan, Stray[]][] = [
    ["if the plan has it on another host", labelsOf("master-3"), third, swapped, [stray("master-3")]],
    [
      "with its address, if it is an agent",
      labelsOf("agent-3"),
      third,
      swapped,
      [stray("agent-3", { agent: addressOf("agent-3") })],
    ],
    ["if it is surplus on a host that leaves", surplus, third, swapped, [stray("master-5")]],
    [
      "if the plan has it on another host that stays",
      labelsOf("master-3"),
      first.hosts[0]!,
      first,
      [stray("master-3", { host: first.hosts[0]! })],
    ],
    [
      "if it is a surplus agent, even on a host that stays",
      { ...labelsOf("agent-3"), [LABEL.node]: "agent-4" },
      third,
      first,
      [stray("agent-4", { agent: addressOf("agent-3") })],
    ],
    ["unless it is surplus on a host that stays", surplus, third, first, []],
    ["unless the plan has it there", labelsOf("master-3"), third, first, []],
    ["unless it is another stack's", { ...labelsOf("master-3"), [LABEL.id]: "ffffffff" }, third, swapped, []],
  ];
  for (const [what, labels, host, after, expected] of table)
    it(what, () =>
      assert.deepEqual(straysAmong([{ name: labels[LABEL.node]!, labels }], host, after), expected),
    );
});

describe("before an update,", () => {
  const moves = ["zookeeper-3", "master-3", "agent-3"];
  const goneTable: readonly [string, Partial<Relocation>, Stray[], string[]][] = [
    ["no agent is marked gone if nothing moves", { before: deployed(first, swapped) }, [], []],
    [
      "an agent that has lost its disk is marked gone, although it keeps its address",
      { lost: ["agent-2"] },
      [],
      [addressOf("agent-2")],
    ],
    ["no agent is marked gone for a master's disk", { lost: ["master-2"] }, [], []],
    ["an agent that moves is marked gone", { after: swapped, moves }, [], [addressOf("agent-3")]],
    [
      "an agent with a new address is marked gone",
      { after: swapped, readdressed: [third.key] },
      [],
      [addressOf("agent-3")],
    ],
    [
      "an agent that no plan has is marked gone",
      {},
      [stray("agent-9", { agent: "192.0.2.9:5051" }), stray("master-9")],
      ["192.0.2.9:5051"],
    ],
  ];
  for (const [what, change, strays, gone] of goneTable)
    it(what, () => assert.deepEqual([...new Set(vacating(change, strays).goneAgents)], gone));

  it("an agent is marked gone if one host has a new address and another node has lost its disk", () => {
    assert.ok(
      vacating({ readdressed: [third.key], lost: ["agent-2"] }).goneAgents.includes(addressOf("agent-2")),
    );
  });

  it("other containers stop before the voters that move, and no surplus voter stops", () => {
    const { stopsFirst, stopsLast } = vacating(
      {},
      [...moves, "db", "master-5"].map((key) => stray(key)),
    );
    assert.deepEqual([stopsFirst, stopsLast].map(keysOf), ["db", "zookeeper-3 master-3"]);
  });

  it("the other nodes of a voter's role must be able to vote", () => {
    const votersFor = (...keys: string[]): string =>
      keysOf(
        vacating(
          {},
          keys.map((key) => stray(key)),
        ).voters.nodes,
      );
    assert.deepEqual([votersFor("agent-3"), votersFor("master-3")], ["", "master-1 master-2"]);
    assert.equal(votersFor("zookeeper-1", "master-3"), "zookeeper-2 zookeeper-3 master-1 master-2");
  });

  for (const [lost, keepsQuorum] of [
    [[], true],
    [["zookeeper-2"], false],
    [["master-2"], false],
    [["agent-1", "agent-2"], true],
    [["master-1", "master-2"], true],
  ] as const)
    it(`a third server and master ${keepsQuorum ? "may" : "may not"} stop after the loss of [${lost.join()}]`, () => {
      assert.equal(vacating({ lost }, [stray("zookeeper-3"), stray("master-3")]).keepsQuorum, keepsQuorum);
    });

  it("nodes are started only on hosts that keep their addresses, and asked only if they stay as they are", () => {
    const { usable, rest } = vacating(
      { readdressed: [third.key], lost: ["agent-1"], moves: ["zookeeper-2"] },
      [stray("master-2")],
    );
    assert.equal(keysOf(usable.nodes), "zookeeper-1 zookeeper-2 master-1 master-2 agent-1 agent-2");
    assert.equal(keysOf(rest.nodes), "zookeeper-1 master-1 agent-2");
  });

  it("the masters restart anyway only if a ZooKeeper server gets another address", () => {
    const changes = [{ moves: ["zookeeper-3"] }, { readdressed: [third.key] }, { moves: ["master-3"] }];
    assert.deepEqual(
      changes.map((change) => vacating(change).restartsMasters),
      [true, true, false],
    );
  });

  for (const [from, to, going] of [
    [3, 3, ""],
    [3, 1, "master-2 master-3"],
    [5, 3, ""],
    [5, 1, "master-2 master-3 master-4 master-5"],
  ] as const)
    it(`[${going}] hand over if ${from} masters become ${to}`, () => {
      const before = planOn([1, 2, 3, 4, 5], undefined, from);
      const after = withSurvivingContainers(planOn([1, 2, 3, 4, 5], before, to), before);
      assert.equal([...leavingMasters(before, after)].join(" "), going);
    });
});

describe("after an update,", () => {
  it("only the agents that have moved or were removed are dismissed", () => {
    const nodes = first.readiness.nodes.filter(({ key }) => key !== "agent-2");
    const smaller = { ...first, readiness: { ...first.readiness, nodes } };
    assert.deepEqual(formerAgents(deployed(first), swapped), [addressOf("agent-3")]);
    assert.deepEqual(formerAgents(deployed(first), smaller), [addressOf("agent-2")]);
    assert.deepEqual(formerAgents(deployed(smaller, first), smaller), [addressOf("agent-2")]);
    assert.deepEqual(formerAgents(deployed(first), first), []);
  });

  const change = (operation: string, wanted: string, kind = "container"): object => ({
    kind,
    operation,
    key: logicalName(
      first,
      first.containers.find(({ key }) => key === wanted)!,
    ),
  });
  const recreated = (plan: ClusterPlan, ...operations: object[]): string =>
    keysOf(
      recreatedAgents(plan, {
        operations,
      } as unknown as ClusterChange["diff"]),
    );

  it("only the agents whose container was replaced may have stale pids", () => {
    const others = [
      change("create", "agent-2"),
      change("replace", "agent-3", "volume"),
      change("replace", "master-1"),
    ];
    assert.equal(recreated(first, change("replace", "agent-1"), ...others), "agent-1");
  });

  it("no agent has stale pids if it sees the host's processes", () => {
    const containers = first.containers.map((one) => ({ ...one, hostProcesses: true }));
    assert.equal(recreated({ ...first, containers }, change("replace", "agent-1")), "");
  });
});

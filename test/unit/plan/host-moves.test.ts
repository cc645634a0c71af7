import assert from "node:assert/strict";
import fc from "fast-check";
import { againstSpec } from "../../../automation/preview/against-spec";
import type { ClusterSpec, Placement, SshTarget } from "../../../core/model/spec/spec";
import { placements } from "../../../core/model/spec/agent-placement";
import { buildHost } from "../../../core/config/targets/target";
import { changesBetween } from "../../../core/update/changes/changes";
import type { PlanChanges } from "../../../core/model/changes";
import { planCluster } from "../../../core/plan/cluster";
import { moveRefusal } from "../../../core/model/host-moves";
import { withSurvivingContainers } from "../../../core/plan/living-containers";
import { logicalName } from "../../../core/model/logical-names";
import { unresolvedInputs } from "../../../core/plan/sample-inputs";
import type { ClusterPlan, ContainerPlan } from "../../../core/model/plan";
import { cluster, clusterFile } from "../config/problems";
import { batchesOf } from "../../helpers/batches";

interface Settings {
  /** The last part of each host's address, and the roles that it lacks. */
  readonly hosts: readonly (readonly [n: number, ...without: Placement[]])[];
  readonly zookeeper: number;
  readonly masters: number;
  readonly agents: number;
  readonly version: string;
  readonly servers: string;
}

const three: Settings = {
  hosts: [[1], [2], [3]],
  zookeeper: 3,
  masters: 3,
  agents: 3,
  version: "1.10.0",
  servers: "3.5",
};
const on = (...numbers: number[]): Settings => ({ ...three, hosts: numbers.map((n) => [n]) });
const written = (keys = ""): ClusterSpec =>
  cluster(
    clusterFile(`mesos: { version: "1.10.0", image: apache }\ntarget: { kind: ssh, hosts: [a] }\n${keys}`),
  );
const base = written();

function specOf({ hosts, zookeeper, masters, agents, version, servers }: Settings, from = base): ClusterSpec {
  const listed = hosts.map(([n, ...without], i) =>
    buildHost({ address: `192.0.2.${n}`, roles: placements.filter((role) => !without.includes(role)) }, i),
  );
  return {
    ...from,
    target: { ...(from.target as SshTarget), hosts: listed },
    zookeeper: { count: zookeeper, version: servers, image: { kind: "apache" } },
    masters: { ...from.masters, count: masters, version },
    agents: from.agents.map((group) => ({ ...group, count: agents, version })),
  };
}

function planOf(settings: Settings, before?: ClusterPlan, from = base): ClusterPlan {
  const spec = specOf(settings, from);
  return withSurvivingContainers(planCluster(spec, unresolvedInputs(spec, undefined, before)), before);
}

const placesIn = (plan: ClusterPlan): string[] =>
  plan.containers.map((one) => logicalName(plan, one).replace("192.0.2.", ""));
const dangersIn = ({ changes }: PlanChanges): string[] =>
  [...new Set(changes.flatMap(({ dangers }) => dangers))].sort();
const majority = (n: number): number => Math.floor(n / 2) + 1;

describe("a change of hosts", () => {
  const first = planOf(three);

  it("changes nothing if the list is only reordered", () => {
    assert.deepEqual(planOf(on(3, 1, 2), first), first);
  });

  it("moves only the nodes of the host that leaves, to the one that comes, which gets an unused name", () => {
    const services = written(
      'marathon: { version: "1.7.216", image: simulator }\nloadBalancer: {}\ncontainers: { a: { image: a }, b: { image: b } }',
    );
    const before = planOf(three, undefined, services);
    const after = planOf(on(4, 2, 3), before, services);
    assert.deepEqual(
      placesIn(after),
      placesIn(before).map((one) => one.replace(/@1$/, "@4")),
    );
    assert.deepEqual(
      after.hosts.map(({ key }) => key),
      ["h2", "h3", "h4"],
    );
    const changes = changesBetween(before, after);
    assert.deepEqual(dangersIn(changes), ["container-data-loss", "tasks-lost"]);
    assert.match(JSON.stringify(changes), /marathon-1 moves from 192.0.2.1 to 192.0.2.4/);
    assert.doesNotMatch(JSON.stringify(changes), /"key":"zookeeper\.count/);
  });

  it("lets a moved server observe the others until it has joined, and leaves those alone", () => {
    const after = planOf(on(2, 3, 4), first);
    const [moved, ...others] = after.containers.filter(({ role }) => role === "zookeeper");
    assert.deepEqual(firstMembers(moved!), [
      "2=192.0.2.2 participant",
      "3=192.0.2.3 participant",
      "1=192.0.2.4 observer",
    ]);
    assert.deepEqual(others, first.containers.slice(1, 3));
  });

  it("names the loss of a single master's registry, and of a single server's data", () => {
    const single = { zookeeper: 1, masters: 1 };
    const before = planOf({ ...three, ...single });
    const changes = changesBetween(before, planOf({ ...on(2, 3), ...single }, before));
    assert.deepEqual(dangersIn(changes), [
      "quorum-loss",
      "registry-loss",
      "tasks-lost",
      "zookeeper-data-loss",
    ]);
  });

  for (const [what, settings, lost, message] of [
    [
      "two of three hosts at once",
      on(1, 4, 5),
      [],
      /master-2 and master-3 would be replaced at once.*\nreplace one host at a time/,
    ],
    ["a host and the number of masters", { ...on(1, 2, 4), masters: 5 }, [], /keep masters.count at 3/],
    [
      "the host of the only ZooKeeper server that is to stay",
      { ...on(2, 3), zookeeper: 1 },
      [],
      /zookeeper.count cannot change while zookeeper-1 must be replaced\nkeep zookeeper.count at 3/,
    ],
    [
      "a host while another has lost its disk",
      on(1, 2, 4),
      ["master-1"],
      /master-1 and master-3 would be replaced/,
    ],
    [
      "nothing, after a majority was lost",
      three,
      ["master-1", "master-2"],
      /only master-3 of 3 masters still has its data/,
    ],
  ] as const)
    it(`is refused if it replaces ${what}`, () =>
      assert.match(moveRefusal(first, planOf(settings, first), lost) ?? "", message));

  it("is refused if only a node that has lost its data would stay, or none", () => {
    const refusal = (settings: Settings, ...lost: string[]): string =>
      moveRefusal(first, planOf(settings, first), lost) ?? "";
    assert.match(refusal({ ...three, zookeeper: 1 }, "zookeeper-1"), /keep zookeeper.count at 3/);
    assert.match(refusal(on(1, 2, 4), "master-1", "master-2"), /only master-3 of 3/);
  });

  it("counts the nodes of a forgotten host as gone, and not twice", () => {
    const applied = { ...first, containers: first.containers.filter(({ host }) => host !== "h1") };
    const changes = changesBetween(applied, planOf(on(2, 3, 4), first), ["zookeeper-1", "master-1"]);
    assert.match(JSON.stringify(changes), /2 of quorum 2 stay while master-1 is replaced/);
    assert.deepEqual(dangersIn(changes), []);
  });

  it("gives Google's machines their own names, although ssh hosts had them", () => {
    const spec = cluster(
      clusterFile('mesos: "1.11.0"\ntarget: { kind: gcp, region: europe-west1, count: 2 }'),
    );
    assert.deepEqual(
      unresolvedInputs(spec, undefined, first).remote?.hosts.map(({ name }) => name),
      ["h1", "h2"],
    );
  });

  it("is previewed from two files with a remark that the nodes may be elsewhere", () => {
    const remarks = (after: Settings): string => againstSpec(specOf(three), specOf(after)).remarks.join();
    assert.match(remarks(on(2, 3, 4)), /assumes that the nodes are where/);
    assert.doesNotMatch(remarks(on(3, 2, 1)), /assumes/);
  });
});

describe("any sequence of changes to hosts, counts, roles and versions", () => {
  const n = fc.integer({ min: 1, max: 6 });
  const odd = fc.constantFrom(1, 3, 3, 5);
  type Edit = (settings: Settings) => Settings;
  const without = ({ hosts }: Settings, gone: number): Settings["hosts"] =>
    hosts.filter(([one]) => one !== gone);
  const edit: fc.Arbitrary<Edit> = fc.oneof(
    n.map((one): Edit => (now) => ({ ...now, hosts: [[one], ...without(now, one)] })),
    {
      weight: 2,
      arbitrary: n.map((one): Edit => (now) => ({ ...now, hosts: without(now, one) })),
    },
    fc
      .tuple(n, fc.constantFrom<Placement>("zookeeper", "master", "agent"))
      .map(([one, role]): Edit => (now) => ({ ...now, hosts: [...without(now, one), [one, role]] })),
    fc
      .oneof(
        fc.record({ zookeeper: odd }),
        fc.record({ masters: odd }),
        fc.record({ agents: fc.integer({ min: 1, max: 3 }) }),
        fc.record({ version: fc.constantFrom("1.10.0", "1.11.0") }),
      )
      .map((keys): Edit => (now) => ({ ...now, ...keys })),
  );
  const updates = fc.array(fc.array(edit, { minLength: 1, maxLength: 3 }), { minLength: 1, maxLength: 4 });

  for (const batch of batchesOf(2000))
    it(`keeps each node on its host, and loses no quorum or data unless it names that or is refused (seed ${batch.seed})`, async () => {
      let safeMoves = 0;
      const property = fc.property(fc.constantFrom("3.4", "3.5", "3.5"), updates, (servers, sequence) => {
        let settings: Settings = { ...three, servers };
        let before = planOf(settings);
        for (const edits of sequence) {
          const next = edits.reduce((now, one) => one(now), settings);
          if (placements.some((role) => next.hosts.every((host) => host.includes(role)))) continue;
          const after = planOf(next, before);
          assertStays(before, after, next);
          if (moveRefusal(before, after, []) !== undefined) continue;
          const changes = changesBetween(before, after);
          const named = dangersIn(changes);
          for (const loss of lossesOf(before, after, changes))
            assert.ok(named.includes(loss), `${loss} is not named`);
          if (named.join() === "tasks-lost" && /master-\d moves/.test(JSON.stringify(changes.changes)))
            safeMoves++;
          settings = next;
          before = after;
        }
      });
      await fc.assert(property, batch);
      assert.ok(safeMoves > 50, `only ${safeMoves} moves of a master went without a danger to its data`);
    });
});

function assertStays(before: ClusterPlan, after: ClusterPlan, { hosts }: Settings): void {
  for (const old of before.containers) {
    const host = hosts.find(([n]) => old.address === `192.0.2.${n}`);
    const now = after.containers.find(({ key }) => key === old.key);
    if (now !== undefined && host?.includes(old.role as Placement) === false)
      assert.deepEqual([now.host, now.address, now.listen], [old.host, old.address, old.listen]);
  }
}

function firstMembers({ uploads }: ContainerPlan): string[] {
  const text = uploads
    .map((one) => ("content" in one && one.path.endsWith(".dynamic") ? one.content : ""))
    .join("");
  return [...text.matchAll(/^server\.(\d=[\d.]+):\d+:\d+:(\w+)/gm)].map(
    ([, server, role]) => `${server} ${role}`,
  );
}

/**
 * Our own model of an update. It uses only Pulumi's operations and the containers' settings: what is deleted stops first,
 * what is replaced is down at the same time, and what is created has no data.
 */
function lossesOf(before: ClusterPlan, after: ClusterPlan, { operations }: PlanChanges): string[] {
  const fate = (plan: ClusterPlan, one: ContainerPlan): string | undefined =>
    operations.find(({ kind, key }) => kind === "container" && key === logicalName(plan, one))?.operation;
  const ofRole = (role: string, loss: string): string[] => {
    const [old, now] = [before, after].map((plan) => plan.containers.filter((one) => one.role === role));
    if (old === undefined || now === undefined) return [];
    const keepers = old.filter((one) => fate(before, one) !== "delete");
    const running = keepers.filter((one) => fate(before, one) === undefined);
    const fresh = now.filter((one) => fate(after, one) === "create");
    const isLive =
      running.length === keepers.length &&
      (role === "master" || old.every((one) => one.entrypoint.length > 0));
    // While the others run, surplus nodes hand over and leave one by one, and so lower the quorum.
    const voters = isLive ? Math.min(old.length, now.length) : old.length;
    const votesAtOnce = (one: ContainerPlan): boolean =>
      role === "master"
        ? one.madeWith === undefined
        : !firstMembers(one).some((line) => line.endsWith("observer"));
    const empty = fresh.filter(votesAtOnce).length;
    const keepsData = keepers.length + majority(voters) > voters && empty < majority(now.length);
    const keepsQuorum = running.length >= majority(Math.min(voters, now.length));
    return [...(keepsData ? [] : [loss]), ...(keepsQuorum ? [] : ["quorum-loss"])];
  };
  const agents = before.containers.filter((one) => one.role === "agent" && fate(before, one) !== undefined);
  return [
    ...ofRole("zookeeper", "zookeeper-data-loss"),
    ...ofRole("master", "registry-loss"),
    ...(agents.length > 0 ? ["tasks-lost"] : []),
  ];
}

// Table tests of the losses that each edit causes in containers, volumes and replicated stores.
import assert from "node:assert/strict";
import { dangersOf, withRuleDangers } from "../../../core/update/changes/dangers";
import {
  holdingKey,
  impactOfOperations,
  impactsOf,
  lossesOfRemoval,
  reconciled,
  revised,
  together,
  withImpact,
} from "../../../core/update/losses/impacts";
import { impactsOnNodes, shownVolume } from "../../../core/update/losses/nodes";
import { impactOnReplicas } from "../../../core/update/losses/replicas";
import type { Held, Impact, Loss } from "../../../core/model/losses";
import { operationsBetween } from "../../../core/update/changes/operations";
import { type Owner, ownersOf } from "../../../core/update/changes/owners";
import type { Change } from "../../../core/model/changes";
import { findDanger } from "../../../core/mesos/dangers";
import { membersProgram } from "../../../core/plan/containers/zookeeper-members";
import type { ClusterPlan } from "../../../core/model/plan";
import { planAfter, planOf, withAll, withHost } from "./edits";

/** Writes each loss as `what?!danger`, with `?` for "possible" and `*` for "if any", and groups those with the same node and reason. */
function lines({ losses, kept }: Impact): string[] {
  const groups = new Map<string, string[]>();
  const add = (group: string, text: string) => groups.set(group, [...(groups.get(group) ?? []), text]);
  const name = ({ what, volume }: Held): string => (volume === undefined ? what : `${what}:${volume}`);
  const marks = { certain: "", possible: "?", "if-any": "*" };
  for (const loss of losses) {
    const { node = "cluster", why, certainty, danger, disk } = loss;
    add(
      `${node} loses # (${why})`,
      `${name(loss)}${disk ? `:${disk}` : ""}${marks[certainty]}${danger ? `!${danger}` : ""}`,
    );
  }
  for (const held of kept) add(`${held.node ?? "cluster"} keeps #`, name(held));
  return [...groups].map(([group, texts]) => group.replace("#", texts.join(" ")));
}

const transition = (before: ClusterPlan, after: ClusterPlan, lost: readonly string[] = []) => ({
  before,
  after,
  operations: operationsBetween(before, after),
  lost,
});

const cpus = (count: number) => `cpus:${count};mem:512;disk:100`;
const agent = (more: object = {}) => ({ agents: [{ resources: cpus(1), ...more }] });
const db = (more: object = {}) => ({
  containers: { db: { image: "postgres:16", volumes: ["rows:/data"], ...more } },
});
const mesos = (version: string) => ({ mesos: { version, image: "apache" } });
const on = (master: number, agentHost: number) => ({
  target: {
    kind: "ssh",
    hosts: [
      { address: `192.0.2.${master}`, roles: ["master", "zookeeper"] },
      { address: `192.0.2.${agentHost}`, roles: ["agent", "marathon"] },
    ],
  },
});
const withDisks = (...roots: string[]) =>
  agent({
    resources: JSON.stringify([
      { name: "cpus", type: "SCALAR", scalar: { value: 1 } },
      ...roots.map((root) => ({
        name: "disk",
        type: "SCALAR",
        scalar: { value: 9 },
        disk: { source: { type: "MOUNT", mount: { root } } },
      })),
    ]),
  });

const workDir = "agent-id sandboxes reservations persistent-volumes";
const tasksEnd = (why: string) => `agent-1 loses tasks!tasks-lost tasks-without-checkpoints (${why})`;
const recreated = "the container is recreated";
const restarts = "agent-1 loses tasks-without-checkpoints* (Mesos restarts in its container)";

describe("the impact of an update on nodes", () => {
  type Tweak = (plan: ClusterPlan) => ClusterPlan;
  const agents =
    (change: object): Tweak =>
    (plan) =>
      withAll(plan, "agent", change);
  const relabelled: Tweak = (plan) => ({ ...plan, labels: { ...plan.labels, more: "1" } });
  const newImage = agents({ image: "other", madeWith: undefined });
  const outside = agents({ hostProcesses: true });
  const emptied: Tweak = (plan) => ({
    ...plan,
    volumes: plan.volumes.map((one) => (one.role === "agent" ? { ...one, name: `${one.name}2` } : one)),
  });
  const mounting =
    (path: string): Tweak =>
    (plan) => {
      const volumes = plan.volumes.filter(({ disk }) => disk === undefined);
      const mounts = plan.containers.find(({ role }) => role === "agent")!.mounts.slice(0, 1);
      return withAll({ ...plan, volumes }, "agent", { mounts, hostMounts: [{ source: "/srv", path }] });
    };

  interface Edit {
    readonly from?: object;
    readonly to?: object;
    readonly before?: Tweak;
    readonly after?: Tweak;
    readonly lost?: readonly string[];
    /** The only node whose lines count. */
    readonly node?: string;
  }

  /** No image has Mesos 0, so this only changes what the plans say. */
  const restartFrom = (was: string | undefined, is: string): Edit => {
    const running =
      (version: string | undefined): Tweak =>
      (plan) => {
        const nodes = plan.readiness.nodes.map((node) =>
          node.role === "agent" ? { ...node, version } : node,
        );
        return { ...plan, readiness: { ...plan.readiness, nodes } };
      };
    return { to: agent({ flags: { gc_delay: "2days" } }), before: running(was), after: running(is) };
  };

  const moves = "the node moves to another host";
  const refused = "Mesos refuses the new settings under the old id";
  const outgrown = "the work_dir is emptied, because its reservations do not fit in the new resources";
  const losesWorkDir = (why: string, node = "agent-1") => `${node} loses ${workDir}* (${why})`;
  const losesAll = (why: string, node = "agent-1") =>
    `${node} loses tasks!tasks-lost tasks-without-checkpoints ${workDir}* (${why})`;
  const losesId = (why: string) => [
    tasksEnd(recreated),
    `agent-1 loses agent-id (${why})`,
    "agent-1 keeps sandboxes reservations persistent-volumes",
  ];
  const losesDisk = (why: string) => [
    tasksEnd(recreated),
    `agent-1 loses persistent-volumes:/mnt/a* (${why})`,
    "agent-1 keeps agent-id sandboxes reservations",
  ];
  const sideEffect = [`db loses files!container-data-loss (${recreated})`, "db keeps volume:rows"];

  const rows: [string, Edit, string[]][] = [
    ["nothing changes", { from: db() }, []],
    [
      "an agent restarts",
      { to: agent({ flags: { gc_delay: "2days" } }) },
      [restarts, `agent-1 keeps tasks ${workDir}`],
    ],
    [
      "it restarts with other flags for recovery",
      { to: agent({ flags: { recovery_timeout: "1secs" } }) },
      [
        restarts,
        "agent-1 loses tasks? (it is not known whether Mesos recovers them when --recovery_timeout changes)",
        `agent-1 keeps ${workDir}`,
      ],
    ],
    [
      "it restarts with an older Mesos 1",
      { to: { ...agent(), ...mesos("1.4.3") } },
      [restarts, `agent-1 keeps tasks ${workDir}`],
    ],
    [
      "it goes back to Mesos 0",
      restartFrom("1.0.0", "0.28.2"),
      [
        restarts,
        "agent-1 loses tasks? (it is not known whether Mesos 0.28.2 reads the checkpoints of 1.0.0)",
        `agent-1 keeps ${workDir}`,
      ],
    ],
    [
      "it goes forward within Mesos 0",
      restartFrom("0.28.1", "0.28.2"),
      [restarts, `agent-1 keeps tasks ${workDir}`],
    ],
    [
      "it goes from a custom build to Mesos 0",
      restartFrom(undefined, "0.28.2"),
      [restarts, `agent-1 keeps tasks ${workDir}`],
    ],
    ["an agent is recreated", { after: newImage }, [tasksEnd(recreated), `agent-1 keeps ${workDir}`]],
    [
      "its tasks run outside its container",
      { before: outside, after: (plan) => newImage(outside(plan)) },
      [
        `agent-1 loses tasks?!tasks-lost tasks-without-checkpoints (${recreated})`,
        `agent-1 keeps ${workDir}`,
      ],
    ],
    [
      "such an agent forgets its id",
      { before: outside, to: agent({ resources: cpus(2) }) },
      losesId(
        "Mesos accepts more resources or attributes under the old id only with the flag reconfiguration_policy: additive",
      ),
    ],
    [
      "such an agent loses its work_dir",
      { before: outside, after: emptied },
      [tasksEnd(recreated), losesWorkDir(outgrown)],
    ],
    [
      "such an agent is removed",
      { from: agent({ count: 2 }), to: agent(), before: outside, node: "agent-2" },
      [losesAll("the node is removed", "agent-2")],
    ],
    ["an agent shrinks", { from: agent({ resources: cpus(2) }), to: agent() }, losesId(refused)],
    [
      "an agent grows, but its Mesos has no policies",
      {
        from: { ...agent(), ...mesos("1.4.3") },
        to: { ...agent({ resources: cpus(2) }), ...mesos("1.4.3") },
      },
      losesId(refused),
    ],
    [
      "an agent's data is gone already",
      { after: (plan) => newImage(emptied(plan)), lost: ["agent-1"] },
      [tasksEnd(recreated)],
    ],
    [
      "an agent moves",
      { from: { ...agent(), ...on(1, 2) }, to: { ...agent(), ...on(1, 3) } },
      [losesAll(moves)],
    ],
    [
      "its machine is replaced",
      {
        from: { ...agent(), ...on(1, 2) },
        before: (plan) => withHost(plan, 1, { machine: "old" }),
        after: (plan) => withHost(plan, 1, { machine: "new" }),
      },
      [tasksEnd(recreated), losesWorkDir("the machine is replaced")],
    ],
    [
      "a disk is removed",
      { from: withDisks("/mnt/a", "/mnt/b"), to: withDisks("/mnt/a") },
      losesId(refused).toSpliced(
        2,
        0,
        "agent-1 loses persistent-volumes:/mnt/b* (the disk /mnt/b is removed, or one of your mounts takes its place)",
      ),
    ],
    [
      "a work_dir is emptied, with its disks",
      { from: withDisks("/mnt/a"), after: emptied },
      [tasksEnd(recreated), losesWorkDir(outgrown)],
    ],
    [
      "a volume replaces a disk's mount",
      { from: withDisks("/mnt/a"), before: mounting("/mnt/a") },
      losesDisk("an empty volume takes the place of your mount for the disk /mnt/a"),
    ],
    [
      "a disk keeps its mount",
      {
        from: withDisks("/mnt/a"),
        before: mounting("/mnt/a"),
        after: (plan) => newImage(mounting("/mnt/a")(plan)),
      },
      [tasksEnd(recreated), `agent-1 keeps ${workDir}`],
    ],
    [
      "a disk keeps its volume",
      { from: withDisks("/mnt/a"), after: newImage },
      [tasksEnd(recreated), `agent-1 keeps ${workDir}`],
    ],
    [
      "a disk was in the container",
      { from: withDisks("/mnt/a"), before: mounting("/other") },
      losesDisk(`${recreated}, and no mount provides the disk /mnt/a`),
    ],
    [
      "the cluster's labels change",
      { from: db(), after: relabelled, node: "db" },
      [
        `db loses files (${recreated})`,
        "db loses volume:rows!data-deleted (the cluster's labels change, so its volumes are recreated)",
      ],
    ],
    [
      "the user changes their container",
      { from: db(), to: db({ command: ["x"] }) },
      [`db loses files (${recreated})`, "db keeps volume:rows"],
    ],
    [
      "another node moves, but its variables stay",
      {
        from: { ...db(), ...on(1, 2) },
        after: (plan) => withAll(withHost(plan, 0, { id: "192.0.2.9" }), "user", { image: "other" }),
        node: "db",
      },
      [`db loses files (${recreated})`, "db keeps volume:rows"],
    ],
    [
      "its variables change, but no node moves",
      { from: db(), after: (plan) => withAll(plan, "user", { env: {} }) },
      [`db loses files (${recreated})`, "db keeps volume:rows"],
    ],
    [
      "an upgrade comes with that",
      { from: db(), to: { ...db({ command: ["x"] }), ...mesos("1.10.0") }, node: "db" },
      sideEffect,
    ],
    [
      "another node's move comes with that",
      { from: { ...db(), ...on(1, 2) }, to: { ...db(), ...on(3, 2) }, node: "db" },
      sideEffect,
    ],
    [
      "its host gets a new address",
      {
        from: { ...db(), ...on(1, 2) },
        after: (plan) =>
          withAll(withHost(plan, 1, { id: "192.0.2.2", ip: "192.0.2.3" }), "user", { image: "other" }),
        node: "db",
      },
      sideEffect,
    ],
    [
      "it moves",
      { from: { ...db(), ...on(1, 2) }, to: { ...db(), ...on(1, 3) }, node: "db" },
      [`db loses files!container-data-loss volume:rows!data-deleted (${moves})`],
    ],
    [
      "it is removed",
      { from: db(), to: {} },
      [
        "db loses files (the node is removed)",
        "db loses volume:rows!data-deleted (no container mounts it any more)",
      ],
    ],
    [
      "the user's container was removed by hand",
      {
        from: db(),
        to: {},
        before: (plan) => ({ ...plan, containers: plan.containers.filter(({ key }) => key !== "db") }),
      },
      ["cluster loses volume:rows!data-deleted (no container mounts it any more)"],
    ],
    [
      "an agent with a disk is removed",
      {
        from: { agents: [{ ...withDisks("/mnt/a").agents[0], count: 2 }] },
        to: withDisks("/mnt/a"),
        node: "agent-2",
      },
      [losesAll("the node is removed", "agent-2")],
    ],
    [
      "a volume's container was removed by hand",
      {
        from: agent({ count: 2 }),
        to: agent(),
        before: (plan) => ({ ...plan, containers: plan.containers.filter(({ key }) => key !== "agent-2") }),
      },
      [losesWorkDir("the node is removed", "agent-2")],
    ],
  ];
  for (const [
    what,
    {
      from = agent(),
      to = from,
      before = (plan: ClusterPlan) => plan,
      after = (plan: ClusterPlan) => plan,
      lost,
      node,
    },
    expected,
  ] of rows)
    it(`if ${what}`, () => {
      const plan = planOf(from);
      const found = lines(
        together(impactsOnNodes(transition(before(plan), after(planAfter(plan, to)), lost))),
      );
      assert.deepEqual(
        found.filter((line) => line.startsWith(node ?? "")),
        expected,
      );
    });

  it("names a volume as the config does, unless its name has a secret", () => {
    const keys = ["volume-a-volume-b", "volume-hidden", "my-volume-c"];
    assert.deepEqual(
      keys.map((key) => shownVolume(key, { privateNames: ["volume-hidden"] })),
      ["a-volume-b", "[secret]", "my-volume-c"],
    );
  });
});

describe("the impact of an update on replicated data", () => {
  const keys = (count: number): string[] => Array.from({ length: count }, (_, i) => `node-${i}`);

  interface Counts {
    readonly created?: number;
    readonly replaced?: number;
    readonly deleted?: number;
    readonly keptRunning?: number;
    readonly emptied?: number;
  }

  /** A section that goes from `before` to `after` nodes. */
  function section(
    role: string,
    before: number,
    after: number,
    counts: Counts,
    more: object = {},
    node: object = {},
  ): Owner {
    const nodes = (count: number) =>
      keys(count).map((key) => ({ key, role, argv: [], env: {}, entrypoint: [], ...node }));
    const all = { created: 0, replaced: 0, deleted: 0, keptRunning: 0, emptied: 0, ...counts };
    const lists = Object.fromEntries(Object.entries(all).map(([name, count]) => [name, keys(count)]));
    return {
      role,
      before: nodes(before),
      after: nodes(after),
      ...lists,
      succession: { kind: "none" },
      versions: {},
      ...more,
    } as unknown as Owner;
  }
  const masters = section.bind(undefined, "master");
  const servers = section.bind(undefined, "zookeeper");
  const inMemory = (counts: Counts, after = 3) =>
    masters(3, after, counts, {}, { argv: ["--registry=in_memory"] });
  const downgrade = { versions: { before: "1.11.0", after: "1.4.3" } };
  const kept = (what: string) => `cluster keeps ${what}`;
  const atRisk = (why: string) => `cluster loses registry?!registry-loss (${why})`;
  const dataAtRisk = (why: string) => `cluster loses zookeeper-data?!zookeeper-data-loss (${why})`;
  const allGone = "cluster loses registry!registry-loss (no node that has it keeps its volume)";
  const mayElect =
    "cluster loses registry? (with registry: in_memory, only the leading master has it, and another may take over)";
  const forgotten =
    "cluster loses registry (every master restarts, and with registry: in_memory none reads it from disk)";

  const rows: [string, Owner, string | RegExp, Owner?][] = [
    ["only agents change", section("agent", 3, 3, { replaced: 3, emptied: 3 }), ""],
    ["the masters are new", masters(0, 3, { created: 3 }), ""],
    ["no master changes", masters(3, 3, {}), ""],
    [
      "the data was lost before",
      masters(3, 3, { replaced: 3 }, { succession: { kind: "anew", isLost: true } }),
      "",
    ],
    [
      "all masters move",
      masters(3, 3, { replaced: 3 }, { succession: { kind: "anew", isLost: false } }),
      allGone,
    ],
    ["all lose their volumes", masters(3, 3, { replaced: 3, emptied: 3 }), allGone],
    [
      "they move one by one",
      masters(3, 3, { created: 3, deleted: 3 }, { succession: { kind: "rolling" } }),
      kept("registry"),
    ],
    [
      "their move is refused",
      masters(3, 3, { deleted: 2 }, { succession: { kind: "refused", why: "too many" } }),
      atRisk("too many"),
    ],
    ["all are recreated", masters(3, 3, { replaced: 3 }), kept("registry")],
    ["a single one is recreated", masters(1, 1, { replaced: 1 }), kept("registry")],
    ["one of three loses its volume", masters(3, 3, { replaced: 3, emptied: 1 }), kept("registry")],
    [
      "two of three do",
      masters(3, 3, { replaced: 3, emptied: 2 }),
      atRisk("only 1 master of 3 keep their replica"),
    ],
    [
      "two do while the third runs",
      masters(3, 3, { replaced: 2, emptied: 2, keptRunning: 1 }),
      atRisk("only 1 master of 3 keep their replica"),
    ],
    ["one becomes three in place", masters(1, 3, { created: 2, keptRunning: 1 }), kept("registry")],
    [
      "one becomes three in new containers",
      masters(1, 3, { created: 2, replaced: 1 }),
      /^cluster loses registry\?!registry-loss \((?!only)\w.*\(.+\)\)$/,
    ],
    ["three become one in place", masters(3, 1, { deleted: 2, keptRunning: 1 }), kept("registry")],
    [
      "three become one in a new container",
      masters(3, 1, { deleted: 2, replaced: 1 }),
      atRisk("only 1 master of 3 keep their replica"),
    ],
    [
      "five become three, of which one loses its volume",
      masters(5, 3, { deleted: 2, replaced: 3, emptied: 1 }),
      atRisk("only 2 masters of 5 keep their replica"),
    ],
    ["three become five in new containers", masters(3, 5, { created: 2, replaced: 3 }), kept("registry")],
    [
      "three become seven in new containers",
      masters(3, 7, { created: 4, replaced: 3 }),
      atRisk("only 3 masters of 3 keep their replica"),
    ],
    [
      "they are recreated with an older Mesos",
      masters(3, 3, { replaced: 3 }, downgrade),
      "cluster loses registry? (Mesos 1.4.3 may not read all that 1.11.0 has written)",
    ],
    ["they go back in place", masters(3, 3, { keptRunning: 3 }, downgrade), kept("registry")],
    [
      "they are recreated with a newer Mesos",
      masters(3, 3, { replaced: 3 }, { versions: { before: "1.4.3", after: "1.11.0" } }),
      kept("registry"),
    ],
    [
      "they had a custom build",
      masters(3, 3, { replaced: 3 }, { versions: { after: "1.4.3" } }),
      kept("registry"),
    ],
    [
      "they get a custom build",
      masters(3, 3, { replaced: 3 }, { versions: { before: "1.11.0" } }),
      kept("registry"),
    ],
    [
      "all masters with a registry in memory stop",
      inMemory({ replaced: 1, deleted: 1, keptRunning: 1 }, 2),
      forgotten,
    ],
    [
      "the registry moves into memory",
      { ...inMemory({ replaced: 3 }), before: masters(3, 3, {}).before },
      forgotten,
    ],
    ["one such master stops", inMemory({ replaced: 1 }), mayElect],
    ["their ZooKeeper changes", inMemory({}), mayElect, servers(1, 1, { replaced: 1 })],
    ["only their agents change", inMemory({}), "", section("agent", 1, 1, { replaced: 1 })],
    [
      "all servers are recreated",
      servers(3, 3, { replaced: 3 }, {}, { argv: ["--registry=in_memory"] }),
      kept("zookeeper-data"),
    ],
    [
      "one server becomes three while it runs",
      servers(1, 3, { created: 2 }, {}, { entrypoint: [membersProgram] }),
      kept("zookeeper-data"),
    ],
    [
      "one server becomes three in new containers",
      servers(1, 3, { created: 2, replaced: 1 }),
      dataAtRisk("2 servers without data of 3 could elect a leader among themselves"),
    ],
    ["three servers become five", servers(3, 5, { created: 2, replaced: 3 }), kept("zookeeper-data")],
    [
      "three servers become one",
      servers(3, 1, { deleted: 2, replaced: 1 }),
      dataAtRisk("only 1 server of 3 keep their data"),
    ],
  ];
  for (const [what, owner, expected, other] of rows)
    it(`if ${what}`, () => {
      const found = lines(impactOnReplicas(owner, other ? [other, owner] : [owner])).join("\n");
      if (typeof expected === "string") assert.equal(found, expected);
      else assert.match(found, expected);
    });
});

describe("the impact of a whole update", () => {
  const impacts = (from: object, to: object): Record<string, string[]> => {
    const plan = planOf(from);
    const change = transition(plan, planAfter(plan, to));
    const all = impactsOf(change, ownersOf(plan, change.after, change.operations));
    return Object.fromEntries(
      [...all]
        .map(([subject, impact]) => [subject, lines(impact)] as const)
        .filter(([, found]) => found.length > 0),
    );
  };
  const volatile = (flags: object) => ({ masters: { flags: { registry: "in_memory", ...flags } } });
  const restart = volatile({ offer_timeout: "1mins" });

  for (const [what, to, tasks] of [
    ["all tasks", agent(), "tasks? tasks-without-checkpoints?"],
    [
      "those that a restart may spare",
      agent({ flags: { gc_delay: "2days" } }),
      "tasks? tasks-without-checkpoints?",
    ],
    ["none that are lost anyway", agent({ resources: cpus(2) }), undefined],
  ] as const)
    it(`puts at risk, with the registry, ${what}`, () => {
      const [first] =
        impacts({ ...volatile({}), ...agent(), ...db() }, { ...restart, ...to, ...db() }).masters ?? [];
      assert.equal(/^agent-1 loses (.*) \(a master without its registry/.exec(first ?? "")?.[1], tasks);
    });

  it("includes Marathon's state only if ZooKeeper's data is at risk", () => {
    const marathon = { marathon: { version: "1.8.222" } };
    const lost = (to: object) =>
      Object.values(impacts({ ...marathon, ...on(1, 2) }, { ...marathon, ...to }))
        .flat()
        .join();
    assert.match(lost(on(3, 2)), /loses [^(]*marathon-state/);
    assert.doesNotMatch(lost(on(1, 3)), /loses [^(]*marathon-state/);
  });

  it("puts neither other tasks nor Marathon's state at risk for the wrong store", () => {
    const marathon = { marathon: { version: "1.8.222" } };
    assert.doesNotMatch(Object.values(impacts(db(), db({ command: ["x"] }))).join(), /tasks/);
    const lost = Object.values(impacts({ ...marathon, ...volatile({}) }, { ...marathon, ...restart })).join();
    assert.match(lost, /loses registry/);
    assert.doesNotMatch(lost, /loses [^(]*marathon-state/);
  });

  it("names the host of each loss as the user's file does", () => {
    const hosts = lossesOfRemoval(planOf(on(1, 2)), "down").map(({ host }) => host);
    assert.deepEqual([...new Set(hosts)], ["192.0.2.1", undefined, "192.0.2.2"]);
  });

  it("follows from the operations if no setting changes", () => {
    const operations = [{ kind: "container", key: "agent-1", operation: "replace" }] as const;
    assert.deepEqual(lines(impactOfOperations(planOf(agent()), operations)), [
      tasksEnd(recreated),
      `agent-1 keeps ${workDir}`,
    ]);
  });

  it("is certain for everything if the cluster is removed", () => {
    assert.deepEqual(lines({ losses: lossesOfRemoval(planOf({ ...agent(), ...db() }), "down"), kept: [] }), [
      "zookeeper-1 loses zookeeper-data:test-zookeeper-1-data!data-deleted (down)",
      "cluster loses registry!registry-loss (down)",
      `agent-1 loses tasks!tasks-lost tasks-without-checkpoints ${workDir}* (down)`,
      "db loses files volume:rows!data-deleted (down)",
    ]);
  });
});

describe("a change with its impact", () => {
  const loss = (what: Loss["what"], more: Partial<Loss> = {}): Loss => ({
    what,
    node: "db",
    certainty: "certain",
    why: "",
    ...more,
  });
  const change = (subject: string, dangers: string[], losses: Loss[] = [], kept: Held[] = []): Change =>
    withImpact({ subject, dangers } as never, { losses, kept });
  const rows = loss("volume", { volume: "rows", danger: "data-deleted", host: "local" });
  const tasks = loss("tasks", { danger: "tasks-lost" });

  it("has its own dangers and those of its losses, each once", () => {
    assert.deepEqual(change("db", ["tasks-lost"], [tasks, loss("files"), rows]).dangers, [
      "tasks-lost",
      "data-deleted",
    ]);
    assert.deepEqual(withImpact({ dangers: [] } as never), { dangers: [], losses: [], kept: [] });
  });

  it("drops the danger of a loss that turns out not to happen, and keeps the rest", () => {
    const before = change("db", ["downgrade-refused"], [rows, tasks], [{ what: "files" }]);
    const after = revised(before, (one) => (one === rows ? [] : [one]));
    assert.deepEqual(after, { ...before, losses: [tasks], dangers: ["downgrade-refused", "tasks-lost"] });
  });

  it("does not promise what another change loses", () => {
    const logs = { ...rows, volume: "logs" };
    const [, other] = reconciled([
      change("a", [], [rows]),
      change("b", [], [], [rows, logs, { ...rows, node: "web" }]),
    ]);
    assert.deepEqual(other, change("b", [], [], [logs, { ...rows, node: "web" }]));
    assert.equal(
      holdingKey(loss("persistent-volumes", { volume: "x" })),
      holdingKey(loss("persistent-volumes")),
    );
  });

  const tooOld = [{ rule: "other" }, { rule: "marathon-master-too-old" }];
  for (const [what, subject, refused, warnings, expected] of [
    ["the masters change below Marathon's minimum", "masters", tooOld, [], ["marathon-below-minimum"]],
    ["Marathon changes, and the rule only warns", "marathon", [], tooOld, ["marathon-below-minimum"]],
    ["only agents change in such a cluster", "agents[0]", tooOld, [], []],
    ["another rule applies", "masters", [{ rule: "other" }], [], []],
  ] as const)
    it(`needs ${expected.length} confirmations if ${what}`, () => {
      const found = dangersOf(
        withRuleDangers([change("db", []), change(subject, [])], { refused, warnings } as never),
      );
      assert.deepEqual(
        found.map(({ id }) => id),
        expected,
      );
    });

  const changes = [
    change("containers.db", ["container-data-loss"], [rows, tasks]),
    change("containers.web", ["container-data-loss"]),
    change(
      "agents[0]",
      [],
      [loss("persistent-volumes", { node: "agent-1", certainty: "if-any", danger: "data-deleted" })],
    ),
  ];
  for (const [id, names] of [
    ["container-data-loss", " (containers.db, containers.web)"],
    [
      "data-deleted",
      " (the volume rows of db on this machine, the persistent volumes of agent-1, if it has any)",
    ],
    ["tasks-lost", ""],
  ] as const)
    it(`names${names || " nothing"} in the danger ${id}`, () => {
      const danger = findDanger(id)!;
      assert.deepEqual(
        dangersOf(changes).find((one) => one.id === id),
        { ...danger, title: `${danger.title}${names}` },
      );
    });
});

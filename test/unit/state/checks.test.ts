import assert from "node:assert/strict";
import { type Inspected, inspectLosses, inspectRemoval, outgrownAgents } from "../../../core/checks/holdings";
import {
  deadHostLines,
  downLines,
  type DownNode,
  failingNodes,
  findDownNodes,
  recreateRemedy,
  withoutLeader,
} from "../../../core/checks/stopped-nodes";
import { recordProgramPlace } from "../../../core/records/program-record";
import { whyOf } from "../../../core/update/losses/nodes";
import type { Loss } from "../../../core/model/losses";
import type { Change } from "../../../core/model/changes";
import type { Deployed } from "../../../core/model/cluster-change";
import { sshHostsOf } from "../../../core/model/host-moves";
import type { ClusterPlan, ContainerPlan, ReadinessNode } from "../../../core/model/plan";
import type { NodeObservation } from "../../../core/observation/observation";
import { useFakeMachine } from "../fake/machine";
import { replace } from "../../helpers/replace";
import { agentGroup, clusterSpec } from "../fixtures";
import { planOf } from "../plan/edits";
import * as c from "./fixtures";
import * as wait from "../../../core/base/wait";
import * as containerFiles from "../../../core/engine/container-files";
import * as agentRights from "../../../core/plan/containers/agent-rights";
import { imageVolumeKey } from "../../../core/model/volume-names";

const plan = c.planOf({}, { agents: [agentGroup({ count: 2 })] });
const remote = c.planOf({}, c.onHostsSpec([1, 2, 3]));
const nodeOf = (key: string): ReadinessNode => plan.readiness.nodes.find((node) => node.key === key)!;
const loss = (what: Loss["what"], more: Partial<Loss> = {}): Loss => ({
  what,
  node: "agent-1",
  certainty: "if-any",
  why: "w",
  ...more,
});

describe("the nodes that are down", () => {
  const machines = useFakeMachine();
  const cases: [
    status: string | undefined,
    user: object | undefined,
    expected: DownNode["state"] | undefined,
  ][] = [
    [undefined, undefined, "missing"],
    ["running", undefined, undefined],
    ["restarting", undefined, undefined],
    ["paused", undefined, "paused"],
    ["exited", undefined, "stopped"],
    ["created", { isTest: false }, "stopped"],
    ["created", { isTest: true }, undefined],
    ["exited", { finishes: true }, undefined],
  ];
  for (const [status, user, expected] of cases)
    it(`${expected ? "include" : "leave out"} a container that is ${status ?? "missing"} with ${JSON.stringify(user ?? "Mesos")}`, () => {
      const seen = { node: { ...nodeOf("agent-1"), user }, container: status && { status, exitCode: 0 } };
      assert.equal(findDownNodes([seen as NodeObservation])[0]?.state, expected);
    });

  it("are reported with the command that brings them back", () => {
    const lines = (...states: DownNode["state"][]): string[] =>
      downLines(
        "c",
        states.map((state, i) => ({ node: nodeOf(`agent-${i + 1}`), state })),
      );
    const up = "run mesos-matrix up again with the file or options of c";
    assert.deepEqual(lines(), []);
    assert.deepEqual(lines("stopped", "paused"), [
      "agent-1, agent-2 are down",
      "start them with: mesos-matrix start c",
    ]);
    assert.deepEqual(lines("missing", "missing"), ["the containers of agent-1, agent-2 were removed", up]);
    assert.deepEqual(lines("missing", "stopped"), [
      "agent-2 is down",
      "start it with: mesos-matrix start c agent-2",
      "the container of agent-1 was removed",
      up,
    ]);
    recordProgramPlace("c", { folder: "/infra", stack: "dev", backend: "local" });
    machines.record(c.recordOf(plan));
    assert.equal(recreateRemedy("c"), up);
  });

  it("explain why there is no leader, and otherwise the logs do", async () => {
    machines.engines.local = c.objectsOf(plan);
    assert.equal((await withoutLeader(plan)).message, "c has no leading master now\nsee mesos-matrix logs c");
    machines.engines.local = c
      .objectsOf(plan)
      .map((one) => (one.name === "c-master-1" ? { ...one, state: "exited" } : one));
    assert.match(
      (await withoutLeader(plan)).message,
      /^c has no leading master now\nmaster-1 is down\nstart it/,
    );
  });

  it("are named for each host that does not answer", () => {
    const [h1, , h3] = sshHostsOf(remote);
    const unreachable = [
      { host: h1!, why: "h1 is silent" },
      { host: h3!, why: "h3 is silent" },
    ];
    const advice = (address: string): string[] => [
      "  if that machine has a new address, write it in target.hosts, and update the cluster",
      `  if that machine is gone for good: mesos-matrix forget-host c ${address}`,
    ];
    assert.deepEqual(deadHostLines({ plan: remote, unreachable }), [
      "h1 is silent",
      "  it has zookeeper-1, master-1",
      ...advice("192.0.2.1"),
      "h3 is silent",
      ...advice("192.0.2.3"),
    ]);
    assert.deepEqual(deadHostLines({ plan: remote }), []);
  });

  it("are recreated only if they were asked about, and their host answers", async () => {
    // An unhealthy node gets 15 seconds to recover.
    replace(wait, "waitUntil", async (read) => ({ value: await read(), ended: "deadline", seconds: 15 }));
    await machines.serve(
      remote.readiness.nodes.find(({ key }) => key === "master-1")!,
      () => ({}),
    );
    const keys = new Set(["master-1", "agent-1"]);
    machines.silent = ["h3"];
    assert.deepEqual([...(await failingNodes(remote, keys))], ["agent-1"]);
    machines.silent = ["h2"];
    assert.deepEqual([...(await failingNodes(remote, keys))], []);
  });

  it("do not include a node that answers late", async () => {
    let isUp = false;
    await machines.serve(nodeOf("agent-1"), () => (isUp ? {} : new Error("starting")));
    replace(wait, "waitUntil", async (read, isDone) => {
      const first = await read();
      isUp = true;
      return { value: isDone(first) ? first : await read() };
    });
    assert.deepEqual([...(await failingNodes(plan, new Set(["agent-1"])))], []);
  });
});

describe("what a running cluster would lose", () => {
  const machines = useFakeMachine();
  const volume = { name: "disk", type: "SCALAR", scalar: { value: 1 }, disk: { persistence: { id: "db" } } };
  const agent = (key: string, reserved?: object[]): object => {
    const { address, port } = nodeOf(key);
    return {
      id: key,
      pid: `slave(1)@${address}:${port}`,
      reserved_resources_full: reserved && { role: reserved },
    };
  };
  const withContainers = (
    role: string,
    change: (one: ContainerPlan) => Partial<ContainerPlan>,
  ): ClusterPlan => ({
    ...plan,
    containers: plan.containers.map((one) => (one.role === role ? { ...one, ...change(one) } : one)),
  });
  const restarting = (role: string): ClusterPlan =>
    withContainers(role, ({ argv, image, entrypoint, labels }) => ({
      argv: [...argv, "--quiet"],
      madeWith: { argv, image, entrypoint, labels },
    }));
  const mastersFiles = loss("files", { node: "master-1", danger: "container-data-loss" });
  const restartOf = (node: string): Loss => loss("tasks-without-checkpoints", { node, why: whyOf.restart });
  const changeWith = (...losses: Loss[]): Change => ({ losses, kept: [], dangers: [] }) as unknown as Change;
  const inspect = (losses: Loss[], after = plan, before = plan): Promise<Inspected> =>
    inspectLosses({ plan: before, applied: before }, after, [changeWith(...losses)]);
  /** Returns the losses that the inspection drops. */
  async function emptyAmong(losses: Loss[], of: ClusterPlan): Promise<Loss[]> {
    const left = (await inspect(losses, of, of)).changes[0]!.losses;
    return losses.filter(({ what }) => left.every((one) => one.what !== what));
  }
  const summary = ({ changes }: Inspected): string =>
    changes[0]!.losses
      .map((one) => [one.node, one.certainty, one.volume, one.danger].filter(Boolean).join(" "))
      .join();
  let leader: Record<string, object | Error | undefined>;
  let asked: string[];

  /** Gives every container these files. By default, it has written into each of its volumes and beside them. */
  function fill(
    of: ClusterPlan,
    files = ({ mounts }: ContainerPlan) => [
      "/tmp/a",
      ...mounts.map(({ path }) => `${path}/volumes/roles/r/db`),
    ],
  ): void {
    for (const one of of.containers)
      machines.engines[one.host]!.find(({ name }) => name === one.name)!.files = Object.fromEntries(
        files(one).map((file) => [file, ""]),
      );
  }
  const empty = (): void => fill(plan, () => []);

  beforeEach(async () => {
    leader = {};
    asked = [];
    machines.engines = {
      local: c.objectsOf(plan),
      h1: c.objectsOf(remote, "h1"),
      h2: c.objectsOf(remote, "h2"),
    };
    fill(plan);
    await machines.serve(nodeOf("master-1"), (url) => {
      if (["/slaves", "/frameworks"].includes(url)) return (asked.push(url), leader[url]);
      return { "master/elected": Number(Object.values(leader).some(Boolean)), version: "1.11.0" };
    });
  });

  const withAcls = c.planOf(
    {},
    { agents: [agentGroup()], masters: { ...clusterSpec().masters, flags: { acls: "{}" } } },
  );
  const mayHave = "agent-1 if-any data-deleted";
  const volumes: [what: string, slaves: object[] | Error, expected: string, of?: ClusterPlan][] = [
    ["the master lists one", [agent("agent-1", [volume])], "agent-1 certain db data-deleted"],
    ["only another agent has one", [agent("agent-1", []), agent("agent-2", [volume])], ""],
    [
      "only the agent's earlier registration has none",
      [agent("agent-1", []), agent("agent-1", [volume])],
      "agent-1 certain db data-deleted",
    ],
    ["the master does not list the agent", [agent("agent-2", [])], mayHave],
    ["the master does not list reservations", [agent("agent-1")], mayHave],
    ["the master fails", new Error("HTTP 500"), mayHave],
    ["ACLs may hide one", [agent("agent-1", [{ name: "cpus" }])], mayHave, withAcls],
    [
      "ACLs show one",
      [agent("agent-1", [{ name: "cpus" }, volume])],
      "agent-1 certain db data-deleted",
      withAcls,
    ],
  ];
  for (const [what, slaves, expected, of = plan] of volumes)
    it(`${expected ? "includes" : "leaves out"} a persistent volume if ${what}`, async () => {
      leader["/slaves"] = slaves instanceof Error ? slaves : { slaves };
      assert.equal(summary(await inspect([loss("persistent-volumes")], of, of)), expected);
    });

  it("names the persistent volume of an agent that an unfinished update has dropped from its plan", async () => {
    leader["/slaves"] = { slaves: [agent("agent-2", [volume])] };
    const smaller = c.planOf({}, { agents: [agentGroup({ count: 1 })] });
    const changes = [changeWith(loss("persistent-volumes", { node: "agent-2" }))];
    const inspected = await inspectLosses({ plan: smaller, applied: plan }, smaller, changes);
    assert.equal(summary(inspected), "agent-2 certain db data-deleted");
  });

  it("believes an empty disk only if the master does not list the agent", async () => {
    empty();
    assert.equal(summary(await inspect([loss("persistent-volumes")])), "");
    assert.deepEqual((await inspectRemoval(plan, changeWith(loss("persistent-volumes")))).losses, []);
    leader["/slaves"] = { slaves: [agent("agent-1", [volume])] };
    assert.match(
      summary(await inspect([loss("sandboxes", { node: "x" }), loss("persistent-volumes")])),
      /certain db/,
    );
  });

  it("leaves out an empty volume, and unwritten files except in an upgrade", async () => {
    const losses = [
      loss("volume", { volume: plan.containers.at(-1)!.mounts[0]!.volume, node: "agent-2" }),
      loss("files", { danger: "container-data-loss" }),
      loss("files", { node: "master-1" }),
    ];
    const upgraded = c.planOf({}, { agents: [agentGroup({ version: "1.12.0" })] });
    const nodes = async (after?: ClusterPlan): Promise<unknown> =>
      (await inspect(losses, after)).changes[0]!.losses.map(({ node }) => node);
    assert.deepEqual(await nodes(), ["agent-2", "agent-1", "master-1"]);
    empty();
    assert.deepEqual(await nodes(), ["master-1"]);
    assert.deepEqual(await nodes(upgraded), ["agent-1", "master-1"]);
    assert.deepEqual(asked, []);
  });

  it("includes the tasks without checkpoints on agents that restart", async () => {
    const losses = ["agent-1", "agent-2"].map((node) => restartOf(node));
    const tasks = (...agents: string[]): object[] => agents.map((id) => ({ slave_id: id }));
    leader["/slaves"] = { slaves: [agent("agent-1"), agent("agent-2")] };
    leader["/frameworks"] = {
      frameworks: [
        { name: "safe", checkpoint: true, tasks: tasks("agent-1") },
        { name: "idle" },
        { name: "f", tasks: tasks("agent-2", "gone") },
      ],
    };
    const inspected = await inspect(losses, restarting("agent"));
    assert.equal(summary(inspected), "agent-2 certain tasks-lost");
    assert.deepEqual(inspected.tasksAtRisk, [
      "the framework f did not enable checkpointing (checkpoint: true), so it loses 2 tasks",
    ]);
    assert.deepEqual((await inspect([], restarting("master"))).tasksAtRisk, []);
    // Tasks on an agent that the leader does not list may be on any that restarts.
    leader["/slaves"] = new Error("HTTP 500");
    assert.equal(summary(await inspect(losses)), "agent-1 if-any tasks-lost,agent-2 if-any tasks-lost");
    for (const [leaderNow, warnings] of [
      [{ "/frameworks": new Error("HTTP 500") }, 1],
      [{}, 0],
    ] as const) {
      leader = leaderNow;
      const danger = warnings === 0 ? "" : " tasks-lost";
      const unsure = await inspect(losses, restarting("agent"));
      assert.deepEqual(
        [
          summary(unsure),
          unsure.tasksAtRisk.filter((line) => line.includes("500")).length,
          unsure.tasksAtRisk.length,
        ],
        [`agent-1 if-any${danger},agent-2 if-any${danger}`, warnings, warnings],
      );
    }
    machines.silent = ["h1"];
    const unreachable = await inspect(losses.slice(0, 1), restarting("agent"), remote);
    assert.deepEqual([summary(unreachable), unreachable.tasksAtRisk], ["agent-1 if-any", []]);
  });

  const recreated = loss("tasks", { node: "agent-3", why: whyOf.recreate, danger: "tasks-lost" });
  for (const [busy, expected] of [
    [["agent-2"], "agent-1 if-any"],
    [["agent-2", "unlisted"], "agent-1 if-any tasks-lost"],
  ] as const)
    it(`is "${expected}" if an unlisted agent restarts, and tasks run on ${busy.join(" and ")}`, async () => {
      leader["/slaves"] = { slaves: [agent("agent-2")] };
      leader["/frameworks"] = { frameworks: [{ name: "f", tasks: busy.map((id) => ({ slave_id: id })) }] };
      const inspected = await inspect([restartOf("agent-1"), recreated]);
      assert.deepEqual(
        [summary(inspected), inspected.tasksAtRisk.length],
        [`${expected},agent-3 if-any tasks-lost`, busy.length - 1],
      );
    });

  it("includes checkpointed tasks too, if there are any, on agents that share a cgroup root", async () => {
    replace(agentRights, "shareCgroupRoot", () => true);
    leader["/frameworks"] = { frameworks: [{ name: "idle" }] };
    const idle = await inspect([restartOf("agent-1")], restarting("agent"));
    assert.deepEqual([summary(idle), idle.tasksAtRisk], ["agent-1 if-any", []]);
    leader["/frameworks"] = { frameworks: [{ name: "safe", checkpoint: true, tasks: [{}] }] };
    leader["/slaves"] = { slaves: [agent("agent-1")] };
    const inspected = await inspect([restartOf("agent-1")], restarting("agent"));
    assert.match(inspected.tasksAtRisk.join(), /^agents .* share a cgroup root/);
    assert.equal(summary(inspected), "agent-1 possible tasks-lost");
  });

  it("counts as a container's files only those outside its mounts", async () => {
    const master = plan.containers.find(({ key }) => key === "master-1")!;
    fill(plan, () => ["/tmp/a"]);
    assert.deepEqual(await emptyAmong([mastersFiles], plan), []);
    fill(plan, () => [master.mounts[0]!.path]);
    assert.equal((await emptyAmong([mastersFiles], plan)).length, 1);
  });

  for (const [what, arrange, expected] of [
    ["has files", () => fill(plan, () => ["/anonymous/a"]), "lost data-deleted"],
    ["is empty", empty, ""],
    ["cannot be read", () => machines.fail(/docker cp/, "busy"), "lost data-deleted"],
    ["gets a successor", () => fill(plan, () => ["/anonymous/a"]), "kept"],
  ] as const)
    it(`${expected.startsWith("lost") ? "includes" : "leaves out"} an anonymous volume that ${what}`, async () => {
      const path = "/anonymous";
      const master = machines.engines.local!.find(({ name }) => name === "c-master-1")!;
      master.mounts = [{ Destination: path, Name: "a".repeat(64) }];
      arrange();
      const key = imageVolumeKey("master-1", path);
      const mounting = withContainers("master", ({ mounts }) => ({
        mounts: [...mounts, { volume: key, path }],
      }));
      const after = expected === "kept" ? { ...mounting, volumes: [{ ...plan.volumes[0]!, key }] } : plan;
      const ending = [
        loss("files"),
        loss("files", { node: "master-1" }),
        loss("registry", { node: "master-1" }),
      ];
      const { losses, kept } = (await inspect(ending, after)).changes[0]!;
      const lost = losses.flatMap(({ volume, danger }) => (volume === path ? `lost ${danger}` : []));
      assert.equal([...lost, ...kept.map(() => "kept")].join(), expected);
    });

  it("stays as planned if there is no plan to inspect by", async () => {
    const changes = [changeWith(loss("persistent-volumes"))];
    assert.deepEqual(await inspectLosses({ plan: undefined, applied: undefined }, plan, changes), {
      changes,
      tasksAtRisk: [],
    });
  });

  it("includes the reservations that a smaller agent could not hold", async () => {
    const smaller = withContainers("agent", ({ argv }) => ({
      argv: argv.map((one) => one.replace("cpus:1", "cpus:0.5")),
    }));
    const cpus = (value: number): object[] => [
      { name: "cpus", type: "SCALAR", scalar: { value }, reservations: [{ type: "DYNAMIC", role: "r" }] },
    ];
    assert.deepEqual([await outgrownAgents({ plan } as Deployed, plan), asked], [[], []]);
    assert.deepEqual(await outgrownAgents({ plan } as Deployed, smaller), []);
    machines.on(/^docker run/, { stdout: "reserved" });
    await assert.rejects(
      outgrownAgents({ plan } as Deployed, smaller),
      /nothing changed: no master lists the reservations of agent-1 and agent-2/,
    );
    leader["/slaves"] = { slaves: [agent("agent-1", cpus(0.5)), agent("agent-2", cpus(1))] };
    assert.deepEqual(await outgrownAgents({ plan } as Deployed, smaller), ["agent-2"]);
    assert.deepEqual(await outgrownAgents({ plan: smaller, applied: plan } as Deployed, smaller), [
      "agent-2",
    ]);
  });

  it("counts nothing as empty that could not be inspected", async () => {
    const losses = [loss("persistent-volumes"), mastersFiles];
    assert.equal((await emptyAmong(losses, remote)).length, 2);
    assert.deepEqual(await emptyAmong([loss("volume", { volume: "not mounted" })], remote), []);
    machines.silent = ["h1"];
    assert.deepEqual(await emptyAmong(losses, remote), losses.slice(0, 1));
    machines.fail(/docker cp/, "no such container");
    assert.deepEqual(await emptyAmong(losses, remote), []);
    // The engine shows that there is nothing left to lose.
    machines.engines.h2 = [];
    assert.deepEqual(await emptyAmong(losses, remote), losses.slice(0, 1));
    replace(containerFiles, "firstEntry", () => Promise.reject(new TypeError("a bug")));
    await assert.rejects(emptyAmong(losses, remote), /a bug/);
  });

  const withDb = planOf({ containers: { db: { image: "postgres:16", volumes: ["rows:/a", "rows2:/b"] } } });
  const rows = loss("volume", { node: "db", volume: "rows" });
  for (const [lost, left, isIncluded] of [
    [rows, "volume-rows", true],
    [rows, "volume-rows2", false],
    [loss("persistent-volumes"), "agent-1-work", true],
    [loss("persistent-volumes"), "volume-rows", false],
    [mastersFiles, "volume-rows", true],
  ] as const)
    it(`${isIncluded ? "includes" : "leaves out"} the ${lost.what} of an unreadable ${lost.node} if only ${left} is left`, async () => {
      machines.engines.local = [];
      machines.add(withDb.volumes.find(({ key }) => key === left)!.name, { kind: "volume" });
      machines.fail(/^docker diff/, "no such container");
      assert.deepEqual(await emptyAmong([lost], withDb), isIncluded ? [] : [lost]);
    });

  it("looks for persistent volumes in the work_dir and on every disk", async () => {
    const disk = {
      name: "disk",
      type: "SCALAR",
      scalar: { value: 9 },
      disk: { source: { type: "MOUNT", mount: { root: "/mnt/a" } } },
    };
    const withDisk = c.planOf({}, { agents: [agentGroup({ resources: JSON.stringify([disk]) })] });
    const workDir = withDisk.containers.at(-1)!.mounts[0]!.path;
    for (const file of [`${workDir}/volumes/roles/r/db`, "/mnt/a/db"]) {
      fill(withDisk, () => [file]);
      assert.deepEqual(await emptyAmong([loss("persistent-volumes")], withDisk), []);
    }
  });
});

import assert from "node:assert/strict";
import { againstSpec } from "../../../automation/preview/against-spec";
import type { Resource } from "../../../core/model/agent-resources";
import { type Findings, withFindings } from "../../../core/update/losses/findings";
import { lossLines } from "../../../core/update/losses/text";
import type { Loss } from "../../../core/model/losses";
import { edit, specOf } from "./edits";

const agents = (count: number, more: object = {}) => ({
  agents: [{ count, resources: "cpus:1;mem:512;disk:100", ...more }],
});
const db = (more: object = {}) => ({ containers: { db: { image: "postgres:16", ...more } } });
const hosts = (...list: [address: number, ...roles: string[]][]) => ({
  target: { kind: "ssh", hosts: list.map(([n, ...roles]) => ({ address: `192.0.2.${n}`, roles })) },
});
const lossesIn = (changes: ReturnType<typeof edit>["changes"]) => changes.flatMap(({ losses }) => losses);
/** The losses without their causes. */
const lossSummary = (losses: readonly Loss[]): string =>
  lossLines(losses.map((loss) => ({ ...loss, host: undefined, why: "" })))
    .map((line) => line.slice(0, -2))
    .join("; ");

describe("the losses of an edit", () => {
  it("are none for a new agent", () => {
    assert.deepEqual(edit(agents(1), agents(2)).losses, []);
  });

  it("name a volume that moves, with its node and host", () => {
    const on = (n: number) => ({
      ...db({ volumes: ["rows:/data"] }),
      ...hosts([1, "master", "zookeeper"], [n, "agent"]),
    });
    const { losses, dangers } = edit(on(2), on(3));
    assert.ok(
      lossLines(losses).includes("loses the volume rows of db on 192.0.2.2: the node moves to another host"),
    );
    assert.deepEqual(dangers.toSorted(), ["container-data-loss", "data-deleted", "tasks-lost"]);
  });

  it("spare the volume of a container that is recreated", () => {
    const volumes = ["rows:/data"];
    const { losses, kept, dangers } = edit(db({ volumes }), db({ volumes, command: ["postgres"] }));
    assert.equal(lossSummary(losses), "loses the files outside the volumes of db");
    assert.deepEqual(kept, [{ what: "volume", node: "db", host: "local", volume: "rows" }]);
    assert.deepEqual(dangers, []);
  });

  it("promise no tasks if a flag changes how the agent recovers them", () => {
    const tasksAfter = (flags: object) => {
      const { losses, kept } = edit(agents(1), agents(1, { flags }));
      return [...losses, ...kept].flatMap((one) =>
        one.what === "tasks" ? ("certainty" in one ? one.certainty : "kept") : [],
      );
    };
    assert.deepEqual(tasksAfter({ gc_delay: "2days" }), ["kept"]);
    assert.deepEqual(tasksAfter({ recovery_timeout: "1secs" }), ["possible"]);
  });

  it("include a registry that is only in memory", () => {
    const masters = (flags: object) => ({ masters: { flags: { registry: "in_memory", ...flags } } });
    const { losses, kept } = edit(masters({}), masters({ offer_timeout: "1mins" }));
    assert.equal(
      lossSummary(losses),
      "loses the masters' registry with its quotas; may lose the tasks of agent-1",
    );
    assert.deepEqual(kept, []);
  });

  it("leave out a rule about a flag that the cluster does not have", () => {
    const notes = (flags: object) =>
      edit({ mesos: { version: "1.7.3", image: "apache" }, ...agents(1, { flags }) }, agents(1, { flags }))
        .changes.flatMap(({ consequences }) => consequences.map(({ text }) => text))
        .join("\n");
    assert.doesNotMatch(notes({}), /credentials|agent_features/);
    assert.match(notes({ agent_features: '{"capabilities":[]}' }), /agent_features/);
  });
});

describe("a container of the user's, when masters or servers move", () => {
  const cluster = (first: number, third: number) => ({
    ...db(),
    ...hosts([9, "agent"], [first, "master", "zookeeper"], [2, "zookeeper"], [third, "zookeeper"]),
    zookeeper: { count: 3 },
  });
  const isReplaced = ({ operations }: ReturnType<typeof edit>) =>
    operations.some(({ key }) => key.startsWith("db@"));

  it("stays while its variables still lead to the cluster", () => {
    assert.equal(isReplaced(edit(cluster(1, 3), cluster(1, 4))), false);
  });

  it("is recreated, as a danger, once one of them does not", () => {
    const found = edit(cluster(1, 3), cluster(4, 3));
    assert.equal(isReplaced(found), true);
    assert.equal(found.losses.find(({ what }) => what === "files")?.danger, "container-data-loss");
  });
});

describe("the losses of a cluster that was inspected", () => {
  const volume = (id: string) =>
    ({ name: "disk", reservation: {}, disk: { persistence: { id } } }) as Resource;
  const settled = (found: Partial<Findings>, to = agents(1)) => {
    const { before, changes } = edit(agents(2), to);
    return withFindings(changes, before, {
      reserved: new Map(),
      unprotected: new Map(),
      empty: new Set(),
      ...found,
    });
  };

  it("name each persistent volume as deleted data", () => {
    const changes = settled({ reserved: new Map([["agent-2", [volume("rows"), volume("logs")]]]) });
    assert.deepEqual(changes[0]?.dangers, ["tasks-lost", "data-deleted"]);
    assert.deepEqual(lossLines(lossesIn(changes)).slice(0, 2), [
      "loses the persistent volume rows of agent-2 on this machine: the node is removed",
      "loses the persistent volume logs of agent-2 on this machine: the node is removed",
    ]);
  });

  it("have no deleted data if the agent has no persistent volume", () => {
    const changes = settled({ reserved: new Map([["agent-2", []]]) });
    assert.deepEqual(changes[0]?.dangers, ["tasks-lost"]);
    assert.equal(lossSummary(lossesIn(changes)), "loses the tasks, id and sandboxes of agent-2");
  });

  it("include the reservations that a framework has made", () => {
    const changes = settled({
      reserved: new Map([["agent-2", [{ name: "cpus", reservation: {} } as Resource]]]),
    });
    assert.equal(
      lossSummary(lossesIn(changes)),
      "loses the reservations, tasks, id and sandboxes of agent-2",
    );
  });

  it("delete the files of a persistent volume unless its disk is in a folder that the user mounts", () => {
    const disk = (root: string) => ({ source: { type: "PATH", path: { root } } });
    const roots = ["/mnt/mine", "/mnt/ours"];
    const resources = JSON.stringify(
      roots.map((root) => ({ name: "disk", type: "SCALAR", scalar: { value: 9 }, disk: disk(root) })),
    );
    const group = { resources, mounts: [{ source: "/usr", target: "/mnt/mine", readOnly: false }] };
    const { before, changes } = edit(agents(2, group), agents(1, group));
    const held = roots.map((id) => ({ name: "disk", disk: { ...disk(id), persistence: { id } } }));
    const found = { reserved: new Map([["agent-2", held]]), unprotected: new Map(), empty: new Set<Loss>() };
    assert.deepEqual(
      lossesIn(withFindings(changes, before, found)).flatMap(({ volume, danger }) =>
        volume ? [[volume, danger]] : [],
      ),
      [
        ["/mnt/mine", undefined],
        ["/mnt/ours", "data-deleted"],
      ],
    );
  });

  it("count an agent that could not be inspected as one that has some", () => {
    assert.deepEqual(settled({})[0]?.dangers, ["tasks-lost", "data-deleted"]);
  });

  it("name only the agents that run tasks without checkpoints, if they restart", () => {
    const unprotected = new Map([
      ["agent-1", false],
      ["agent-2", true],
    ]);
    const changes = settled({ unprotected }, agents(2, { flags: { gc_delay: "2days" } }));
    assert.equal(lossSummary(lossesIn(changes)), "loses the tasks without checkpoints of agent-2");
  });
});

describe("the losses between two files", () => {
  const against = (from: object, to: object, isStack: boolean, name = "test") =>
    againstSpec(specOf(from), { ...specOf(to), name }, [], { isStack });

  it("include persistent volumes if the agent has any, without a danger that a file would have to confirm", () => {
    const { changes } = against(agents(2), agents(1), false);
    assert.match(lossSummary(lossesIn(changes)), /^loses the persistent volumes of agent-2, if it has any;/);
    assert.deepEqual(changes[0]?.dangers, ["tasks-lost"]);
  });

  it("promise no persistent volume to an agent that shrinks", () => {
    const [change] = against(agents(1), agents(1, { resources: "cpus:1;mem:512;disk:50" }), false).changes;
    assert.deepEqual(change?.kept, []);
    assert.equal(change.losses.find(({ what }) => what === "persistent-volumes")?.certainty, "possible");
  });

  it("are everything if a stack's cluster gets a new name, and nothing if a file's does", () => {
    const [inStack, inFile] = [true, false].map(
      (isStack) => against(db({ volumes: ["rows:/data"] }), {}, isStack, "other").changes,
    );
    assert.ok(inStack?.[0]?.dangers.includes("data-deleted"));
    assert.match(
      lossSummary(lossesIn(inStack ?? [])),
      /^loses the volume rows of db; .*the ZooKeeper volume test-zookeeper-1-data of zookeeper-1/,
    );
    assert.deepEqual(lossesIn(inFile ?? []), []);
  });

  const policy = (reconfiguration_policy: string) => agents(1, { flags: { reconfiguration_policy } });
  const voters = (third: number) => ({
    ...db(),
    ...hosts([9, "agent"], [1, "master", "zookeeper"], [2, "zookeeper"], [third, "zookeeper"]),
    zookeeper: { count: 3 },
  });
  const onAgentHosts = (...numbers: number[]) => ({
    ...agents(2),
    ...db({ volumes: ["rows:/data"] }),
    ...hosts([1, "master", "zookeeper"], ...numbers.map((n): [number, string] => [n, "agent"])),
  });
  const app = (instances: number) => ({ marathon: "1.8.244", apps: [{ id: "/web", cmd: "a", instances }] });
  for (const [what, from, to, expected] of [
    ["are none if an app gets more instances", app(1), app(2), /^$/],
    [
      "may include the id of an agent that drops the additive policy",
      policy("additive"),
      policy("equal"),
      /^may lose the tasks with checkpoints and id of agent-1;/,
    ],
    ["leave it out if the agent gets that policy", policy("equal"), policy("additive"), /^(?!.*may lose)/],
    [
      "may include a container's files if a ZooKeeper server moves",
      voters(3),
      voters(4),
      /^may lose the files outside the volumes of db;/,
    ],
    [
      "may include any node's data if one of their two hosts leaves",
      onAgentHosts(2, 3),
      onAgentHosts(2, 4),
      /^may lose the volume rows of db;(?!.*loses)/,
    ],
    [
      "are certain if both hosts leave",
      onAgentHosts(2, 3),
      onAgentHosts(4, 5),
      /^loses the volume rows of db;(?!.*may lose)/,
    ],
    ["are none if both stay", onAgentHosts(2, 3), onAgentHosts(2, 3, 4), /^$/],
  ] as const)
    it(what, () => assert.match(lossSummary(lossesIn(against(from, to, false).changes)), expected));

  it("name no host and rule out no node if several hosts could have it, and one of them leaves", () => {
    const { changes } = against(onAgentHosts(2, 3), onAgentHosts(2, 4), false);
    const found = lossesIn(changes).filter(({ what }) => what === "persistent-volumes" || what === "volume");
    assert.deepEqual(found.map(({ node, host, certainty }) => `${node} ${host} ${certainty}`).sort(), [
      "agent-1 undefined possible",
      "agent-2 undefined possible",
      "db undefined possible",
    ]);
    assert.ok(changes.some(({ dangers }) => dangers.includes("tasks-lost")));
  });

  for (const [from, to] of [
    [undefined, "1h"],
    ["1h", "8h30m"],
    ["1h", undefined],
  ])
    it(`are none if the ttl goes from ${from ?? "none"} to ${to ?? "none"}`, () => {
      const containers = { db: { image: "postgres", volumes: ["rows:/data"] } };
      const { changes } = against({ containers, ttl: from }, { containers, ttl: to }, true);
      assert.deepEqual(
        changes.map(({ reasons, losses, touched }) => [reasons[0]?.edit?.settings, losses, touched]),
        [[[{ key: "ttl", ...(from && { from }), ...(to && { to }) }], [], []]],
      );
    });
});

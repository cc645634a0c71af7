import assert from "node:assert/strict";
import { idResetOf } from "../../../core/plan/agent-identity";
import { changesBetween } from "../../../core/update/changes/changes";
import { existingCluster, withRunningPrograms } from "../../../core/update/existing/existing";
import { type OnEngine, repairs } from "../../../core/update/changes/unplanned";
import type { ClusterChange } from "../../../core/model/cluster-change";
import { deletionRefusal, deletionsOf } from "../../../core/update/losses/deletions";
import { logicalName } from "../../../core/model/logical-names";
import type { ClusterPlan } from "../../../core/model/plan";
import { rowsOf } from "../../../core/update/rows/rows";
import { plainReasons, planAfter, planOf, withAll } from "./edits";
import { assessedIn, dangerIds, snapshotOf } from "./in-stack";
import { deployedWith, onHosts } from "./requests";

const lossesOf = ({ diff }: ClusterChange): string[] =>
  diff.changes.flatMap(({ losses }) =>
    losses.map(({ what, node, volume }) => [what, node, volume].filter(Boolean).join(" ")),
  );
const withDb = (db: object = {}): object => ({
  containers: { db: { image: "postgres:16", volumes: ["rows:/data"], ...db } },
});

const twoAgentsOn = (...numbers: number[]): object => ({
  target: { kind: "ssh", hosts: numbers.map((n) => `192.0.2.${n}`) },
  agents: [{ count: 2 }],
});

/** Lists what an inspection needs to find each container and volume, and each agent in a master's list. */
function placesIn(plan: ClusterPlan): string[] {
  const { nodes, hosts } = plan.readiness;
  const agents = nodes.filter(({ role, host }) => role === "agent" && hosts.some(({ key }) => key === host));
  return [
    ...[...plan.containers, ...plan.volumes].map((one) => `${logicalName(plan, one)} is ${one.name}`),
    ...agents.map((one) => `${one.container} is at ${one.address}:${one.port}`),
  ];
}

describe("the losses after a failed update", () => {
  /** The CLI's record has the plan that failed. A program, or a colleague's machine, has only the state. */
  function after(from: object, failed: object, to: object, hasRecord: boolean): ClusterChange {
    const applied = planOf(from);
    const attempted = planAfter(applied, failed);
    const deployed = deployedWith(applied, hasRecord ? { plan: attempted, attempted } : {});
    return assessedIn({ snapshot: snapshotOf(applied, attempted), contents: {} }, deployed, to);
  }

  for (const hasRecord of [true, false])
    describe(hasRecord ? "with its plan" : "with only its resources", () => {
      it("include a volume that it created, if the edit is undone", () => {
        const change = after({}, withDb(), {}, hasRecord);
        assert.deepEqual(
          [lossesOf(change), dangerIds(change)],
          [["files db", "volume db rows"], ["data-deleted"]],
        );
        assert.deepEqual(change.uncertain, ["container db", "volume volume-rows"]);
      });

      it("include a volume that it added to a container", () => {
        const change = after(withDb({ volumes: [] }), withDb(), withDb({ volumes: [] }), hasRecord);
        assert.deepEqual(lossesOf(change), ["files db", "volume db rows"]);
      });

      it("include only the persistent volumes of a disk that it added", () => {
        const disk = { source: { type: "PATH", path: { root: "/mnt/a" } } };
        const resources = JSON.stringify([{ name: "disk", type: "SCALAR", scalar: { value: 9 }, disk }]);
        const { diff } = after({}, { agents: [{ resources }] }, {}, hasRecord);
        const onDisk = diff.changes.flatMap(({ losses }) => losses).filter(({ disk }) => disk !== undefined);
        assert.deepEqual(
          new Set(onDisk.map(({ what, node, disk }) => `${what} ${node} ${disk}`)),
          new Set(["persistent-volumes agent-1 /mnt/a"]),
        );
      });

      it("are none if it is tried again", () => {
        assert.deepEqual(lossesOf(after({}, withDb(), withDb(), hasRecord)), []);
        const { diff } = after(onHosts(1, 2, 3), onHosts(1, 2, 4), onHosts(1, 2, 4), hasRecord);
        assert.ok(diff.changes.every(({ subject }) => subject !== "leftovers"));
      });

      it("include the tasks of an agent that it added, or replaced", () => {
        assert.ok(lossesOf(after({}, { agents: [{ count: 2 }] }, {}, hasRecord)).includes("tasks agent-2"));
        const replaced = after({}, { agents: [{ env: { GLOG_v: "1" } }] }, {}, hasRecord);
        assert.deepEqual(dangerIds(replaced), ["tasks-lost"]);
      });

      it("include what it created on a new host, beside the nodes that were to move", () => {
        const change = after(onHosts(1, 2, 3), onHosts(1, 2, 4), onHosts(1, 2, 3), hasRecord);
        const { losses, touched } = change.diff.changes.find(({ subject }) => subject === "leftovers")!;
        assert.ok(losses.some(({ what, host }) => what === "tasks" && host === "192.0.2.4"));
        assert.ok(
          touched.every(({ key, operation }) => key.endsWith("@192.0.2.4") && operation === "delete"),
        );
        assert.ok(deletionsOf(change).volumes.includes("agent-3-work@192.0.2.4"));
        assert.match(
          rowsOf(change.diff.changes)
            .map(({ action }) => action)
            .join(),
          /an unfinished update has left/,
        );
      });

      for (const [what, from, ...failed] of [
        ["added an agent", {}, { agents: [{ count: 2 }] }],
        ["added an agent on a host", twoAgentsOn(1, 2), { ...twoAgentsOn(1, 2), agents: [{ count: 3 }] }],
        ["moved an agent to another of its hosts", twoAgentsOn(1, 2), twoAgentsOn(1)],
        ["tried two new hosts in turn", twoAgentsOn(1, 2), twoAgentsOn(1, 4), twoAgentsOn(1, 5)],
      ] as const)
        it(`are looked for in the right places if it ${what}`, () => {
          const applied = planOf(from);
          const attempts = failed.map((settings) => planAfter(applied, settings));
          const [attempted] = attempts as [ClusterPlan];
          const deployed = deployedWith(applied, hasRecord ? { plan: attempted, attempted } : {});
          const inStack = { snapshot: snapshotOf(applied, ...attempts), contents: {} };
          const { plan, successors } = existingCluster(deployed, attempts[1] ?? applied, inStack);
          assert.deepEqual(
            [plan, successors ?? []].flat().flatMap(placesIn).sort(),
            [...new Set([applied, ...attempts].flatMap(placesIn))].sort(),
          );
          for (const things of [plan.containers, plan.volumes])
            assert.equal(new Set(things.map(({ key }) => key)).size, things.length);
        });
    });

  const disk = {
    name: "disk",
    type: "SCALAR",
    scalar: { value: 9 },
    disk: { source: { type: "PATH", path: { root: "/mnt/a" } } },
  };
  for (const [what, from, failed] of [
    ["added agents with a disk", {}, { agents: [{}, { count: 2, resources: JSON.stringify([disk]) }] }],
    ["added masters and servers", {}, { masters: { count: 3 }, zookeeper: { count: 3 } }],
  ] as const)
    it(`name exactly its volumes if it ${what}, and the same data without its plan`, () => {
      const [withPlan, without] = [true, false].map((hasRecord) => {
        const change = after(from, failed, from, hasRecord);
        const losses = change.diff.changes
          .flatMap((one) => one.losses)
          .filter((one) => !/tasks|registry/.test(one.what));
        return {
          volumes: deletionsOf(change).volumes.toSorted(),
          losses: losses.map((one) => [one.what, one.node, one.host, one.disk].join()).sort(),
        };
      });
      const applied = planOf(from);
      const created = [...snapshotOf(planAfter(applied, failed)).volumes.keys()];
      assert.deepEqual(
        withPlan!.volumes,
        created.filter((name) => !snapshotOf(applied).volumes.has(name)).sort(),
      );
      assert.deepEqual(without, withPlan);
    });

  it("include the restart of an agent whose flags it may have changed in place", () => {
    const flagged = { agents: [{ flags: { gc_delay: "1weeks" } }] };
    for (const to of [{}, flagged])
      assert.deepEqual(lossesOf(after({}, flagged, to, true)), ["tasks-without-checkpoints agent-1"]);
  });

  it("include that restart without its plan, if the agent shows that it runs other flags", () => {
    const plan = planOf({ agents: [{ count: 2 }] });
    const programs = new Map([
      ["agent-2", ["", "mesos-agent", ...plan.containers.at(-1)!.argv, "--gc_delay=1weeks"]],
    ]);
    const existing = withRunningPrograms({ plan, uncertain: [] }, programs, plan);
    const { changes, operations } = changesBetween(existing.plan, plan);
    assert.deepEqual(
      [changes.flatMap(({ losses }) => losses.map(({ what, node }) => `${what} ${node}`)), operations],
      [["tasks-without-checkpoints agent-2"], []],
    );
  });

  it("include an app that it did not get to remove, although it stored its plan", () => {
    const marathon = { marathon: "1.8.244" };
    const snapshot = snapshotOf(planOf({ ...marathon, apps: [{ id: "/web", cmd: "sleep 1" }] }));
    const change = assessedIn({ snapshot, contents: {} }, deployedWith(planOf(marathon)), marathon);
    assert.deepEqual(deletionsOf(change).apps, ["/web"]);
  });

  it("include the volumes that it recreated with other labels, if that is undone", () => {
    const plan = planOf(withDb());
    const snapshot = { ...snapshotOf(plan, plan), labels: { ...plan.labels, "mesos-matrix.run": "other" } };
    assert.ok(
      lossesOf(assessedIn({ snapshot, contents: {} }, deployedWith(plan), withDb())).includes(
        "volume db rows",
      ),
    );
  });

  for (const [sign, deployed, snapshot, isSeen] of [
    ["nothing", {}, {}, false],
    ["a doubt about the state", { doubts: ["interrupted"] }, {}, true],
    ["an update that has not finished", {}, { isUnfinished: true }, true],
    ["a missing readiness check", {}, { readiness: undefined }, true],
    ["an attempted plan", { attempted: planOf({}) }, {}, true],
  ] as const)
    it(`${isSeen ? "include" : "leave out"} an agent that differs in the state, if ${sign} points to a failure`, () => {
      const inState = { ...snapshotOf(planOf({ agents: [{ env: { GLOG_v: "1" } }] })), ...snapshot };
      const change = assessedIn({ snapshot: inState, contents: {} }, deployedWith(planOf({}), deployed), {});
      assert.equal(lossesOf(change).includes("tasks agent-1"), isSeen);
    });

  it("include an agent that has other rights in the state, but no container for its private variables", () => {
    const plan = withAll(planOf(withDb()), "user", { privateEnv: ["KEY"] });
    const inState = withAll(
      withAll(plan, "user", {
        env: { ...plan.containers.find(({ key }) => key === "db")!.env, KEY: "planted" },
      }),
      "agent",
      { capabilities: ["SYS_ADMIN"] },
    );
    const snapshot = { ...snapshotOf(inState), isUnfinished: true };
    const { uncertain } = existingCluster(deployedWith(plan), plan, { snapshot, contents: {} });
    assert.deepEqual(uncertain, ["container agent-1"]);
  });

  it("name no container for a volume that it has left unmounted", () => {
    const renamed = withDb({ volumes: ["other:/data"] });
    const change = after(withDb(), renamed, renamed, true);
    assert.deepEqual(
      lossesOf(change).filter((loss) => loss.includes("rows")),
      ["volume rows"],
    );
    assert.match(rowsOf(change.diff.changes)[0]!.effects.join(), /deletes the volume rows/);
  });

  it("need consent only for data if the cluster was never ready", () => {
    const attempted = planOf(withDb());
    const inStack = { snapshot: snapshotOf(attempted), contents: {} };
    const edit = { masters: { env: { GLOG_v: "1" } }, agents: [{ env: { GLOG_v: "1" } }] };
    for (const deployed of [deployedWith(attempted, { applied: undefined, attempted }), undefined]) {
      const change = assessedIn(inStack, deployed, edit);
      assert.deepEqual(dangerIds(change), ["data-deleted"]);
      assert.ok(lossesOf(change).includes("tasks agent-1"));
    }
  });
});

describe("a file or secret whose content has changed", () => {
  const acls = { flags: { acls: { file: "acls.json" } } };
  const changed = (settings: object, contents: Record<string, string>, to = settings): ClusterChange => {
    const plan = planOf(settings);
    return assessedIn({ snapshot: snapshotOf(plan), contents }, deployedWith(plan), to);
  };

  it("replaces its agent like any other setting, and is named without its content", () => {
    const settings = { agents: [{ env: { MESOS_CREDENTIAL: { secret: { env: "TOKEN" } } } }] };
    const name = "agents[0].env.MESOS_CREDENTIAL";
    assert.deepEqual(changed(settings, { [name]: "old" }).diff.changes, []);
    const change = changed(settings, { [name]: "planted" });
    assert.deepEqual(dangerIds(change), ["tasks-lost"]);
    assert.deepEqual(plainReasons(change.diff.changes[0]!.reasons), [
      { what: `new content of ${name}`, key: name },
    ]);
    assert.doesNotMatch(JSON.stringify(change), /planted/);
  });

  it("ends the tasks of an agent that would otherwise only restart", () => {
    const to = { agents: [{ flags: { ...acls.flags, gc_delay: "1weeks" } }] };
    assert.deepEqual(dangerIds(changed({ agents: [acls] }, { "agents[0].flags.acls": "old" }, to)), []);
    assert.deepEqual(dangerIds(changed({ agents: [acls] }, { "agents[0].flags.acls": "new" }, to)), [
      "tasks-lost",
    ]);
  });

  it("leaves an agent the id that an earlier edit gave it", () => {
    const settings = { agents: [{ ...acls, attributes: { rack: "b" } }] };
    const plan = planAfter(planOf({ agents: [{ ...acls, attributes: { rack: "a" } }] }), settings);
    const contents = { "agents[0].flags.acls": "new" };
    const change = assessedIn({ snapshot: snapshotOf(plan), contents }, deployedWith(plan), settings);
    assert.ok(plan.containers.some(idResetOf));
    assert.ok(
      !change.after.plan.containers.some(idResetOf) && !lossesOf(change).includes("agent-id agent-1"),
    );
  });

  it("replaces the tasks of only those apps in a group that use it", () => {
    const app = (id: string, env = {}): object => ({ id, cmd: "sleep 1", env });
    const apps = [
      { id: "/shop", apps: [app("/shop/a", { KEY: { secret: { env: "KEY" } } }), app("/shop/b")] },
    ];
    const settings = { marathon: "1.8.244", apps };
    const plan = planOf(settings);
    const name = "app /shop.apps[0].env.KEY";
    const snapshot = { ...snapshotOf(plan), appSecrets: new Map([[name, "old"]]) };
    const { diff } = assessedIn({ snapshot, contents: { [name]: "new" } }, deployedWith(plan), settings);
    assert.match(diff.changes[0]!.reasons[0]!.what, /env\.KEY changed$/);
    const certain = diff.changes.flatMap(({ losses }) =>
      losses.filter(({ certainty }) => certainty === "certain"),
    );
    assert.deepEqual(
      certain.map(({ what, node }) => `${what} ${node}`),
      ["app-tasks /shop/a"],
    );
  });

  const three = { count: 3, ...acls };
  for (const [title, from, to, takesTurns] of [
    ["three masters", three, three, true],
    [
      "three masters that also get a flag",
      three,
      { count: 3, flags: { ...acls.flags, offer_timeout: "1mins" } },
      true,
    ],
    ["a single master", acls, acls, false],
    ["masters that also get a variable", three, { ...three, env: { GLOG_v: "1" } }, false],
    ["masters whose number changes too", three, { ...three, count: 5 }, false],
  ] as const)
    it(`${takesTurns ? "goes one at a time to" : "costs the quorum of"} ${title}`, () => {
      const contents = { "masters.flags.acls": "new" };
      const change = changed({ masters: from }, contents, { masters: to });
      assert.equal(dangerIds(change).includes("quorum-loss"), !takesTurns);
      assert.deepEqual(
        change.after.mastersInTurn,
        takesTurns ? ["master-1", "master-2", "master-3"] : undefined,
      );
      assert.equal(
        change.diff.steps.some((step) => step.includes("all at the same time")),
        !takesTurns && "count" in from,
      );
    });

  for (const content of ["old", "new"])
    it(`${content === "new" ? "rules out" : "allows"} the stages of an upgrade if it is ${content}`, () => {
      const masters = { count: 3, flags: { ...acls.flags, rate_limits: { file: "limits.json" } } };
      const plan = planOf({ masters });
      const inStack = { snapshot: snapshotOf(plan), contents: { "masters.flags.acls": content } };
      const to = { masters: { ...masters, env: { GLOG_v: "1" } } };
      const change = assessedIn(inStack, deployedWith(plan), to, { inStages: true });
      assert.deepEqual(
        [change.hasNewContents, dangerIds(change)],
        content === "new" ? [true, ["quorum-loss"]] : [undefined, []],
      );
    });

  it("costs the quorum of masters that also get authentication", () => {
    const change = changed({ masters: three }, {}, { masters: three, authentication: true });
    assert.ok(dangerIds(change).includes("quorum-loss"));
  });
});

describe("what an update repairs after a refresh", () => {
  const plan = planOf({
    ...withDb({ volumes: ["rows:/data", "logs:/logs"] }),
    agents: [{ flags: { containerizers: "docker,mesos" } }],
  });
  const found = (
    states: Record<string, string | undefined>,
    labels: Record<string, object | undefined> = {},
  ) => {
    const entries = <T>(
      things: readonly { key: string; name: string }[],
      own: Record<string, unknown>,
      usual: T,
    ) =>
      new Map(
        things.flatMap(({ key, name }) => {
          const value = (key in own ? own[key] : usual) as T | undefined;
          return value === undefined ? [] : [[name, value] as const];
        }),
      );
    const engine: OnEngine = {
      containers: entries(plan.containers, states, "running"),
      volumes: entries(plan.volumes, labels, plan.labels),
    };
    return repairs(plan, [], new Map([["local", engine]])).map(({ touched: [one], dangers }) =>
      [one!.operation, one!.key, ...dangers].join(" "),
    );
  };

  for (const [title, states, labels, expected] of [
    ["nothing if all is there", {}, {}, []],
    ["a stopped master", { "master-1": "exited" }, {}, ["replace master-1"]],
    ["no paused master", { "master-1": "paused" }, {}, []],
    [
      "only a start for a server without published ports",
      { "zookeeper-1": "exited" },
      {},
      ["update zookeeper-1"],
    ],
    ["no stopped container of the user's", { db: "exited" }, {}, []],
    [
      "a removed container and its volume",
      { db: undefined },
      { "volume-rows": undefined },
      ["create volume-rows", "create db"],
    ],
    [
      "a stopped proxy, at the cost of its agent's tasks",
      { "agent-1-docker": "exited" },
      {},
      ["replace agent-1-docker", "replace agent-1 tasks-lost"],
    ],
    [
      "an agent that is down, which has no tasks to lose",
      { "agent-1-docker": "exited", "agent-1": "exited" },
      {},
      ["replace agent-1-docker", "replace agent-1"],
    ],
    [
      "a volume without our labels, at the cost of its data",
      {},
      { "volume-rows": {} },
      ["replace volume-rows data-deleted", "replace db"],
    ],
  ] as const)
    it(`is ${title}`, () => assert.deepEqual(found(states, labels).sort(), [...expected].sort()));

  it("is only a start for a stopped node, but not for a proxy, under `mesos-matrix up`", () => {
    const states: Record<string, string> = { master: "exited", "docker-proxy": "exited" };
    const containers = new Map(plan.containers.map(({ name, role }) => [name, states[role] ?? "running"]));
    const volumes = new Map(plan.volumes.map(({ name }) => [name, plan.labels]));
    const changes = repairs(plan, [], new Map([["local", { containers, volumes }]]), true);
    assert.deepEqual(changes.map(({ touched: [one] }) => `${one!.operation} ${one!.key}`).sort(), [
      "replace agent-1",
      "replace agent-1-docker",
      "update master-1",
    ]);
    containers.set("test-master-1", "restarting");
    const [master] = repairs(plan, [], new Map([["local", { containers, volumes }]]), true);
    assert.deepEqual(master!.touched, [{ kind: "container", key: "master-1", operation: "replace" }]);
  });

  it("costs a node that is down its files, but no tasks", () => {
    const volumes = new Map(plan.volumes.map(({ name }) => [name, plan.labels]));
    volumes.set("test-volume-rows", {});
    const containers = new Map(plan.containers.map(({ name }) => [name, "exited"]));
    const changes = repairs(plan, [], new Map([["local", { containers, volumes }]]));
    const losses = changes.flatMap((one) => one.losses);
    assert.deepEqual(
      losses.map(({ what, node }) => `${what} ${node}`),
      ["volume db", "files db"],
    );
  });

  it("leaves out what the update replaces anyway", () => {
    const planned = [
      { kind: "container", key: "master-1", operation: "replace" },
      { kind: "container", key: "agent-1", operation: "update" },
    ] as const;
    const gone = new Map([["local", { containers: new Map(), volumes: new Map() }]]);
    const keys = repairs(plan, planned, gone).map(({ subject }) => subject);
    assert.deepEqual([keys.includes("master-1"), keys.includes("agent-1")], [false, true]);
  });

  it("is not guessed for a host that does not answer", () => {
    assert.deepEqual(repairs(plan, [], new Map()), []);
  });
});

describe("the last guard of the volumes", () => {
  const plan = planOf(withDb());
  const snapshot = snapshotOf(plan);
  const removal = assessedIn({ snapshot, contents: {} }, deployedWith(plan), {});
  const none = { volumes: [], apps: [] };

  it("lets an update delete what it has announced", () => {
    assert.deepEqual(deletionsOf(removal), { volumes: ["volume-rows"], apps: [] });
    assert.equal(deletionRefusal(removal.after.plan, deletionsOf(removal), snapshot), undefined);
    assert.equal(deletionRefusal(plan, none, snapshot), undefined);
    assert.equal(deletionRefusal(plan, none, undefined), undefined);
  });

  it("lets every kind of volume go with its loss", () => {
    const disk = { type: "PATH", path: { root: "/mnt/a" } };
    const resources = [{ name: "disk", type: "SCALAR", scalar: { value: 100 }, disk: { source: disk } }];
    const agent = {
      count: 3,
      resources: JSON.stringify(resources),
      flags: { containerizers: "docker,mesos" },
    };
    const full = { ...withDb({ volumes: ["rows:/data", "/cache"] }), marathon: "1.8.244", agents: [agent] };
    for (const [from, to, labels] of [
      [full, full, {}],
      [full, {}, undefined],
      [full, { ...full, agents: [{ count: 3 }] }, undefined],
      [{ ...onHosts(1, 2, 3), ...full }, { ...onHosts(1, 2, 4), ...full }, undefined],
      [{ ...onHosts(1, 2, 3), ...full }, { ...onHosts(4, 2, 3), ...full }, undefined],
    ] as const) {
      const old = planOf(from);
      assert.ok(old.volumes.some((one) => one.disk !== undefined));
      const stored = { ...snapshotOf(old, old), ...(labels && { labels }) };
      const change = assessedIn({ snapshot: stored, contents: {} }, deployedWith(old), to);
      assert.notDeepEqual(deletionsOf(change).volumes, []);
      assert.equal(deletionRefusal(change.after.plan, deletionsOf(change), stored), undefined);
    }
  });

  it("refuses to delete a volume that has appeared since, or to replace one", () => {
    const renamed = { ...snapshot, volumes: new Map([["volume-rows", "earlier-name"]]) };
    assert.match(
      deletionRefusal(removal.after.plan, none, snapshot) ?? "",
      /would delete the volume test-volume-rows,/,
    );
    assert.match(deletionRefusal(plan, none, renamed) ?? "", /the volume earlier-name,/);
    assert.match(deletionRefusal(plan, none, { ...snapshot, labels: {} }) ?? "", /the volumes /);
  });
});

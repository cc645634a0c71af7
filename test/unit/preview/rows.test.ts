import assert from "node:assert/strict";
import { againstSpec } from "../../../automation/preview/against-spec";
import { wrapped } from "../../../automation/terminal/wrap";
import { emptyPlan, changesBetween } from "../../../core/update/changes/changes";
import { removalFromStack } from "../../../core/update/changes/cluster-removal";
import { harmSummary, type Harm, harms } from "../../../core/update/rows/harm";
import { type Row, rowsOf } from "../../../core/update/rows/rows";
import { rowLines } from "../../../core/update/rows/text";
import { migrate } from "../../../legacy/data/migrate";
import { edited, type Settings } from "../../helpers/losses/chain";
import { planAfter, planOf, specOf } from "../plan/edits";

const web = { id: "/shop/web", cmd: "serve", instances: 2, cpus: 0.1, mem: 64 };
const group = (kind: string) => ({ resources: "cpus:1;mem:512", attributes: { kind } });
const shop = {
  masters: { count: 3 },
  agents: [{ ...group("db"), count: 3, containerizers: "docker,mesos" }],
  marathon: { version: "1.7.216", image: "simulator" },
  mesosDns: { version: "0.6.0", image: "go" },
  loadBalancer: { image: "haproxy" },
  apps: [web],
};

function rowsAfter(set: Settings, before: Settings = shop): Row[] {
  return rowsOf(againstSpec(specOf(before), specOf(edited(before, set))).changes);
}

/** Returns the first line's verdict, and the rows without their indentation. */
function shown(set: Settings, before: Settings = shop): string[] {
  const rows = rowsAfter(set, before);
  return [harmSummary(rows), ...rowLines(rows).map((line) => line.trim())];
}

describe("the rows of an update", () => {
  const worker = { id: "/worker", cmd: "sleep 600", instances: 1, cpus: 0.1 };
  const fourEdits = { "agents.0.count": 2, "apps.0.instances": 4, "apps.0.mem": 128, "apps.1": worker };

  it("are one for each edit, with the danger first and the Docker proxies in the agents' row", () => {
    assert.deepEqual(shown(fourEdits), [
      "3 changes; 1 ends tasks and may delete data",
      "! Remove agent-3 (agents[0].count 3 -> 2)",
      "This deletes its persistent volumes, if there are any. Ends its tasks.",
      "* Update the app /shop/web (instances 2 -> 4, mem 64 -> 128)",
      "Marathon replaces its tasks.",
      "* Add the app /worker (instances: 1, cmd: sleep 600)",
    ]);
  });

  it("leave three of 16 lines for the rest of a preview, if there are four", () => {
    const rows = rowsAfter({ ...fourEdits, "agents.0.resources": "cpus:1;mem:256" });
    assert.equal(rows.length, 4);
    assert.ok(wrapped(rowLines(rows).join("\n"), 80).split("\n").length <= 13);
  });

  it("give each edit of one group its own losses", () => {
    const before = { agents: [{ ...group("db"), count: 2 }] };
    assert.deepEqual(shown({ "agents.0.count": 3, "agents.0.attributes.kind": "web" }, before).slice(1), [
      "! Update the agents (agents[0].attributes kind:db -> kind:web)",
      "Ends the tasks of agent-1 and agent-2.",
      "* Add agent-3 (agents[0].count 2 -> 3)",
    ]);
  });

  for (const [action, set] of [
    ["Add zookeeper-2 and zookeeper-3", { "zookeeper.count": 3 }],
    ["Add master-4 and master-5", { "masters.count": 5 }],
    ["Add marathon-2", { "marathon.count": 2 }],
    ["Remove the load balancer", { loadBalancer: undefined }],
    ["Remove Mesos-DNS", { mesosDns: undefined }],
    ["Downgrade Mesos", { mesos: { version: "1.7.3", image: "apache" } }],
    ["Let the cluster expire 1h30m after this update", { ttl: "90m" }],
    ["Switch to fast timings", { timings: "fast" }],
    ["Update Mesos-DNS", { "mesosDns.config.ttl": 5 }],
    ["Update the agents", { "agents.0.containerizers": "mesos" }],
  ] as const)
    it(`put all that follows from one edit in its row: ${action}`, () => {
      assert.deepEqual(
        rowsAfter(set).map((row) => row.action),
        [action],
      );
    });

  it("give a removed agent's losses to its removal, and the others' to the edit that replaces them", () => {
    const rows = rowsAfter({ "agents.0.count": 2, "agents.0.attributes.kind": "web", timings: "fast" });
    const endedBy = ({ action, losses }: Row) =>
      `${action}: ${losses.flatMap(({ what, node }) => (what === "tasks" ? node : [])).join()}`;
    assert.deepEqual(rows.map(endedBy).sort(), [
      "Remove agent-3: agent-3",
      "Switch to fast timings: ",
      "Update the agents: agent-1,agent-2",
    ]);
  });

  it("do not leave an edit without effects if another one changes the same containers", () => {
    const [, second] = rowsAfter({ tls: true, authentication: true }, {});
    assert.deepEqual(second?.effects, ['Its effects are listed under "Turn on TLS".']);
  });

  it("blame the agents' own edit for their tasks, and not a new ZooKeeper server", () => {
    const rows = rowsAfter({ zookeeper: { count: 3 }, agents: [{ containerizers: "docker,mesos" }] }, {});
    assert.deepEqual(rowLines(rows), [
      "! Update the agents (agents[0].containerizers: docker,mesos)",
      "    Ends the tasks of agent-1.",
      "* Add zookeeper-2 and zookeeper-3 (zookeeper.count 1 -> 3)",
      "    The masters have no leader for about 12 s.",
    ]);
  });

  it("say that a value has changed if they cannot show how", () => {
    const of = (path: string, secret: string) => ({
      agents: [{ flags: { executor_environment_variables: JSON.stringify({ KEY: secret }) } }],
      containers: { db: { image: "postgres:16", volumes: [`rows:${path}`] } },
    });
    const lines = shown(of("/b", "hush-new"), of("/a", "hush-old"));
    assert.deepEqual(
      lines.filter((line) => line.startsWith("*")),
      [
        "* Update the agents (agents[0].flags.executor_environment_variables changed)",
        "* Update the container db (volumes changed)",
      ],
    );
  });

  it("end with an ellipsis if they leave effects to the details", () => {
    const before = { ...shop, containers: { scheduler: { image: "scheduler:1" } } };
    assert.equal(rowsAfter({ "zookeeper.path": "/other" }, before)[0]?.effects.at(-1), "…");
  });

  it("are one for a new cluster", () => {
    const plan = planOf(shop);
    assert.deepEqual(rowLines(rowsOf(changesBetween(emptyPlan(plan), plan).changes)), [
      "* Create a cluster of Mesos 1.11.0 with 3 masters, 3 agents and 1 app",
    ]);
  });

  it("are one for a cluster that its program no longer declares", () => {
    assert.match(
      rowLines(rowsOf([removalFromStack(planOf({}))])).join("\n"),
      /^! Remove the cluster test\n.*deletes/,
    );
  });

  for (const [action, target, set] of [
    [
      "Replace the machines",
      { kind: "gcp", region: "europe-west1" },
      { "target.machineType": "e2-standard-8" },
    ],
    ["Change the subnet", { kind: "local", subnet: "10.8.0.0/20" }, { "target.subnet": "10.9.0.0/20" }],
  ] as const)
    it(`blame the target for the tasks that end: ${action}`, () => {
      const row = rowsAfter(set, { target }).find(({ losses }) =>
        losses.some(({ what }) => what === "tasks"),
      );
      assert.equal(row?.action, action);
    });

  it("name their clusters only if a program changes several", () => {
    const { changes } = againstSpec(specOf({}), specOf({ masters: { env: { A: "1" } } }));
    const of = (cluster: string) =>
      changes.map((one) => ({ ...one, cluster, subject: `${cluster}: ${one.subject}` }));
    const actions = (...clusters: string[]) => rowsOf(clusters.flatMap(of)).map(({ action }) => action);
    assert.deepEqual(actions("a"), ["Update the masters"]);
    assert.deepEqual(actions("a", "b"), ["a: Update the masters", "b: Update the masters"]);
  });
});

describe("the keys in a row", () => {
  const custom = (tag: string) => ({ custom: { repository: "my/mesos", tag } });
  const rowsOnly = (lines: readonly string[]): string[] => lines.filter((line) => /^[*!] /.test(line));

  it("leave out our default flags, which differ between images", () => {
    assert.deepEqual(rowsOnly(shown({ mesos: { version: "1.12.0-rc1", image: custom("rc1") } }, {})), [
      "! Upgrade Mesos (mesos.version 1.11.0 -> 1.12.0-rc1, mesos.image apache -> my/mesos:rc1)",
    ]);
  });

  it("leave out an image whose name follows the version", () => {
    const of = (version: string) => ({
      mesos: { version, image: custom("{version}") },
      containers: { scheduler: { image: "scheduler:{version}" } },
    });
    assert.deepEqual(rowsOnly(shown(of("1.11.0"), of("1.10.0"))), [
      "! Upgrade Mesos (mesos.version 1.10.0 -> 1.11.0)",
    ]);
  });

  it("leave out the fields of an app that only has other addresses", () => {
    const before = edited(shop, { "apps.0.cmd": "serve ${MESOS_MATRIX_ZK}" });
    const rows = rowsAfter({ "zookeeper.count": 3 }, before);
    assert.deepEqual(
      rows.map(({ settings }) => settings),
      [[{ key: "zookeeper.count", from: "1", to: "3" }]],
    );
    assert.ok(rows[0]?.losses.some(({ what }) => what === "app-tasks"));
  });

  const etc = { source: "/etc", target: "/a", readOnly: false };
  const mounts = (...all: object[]) => ({ agents: [{ mounts: all }] });
  const resources = (text: string) => ({ agents: [{ resources: text }] });
  const app = (more: object) => ({ marathon: shop.marathon, apps: [{ ...web, ...more }] });
  const check = (path: string) => ({ healthChecks: [{ protocol: "MESOS_HTTP", port: 80, path }] });
  const long = "serve --first-option --second-option";
  for (const [before, after, expected] of [
    [mounts(etc), mounts({ ...etc, readOnly: true }), "agents[0].mounts etc -> etc:ro"],
    [
      mounts(etc),
      mounts(etc, { source: "/usr/lib", target: "/b", readOnly: true }),
      "agents[0].mounts gains lib:ro",
    ],
    [mounts(etc), mounts({ ...etc, target: "/b" }), "agents[0].mounts changed"],
    [resources("cpus:1"), resources("cpus:1;mem:64"), "agents[0].resources gains mem:64"],
    [resources("cpus:1;mem:64"), resources("cpus:1"), "agents[0].resources mem:64 removed"],
    [resources("cpus:1;mem:64"), resources("cpus:2;mem:64"), "agents[0].resources cpus:1 -> cpus:2"],
    [app(check("/a")), app(check("/b")), "healthChecks[0].path /a -> /b"],
    [app({}), app(check("/b")), "healthChecks added"],
    [app({ user: "jane", disk: 2 }), app({ user: "" }), 'disk 2 removed, user jane -> ""'],
    [app({ cmd: '{"a":1,"b":2}' }), app({ cmd: '{"a":1,"b":3}' }), "cmd.b 2 -> 3"],
    [app({ uris: [] }), app({ uris: ["/a", "/b"] }), "uris none -> /a /b"],
    [app({ cmd: `${long} a b c` }), app({ cmd: `${long} a x b c` }), "cmd …a b… -> …a x b…"],
    [app({ cmd: "a".repeat(99) }), app({ cmd: `${"a".repeat(99)}2` }), "cmd …aaaaaaaa -> …aaaaaaaa2"],
    [app({ cmd: `${"a".repeat(99)}1` }), app({ cmd: `${"a".repeat(99)}2` }), "cmd …aaaaaaaa1 -> …aaaaaaaa2"],
  ] as const)
    it(`show ${expected}`, () =>
      assert.equal(/\((.*)\)$/.exec(shown(after, before)[1] ?? "")?.[1], expected));

  it("are the user's, even if a flag has the value that fast timings would give it", () => {
    const [row] = rowsAfter({ masters: { flags: { allocation_interval: "200ms" } } }, {});
    assert.deepEqual(row?.settings, [{ key: "masters.flags.allocation_interval", to: "200ms" }]);
  });

  it("are only the certain ones if the stack has no settings", () => {
    const { format: _, settings: __, ...released } = planOf({ agents: [{ env: { A: "1" } }] });
    const before = migrate(released);
    const after = planAfter(before, {
      agents: [{ count: 2, env: { A: "2" } }],
      containers: { db: { image: "a" } },
    });
    assert.deepEqual(rowLines(rowsOf(changesBetween(before, after).changes)), [
      "! Update the agents",
      "    Ends the tasks of agent-1. The stack lacks the earlier settings, so the edit cannot be named: it differs in A.",
      "* Add agent-2 (agents[0].count 1 -> 2)",
      "* Add the container db",
    ]);
  });

  const secured = { tls: true, authentication: true, timings: "fast" };
  const onHost = { target: { kind: "ssh", hosts: ["192.0.2.1"] }, agents: [group("db")] };
  for (const [before, set, expected] of [
    [{ ...shop, apps: [], leaderAddress: true }, {}, ""],
    [secured, {}, ""],
    [onHost, { "agents.0.attributes.kind": "web" }, "agents[0].attributes"],
    [onHost, { "agents.0.resources": "cpus:2;mem:512" }, "agents[0].resources"],
    [{}, { agents: [group("db")] }, "agents[0].attributes agents[0].resources"],
    [{}, secured, "authentication timings tls"],
    [{}, { readyTask: true }, "readyTask"],
    [secured, { tls: false }, "tls"],
    [{}, { "zookeeper.count": 3, "masters.count": 3 }, "masters.count zookeeper.count"],
    [{}, { mesos: { version: "1.10.0", image: "apache" } }, "mesos.version"],
  ] as const)
    it(`are "${expected}" for that edit of a stack without settings`, () => {
      const { format: _, settings: __, ...released } = planOf(before);
      const stored = migrate(released);
      const rows = rowsOf(changesBetween(stored, planAfter(stored, edited(before, set))).changes);
      const keys = rows.flatMap(({ settings }) => settings.map(({ key }) => key));
      assert.equal(keys.sort().join(" "), expected);
    });

  it("are none for a container that the stack has lost", () => {
    const plan = planOf({ agents: [{ count: 2 }] });
    const left = { ...plan, containers: plan.containers.filter(({ key }) => key !== "agent-2") };
    assert.deepEqual(rowLines(rowsOf(changesBetween(left, plan).changes)), [
      "* Create agent-2 again",
      "    No edit causes this: the stack has lost it.",
    ]);
  });
});

describe("the rows about apps", () => {
  it("raise no alarm for an app that was not edited", () => {
    assert.equal(shown({ "agents.0.count": 4 })[0], "1 change; nothing is lost");
  });

  it("say how many tasks a new number of instances ends", () => {
    const effects = (instances: number) => rowsAfter({ "apps.0.instances": instances })[0]?.effects;
    assert.deepEqual([3, 1, 0].map(effects), [[], ["Ends 1 of its tasks."], ["Ends its tasks."]]);
  });

  it("say so too if other settings change, however many", () => {
    const others = { "apps.0.cpus": 0.2, "apps.0.disk": 10, "apps.0.env": { FIRST: "1", GREETING: "2" } };
    const cmd = "serve --with-a-long-option --and-another-one";
    const [, row, effects] = shown({ ...others, "apps.0.cmd": cmd, "apps.0.instances": 1 });
    assert.match(row ?? "", /^! Update the app \/shop\/web \(instances 2 -> 1, /);
    assert.equal(effects, "Ends 1 of its tasks. Marathon replaces its tasks.");
    assert.equal(shown({ ...others, "apps.0.instances": 0 })[2], "Ends its tasks.");
  });

  it("know an app by its id, also inside a group", () => {
    assert.deepEqual(shown({ apps: [{ id: "/shop", apps: [web] }] }), [
      "1 change; nothing is lost",
      "* Move the app /shop/web into the group /shop",
      "The app stays as it is.",
    ]);
    const grouped = { ...shop, apps: [{ id: "/shop", apps: [web, { id: "cart", cmd: "a" }] }] };
    assert.deepEqual(shown({ "apps.0.apps": [{ id: "cart", cmd: "b" }, web] }, grouped).slice(1), [
      "* Update the app /shop/cart (cmd a -> b)",
      "Marathon replaces its tasks.",
    ]);
  });

  const inGroup = { id: "/shop", apps: [web, { id: "cart", cmd: "a" }] };
  for (const [before, after, ...expected] of [
    [[], [inGroup], "* Add the group /shop (apps: /shop/web and /shop/cart)"],
    [
      [inGroup],
      [],
      "! Remove the group /shop (apps: /shop/web and /shop/cart)",
      "Ends the tasks of /shop/cart and /shop/web.",
    ],
    [[{ id: "/shop", apps: [] }], [], "* Remove the group /shop"],
    [[inGroup], [{ ...inGroup, apps: inGroup.apps.toReversed() }], "* Update the group /shop"],
    [[web], [{ ...web, instances: 3 }], "* Scale the app /shop/web (instances 2 -> 3)"],
  ] as const)
    it(`include "${expected[0]}"`, () =>
      assert.deepEqual(shown({ apps: after }, { marathon: shop.marathon, apps: before }).slice(1), expected));

  it("show the part of a long value that differs, and no JSON", () => {
    const container = (tag: string) => ({
      type: "DOCKER",
      docker: { image: `registry.example.org/shop/web:${tag}` },
    });
    const before = edited(shop, { "apps.0.container": container("2.4.1") });
    const set = {
      "apps.0.container": container("2.5.0"),
      "apps.0.upgradeStrategy": { maximumOverCapacity: 0 },
    };
    assert.equal(
      shown(set, before)[1],
      "* Update the app /shop/web (container.docker.image …web:2.4.1 -> …web:2.5.0, upgradeStrategy added)",
    );
  });
});

describe("the rows about groups of agents that shift", () => {
  const groups = (...kinds: string[]) => ({ agents: kinds.map(group) });

  it("are one, which says how to avoid that", () => {
    const [, row, effects, ...rest] = shown(groups("web", "db"), groups("db"));
    assert.deepEqual([row, rest], ["! Insert a group of agents (agents[0].attributes: kind:web)", []]);
    assert.match(effects ?? "", /^Ends the tasks of agent-1\. .*position, so agent-1 .* Add it at the end/);
  });

  it("do not hide a version that changes as well", () => {
    const older = groups("b", "a").agents.map((one) => ({ ...one, version: "1.9.0" }));
    assert.match(shown({ agents: older }, groups("a", "b")).join("\n"), /version 1\.11\.0 -> 1\.9\.0/);
  });

  it("tell a removed or moved group from one that is added at the end", () => {
    const actions = (...kinds: string[]) =>
      rowsAfter(groups(...kinds), groups("a", "b")).map(({ action }) => action);
    assert.deepEqual(actions("b"), ["Remove a group of agents"]);
    assert.deepEqual(actions("b", "a"), ["Reorder the groups of agents"]);
    assert.deepEqual(actions("a", "b", "c"), ["Add agent-3-1"]);
    assert.deepEqual(actions("a"), ["Remove agent-2-1"]);
    for (const edited of [["c"], ["c", "b"], ["c", "d", "e"]])
      assert.doesNotMatch(actions(...edited).join(), /groups? of agents/);
  });
});

describe("the summary of rows", () => {
  const db = { containers: { db: { image: "postgres:16", volumes: ["rows:/data"] } } };
  const volumes = [{ containerPath: "data", mode: "RW", persistent: { size: 1 } }];
  const flags = { mesos_role: "shop", mesos_authentication_principal: "shop" };
  const stateful = {
    marathon: { version: "1.7.216", flags },
    apps: [{ ...web, container: { type: "MESOS", volumes } }],
  };
  const inMemory = { masters: { flags: { registry: "in_memory" } } };
  const servers = { zookeeper: { count: 3, image: "apache", version: "3.4" } };
  for (const [before, set, expected] of [
    [db, { containers: {}, agents: [group("db")] }, "2 changes; 1 deletes data, 1 ends tasks"],
    [stateful, { apps: [] }, "1 change; it deletes data and ends tasks"],
    [{ marathon: shop.marathon }, { marathon: undefined }, "1 change; it deletes data"],
    [inMemory, { "masters.flags.offer_timeout": "1mins" }, "1 change; it deletes data"],
    [servers, { "zookeeper.count": 1 }, "1 change; it interrupts the masters and may delete data"],
    [{ masters: { count: 3 } }, { "masters.env": { A: "1" } }, "1 change; it interrupts the masters"],
    [db, { "containers.db.command": ["a"] }, "1 change; it discards a container's files"],
  ] as const)
    it(`is "${expected}" for ${JSON.stringify(set)}`, () => assert.equal(shown(set, before)[0], expected));

  it("has at most 60 characters, and says that nothing is lost only without any harm", () => {
    const all = Object.keys(harms) as Harm[];
    for (const first of all)
      for (const second of all)
        for (const isComplete of [true, false]) {
          const rows = [first, second].flatMap((harm) =>
            Array.from({ length: 99 }, () => ({ harms: [harm] })),
          );
          const summary = harmSummary(rows, isComplete);
          assert.ok(summary.length <= 60 && !summary.endsWith("nothing is lost"), summary);
        }
  });
});

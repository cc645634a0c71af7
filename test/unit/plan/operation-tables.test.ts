// Table tests of Pulumi's operations between two plans, and of nodes moving to other hosts.
import assert from "node:assert/strict";
import { withIdReset } from "../../../core/plan/agent-identity";
import { operationsBetween, renewedHosts, volumeName } from "../../../core/update/changes/operations";
import {
  hostIdOf,
  hostName,
  moveRefusal,
  movesBetween,
  onlyOn,
  readdressedHosts,
  sshHostsOf,
  successionOf,
} from "../../../core/model/host-moves";
import type { ClusterPlan, HostPlan } from "../../../core/model/plan";
import { planOf, withAll, withHost } from "./edits";

type Tweak = (plan: ClusterPlan) => ClusterPlan;
const unchanged: Tweak = (plan) => plan;
const twoHosts = {
  target: {
    kind: "ssh",
    hosts: [
      { address: "192.0.2.1", roles: ["master", "zookeeper"] },
      { address: "192.0.2.2", roles: ["agent"] },
    ],
  },
};

describe("the operations between two plans", () => {
  const agents =
    (change: object): Tweak =>
    (plan) =>
      withAll(plan, "agent", change);
  const workDir =
    (change: object): Tweak =>
    (plan) => ({
      ...plan,
      volumes: plan.volumes.map((one) => (one.role === "agent" ? { ...one, ...change } : one)),
    });
  const machine =
    (name: string): Tweak =>
    (plan) =>
      withHost(plan, 1, { machine: name });
  const both =
    (...tweaks: Tweak[]): Tweak =>
    (plan) =>
      tweaks.reduce((changed, tweak) => tweak(changed), plan);
  const outside = agents({ hostProcesses: true });
  const forgetting: Tweak = (plan) => ({
    ...plan,
    containers: plan.containers.map((one) => (one.role === "agent" ? withIdReset(one, "x") : one)),
  });
  const bridged = both(agents({ network: "bridge" }), (plan) =>
    withAll(plan, "agent", { role: "resolver", network: "host" }),
  );
  const relabelled: Tweak = (plan) => ({ ...plan, labels: { ...plan.labels, more: "1" } });
  const withoutNetwork: Tweak = (plan) => ({ ...plan, network: undefined });
  const empty: Tweak = (plan) => ({
    ...withoutNetwork(plan),
    volumes: [],
    containers: [],
    readiness: { ...plan.readiness, nodes: [] },
  });
  const newMaster: Tweak = (plan) => withAll(plan, "master", { env: { A: "1" } });
  const sharing = agents({ networkOf: "master-1" });

  const containers = "container zookeeper-1, container master-1, container agent-1";
  const volumes = "volume zookeeper-1-data, volume master-1-work, volume agent-1-work";
  const ready = "readiness ready";
  const rows: [string, object, Tweak, Tweak, Record<string, string>][] = [
    ["nothing changes", {}, outside, outside, {}],
    [
      "the cluster is new",
      {},
      empty,
      unchanged,
      { create: `network network, ${volumes}, ${containers}, ${ready}` },
    ],
    [
      "the cluster is removed",
      {},
      unchanged,
      empty,
      { delete: `network network, ${volumes}, ${containers}`, replace: ready },
    ],
    [
      "its labels change",
      {},
      unchanged,
      relabelled,
      { replace: `network network, ${volumes}, ${containers}, ${ready}` },
    ],
    [
      "its subnet changes",
      {},
      unchanged,
      (plan) => ({ ...plan, network: { ...plan.network!, subnet: "10.9.0.0/24" } }),
      { replace: `network network, ${containers}, ${ready}` },
    ],
    [
      "a volume gets a new name",
      {},
      unchanged,
      workDir({ name: "new" }),
      { replace: `volume agent-1-work, container agent-1, ${ready}` },
    ],
    [
      "it gets a new role",
      {},
      unchanged,
      workDir({ role: "user" }),
      { replace: `volume agent-1-work, container agent-1, ${ready}` },
    ],
    [
      "only a container's restart policy changes",
      {},
      agents({ restart: "no" }),
      agents({ restart: "always" }),
      { update: "container agent-1" },
    ],
    [
      "more than that changes",
      {},
      agents({ restart: "no" }),
      agents({ restart: "always", env: { A: "1" } }),
      { replace: `container agent-1, ${ready}` },
    ],
    [
      "only the expected state changes",
      {},
      unchanged,
      (plan) => ({ ...plan, readiness: { ...plan.readiness, nodes: plan.readiness.nodes.slice(1) } }),
      { update: ready },
    ],
    [
      "the owner of a shared network is replaced",
      {},
      sharing,
      both(sharing, newMaster),
      { replace: `container master-1, container agent-1, ${ready}` },
    ],
    ["that owner stays", {}, sharing, sharing, {}],
    [
      "a container begins to share a network",
      {},
      unchanged,
      sharing,
      { replace: `container agent-1, ${ready}` },
    ],
    [
      "an agent's tasks begin to run outside it",
      {},
      unchanged,
      outside,
      { create: "tasks agent-1-tasks", replace: `container agent-1, ${ready}` },
    ],
    [
      "such an agent gets a new work_dir",
      {},
      outside,
      both(outside, workDir({ name: "new" })),
      { replace: `volume agent-1-work, container agent-1, tasks agent-1-tasks, ${ready}` },
    ],
    [
      "it forgets its id",
      {},
      outside,
      both(outside, forgetting),
      { replace: `container agent-1, tasks agent-1-tasks, ${ready}` },
    ],
    [
      "its tasks need another clean-up",
      {},
      outside,
      agents({ hostProcesses: true, securityOptions: [] }),
      { replace: `container agent-1, ${ready}`, update: "tasks agent-1-tasks" },
    ],
    ["a machine stays", twoHosts, both(bridged, machine("a")), both(bridged, machine("a")), {}],
    [
      "an agent's machine is replaced",
      twoHosts,
      both(outside, machine("a")),
      both(outside, machine("b")),
      {
        replace: `volume agent-1-work@2, container agent-1@2, tasks agent-1-tasks@2, ${ready}`,
      },
    ],
    [
      "the machine of a host's network is replaced",
      twoHosts,
      both(bridged, machine("a"), agents({ mounts: [] })),
      both(bridged, machine("b")),
      {
        replace: `network resolver@2, volume agent-1-work@2, container agent-1@2, ${ready}`,
      },
    ],
    [
      "the labels of such a network change",
      twoHosts,
      both(bridged, (plan) => onlyOn(plan, ({ ip }) => ip.endsWith("2"))),
      both(bridged, relabelled, (plan) => onlyOn(plan, ({ ip }) => ip.endsWith("2"))),
      { replace: `network resolver@2, volume agent-1-work@2, container agent-1@2, ${ready}` },
    ],
  ];
  for (const [what, settings, before, after, expected] of rows)
    it(`if ${what}`, () => {
      const plan = planOf(settings);
      const found: Record<string, string> = {};
      for (const { kind, key, operation } of operationsBetween(before(plan), after(plan)))
        found[operation] = [found[operation] ?? [], `${kind} ${key.replace("192.0.2.", "")}`]
          .flat()
          .join(", ");
      assert.deepEqual(found, expected);
    });

  it("replace a container if one of its two volumes is replaced", () => {
    const plan = planOf({ containers: { db: { image: "x", volumes: ["rows:/a", "logs:/b"] } } });
    const volumes = plan.volumes.map((one) => (one.key === "volume-logs" ? { ...one, name: "new" } : one));
    assert.deepEqual(
      operationsBetween(plan, { ...plan, volumes }).map(({ key }) => key),
      ["volume-logs", "db", "ready"],
    );
  });

  it("include those on apps", () => {
    const marathon = (...ids: string[]) =>
      planOf({ marathon: { version: "1.8.222" }, apps: ids.map((id) => ({ id, cmd: "true" })) });
    const apps = operationsBetween(marathon("/a", "/b"), marathon("/b", "/c")).filter(
      ({ kind }) => kind === "app",
    );
    assert.match(
      apps.map(({ key, operation }) => `${operation} ${key}`).join(),
      /^create app\S*c\S*-applied,delete app\S*a\S*-applied$/,
    );
  });

  it("take no host for replaced if the stack had not created it", () => {
    const plan = planOf(twoHosts);
    assert.deepEqual([...renewedHosts(plan, machine("a")(plan))], []);
  });

  it("refuse a plan that mounts a volume which it lacks", () => {
    assert.throws(() => volumeName(planOf({}), "rows"), /mounts volume rows but has none/);
  });
});

describe("nodes that move", () => {
  const host = (n: string, more: object = {}) =>
    ({ kind: "ssh", key: `h${n}`, ip: `192.0.2.${n}`, login: { address: `box${n}` }, ...more }) as HostPlan;

  /** @param places the host of each master and each server, as one digit a node */
  function plan(
    masters: string,
    servers = "",
    hosts = "123456789".split("").map((n) => host(n)),
  ): ClusterPlan {
    const of = (role: string, places: string) =>
      places.split("").map((n, i) => ({ key: `${role}-${i + 1}`, role, host: `h${n}` }));
    const nodes = [...of("zookeeper", servers), ...of("master", masters)];
    const parts = { setups: nodes, volumes: nodes, containers: nodes };
    return { cluster: "c", hosts, ...parts, readiness: { hosts, nodes } } as unknown as ClusterPlan;
  }

  const refused = (why: string, remedy: string) => ({ kind: "refused", why, remedy });
  const again = "remove the cluster, and create it again";
  const oneAtATime =
    "replace one host at a time; if a single host has a majority, first lower the count to 1";
  for (const [what, before, after, lost, expected] of [
    ["none moves", "123", "12345", [], { kind: "none" }],
    ["one of three moves", "123", "124", [], { kind: "rolling", leaving: ["master-3"], of: 3 }],
    ["one has lost its data", "123", "123", [2], { kind: "rolling", leaving: ["master-2"], of: 3 }],
    ["all move", "123", "456", [], { kind: "anew", isLost: false }],
    ["the only one that is left moves", "123", "4", [], { kind: "anew", isLost: false }],
    ["all have lost their data", "123", "123", [1, 2, 3], { kind: "anew", isLost: true }],
    [
      "two have",
      "123",
      "123",
      [1, 2],
      refused("only master-3 of 3 masters still has its data, and the quorum is 2", again),
    ],
    [
      "three of five have",
      "12345",
      "12345",
      [1, 2, 3],
      refused("only master-4 and master-5 of 5 masters still have their data, and the quorum is 3", again),
    ],
    [
      "their number changes too",
      "123",
      "12456",
      [],
      refused(
        "masters.count cannot change while master-3 must be replaced",
        "keep masters.count at 3 for this update, and change it in the next",
      ),
    ],
    [
      "two of three move",
      "123",
      "145",
      [],
      refused("master-2 and master-3 would be replaced at once, but 2 of 3 masters must stay", oneAtATime),
    ],
    [
      "two move, and the third is lost",
      "123",
      "145",
      [1],
      refused(
        "master-1, master-2 and master-3 would be replaced at once, but 2 of 3 masters must stay",
        oneAtATime,
      ),
    ],
  ] as const)
    it(`are ${expected.kind} if ${what}`, () => {
      const keys = lost.map((n) => `master-${n}`);
      assert.deepEqual(successionOf("master", plan(before, "123"), plan(after, "456"), keys), expected);
    });

  const readdressed = [host("1", { id: "192.0.2.1", ip: "192.0.2.7" }), host("2"), host("3")];
  const keep = (key: string, count: number) =>
    `keep ${key}.count at ${count} for this update, and change it in the next`;
  for (const [what, before, after, lines] of [
    ["one of each moves", plan("123", "123"), plan("124", "124"), undefined],
    [
      "two of each move",
      plan("123", "123"),
      plan("145", "145"),
      [
        "  zookeeper-2 and zookeeper-3 would be replaced at once, but 2 of 3 ZooKeeper servers must stay",
        "  master-2 and master-3 would be replaced at once, but 2 of 3 masters must stay",
        oneAtATime,
      ],
    ],
    [
      "a server moves while others join",
      plan("1", "123"),
      plan("1", "12456"),
      ["  zookeeper.count cannot change while zookeeper-3 must be replaced", keep("zookeeper", 3)],
    ],
    ["a host gets a new address", plan("1", "1"), plan("1", "1", readdressed), undefined],
    ["masters join while another host does", plan("2", "1"), plan("223", "1", readdressed), undefined],
    [
      "masters join while theirs does",
      plan("1", "2"),
      plan("123", "2", readdressed),
      ["  masters.count cannot change together with the address of master-1", keep("masters", 1)],
    ],
    [
      "servers leave while theirs does",
      plan("2", "123"),
      plan("2", "1", readdressed),
      ["  zookeeper.count cannot change together with the address of zookeeper-1", keep("zookeeper", 3)],
    ],
  ] as const)
    it(`${lines ? "stop" : "do not stop"} an update if ${what}`, () => {
      assert.equal(moveRefusal(before, after, []), lines && ["nothing changed in c:", ...lines].join("\n"));
    });

  it("are those whose machine changes, whatever its key or address", () => {
    assert.deepEqual(movesBetween(plan("123"), plan("14")), [
      { key: "master-2", role: "master", from: host("2"), to: host("4") },
    ]);
    assert.deepEqual(movesBetween(plan("1"), plan("1", "", readdressed)), []);
    assert.deepEqual(movesBetween(plan("1"), plan("5", "", [host("1", { key: "h5" })])), []);
    assert.deepEqual(movesBetween(plan("1"), plan("2", "", [])), []);
  });

  it("know a host's new address from any earlier plan", () => {
    const after = plan("1", "", readdressed);
    assert.deepEqual(readdressedHosts([undefined, after, plan("1")], after), readdressed.slice(0, 1));
    const local = planOf({});
    assert.deepEqual(
      [sshHostsOf(local), sshHostsOf(undefined), hostIdOf(local, { host: "local" })],
      [[], [], undefined],
    );
  });

  for (const [one, name] of [
    [{ kind: "local" } as HostPlan, "this machine"],
    [host("12"), "box12"],
    [host("1", { key: "mesh1" }), "mesh1"],
    [host("1", { key: "h1a" }), "h1a"],
    [host("2", { machine: "m" }), "h2"],
    [host("3", { until: "" }), "h3"],
  ] as const)
    it(`call a host ${name}`, () => assert.equal(hostName(one), name));

  it("leave the part of a cluster that is on the other hosts", () => {
    const whole = plan("123");
    assert.deepEqual(
      onlyOn(whole, ({ key }) => key === "h1" || key === "h2"),
      plan("12", "", [host("1"), host("2")]),
    );
    assert.equal(
      onlyOn(whole, () => true),
      whole,
    );
    const local = planOf({});
    assert.equal(
      onlyOn(local, () => false),
      local,
    );
  });
});

import assert from "node:assert/strict";
import { mock } from "node:test";
import type { Stack } from "@pulumi/pulumi/automation";
import { withEnv } from "../../helpers/with-env";
import { requireRestorable, restoreRefusal } from "../../../core/inventory/damaged-state";
import * as deployed from "../../../core/inventory/deployed";
import type { StackOfCluster } from "../../../core/inventory/find-stack";
import { recordedHosts, recordHosts } from "../../../core/records/host-record";
import { wasCollected } from "../../../core/lifetime/planned-expiry";
import { recordProgramPlan } from "../../../core/records/program-record";
import { planDigest, reconcile, untrackedApps } from "../../../core/inventory/reconcile";
import { noteVariable } from "../../../core/engine/orphans";
import { generatedType } from "../../../core/plan/generated";
import { idVariable, ownershipIn } from "../../../core/model/identity";
import { LABEL } from "../../../core/model/labels";
import type { ClusterPlan } from "../../../core/model/plan";
import { hostsWithResources, type StackState, type StateResource } from "../../../core/pulumi/state";
import { abandonedApps } from "../../../core/change/abandoned-apps";
import type { ClusterChange } from "../../../core/model/cluster-change";
import { stateOf, storedStacks } from "../../fixtures/stored/stacks";
import { useFakeMachine } from "../fake/machine";
import { replace } from "../../helpers/replace";
import * as c from "./fixtures";
import { digestEnvironment } from "../../../core/model/short-diff";
import * as programState from "../../../core/pulumi/program-state";

const ours = c.planOf();
const theirs = c.planOf({ id: c.theirId });
const remote = c.planOf({}, c.onHostsSpec());
const { resources } = c.stateOf(ours);
const command = (name: string, outputs: Record<string, unknown>, parent = ""): StateResource =>
  c.resource(`${parent}command:local:Command`, name, { outputs });

describe("how a stack knows its cluster", () => {
  afterEach(() => mock.reset());
  function identityIn(state: StateResource[], plan?: ClusterPlan): ReturnType<typeof deployed.readIdentity> {
    replace(programState, "ownState", () => state);
    return deployed.readIdentity("c", plan);
  }
  const withoutId = (ownership: object): StateResource[] => [
    ...c.stateOf(c.planOf({ id: undefined, creator: undefined, ...ownership })).resources,
  ];
  const containerIds = ours.containers.map(({ name }) => `undefined-${name}`);
  const note = command("c/orphans", { environment: { [noteVariable]: "note" } });
  const machine = c.resource("gcp:compute/instance:Instance", "c-hosts/h1", {
    outputs: { labels: { "mesos-matrix-id": c.ourId } },
  });
  const cases: [what: string, StateResource[], id: string | undefined, ownIds: object][] = [
    ["its objects", [...resources], c.ourId, { identities: [c.ourId] }],
    [
      "a command that ran before them",
      [command("c/orphans", { environment: { [idVariable]: c.ourId } })],
      c.ourId,
      { identities: [c.ourId] },
    ],
    ["its machines", [machine], c.ourId, { identities: [c.ourId] }],
    ["a cell's run", withoutId({ cell: "x=1" }), undefined, { identities: ["0a1b2c3d"] }],
    [
      "the run of a cluster with an owner",
      withoutId({ owner: "1.1@x" }),
      undefined,
      { identities: ["0a1b2c3d"] },
    ],
    [
      "Docker's ids, if its run may be a copy",
      [...withoutId({}), note],
      undefined,
      { identities: ["0a1b2c3d"], dockerIds: [...containerIds, "note"] },
    ],
    [
      "Docker's ids, if one of its runs is not unique",
      [...withoutId({ cell: "x=1", run: "stack-dev" }), ...withoutId({}).slice(0, 1)],
      undefined,
      { identities: ["stack-dev", "0a1b2c3d"], dockerIds: containerIds },
    ],
    [
      "no id, if an old update only reached its hosts",
      [c.resource("mesos:cluster:SshHost", "c/h1")],
      undefined,
      { identities: [] },
    ],
  ];
  for (const [what, state, id, ownIds] of cases)
    it(`is by ${what}`, async () => {
      const stored = await identityIn(state);
      assert.deepEqual(
        [stored.identity !== undefined, stored.identity?.id, stored.ownIds],
        [true, id, ownIds],
      );
    });

  it("is by its plan's labels, and never by another cluster's resources", async () => {
    const others = [
      ...c.stateOf(c.planOf({ id: c.theirId }, { ...c.onHostsSpec(), name: "b" })).resources,
      command("b/orphans", { environment: { [idVariable]: c.theirId } }),
      command("c/ready", {}),
    ];
    assert.deepEqual(await identityIn(others), { identity: undefined, ownIds: { identities: [] } });
    assert.deepEqual(await identityIn(others, ours), {
      identity: { id: c.ourId, creator: "jane@laptop" },
      ownIds: { identities: [c.ourId] },
    });
  });
});

describe("comparing a state with its plan", () => {
  const changed = (name: string, inputs: object): StackState => ({
    resources: resources.map((one) =>
      one.urn.endsWith(`/${name}`) ? { ...one, inputs: { ...one.inputs, ...inputs } } : one,
    ),
  });
  const volume = ours.volumes[0]!.key;
  const envs = Object.entries(ours.containers.at(-1)!.env).map((pair) => pair.join("="));
  const delivered = command("c/image", { stdout: "sha256:remote" });
  const cases: [what: string, StackState, unknown: string[]][] = [
    ["another image", changed("agent-1", { image: "x" }), ["container agent-1"]],
    ["another command", changed("agent-1", { command: ["x"] }), ["container agent-1"]],
    ["another variable", changed("agent-1", { envs: [...envs, "A=1"] }), ["container agent-1"]],
    ["another volume", changed(volume, { name: "x" }), [`volume ${volume}`]],
    [
      "unplanned objects",
      {
        resources: [
          ...resources,
          c.resource("docker:index/volume:Volume", "c/v"),
          c.resource("docker:index/container:Container", "c/z"),
        ],
      },
      ["container z", "volume v"],
    ],
    ["variables in another order", changed("agent-1", { envs: envs.toReversed() }), []],
    ["encrypted variables", changed("agent-1", { envs: { ciphertext: "x" } }), []],
    [
      "the id that an image has on its host",
      { resources: [...changed("agent-1", { image: "sha256:remote" }).resources!, delivered] },
      [],
    ],
  ];
  for (const [what, state, unknown] of cases)
    it(`${unknown.length === 0 ? "accepts" : "doubts"} ${what}`, () => {
      const doubts =
        unknown.length === 0
          ? []
          : [
              `the last update or removal did not finish: the state differs from its plan in ${unknown.join(", ")}`,
            ];
      const found = reconcile(state, undefined);
      assert.deepEqual([found.applied, found.unknown, found.doubts], [found.plan, unknown, doubts]);
    });

  it("leaves out of the applied plan what the state has lost", () => {
    const left = resources.filter(({ urn }) => !urn.endsWith("/agent-1") && !urn.endsWith(`/${volume}`));
    const { plan, applied, unknown, doubts } = reconcile({ resources: left }, undefined);
    assert.deepEqual(
      [applied?.containers, applied?.volumes, unknown],
      [plan!.containers.slice(0, -1), plan!.volumes.slice(1), []],
    );
    assert.match(doubts.join(), new RegExp(`in container agent-1, volume ${volume}$`));
  });

  it("knows nothing of a state without a plan, and reports pending operations", () => {
    const pending = { resources: resources.slice(-3, -1), pending_operations: [{}, {}] };
    const { applied, unknown, doubts, interrupted } = reconcile(pending, undefined);
    assert.deepEqual(
      [applied, unknown, interrupted],
      [undefined, ["container agent-1", "container master-1"], true],
    );
    assert.match(
      doubts.join("\n"),
      /^the stack keeps no plan.*\nan update was interrupted in the middle of 2 operations$/,
    );
    assert.equal(reconcile({ pending_operations: [{}] }, undefined).doubts.length, 2);
    assert.match(
      reconcile({ resources, pending_operations: [{}] }, undefined).doubts.join("\n"),
      /^an update was interrupted.*$/,
    );
  });

  it("lists the apps that no command of this cluster has recorded", () => {
    const plan = {
      ...ours,
      apps: ["app-a", "app-b", "app-c"].map((key) => ({ key })),
    } as unknown as ClusterPlan;
    const recorded = ["c/app-a-applied", "b/app-b-applied", "app-c-applied"].map((name) => command(name, {}));
    assert.deepEqual(untrackedApps(plan, recorded), { untrackedApps: [{ key: "app-b" }] });
    assert.deepEqual([untrackedApps(ours, recorded), untrackedApps(undefined, recorded)], [{}, {}]);
  });

  it("removes a renamed app of an earlier release first, until the command for all apps has a record", () => {
    const released = stateOf(storedStacks.find(({ release }) => release === "24683eb")!)
      .deployment as StackState;
    const abandoned = (...more: StateResource[]): string[] => {
      const before = reconcile({ resources: [...released.resources!, ...more] }, undefined);
      const after = { plan: { apps: [{ id: "/renamed", kind: "app" }] } };
      return abandonedApps({ before, after } as unknown as ClusterChange).map(({ id }) => id);
    };
    assert.deepEqual(abandoned(), ["/sleeper"]);
    assert.deepEqual(abandoned(command("change-kept/all-apps", { stdout: '{"sent":[]}' })), []);
  });

  it("keeps a failed attempt while the state has no plan, and prefers the state's own doubts", () => {
    const attempt = { plan: theirs, applied: false, base: "an earlier plan" };
    const first = reconcile(c.emptyStack, attempt);
    assert.deepEqual([first.attempted, first.doubts], [theirs, []]);
    const { doubts } = reconcile({ resources, pending_operations: [{}] }, { ...attempt, base: undefined });
    assert.match(doubts.join(), /^an update was interrupted/);
    assert.equal(planDigest(undefined), planDigest(c.emptyStack));
  });

  it("lists the hosts on which this cluster has resources", () => {
    const other = c.stateOf(c.planOf({}, { ...c.onHostsSpec([3]), name: "b" })).resources;
    const { hosts, containerHosts } = hostsWithResources("c", [...c.stateOf(remote).resources, ...other]);
    assert.deepEqual(hosts?.toSorted(), ["192.0.2.1", "192.0.2.2"]);
    const expected = remote.containers.map(({ name, host }) => [
      `${c.ourId}-${name}`,
      host.replace("h", "192.0.2."),
    ]);
    assert.deepEqual(containerHosts, Object.fromEntries(expected));
    assert.deepEqual(hostsWithResources("c", resources), {});
  });
});

describe("the ownership of a deployed cluster", () => {
  const machines = useFakeMachine();
  const other = c.planOf({ run: "r", cell: "x=1", owner: "1.1@x", expires: c.past }, c.onHostsSpec());
  const ownership = async (): Promise<unknown> => (await deployed.readDeployed("c"))!.ownership;
  beforeEach(() => machines.addStack("c", c.stateOf(remote)));

  it("is that of its objects, without any extension", async () => {
    machines.engines.h1 = c.objectsOf(other, "h1");
    const labels = { ...other.labels, [LABEL.lease]: "extended", [LABEL.expires]: c.future };
    machines.add("lease", { kind: "volume", labels }, "h1");
    assert.deepEqual(await ownership(), ownershipIn(other));
  });

  it("is none once its objects are gone", async () => {
    machines.record(c.recordOf(remote));
    assert.equal(await ownership(), undefined);
  });

  it("is the recorded one while a host is silent, or else the planned one", async () => {
    machines.silent = ["h1"];
    assert.deepEqual(await ownership(), ownershipIn(remote));
    machines.record(c.recordOf(other));
    assert.deepEqual(await ownership(), ownershipIn(other));
  });
});

describe("what the CLI reads of a deployed cluster", () => {
  const machines = useFakeMachine();

  it("is nothing for a free name, and a refusal for a namesake's, a program's or an unreadable one", async () => {
    assert.equal(await deployed.readDeployed("c"), undefined);
    machines.engines.local = c.objectsOf(theirs);
    await assert.rejects(deployed.readDeployed("c"), /belongs to another stack/);
    recordProgramPlan(theirs);
    await assert.rejects(deployed.readDeployed("c"), /belongs to another stack/);
    machines.record(c.recordOf(ours, { backend: c.team }));
    machines.unreadable = [c.team];
    await assert.rejects(deployed.readDeployed("c"), /access denied/);
    await assert.rejects(deployed.unchangedStack("c", { backend: c.team } as never), /access denied/);
  });

  it("is nothing in a new backend, and never the cluster of a program's stack", async () => {
    machines.enterProject("infra");
    machines.addStack("dev", c.stateOf(remote), undefined, "infra");
    machines.unreadable = ["ls"];
    assert.equal(await deployed.readDeployed("c"), undefined);
    using _ = withEnv({ PULUMI_BACKEND_URL: `file://${machines.path}/new/state` });
    assert.equal(await deployed.readDeployed("c"), undefined);
    assert.ok(await deployed.unchangedStack("c", undefined));
  });

  it("is what a project's stack has, with doubts if it has no plan", async () => {
    const stack = (deployment?: StackState): Stack =>
      ({ exportStack: () => Promise.resolve({ deployment }) }) as unknown as Stack;
    const newer = c.stateOf({ ...ours, schema: 2 } as unknown as ClusterPlan).resources;
    assert.deepEqual(
      [await deployed.readDeployed("c", stack()), await deployed.storedPlans(stack())],
      [undefined, []],
    );
    const plans = await deployed.storedPlans(
      stack({ resources: [...newer, ...c.stateOf(remote).resources] }),
    );
    assert.deepEqual([plans.map(({ hosts }) => hosts.length), recordedHosts("c").length], [[2], 2]);
    const failed = await deployed.readDeployed("c", stack(c.stateOf(ours, { withPlan: false })));
    assert.deepEqual([failed?.plan, failed?.doubts.length, failed?.identity?.id], [undefined, 1, c.ourId]);
    assert.equal(recordedHosts("c").length, 0);
    const read = await deployed.readDeployed("c", stack(c.stateOf(remote)));
    assert.deepEqual([read?.ownership, recordedHosts("c").length], [ownershipIn(remote), 2]);
  });

  it("is the apps that the stack has never deployed", async () => {
    const apps = [{ key: "app-a" }, { key: "app-b" }] as unknown as ClusterPlan["apps"];
    machines.addStack("c", {
      resources: [...c.stateOf({ ...ours, apps }).resources, command("c/app-a-applied", {})],
    });
    assert.deepEqual((await deployed.visibleDeployment("c")).undeployed, [{ key: "app-b" }]);
    assert.equal(deployed.localPlan("c")?.apps.length, 2);
  });

  it("is its plan and its stack, unless that stack is missing", async () => {
    machines.engines.local = c.objectsOf(ours);
    machines.record(c.recordOf(ours));
    await assert.rejects(deployed.readDeployed("c"), /c may still run/);
    machines.addStack("c", { resources });
    const read = await deployed.readWithStack("c");
    assert.deepEqual([read?.deployed.ownership, read?.stack.state], [ownershipIn(ours), { resources }]);
    assert.ok(await deployed.unchangedStack("c", read?.deployed));
    machines.addStack("c", c.stateOf(c.planOf({ expires: c.future })));
    assert.equal(await deployed.unchangedStack("c", read?.deployed), undefined);
  });

  it("is the recorded plan for a fault only if it is a test's cluster, when the stack is unreadable", async () => {
    machines.unreadable = [c.team];
    for (const plan of [ours, c.planOf({ owner: "1.1@x" })]) {
      machines.engines.local = c.objectsOf(plan);
      machines.record(c.recordOf(plan, { backend: c.team }));
      assert.equal((await deployed.visiblePlan("c")).cluster, "c");
      if (plan === ours) await assert.rejects(deployed.deployedPlan("c"), /access denied/);
      else assert.equal((await deployed.deployedPlan("c", { toUpgrade: true })).cluster, "c");
    }
    machines.record(c.recordOf(ours, { backend: c.cloud }));
    await assert.rejects(deployed.deployedPlan("c"), /this login does not see its stack/);
    machines.record(c.recordOf(ours));
    await deployed.deployedPlan("c");
  });

  it("is no plan to upgrade for a program's cluster, and none at all for a pool or a failed start", async () => {
    machines.engines.local = c.objectsOf(ours);
    recordProgramPlan(ours);
    await deployed.deployedPlan("c");
    await assert.rejects(deployed.deployedPlan("c", { toUpgrade: true }), /belongs to a Pulumi program/);
    machines.addStack("c", c.stateOf(ours, { withPlan: false }));
    await assert.rejects(deployed.visiblePlan("c"), /c never became ready/);
    machines.record(c.poolRecord(undefined));
    await assert.rejects(deployed.visiblePlan("c"), /c is a set of machines/);
  });

  it("is the part on the hosts that answer, or that the stack still has", async () => {
    const keys = (plan: ClusterPlan | undefined): string[] | undefined => plan?.hosts.map(({ key }) => key);
    machines.addStack("c", c.stateOf(remote));
    machines.silent = ["h1"];
    assert.deepEqual(keys(deployed.reachablePart(await deployed.visibleDeployment("c"))), ["h2"]);
    machines.silent = ["h1", "h2"];
    const dead = await deployed.visibleDeployment("c");
    assert.throws(() => deployed.reachablePart(dead), /h1 does not answer\nh2 does not answer/);
    assert.deepEqual(keys(deployed.remainingPlan({ plan: remote, hosts: ["192.0.2.2"] })), ["h2"]);
    assert.deepEqual(keys(deployed.remainingPlan({ plan: remote })), ["h1", "h2"]);
  });

  it("says that the last update failed only if the record does", () => {
    assert.equal(deployed.lastUpdateFailed("c"), false);
    for (const applied of [true, undefined, false]) {
      machines.record(c.recordOf(ours, { applied }));
      assert.equal(deployed.lastUpdateFailed("c"), applied === false);
    }
  });
});

describe("what a program reads of its own stack", () => {
  const machines = useFakeMachine();
  const other = c.planOf({ id: c.theirId }, { name: "b" });
  const inStack = (...all: StateResource[]): unknown =>
    replace(programState, "ownState", () => Promise.resolve([...c.stateOf(other).resources, ...all]));

  it("is its cluster's plan, without the containers that the state has lost", async () => {
    inStack();
    assert.equal(await deployed.readDeployed("c", "program"), undefined);
    inStack(...c.stateOf(remote).resources.filter(({ urn }) => !urn.includes("/agent-1@")));
    const { plan, applied, ownership, ...rest } = (await deployed.readDeployed("c", "program"))!;
    assert.deepEqual(
      [plan?.containers.length, applied?.containers.length, ownership],
      [3, 2, ownershipIn(remote)],
    );
    assert.deepEqual(
      [rest.doubts, rest.unknown, rest.interrupted, recordedHosts("c").length],
      [[], [], false, 2],
    );
    inStack(...c.stateOf({ ...ours, schema: 2 } as unknown as ClusterPlan).resources);
    assert.equal((await deployed.readDeployed("c", "program"))?.plan, undefined);
  });

  it("is how far its updates got", async () => {
    const notes = ["b", "c"].map((name) =>
      command(`${name}/orphans`, { environment: { [noteVariable]: name } }),
    );
    const applied = command(
      "c/applied-plan",
      { stdin: JSON.stringify({ plan: ours, update: 3 }) },
      "mesos:cluster:StoredPlan$",
    );
    inStack(command("b/update", { stdin: "9" }), command("c/update", { stdin: "4" }), applied, ...notes);
    const { begun, finished, note, dockerIds } = await deployed.readUpdates("c");
    assert.deepEqual(
      [begun, finished, note, dockerIds.size],
      [4, 3, "c", other.containers.length + other.volumes.length],
    );
    assert.ok(dockerIds.has(`${c.theirId}-b-agent-1`));
    const none = await deployed.readUpdates("new");
    assert.deepEqual([none.begun, none.finished, none.note], [0, 0, undefined]);
  });

  it("is only its own cluster's apps and generated secrets", async () => {
    const app = (cluster: string, parent = "mesos:cluster:MarathonApp$"): StateResource =>
      command(
        `${cluster}/app-web-applied`,
        { stdin: JSON.stringify({ app: { key: `${cluster} ${parent.length}` } }) },
        parent,
      );
    const generated = (cluster: string): StateResource =>
      c.resource(generatedType, `${cluster}/generated`, {
        outputs: { values: JSON.stringify({ of: cluster }) },
      });
    inStack(app("b"), app("c", ""), app("c"), generated("b"), command("c/x", {}), generated("c"));
    assert.deepEqual(await deployed.readApps("c"), [{ key: "c 26" }]);
    assert.deepEqual(
      [await deployed.readGenerated("c"), await deployed.readGenerated("new")],
      [{ of: "c" }, {}],
    );
    assert.deepEqual([await deployed.isInState(app("c").urn), await deployed.isInState("x")], [true, false]);
  });

  it("is a plan only from the command that stores it, once that has run", async () => {
    const parent = "mesos:cluster:StoredPlan$";
    inStack(
      command("c/users-own", { stdin: JSON.stringify({ plan: ours }) }),
      command("c/applied-plan", {}, parent),
      c.resource(`${parent}command:local:Command`, "c/pending"),
    );
    assert.equal(await deployed.readDeployed("c", "program"), undefined);
    const urn = "urn:pulumi:dev::p::mesos:cluster:MesosCluster::c";
    inStack(
      c.resource("mesos:cluster:StoredPlan", "c/plan", { outputs: { plan: ours } }),
      command("c/applied-plan", { environment: digestEnvironment("") }, parent),
    );
    assert.deepEqual(await deployed.readStoredFor(urn, "c"), {
      applied: { plan: ours },
      inherited: ours,
      hasDigest: true,
    });
  });

  it("is each component with a readable plan, by its whole name", async () => {
    const component = (name: string, plan?: object): StateResource => ({
      type: "mesos:cluster:MesosCluster",
      urn: `urn:pulumi:dev::p::mesos:cluster:MesosCluster::${name}`,
      outputs: { plan },
    });
    inStack(component("b"), component("a::z", ours), component("refused"), component("newer", { schema: 2 }));
    const found = await Promise.all(["b", "a::z", "a", "refused", "newer"].map(deployed.readPlanOf));
    assert.deepEqual(
      found.map((plan) => plan?.cluster),
      ["b", "c", undefined, undefined, undefined],
    );
    assert.equal((await deployed.readStoredFor(component("b").urn, "b")).inherited, undefined);
    assert.equal(
      (await deployed.readStoredFor(component("a").urn.replace(/a$/, "a::z"), "a::z")).inherited,
      ours,
    );
  });

  it("is taken for collected if this engine has none of its own objects", async () => {
    const expired = c.planOf({ expires: c.past });
    const spec = { ...c.specOf(), ttl: 60 };
    inStack(...c.stateOf(expired).resources);
    const lease = {
      kind: "volume",
      id: "l",
      name: "l",
      labels: { ...expired.labels, [LABEL.lease]: "kept" },
    } as const;
    machines.engines.local = [lease, ...c.objectsOf(c.planOf({ id: c.theirId, expires: c.past }))];
    assert.ok(await wasCollected(spec));
    assert.ok(!(await wasCollected({ ...spec, target: c.onHostsSpec().target! })));
    machines.engines.local = c.objectsOf(expired);
    assert.ok(!(await wasCollected(spec)));
  });
});

describe("the copy of a damaged state", () => {
  const machines = useFakeMachine();
  const copyOf = (
    state: StackState,
    file: string | undefined,
    record = c.recordOf(remote),
  ): StackOfCluster => {
    const stored = {
      ...reconcile(state, undefined),
      identity: undefined,
      ownIds: { identities: [c.ourId] },
      backend: c.team,
    };
    return { kind: "read", cluster: "c", state, copy: { file }, record, stored };
  };

  it("replaces it only if it has everything that the engines have", async () => {
    recordHosts(remote);
    machines.engines = { h1: c.objectsOf(remote, "h1"), h2: c.objectsOf(remote, "h2") };
    const whole = copyOf(c.stateOf(remote), "/c.json.bak");
    await requireRestorable(whole);
    await requireRestorable({ ...whole, record: undefined });
    await requireRestorable({ ...copyOf({}, undefined), copy: undefined });
    await assert.rejects(
      requireRestorable(copyOf({}, undefined)),
      /nothing changed: the state of c is damaged, and has no intact copy\nto remove .*--without-state$/,
    );
    assert.match(
      (await restoreRefusal(copyOf({}, "/c.json.gz")))!,
      /copy lacks c-agent-1.*\nto restore.*\n {2}gunzip < \/c.json.gz .* stack import/,
    );
    assert.match(
      (await restoreRefusal(copyOf(c.stateOf(remote, { withPlan: false }), "/c")))!,
      /has no plan[^]* cat \/c /,
    );
    machines.engines.local = c.objectsOf(theirs);
    assert.match((await restoreRefusal(whole))!, /copy lacks/);
  });

  it("does not replace it while something cannot be seen", async () => {
    const whole = copyOf(c.stateOf(remote), "/c.json.bak");
    assert.equal(await restoreRefusal(copyOf({}, "/c")), undefined);
    assert.match(
      (await restoreRefusal({ ...copyOf({}, "/c"), record: undefined }))!,
      /compared with its hosts, which/,
    );
    assert.match(
      (await restoreRefusal({ ...whole, record: c.poolRecord(undefined) }))!,
      /with its machines on Google/,
    );
    recordHosts(remote);
    machines.silent = ["h2"];
    assert.match((await restoreRefusal(whole))!, /cannot be compared with h2\n/);
    assert.equal(await restoreRefusal(whole, ["h2"]), undefined);
  });
});

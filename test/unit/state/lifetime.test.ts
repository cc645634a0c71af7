import assert from "node:assert/strict";
import { listClusters } from "../../../automation/cli/cluster/list-clusters";
import { readRecord } from "../../../core/records/cluster-record";
import { confirmGarbage } from "../../../core/lifetime/confirm-garbage";
import { type ConfirmedFacts, judgeConfirmed, withoutHolders } from "../../../core/lifetime/garbage";
import { holdCluster } from "../../../core/records/holds/hold";
import { recordMadeHost } from "../../../core/records/host-record";
import { inventory, type KnownCluster, knownOf } from "../../../core/inventory/known-clusters";
import { labelledClusters } from "../../../core/inventory/labelled-clusters";
import { extendCluster, keepCluster } from "../../../core/lifetime/lease";
import { newOwnership } from "../../../core/lifetime/ownership";
import { updatedOwnership } from "../../../core/lifetime/planned-expiry";
import { recordProgramPlace, recordProgramPlan } from "../../../core/records/program-record";
import {
  allWarm,
  changeWarm,
  deleteWarm,
  type WarmRecord,
  warmStatus,
  writeWarm,
} from "../../../core/records/warm-record";
import { sshHostsOf } from "../../../core/model/host-moves";
import { ownershipIn } from "../../../core/model/identity";
import type { Lifetime } from "../../../core/model/inputs";
import type { ClusterPlan } from "../../../core/model/plan";
import { localBackend } from "../../../core/pulumi/backend-choice";
import { ownProcess } from "../../../core/system/process-name";
import type { FakeObject } from "../fake/docker";
import { localEngine, useFakeMachine } from "../fake/machine";
import * as c from "./fixtures";
import { findCluster, usable } from "../../../core/inventory/find-cluster";
import { LABEL } from "../../../core/model/labels";
import type { ClusterRecord, WarmState } from "../../../core/records/record-kinds";

const soon = "2998-01-01T00:00:00.000Z";
const expired = c.planOf({ expires: c.past });
const remote = c.planOf({ expires: c.past }, c.onHostsSpec());
const warmRecord = (state: WarmState): WarmRecord =>
  ({ schema: 1, name: "c", engine: localEngine, state, idleUntil: soon }) as WarmRecord;

function pick(value: object | undefined, like: object): object {
  return Object.fromEntries(
    Object.keys(like).map((key) => [key, (value as Record<string, unknown> | undefined)?.[key]]),
  );
}

describe("a cluster's expiry for ls and gc", () => {
  const machines = useFakeMachine();
  type Times = Partial<Record<"label" | "lease" | "recorded" | "extended", string>>;
  const cases: [what: string, Times & { warm?: WarmState; lifetime?: Lifetime }, string | undefined][] = [
    ["never, if nothing gives one", {}, undefined],
    ["that of a colleague's lease", { lease: "5", recorded: "3", extended: "4" }, "5"],
    ["the recorded one, if no engine shows it", { recorded: "3" }, "3"],
    ["the end of its idle time, if it is warm", { label: "5", recorded: "5", warm: "ready" }, "2"],
    ["the planned one, if it is warm and in use", { label: "1", warm: "in-use" }, "1"],
    ["its extension, even if it is warm", { label: "5", recorded: "5", extended: "3", warm: "used" }, "3"],
    ["that of a new ttl, not of its labels", { label: "9", lifetime: { expires: "1" } }, "1"],
    ["its extension, despite a new ttl", { label: "9", lease: "5", lifetime: { expires: "1" } }, "5"],
    ["never, once its ttl is removed", { label: "9", lease: "5", lifetime: {} }, undefined],
  ];
  for (const [what, { label, lease, recorded, extended, warm, lifetime }, expected] of cases)
    it(`is ${what}`, async () => {
      const plan = c.planOf({ expires: recorded, ...(lifetime && { lifetime }) });
      machines.record(c.recordOf(plan, { extended }));
      if (label) machines.deploy(c.planOf({ expires: label }));
      const labels = { ...plan.labels, [LABEL.lease]: "extended" };
      if (lease) machines.add("lease", { kind: "volume", labels: { ...labels, [LABEL.expires]: lease } });
      if (warm) writeWarm({ ...warmRecord(warm), idleUntil: "2" });
      using _hold = warm === "in-use" ? holdCluster("c", "test") : undefined;
      assert.equal((await inventory())[0]!.expires, expected);
    });
});

describe("what gc decides about an expired cluster", () => {
  const listed = {
    ...ownershipIn(expired),
    name: "c",
    target: "local",
    stack: true,
    here: true,
  } as KnownCluster;
  const usual = {
    isOfProgram: false,
    isStateLost: false,
    hasResources: true,
    hasSilentHost: false,
    seen: undefined,
  };
  const seen = (change: Partial<KnownCluster>): KnownCluster => ({ ...listed, containers: 3, ...change });
  const warm = { state: "ready", idleUntil: c.past, claim: undefined } as const;
  const owner = "1.1@elsewhere";
  type Found = Partial<NonNullable<ConfirmedFacts["found"]>> | undefined;
  const cases: [what: string, Partial<KnownCluster>, Found, expected: RegExp, Partial<ConfirmedFacts>?][] = [
    ["its stack has it", {}, {}, /^remove: it expired/],
    ["only its record is left", {}, undefined, /^remove: it expired/],
    [
      "a colleague extended and removed it",
      { expires: c.future },
      undefined,
      /^keep: it was removed elsewhere/,
    ],
    ["a colleague has extended it", {}, { seen: seen({ expires: c.future }) }, /^keep: it lives until/],
    ["its stack is lost", { creator: undefined }, { isStateLost: true }, /^keep: .*stack was not found/],
    ["its stack is lost, but it is a test's", { owner }, { isStateLost: true }, /^remove/],
    ["its stack is lost, but it is warm", { creator: undefined, warm }, { isStateLost: true }, /^remove/],
    [
      "the stack of its machines is lost",
      { target: "gcp" },
      { isStateLost: true },
      /^unknown: .*--without-state`$/,
    ],
    ["its stack has its machines", { target: "gcp" }, {}, /^remove/],
    ["a program has its machines", { target: "gcp" }, { isOfProgram: true }, /^keep: only `pulumi destroy`/],
    ["a program's stack has it", {}, { isOfProgram: true }, /^remove/],
    [
      "its program's stack was not read",
      {},
      { isOfProgram: true, hasResources: false },
      /^keep: .*may protect it.*--without-state`$/,
    ],
    [
      "a destroy left its volumes",
      {},
      { hasResources: false, seen: seen({ containers: 0 }) },
      /^keep: its volumes/,
    ],
    ["a test left its volumes", { owner }, { hasResources: false, seen: seen({ containers: 0 }) }, /^remove/],
    ["its stack still has its volumes", {}, { seen: seen({ containers: 0 }) }, /^remove/],
    ["it runs with an empty stack", {}, { hasResources: false, seen: seen({}) }, /^remove/],
    ["its stack is empty, and nothing shows it", {}, { hasResources: false }, /^remove/],
    [
      "it is shared, and its hosts are silent",
      {},
      { hasSilentHost: true },
      /^unknown: no host answers/,
      { isShared: true },
    ],
    ["it is shared, and its hosts are empty", {}, {}, /^remove/, { isShared: true }],
    [
      "it is a test's, and its hosts are silent",
      { owner },
      { hasSilentHost: true },
      /^remove/,
      { isShared: true },
    ],
    ["it is private, and its hosts are silent", {}, { hasSilentHost: true }, /^remove/],
    [
      "it is on another engine",
      { otherEngine: "tcp://e" },
      {},
      /^keep: it is on another Docker engine, tcp:/,
    ],
    ["its engine is unknown", { mayRunElsewhere: true }, {}, /^keep: it may run on another Docker engine/],
    ["it has a stack but no run", { run: "" }, {}, /^remove/],
    ["it has a run but no stack here", { stack: false }, {}, /^remove/],
    ["it expires at this very moment", { expires: soon }, {}, /^remove/],
  ];
  for (const [what, change, found, expected, more] of cases)
    it(`is to ${/\w+/.exec(expected.source)![0].replace("unknown", "give no answer")} if ${what}`, () => {
      const facts = { isOfStack: true, isShared: false, found: found && { ...usual, ...found }, ...more };
      const decision = judgeConfirmed({ ...listed, ...change }, facts, new Date(soon), () => "elsewhere");
      const verdict = "kind" in decision ? decision.kind : decision.remove ? "remove" : "keep";
      assert.match(`${verdict}: ${decision.why}`, expected);
    });

  it("takes a warm cluster that was busy for dirty once the caller is its only holder", () => {
    const states = (["ready", "used", "in-use", "resetting", "dirty"] as const).map(
      (state) => withoutHolders({ ...listed, warm: { ...warm, state } }).warm?.state,
    );
    assert.deepEqual(states, ["ready", "used", "dirty", "dirty", "dirty"]);
    assert.equal(withoutHolders(listed).warm, undefined);
  });
});

describe("the clusters that this machine knows", () => {
  const machines = useFakeMachine();

  function deploy(plan: ClusterPlan, change: Partial<ClusterRecord> = {}): void {
    machines.record(c.recordOf(plan, change));
    machines.addStack(plan.cluster, c.stateOf(plan), change.backend);
    for (const { key } of plan.hosts) (machines.engines[key] ??= []).push(...c.objectsOf(plan, key));
  }

  async function verdict(): Promise<string> {
    const decision = await confirmGarbage((await inventory())[0]!);
    return decision.kind === "unknown" ? `unknown: ${decision.why}` : `${decision.remove}: ${decision.why}`;
  }

  it("combine a record with its own objects, and list a namesake apart", async () => {
    deploy(expired, { folder: "/work", kept: true, extended: soon });
    const theirs = c.planOf({ id: c.theirId, creator: "joe@desk", run: "r", cell: "x=1", owner: "1.1@x" });
    machines.engines.local!.unshift(...c.objectsOf(theirs).slice(0, 1));
    writeWarm(warmRecord("ready"));
    using _hold = holdCluster("c", "fault");
    const [own, namesake, ...more] = await inventory();
    const first = {
      ...ownershipIn(expired),
      expires: soon,
      folder: "/work",
      kept: true,
      extended: true,
      created: c.past,
      mesos: "1.11.0",
      containers: 3,
      running: 3,
      here: true,
      stack: true,
      pool: false,
      mayRunElsewhere: undefined,
      otherEngine: undefined,
    };
    const second = {
      ...ownershipIn(theirs),
      expires: soon,
      target: "local",
      kept: false,
      extended: false,
      containers: 1,
      kind: undefined,
      mesos: "",
      stack: false,
      warm: undefined,
    } as const;
    assert.deepEqual([pick(own, first), pick(namesake, second), more], [first, second, []]);
    assert.deepEqual([own?.warm?.state, own?.worker?.purpose], ["ready", "fault"]);
  });

  it("describe a cluster on hosts, a pool, and a cluster on an unknown engine by their records", async () => {
    deploy(remote);
    machines.record({ ...c.poolRecord(c.past), name: "a" });
    machines.record(c.recordOf(c.planOf({ owner: "1.1@x" }, { name: "b" }), { engine: undefined }));
    const expected: Partial<KnownCluster>[] = [
      { name: "a", pool: true, target: "gcp", containers: 0, kind: undefined },
      { name: "b", mayRunElsewhere: true, containers: 0, owner: "1.1@x" },
      {
        ...ownershipIn(remote),
        target: "ssh",
        containers: 3,
        running: 0,
        here: false,
        kept: false,
        extended: false,
        kind: "real",
      },
    ];
    assert.deepEqual(
      (await inventory()).map((one, i) => pick(one, expected[i]!)),
      expected,
    );
    assert.deepEqual(machines.logins, []);
  });

  it("describe a colleague's cluster by what its hosts show, which is newer than its plan", async () => {
    const [h1, h2] = sshHostsOf(remote);
    machines.addStack("c", c.stateOf({ ...remote, hosts: [h1!, { ...h2!, machine: "m" }] }));
    const lease = (kind: string): FakeObject => ({
      kind: "volume",
      id: kind,
      name: kind,
      labels: { ...remote.labels, [LABEL.lease]: kind, [LABEL.expires]: soon },
    });
    machines.engines.h1 = [...c.objectsOf(remote, "h1"), lease("kept"), lease("extended")];
    const expected = {
      target: "gcp",
      expires: soon,
      kept: true,
      extended: true,
      here: false,
      stack: false,
      containers: 3,
    };
    assert.deepEqual(pick(knownOf(await usable(await findCluster("c"))), expected), expected);
    machines.silent = ["h1", "h2"];
    machines.record(c.recordOf(remote, { extended: c.future }));
    const recorded = { expires: c.future, stack: true };
    assert.deepEqual(pick(knownOf(await usable(await findCluster("c"))), recorded), recorded);
  });

  it("are on this engine if it has their objects, even if their record names none", async () => {
    deploy(expired, { engine: undefined });
    assert.match(await verdict(), /^true/);
    machines.engines = {};
    assert.match(await verdict(), /^false: it may run on another Docker engine/);
  });

  it("are listed with a colleague's, without one that was removed by hand, and with what could not be read", async () => {
    machines.logIn(c.team);
    deploy(c.planOf({}, { name: "by-hand" }));
    machines.engines = {};
    deploy(c.planOf({}, { name: "a" }));
    deploy(c.planOf({}, { name: "b" }), { backend: "s3://down" });
    machines.unreadable = ["s3://down"];
    machines.addStack("c", c.stateOf(remote), c.team);
    Object.assign(machines.engines, { h1: c.objectsOf(remote, "h1"), h2: c.objectsOf(remote, "h2") });
    const rows = async (): Promise<string[]> => {
      const { clusters, problems } = await listClusters();
      const lines = clusters.map((one) =>
        [one.name, one.target, one.mesos, `${one.running}/${one.containers}`, one.creator, one.unconfirmed]
          .join(" ")
          .trim(),
      );
      return [...lines, ...problems.map((problem) => problem.split(": ")[0]!)];
    };
    const expected = (running: string): string[] => [
      "a local 1.11.0 3/3 jane@laptop",
      "b local 1.11.0 3/3 jane@laptop true",
      `c ssh 1.11.0 ${running}/3 jane@laptop`,
      "cannot read the stack b in the backend s3://down",
    ];
    assert.deepEqual(await rows(), expected("3"));
    machines.silent = ["h1", "h2"];
    assert.deepEqual(await rows(), expected("undefined"));
    machines.unreadable.push("ls");
    assert.ok((await rows()).includes("cannot read the stacks in the backend s3://team"));
  });

  it("are garbage once they have expired, unless a host has a colleague's extension", async () => {
    deploy(remote, { backend: c.team });
    assert.match(await verdict(), /^true: it expired/);
    await extendCluster("c", c.future);
    machines.record(c.recordOf(remote, { backend: c.team }));
    assert.match(await verdict(), /^false: it lives until 2999/);
    machines.silent = ["h1", "h2"];
    assert.match(await verdict(), /^unknown: no host answers/);
    machines.unreadable = [c.team];
    assert.match(await verdict(), /^unknown: cannot read the stack/);
  });

  it("are no garbage if Pulumi Cloud may only be hiding the stack, even of a test", async () => {
    const plan = c.planOf({ expires: c.past, owner: "1.1@elsewhere" });
    machines.engines.local = c.objectsOf(plan);
    machines.record(c.recordOf(plan, { backend: c.cloud }));
    assert.match(await verdict(), /^unknown: c may still run, but this login does not see its stack/);
    machines.record(c.recordOf(plan, { backend: c.cloud, extended: c.future }));
    assert.match(await verdict(), /^false/);
    machines.record(c.recordOf(plan, { backend: c.team }));
    assert.match(await verdict(), /^true/);
  });

  it("are no garbage if their stack is missing and may protect them", async () => {
    machines.engines.local = c.objectsOf(expired);
    machines.record(c.recordOf(expired));
    assert.match(await verdict(), /^false: it expired .*but its stack was not found/);
    machines.addStack("c", c.stateOf(expired));
    const decision = await confirmGarbage((await inventory())[0]!);
    assert.equal(decision.kind === "judged" && decision.found.stored.plan?.cluster, "c");
  });

  it("are not searched for among a program's stacks if they are a test's, or warm", async () => {
    machines.enterProject("infra");
    machines.unreadable = ["c"];
    machines.engines.local = c.objectsOf(c.planOf({ expires: c.past, owner: "1.1@elsewhere" }));
    assert.match(await verdict(), /^true/);
    machines.engines.local = c.objectsOf(c.planOf({ creator: undefined }));
    writeWarm(warmRecord("in-use"));
    assert.match(await verdict(), /^true: it was warm/);
  });

  it("are garbage without a record only if they are a run's, or their stack is found", async () => {
    machines.logIn(c.team);
    machines.unreadable = [c.team];
    machines.engines.local = c.objectsOf(c.planOf({ expires: c.past, owner: "1.1@elsewhere" }));
    assert.match(await verdict(), /^true/);
    machines.engines.local = c.objectsOf(expired);
    assert.match(await verdict(), /^unknown: cannot read/);
    machines.unreadable = [];
    assert.match(await verdict(), /^false: .*its stack was not found/);
    recordProgramPlan(expired);
    assert.match(await verdict(), /^false: .*its program's stack may protect it/);
    recordProgramPlace("c", { folder: machines.enterProject("infra"), stack: "dev", backend: "local" });
    machines.addStack("dev", c.stateOf(expired), localBackend(), "infra");
    assert.match(await verdict(), /^true/);
  });

  it("show other machines that they are kept or extended, and are never shortened", async () => {
    deploy(expired);
    await keepCluster("c", { A: "1" });
    assert.equal(await extendCluster("c", c.future), c.future);
    assert.equal(await extendCluster("c", soon), c.future);
    const onEngine = { id: c.ourId, kept: true, extended: true, expires: c.future };
    assert.deepEqual(
      (await labelledClusters()).map((one) => pick(one, onEngine)),
      [onEngine],
    );
    const recorded = { kept: true, testEnv: { A: "1" }, extended: c.future };
    assert.deepEqual(pick(readRecord("c"), recorded), recorded);
  });

  it("get a lease of its own for each later time, because a volume's labels cannot change", async () => {
    deploy(c.planOf({ id: undefined, expires: c.past }));
    await keepCluster("c", {});
    await extendCluster("c", soon);
    await extendCluster("c", c.future);
    const leases = machines.engines.local!.filter(({ labels }) => LABEL.lease in labels);
    assert.deepEqual(
      leases.map(({ kind, name }) => `${kind} ${name}`),
      ["volume c-kept", "volume c-until-29980101000000000", "volume c-until-29990101000000000"],
    );
    assert.ok(leases.every(({ labels }) => !(LABEL.id in labels)));
    assert.ok(machines.changes.every((call) => call.startsWith("docker volume create")));
  });

  it("are not extended during their removal, nor through another cluster", async () => {
    machines.engines.local = c.objectsOf(c.planOf({ expires: c.past }, { name: "b" }));
    await assert.rejects(extendCluster("c", soon), /there is no cluster c/);
    machines.record(c.recordOf(expired));
    machines.engines.local = c.objectsOf(c.planOf({ id: c.theirId, expires: c.past }));
    await assert.rejects(extendCluster("c", soon), /belongs to another stack/);
    using _hold = holdCluster("c", "removal");
    await assert.rejects(extendCluster("c", soon), /in use .* for its removal/);
  });

  it("can be extended by a colleague, or beside an update", async () => {
    machines.addStack("c", c.stateOf(remote));
    machines.engines.h1 = c.objectsOf(remote, "h1");
    using _hold = holdCluster("c", "update");
    assert.equal(await extendCluster("c", soon), soon);
    machines.record(c.recordOf(remote, { hostsFrom: "of-a-colleague" }));
    assert.equal(await extendCluster("c", c.future), c.future);
  });

  it("get no expiry from an extension if they have none", async () => {
    deploy(c.planOf());
    assert.equal(await extendCluster("c", soon), undefined);
    assert.deepEqual([(await inventory())[0]?.expires, machines.changes], [undefined, []]);
  });

  it("can be extended without their stack, but not if nothing shows them", async () => {
    await assert.rejects(extendCluster("c", soon), /there is no cluster c/);
    machines.engines.local = c.objectsOf(expired);
    assert.equal(await extendCluster("c", soon), soon);
    machines.engines = {};
    machines.addStack("c", c.stateOf(remote));
    machines.silent = ["h1", "h2"];
    await assert.rejects(extendCluster("c", soon), /no engine shows when c expires\nh1 does not answer/);
  });

  it("are extended only once every host has learnt of it, and get no lease on this engine for hosts", async () => {
    deploy(remote);
    await keepCluster("c", {});
    machines.silent = ["h1"];
    await assert.rejects(extendCluster("c", c.future), /did not reach every host.*\nh1 does not answer\n/);
    const hasLease = (host: string): boolean => machines.namesOn(host).some((one) => one.includes("-until-"));
    assert.deepEqual([readRecord("c")?.extended, hasLease("h1"), hasLease("h2")], [c.future, false, true]);
    recordMadeHost("c", { ...sshHostsOf(remote)[0]!, key: "former", ip: "192.0.2.9" }, "never");
    machines.silent = ["former"];
    assert.equal(await extendCluster("c", soon), c.future);
    assert.deepEqual([hasLease("h1"), machines.namesOn("local")], [true, []]);
  });

  it("cannot outlive the first of their machines, or their pool, which is extended with them", async () => {
    deploy(remote);
    const [h1, h2] = sshHostsOf(remote);
    recordMadeHost("c", { ...h1!, key: "former", ip: "192.0.2.9" }, c.past);
    recordMadeHost("c", h1!, soon);
    recordMadeHost("c", h2!, c.future);
    await assert.rejects(extendCluster("c", c.future), /Google deletes the machines of c at 2998/);
    assert.equal(await extendCluster("c", soon), soon);
    machines.record(c.recordOf(remote, { hostsFrom: "pool" }));
    machines.record({ ...c.poolRecord(soon), name: "pool" });
    await assert.rejects(extendCluster("c", c.future), /at 2998/);
    await extendCluster("c", soon);
    assert.equal(readRecord("pool")?.extended, soon);
  });

  for (const [what, ttl, isKept] of [
    ["keep the expiry that an earlier release gave them for the same ttl", 3600, true],
    ["get a new expiry for another ttl", 7200, false],
  ] as const)
    it(what, async () => {
      const released = c.planOf({ expires: "2026-01-31T13:00:00.000Z" });
      deploy(released);
      const { lifetime } = await updatedOwnership({ name: "c", ttl }, ownershipIn(released));
      assert.equal(lifetime === undefined, isKept);
    });

  it("get an owner only if they end with this process, and always an expiry if they are temporary", () => {
    deploy(expired);
    const kinds = [undefined, { kind: "process", run: "r" }, { kind: "warm", cell: "x=1" }] as const;
    const [lasting, test, warm] = kinds.map((kind) => newOwnership(c.specOf(), kind));
    assert.deepEqual([lasting?.run, lasting?.owner, lasting?.expires], ["0a1b2c3d", undefined, undefined]);
    assert.match(lasting?.creator ?? "", /@/);
    assert.deepEqual(
      [test?.run, test?.cell, test?.owner, test?.creator],
      ["r", "c", ownProcess(), undefined],
    );
    assert.deepEqual([warm?.cell, warm?.owner, warm?.expires !== undefined], ["x=1", undefined, true]);
    assert.equal(new Set([lasting?.id, test?.id, warm?.id]).size, 3);
  });
});

describe("a warm cluster's status", () => {
  const machines = useFakeMachine();

  for (const [state, purpose, expected] of [
    ["ready", undefined, "ready"],
    ["used", undefined, "used"],
    ["in-use", undefined, "dirty"],
    ["resetting", undefined, "dirty"],
    ["in-use", "fault", "dirty"],
    ["ready", "test", "in-use"],
    ["resetting", "reset", "resetting"],
    ["resetting", "removal", "resetting"],
  ] as const)
    it(`is ${expected} if its record says ${state}, and it is held for ${purpose ?? "nothing"}`, () => {
      writeWarm(warmRecord(state));
      using _hold = purpose && holdCluster("c", purpose);
      assert.equal(warmStatus("c")?.state, expected);
    });

  it("is missing unless the record is intact, and of this cluster and schema", () => {
    const ready = warmRecord("ready");
    for (const content of ["{", { ...ready, name: "other" }, { ...ready, schema: 2 }]) {
      machines.file("mesos-matrix/stacks/c/warm.json", content);
      changeWarm("c", ready);
      assert.deepEqual([warmStatus("c"), allWarm()], [undefined, []]);
    }
    writeWarm(ready);
    changeWarm("c", { state: "used" });
    assert.deepEqual(allWarm(), [warmRecord("used")]);
    for (const _ of [1, 2]) deleteWarm("c");
    assert.deepEqual([warmStatus("c"), warmStatus("../c")], [undefined, undefined]);
  });
});

import assert from "node:assert/strict";
import { symlinkSync } from "node:fs";
import {
  findCluster,
  type FoundCluster,
  requireChangeable,
  stackOf,
  usable,
} from "../../../core/inventory/find-cluster";
import { useStackOf } from "../../../core/inventory/find-stack";
import type { LabelledCluster } from "../../../core/inventory/labelled-clusters";
import { requireOwnEngine, requireRemovableHere, selectedEngine } from "../../../core/inventory/own-engine";
import { recordProgramPlace, recordProgramPlan } from "../../../core/records/program-record";
import { writeWarm, type WarmRecord } from "../../../core/records/warm-record";
import { sshHostsOf } from "../../../core/model/host-moves";
import type { ClusterPlan, SshHostPlan } from "../../../core/model/plan";
import type { StackState } from "../../../core/pulumi/state";
import { withEnv } from "../../helpers/with-env";
import { type FakeMachine, localEngine, useFakeMachine } from "../fake/machine";
import * as c from "./fixtures";
import type { ClusterRecord } from "../../../core/records/record-kinds";

const ours = c.planOf();
const theirs = c.planOf({ id: c.theirId, creator: "joe@desk" });
const remote = c.planOf({}, c.onHostsSpec());
const [h1, h2] = sshHostsOf(remote) as [SshHostPlan, SshHostPlan];

/** The traces that a cluster has left on a machine. */
interface Traces {
  readonly state?: StackState;
  readonly record?: ClusterRecord;
  readonly hosts?: readonly SshHostPlan[];
  readonly runs?: true;
  /** Its copy of a program's plan. */
  readonly copied?: ClusterPlan;
  readonly programStack?: "readable" | "hidden";
}

function leave(machines: FakeMachine, { state, record, hosts, runs, copied, programStack }: Traces): void {
  if (state) machines.addStack("c", state);
  if (record) machines.record(record);
  if (hosts) machines.file("mesos-matrix/hosts/c.json", hosts);
  if (runs) machines.engines.local = c.objectsOf(ours);
  if (copied) recordProgramPlan(copied);
  const folder = programStack && machines.enterProject("infra");
  if (programStack === "readable") machines.addStack("dev", c.stateOf(ours), undefined, "infra");
  else if (folder) recordProgramPlace("c", { folder, stack: "acme/infra/dev", backend: c.cloud });
}

describe("whether a cluster exists", () => {
  const machines = useFakeMachine();
  const recorded = (change: Parameters<typeof c.recordOf>[1] = {}): Traces => ({
    record: c.recordOf(ours, change),
  });
  const hidden = { backend: c.cloud, stack: "acme/mesos-matrix/c" };
  const silent = (until?: string): Traces => ({ hosts: [{ ...h1, until } as SshHostPlan] });
  const onGoogle = { ...remote, hosts: [h1, { ...h2, machine: "m" }] } as unknown as ClusterPlan;

  const cases: [what: string, Traces, expected: string][] = [
    ["nothing shows it", {}, "absent"],
    ["only its stack has it", { state: c.stateOf(ours) }, "found"],
    ["only an engine has it", { ...recorded(), state: c.emptyStack, runs: true }, "found"],
    ["a host does not answer", silent(), "found"],
    ["a silent machine has time left", silent(c.future), "found"],
    ["Google has deleted the silent machine", silent(c.past), "absent"],
    ["only its record is left", recorded(), "absent"],
    ["it may run on another engine", recorded({ engine: undefined }), "found"],
    ["its first update failed early", recorded({ applied: false, hasStack: false }), "found"],
    ["its stack is missing, and it runs", { ...recorded(), runs: true }, "found unseen"],
    ["its stack is hidden, and nothing runs", recorded(hidden), "absent"],
    ["the stack of its machines is gone", recorded({ target: "gcp" }), "absent"],
    ["the stack of its machines is hidden", recorded({ target: "gcp", ...hidden }), "found unseen"],
    [
      "the backend of its machines is unknown",
      recorded({ target: "gcp", backend: undefined }),
      "found unseen",
    ],
    ["it is a pool with time left", { record: c.poolRecord(c.future) }, "found unseen"],
    ["it is a pool that has ended", { record: c.poolRecord(c.past) }, "found"],
    ["a program's stack has it", { programStack: "readable" }, "found program"],
    ["a program's copied plan runs", { copied: ours, runs: true }, "found program"],
    ["a program's stack without machines is hidden", { copied: remote, programStack: "hidden" }, "absent"],
    [
      "a program's stack with machines is hidden",
      { copied: onGoogle, programStack: "hidden" },
      "found unseen program",
    ],
    ["a program's stack with machines is gone", { copied: onGoogle }, "absent"],
  ];
  for (const [what, traces, expected] of cases)
    it(`is "${expected}" if ${what}`, async () => {
      leave(machines, traces);
      machines.silent = ["h1"];
      const cluster = await findCluster("c");
      const more =
        cluster.kind === "found" ? [cluster.unseen && "unseen", cluster.isOfProgram && "program"] : [];
      assert.equal([cluster.kind, ...more].filter(Boolean).join(" "), expected);
    });
});

describe("the engines that are searched for a cluster", () => {
  const machines = useFakeMachine();
  const former = { ...h1, key: "former", ip: "192.0.2.9" };
  const renamed = { ...h1, key: "renamed" };
  const unborn = { ...h2, login: { ...h2.login, address: "" } };
  const attempt = (plan: ClusterPlan): ClusterRecord => c.recordOf(plan, { applied: false });
  const cases: [what: string, Traces, expected: string][] = [
    ["an unknown cluster", {}, "here"],
    ["a cluster of which only hosts are known", { hosts: [h1] }, "h1"],
    ["a local cluster that once had hosts", { state: c.stateOf(ours), hosts: [former] }, "here"],
    ["a local record that once had hosts", { record: c.recordOf(ours), hosts: [former] }, "here"],
    ["a cluster that a host has left", { state: c.stateOf(remote), hosts: [former, renamed] }, "renamed, h2"],
    ["a first update that reached one host", { record: attempt(remote), hosts: [h2] }, "h2"],
    ["a first update that reached no host", { record: attempt(remote) }, "here"],
    ["a machine that was never created", { state: c.stateOf({ ...remote, hosts: [h1, unborn] }) }, "h1"],
    ["an unfinished move to hosts", { state: c.stateOf(ours), record: attempt(remote) }, "h1, h2, here"],
    ["an unfinished move from hosts", { state: c.stateOf(remote), record: attempt(ours) }, "h1, h2, here"],
  ];
  for (const [what, traces, expected] of cases)
    it(`are "${expected}" for ${what}`, async () => {
      leave(machines, traces);
      let here: string[] = [];
      machines.on(/^docker container ls/, () => void (here = ["here"]));
      await findCluster("c");
      assert.equal([...machines.logins, ...here].join(", "), expected);
    });
});

describe("finding a cluster by its name", () => {
  const machines = useFakeMachine();
  const found = async (): Promise<FoundCluster> => {
    const cluster = await findCluster("c");
    assert.equal(cluster.kind, "found");
    return cluster;
  };
  const use = async (): Promise<FoundCluster> => usable(await findCluster("c"));

  it("tells its own objects from those of a namesake, and refuses to use that one's containers", async () => {
    machines.addStack("c", c.stateOf(remote));
    machines.engines = { h1: c.objectsOf(remote, "h1"), h2: c.objectsOf(theirs) };
    const cluster = await found();
    assert.deepEqual([cluster.own?.id, cluster.objects.length], [c.ourId, machines.engines.h1!.length]);
    assert.deepEqual(cluster.local, []);
    assert.deepEqual(stackOf(cluster), { program: undefined, ...(await useStackOf("c")) });
    await assert.rejects(
      use(),
      /c on h2 belongs to another stack\nit was created by joe@desk on 2026-01-31\n.*--backend/,
    );
    machines.engines.h2 = c.objectsOf(theirs).filter(({ kind }) => kind === "volume");
    await use();
    assert.deepEqual(machines.warnings, []);
  });

  it("lists all objects with that name on the local engine, regardless of their owner", async () => {
    machines.addStack("c", c.stateOf(ours));
    machines.engines.local = [...c.objectsOf(ours), c.objectsOf(theirs)[0]!];
    const { local, objects } = await found();
    assert.deepEqual(
      [local.length, objects.length],
      [machines.engines.local.length, c.objectsOf(ours).length],
    );
  });

  it("finds a program's cluster in the project around the working directory", async () => {
    machines.enterProject("infra");
    machines.addStack("dev", c.stateOf(ours), undefined, "infra");
    recordProgramPlan(theirs);
    const { isOfProgram, program, stored } = await found();
    assert.deepEqual([isOfProgram, program?.stack, stored.ownIds.identities], [true, "dev", [c.ourId]]);
  });

  it("lists the hosts that refuse a login or whose engine is down", async () => {
    machines.addStack("c", c.stateOf(remote));
    machines.silent = ["h1"];
    machines.withoutEngine = ["h2"];
    const reasons = (await found()).unreachable.map(({ why }) => why);
    assert.match(
      reasons.join("\n"),
      /^h1 does not answer\n.*192\.0\.2\.2.*: its Docker engine does not answer$/,
    );
  });

  it("skips the hosts on request, but only if the stack shows the cluster", async () => {
    machines.addStack("c", c.stateOf(remote));
    await findCluster("c", { skipHosts: true });
    assert.deepEqual(machines.logins, []);
    machines.record(c.recordOf(remote));
    machines.file("mesos-matrix/hosts/c.json", [h1]);
    machines.addStack("c", c.emptyStack);
    await findCluster("c", { skipHosts: true });
    assert.deepEqual(machines.logins, ["h1"]);
  });

  it("fails if the local engine does not answer, rather than finding nothing", async () => {
    machines.withoutEngine = ["local"];
    await assert.rejects(findCluster("c"), /no Docker engine answers/);
  });

  it("names the other clusters if there is no such cluster", async () => {
    await assert.rejects(use(), /there is no cluster c, nor any other/);
    machines.engines.local = c.objectsOf(c.planOf({}, { name: "b" }));
    await assert.rejects(use(), /there is no cluster c on this machine; there is b$/);
    machines.engines.local.push(...c.objectsOf(c.planOf({}, { name: "a" })));
    machines.engines.local.push(...c.objectsOf(theirs).filter(({ kind }) => kind === "volume"));
    await assert.rejects(use(), /there are a, b$/);
    machines.record(c.recordOf(ours));
    await assert.rejects(use(), /no cluster c any more: it was removed from the local backend/);
  });

  it("uses the record of a running cluster whose stack is unreadable, and warns", async () => {
    machines.record(c.recordOf(ours, { backend: c.team }));
    machines.unreadable = [c.team];
    await assert.rejects(use(), /access denied/);
    machines.record(c.recordOf(ours, { backend: c.team, applied: false }));
    await assert.rejects(use(), /access denied/);
    machines.engines.local = c.objectsOf(ours);
    assert.equal((await findCluster("c")).kind, "unknown");
    assert.equal((await use()).own?.id, c.ourId);
    assert.match(machines.warnings[0]!, /access denied[^]*using this machine's record/);
  });

  it("uses a running cluster whose stack is missing, but does not change it", async () => {
    machines.record(c.recordOf(ours));
    machines.engines.local = c.objectsOf(ours);
    const cluster = await use();
    assert.match(machines.warnings.join(), /^c may still run, but its stack is not in the local backend/);
    assert.throws(() => requireChangeable(cluster), /c may still run/);
  });

  it("uses the copy of a program's plan only if the stack has no plan of its own", async () => {
    recordProgramPlan(theirs);
    machines.engines.local = c.objectsOf(theirs);
    const summary = ({ isOfProgram, own, stored }: FoundCluster): unknown[] => [
      isOfProgram,
      own?.id,
      stored.plan?.labels["mesos-matrix.id"],
    ];
    assert.deepEqual(summary(await found()), [true, c.theirId, c.theirId]);
    machines.logIn(c.team);
    machines.unreadable = ["c"];
    assert.deepEqual(summary(await use()), [true, c.theirId, c.theirId]);
    machines.unreadable = [];
    machines.enterProject("infra");
    machines.addStack("dev", c.stateOf(theirs, { withPlan: false }), c.team, "infra");
    assert.deepEqual(summary(await found()), [true, c.theirId, c.theirId]);
    machines.record(c.recordOf(ours, { applied: false }));
    assert.deepEqual(summary(await found()), [false, undefined, c.ourId]);
  });

  it("does not change a colleague's local cluster, of which this machine has nothing", async () => {
    using _ = withEnv({ PULUMI_BACKEND_URL: c.team });
    machines.addStack("c", c.stateOf(ours), c.team);
    const elsewhere = await found();
    assert.throws(
      () => requireChangeable(elsewhere),
      /local cluster of jane@laptop.*\n.*\n.*--forget-host local/,
    );
    requireChangeable({ ...elsewhere, record: c.recordOf(ours) });
    requireChangeable({ ...elsewhere, own: {} as LabelledCluster });
    requireChangeable({ ...elsewhere, stored: { ...elsewhere.stored, plan: remote } });
    requireChangeable({ ...elsewhere, stored: { ...elsewhere.stored, plan: undefined } });
    requireChangeable({ ...elsewhere, stored: { ...elsewhere.stored, backend: "local" } });
    recordProgramPlan(ours);
    requireChangeable(elsewhere);
  });

  it("does not change a cluster through another backend than its own", async () => {
    using _ = withEnv({ PULUMI_BACKEND_URL: c.team });
    machines.record(c.recordOf(ours));
    machines.addStack("c", c.stateOf(ours));
    const cluster = await found();
    assert.throws(
      () => requireChangeable(cluster),
      /is in the local backend, but the backend s3:.*\n.*--backend 'file:/,
    );
  });

  describe("if its record names another Docker engine", () => {
    const engine = "tcp://other.invalid";
    const refusal =
      /on the Docker engine tcp:\/\/other.*\n.*DOCKER_HOST=tcp:\/\/other.*\n.*--forget-host local/;

    it("does not know it, unless the selected engine has its objects", async () => {
      machines.record(c.recordOf(ours, { engine }));
      for (const plan of [c.planOf({}, { name: "b" }), theirs]) {
        machines.engines.local = c.objectsOf(plan);
        await assert.rejects(use(), refusal);
        await assert.rejects(requireRemovableHere("c"), refusal);
      }
      machines.engines.local = c.objectsOf(ours);
      await found();
      await requireRemovableHere("c");
    });

    it("names that engine even if the stack is unreadable", async () => {
      machines.record(c.recordOf(ours, { engine, backend: c.team }));
      machines.unreadable = [c.team];
      await assert.rejects(use(), refusal);
    });

    it("follows a symbolic link to the socket, without asking the engine", async () => {
      const socket = machines.file("docker.sock", "");
      symlinkSync(socket, `${socket}.link`);
      using _ = withEnv({ DOCKER_HOST: `unix://${socket}.link` });
      machines.on(/^docker/, () => assert.fail("asked the engine"));
      assert.equal(await selectedEngine(), `unix://${socket}`);
      machines.record(c.recordOf(ours, { engine: `unix://${socket}.link` }));
      await requireOwnEngine("c");
    });

    it("takes the engine from a warm cluster's record", async () => {
      writeWarm({ schema: 1, name: "c", engine } as WarmRecord);
      machines.engines.local = c.objectsOf(ours);
      await assert.rejects(requireOwnEngine("c"), refusal);
      writeWarm({ schema: 1, name: "c", engine: localEngine } as WarmRecord);
      await requireOwnEngine("c");
    });
  });

  it("never calls a local cluster absent or removable here whose record names no engine", async () => {
    await requireRemovableHere("c");
    machines.record(c.recordOf(remote));
    await requireRemovableHere("c");
    machines.record(c.recordOf(ours, { engine: undefined }));
    await found();
    await assert.rejects(
      requireRemovableHere("c"),
      /its record names no engine\n.*select that one.*\n.*--forget-host/,
    );
    machines.engines.local = c.objectsOf(ours);
    await requireRemovableHere("c");
  });
});

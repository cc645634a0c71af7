import assert from "node:assert/strict";
import { setImmediate } from "node:timers/promises";
import { isFullyRunning, leftoversOf, removeLeftovers } from "../../../core/inventory/engine-labels";
import { labelledClusters, namesakesAmong } from "../../../core/inventory/labelled-clusters";
import {
  hasUniqueName,
  releaseName,
  requireFreeName,
  reserveName,
} from "../../../core/inventory/name-reservation";
import type { ClusterChange } from "../../../core/model/cluster-change";
import { ownershipIn } from "../../../core/model/identity";
import { LABEL } from "../../../core/model/labels";
import type { ClusterPlan } from "../../../core/model/plan";
import { ownProcess } from "../../../core/system/process-name";
import type { FakeObject } from "../fake/docker";
import { useFakeMachine } from "../fake/machine";
import { replace } from "../../helpers/replace";
import * as c from "./fixtures";
import * as hostCleanup from "../../../core/engine/host-cleanup";
import { namesakeText } from "../../../core/inventory/namesakes";

const ours = c.planOf();
const theirs = c.planOf({ id: c.theirId });
const simulatorImage = "mesos-matrix/simulator:1";
const ownIds = { identities: [c.ourId] };
const namesOf = (objects: readonly FakeObject[]): string[] => objects.map(({ name }) => name).sort();

function volume(name: string, labels: Record<string, string>): FakeObject {
  return { kind: "volume", id: name, name, labels };
}

describe("removing what is left of a cluster", () => {
  const machines = useFakeMachine();
  const task: FakeObject = {
    kind: "container",
    id: "t",
    name: "mesos-task",
    labels: {},
    mounts: [{ Source: "/var/lib/docker/volumes/c-agent-1-work-0a1b2c3d/_data/slaves", Destination: "/mnt" }],
  };
  const neighbour = c.objectsOf(c.planOf({}, { name: "other" }));
  const namesake = [volume("c-theirs", theirs.labels)];
  let cleaned: unknown[];

  beforeEach(() => {
    cleaned = [];
    replace(hostCleanup, "cleanAfterAgents", (_, { ids, volumes }) => {
      cleaned.push([ids, volumes.length]);
      return Promise.resolve([]);
    });
  });

  it("takes its objects and its agents' tasks from one engine, and nothing else", async () => {
    machines.engines = { local: c.objectsOf(ours), h1: [...c.objectsOf(ours), task, ...neighbour] };
    const listed = await leftoversOf("c", "tcp://h1.invalid");
    assert.deepEqual(listed[0], { kind: "container", name: task.name });
    assert.deepEqual(namesOf(listed as FakeObject[]), namesOf([...c.objectsOf(ours), task]));
    assert.deepEqual(await removeLeftovers("c", "tcp://h1.invalid"), []);
    assert.deepEqual(machines.namesOn("h1"), namesOf(neighbour));
    assert.deepEqual(machines.namesOn("local"), namesOf(c.objectsOf(ours)));
    assert.deepEqual(cleaned, [[[`${c.ourId}-c-agent-1`], ours.volumes.length]]);
  });

  it("leaves a namesake its objects, and the tasks and agents' volumes that may be its own", async () => {
    machines.engines.local = [...c.objectsOf(ours), task, ...namesake];
    assert.deepEqual(await removeLeftovers("c", undefined, { ownIds }), []);
    assert.deepEqual(machines.namesOn("local"), namesOf([task, ...namesake]));
    assert.deepEqual(cleaned, [[[`${c.ourId}-c-agent-1`], 0]]);
  });

  it("keeps the network and what is spared, if asked to", async () => {
    machines.engines.local = c.objectsOf(ours);
    const spared = ["c-zookeeper-1", ours.volumes[0]!.name];
    assert.deepEqual(await removeLeftovers("c", undefined, { keepNetwork: true, spared }), []);
    assert.deepEqual(machines.namesOn("local"), [...spared, ours.network!.name].sort());
  });

  const recorder: FakeObject = {
    kind: "container",
    id: "r",
    name: "rec",
    labels: { [LABEL.cluster]: "c", [LABEL.role]: "recorder" },
  };
  const nodes = "c-zookeeper-1 c-master-1 c-agent-1";
  const rm = (names: string): string => `container rm --force --volumes ${names}`;
  for (const [engine, version, first] of [
    ["Docker", { Version: "28.1.0" }, [rm(`${nodes} rec`)]],
    [
      "a Docker that miscounts endpoints",
      { Version: "20.10.0" },
      ["c-zookeeper-1", "rec", "c-master-1", "c-agent-1"].map(rm),
    ],
    [
      "Podman",
      { Version: "4.3.1", Components: [{ Name: "Podman Engine" }] },
      [`kill ${nodes} rec`, rm(`${nodes} rec`)],
    ],
  ] as const)
    it(`removes the nodes, then their tasks, and then the network and the volumes on ${engine}`, async () => {
      machines.dockerVersion = version;
      machines.engines.h1 = [...c.objectsOf(ours), recorder, task];
      await removeLeftovers("c", "tcp://h1.invalid");
      const volumes = ours.volumes.map(({ name }) => name).sort();
      const rest = [
        rm(task.name),
        `network rm ${ours.network!.name}`,
        `volume rm --force ${volumes.join(" ")}`,
      ];
      assert.deepEqual(
        machines.changes,
        [...first, ...rest].map((call) => `h1: docker ${call}`),
      );
    });

  it("waits for a removal that is already in progress", async () => {
    machines.engines.local = [{ ...recorder, stuck: "removal is already in progress" }];
    const removal = removeLeftovers("c");
    while (machines.changes.length < 2)
      await Promise.race([setImmediate(), removal.then(() => assert.fail("gave up"))]);
    machines.engines.local = [];
    assert.deepEqual(await removal, []);
  });

  it("removes a late volume even if it keeps the network", async () => {
    const [network] = c.objectsOf(ours).filter(({ kind }) => kind === "network");
    machines.engines.local = [network!, volume("c-late", ours.labels)];
    await removeLeftovers("c", undefined, { keepNetwork: true, listed: [] });
    assert.deepEqual(machines.changes, ["docker volume rm --force c-late"]);
  });

  it("explains a network that an old Docker takes for occupied", async () => {
    machines.engines.local = [
      { kind: "network", id: "n", name: "n", labels: ours.labels, stuck: "has active endpoints" },
    ];
    assert.match(
      (await removeLeftovers("c")).join(),
      /^network n \(it is empty, but Docker reports active endpoints/,
    );
  });

  it("also removes objects that are newer than the caller's listing", async () => {
    machines.engines.local = [...c.objectsOf(ours), task];
    await removeLeftovers("c", undefined, { listed: [] });
    assert.deepEqual(machines.namesOn("local"), []);
  });

  it("reports what the engine refuses to remove, but not what has just gone", async () => {
    machines.engines.local = [
      { ...volume("c-busy", ours.labels), stuck: "volume is in use" },
      { ...volume("c-gone", ours.labels), stuck: "No such volume" },
      ...c.objectsOf(ours),
    ];
    assert.match((await removeLeftovers("c")).join("\n"), /^volume c-busy \(.*volume is in use\)$/);
    assert.deepEqual(machines.namesOn("local"), ["c-busy", "c-gone"]);
  });

  it("is needless only while every planned object exists and every container lives", async () => {
    const all = c.objectsOf(ours);
    machines.engines.local = all;
    assert.equal(await isFullyRunning(ours), true);
    assert.equal(await isFullyRunning({ ...ours, network: undefined }), true);
    for (const missing of all) {
      machines.engines.local = all.filter((one) => one !== missing);
      if (missing.kind === "container") machines.engines.local.push({ ...missing, state: "exited" });
      else machines.engines.local.push({ ...missing, kind: "container" });
      assert.equal(await isFullyRunning(ours), false, missing.name);
    }
  });
});

describe("a cluster as its labels describe it", () => {
  const machines = useFakeMachine();
  const plan = c.planOf({ owner: "1.1@x", expires: c.past });
  const lease = (kind: string, expires: string): FakeObject =>
    volume(`c-${kind}`, { ...plan.labels, [LABEL.lease]: kind, [LABEL.expires]: expires });

  it("counts its nodes but no recorder, and lives until its latest lease ends", async () => {
    const [first, ...rest] = c.objectsOf(plan);
    const labels = { [LABEL.cluster]: "c", [LABEL.role]: "recorder" };
    machines.engines.local = [
      { ...first!, state: "exited" },
      ...rest,
      { ...first!, id: "r", name: "r", labels },
    ];
    const expected = {
      ...ownershipIn(plan),
      name: "c",
      plannedExpiry: c.past,
      kept: false,
      extended: false,
      extendedUntil: undefined,
      created: "2026-01-31T12:00:00.000Z",
      kind: "real",
      containers: 3,
      running: 2,
    };
    assert.deepEqual(await labelledClusters(), [expected]);
    machines.engines.local.push(lease("extended", c.future));
    const extended = { ...expected, extended: true, extendedUntil: c.future, expires: c.future };
    assert.deepEqual(await labelledClusters(), [extended]);
    machines.engines.local.push(lease("kept", "2000-01-01T00:00:00.000Z"));
    assert.deepEqual(await labelledClusters(), [{ ...extended, kept: true }]);
  });

  it("is simulated if any master or agent is, whatever its other containers run", async () => {
    const kindWith = async (simulated: string): Promise<unknown> => {
      machines.engines.local = c
        .objectsOf(plan)
        .map((one) =>
          one.labels[LABEL.role] === simulated && one.kind === "container"
            ? { ...one, labels: { ...one.labels, [LABEL.image]: simulatorImage } }
            : one,
        );
      return (await labelledClusters())[0]?.kind;
    };
    assert.deepEqual(
      [await kindWith("master"), await kindWith("agent"), await kindWith("zookeeper")],
      ["simulated", "simulated", "real"],
    );
  });

  it("is attributed to its creator, or else to its run, if it is a namesake", () => {
    const by = (labels: Record<string, string>): string =>
      namesakeText(
        "c",
        namesakesAmong([{ ...volume("v", labels), created: "", state: "" }], undefined),
      ).split("\n")[1]!;
    assert.deepEqual(
      [ours.labels, { [LABEL.run]: "r" }, {}].map(by),
      ["jane@laptop", "the run r", "an unknown program"].map((who) => `it was created by ${who}`),
    );
  });

  it("is apart from a namesake, and from clusters of other names", async () => {
    const bare = volume("a", { [LABEL.cluster]: "a" });
    machines.engines.local = [volume("c-a", theirs.labels), ...c.objectsOf(ours), bare];
    const all = await labelledClusters();
    assert.deepEqual(
      all.map(({ name, id, run, containers }) => [name, id, run, containers]),
      [
        ["a", undefined, "", 0],
        ["c", c.ourId, "0a1b2c3d", 3],
        ["c", c.theirId, "0a1b2c3d", 0],
      ],
    );
    assert.deepEqual([all[0]?.created, all[0]?.cell, all[0]?.kind], ["", "", undefined]);
  });
});

describe("reserving a cluster's name", () => {
  const machines = useFakeMachine();
  const remote = c.planOf({}, c.onHostsSpec([3, 2, 1]));
  // Other releases read these labels.
  const [reserverLabel, untilLabel] = ["mesos-matrix.reserved-by", "mesos-matrix.reserved-until"];
  const reservation = (process: string, until: string): FakeObject =>
    volume("c-reservation", { ...theirs.labels, [reserverLabel]: process, [untilLabel]: until });
  const reserve = async (plan: ClusterPlan, before?: object): Promise<string[]> =>
    (await reserveName({ before, after: { plan }, ownIds } as unknown as ClusterChange))
      .map(({ key }) => key)
      .sort();

  it("leaves a volume on each engine until the name is released", async () => {
    machines.engines.h2 = c.objectsOf(c.planOf({ id: c.theirId }, { name: "other" }));
    assert.deepEqual(await reserve(ours), ["local"]);
    const { labels } = machines.engines.local![0]!;
    assert.deepEqual([labels[LABEL.id], labels[reserverLabel]], [c.ourId, ownProcess()]);
    assert.ok(Date.parse(labels[untilLabel]!) > Date.now());
    assert.deepEqual(await reserve(remote), ["h1", "h2", "h3"]);
    await releaseName("c", remote.hosts);
    assert.deepEqual([machines.namesOn("h3"), machines.namesOn("local")], [[], ["c-reservation"]]);
  });

  it("skips the hosts that have the cluster, that do not answer, or that the stack creates", async () => {
    const applied = c.planOf({}, c.onHostsSpec([1]));
    assert.deepEqual(await reserve(remote, { applied, ownership: ownershipIn(applied) }), ["h2", "h3"]);
    assert.deepEqual(await reserve(ours, { applied: ours, ownership: ownershipIn(ours) }), []);
    assert.deepEqual(await reserve(ours, { applied: undefined, ownership: ownershipIn(ours) }), ["local"]);
    machines.silent = ["h2"];
    assert.deepEqual(await reserve(remote, { applied, ownership: undefined }), ["h1", "h3"]);
    const hosts = remote.hosts.map((host) => ({ ...host, machine: "m" }));
    assert.deepEqual(await reserve({ ...remote, hosts }), []);
  });

  it("gives up on every host if one is taken, and asks the lowest address first", async () => {
    machines.engines.h3 = c.objectsOf(theirs);
    await assert.rejects(
      reserve(remote),
      /nothing changed: c on h3 belongs to another[^]*--without-state --file FILE$/,
    );
    assert.deepEqual([machines.namesOn("h1"), machines.namesOn("h2")], [[], []]);
    assert.deepEqual(machines.namesOn("h3"), namesOf(c.objectsOf(theirs)));
    machines.engines = { h1: [reservation(ownProcess(), c.past)] };
    machines.logins = [];
    await assert.rejects(reserve(remote), /c on h1 belongs to another stack/);
    assert.deepEqual([machines.logins, machines.namesOn("h1")], [["h1"], ["c-reservation"]]);
  });

  it("takes over another machine's reservation only once that has run out", async () => {
    machines.engines.local = [reservation("1.1@elsewhere", c.future)];
    await assert.rejects(
      requireFreeName("c", ownIds, ours.hosts),
      /on this Docker engine[^]*--without-state$/,
    );
    await assert.rejects(reserve(ours), /belongs to another stack/);
    machines.engines.local = [reservation("1.1@elsewhere", c.past)];
    await requireFreeName("c", ownIds, ours.hosts);
    assert.deepEqual(await reserve(ours), ["local"]);
    assert.equal(machines.engines.local[0]?.labels[LABEL.id], c.ourId);
  });

  it("takes over the reservation of a process that has ended, unless its cluster has a volume", async () => {
    const abandoned = reservation(ownProcess().replace(/\.\d+/, ".1"), c.future);
    machines.engines.local = [abandoned, volume("c-data", theirs.labels)];
    await assert.rejects(reserve(ours), /belongs to another stack/);
    assert.deepEqual(machines.namesOn("local"), ["c-data", "c-reservation"]);
    machines.engines.local = [abandoned];
    assert.deepEqual(await reserve(ours), ["local"]);
  });

  it("asks this engine and the hosts together if it is given both", async () => {
    machines.engines = { local: c.objectsOf(theirs), h1: c.objectsOf(theirs) };
    await assert.rejects(
      requireFreeName("c", ownIds, [...ours.hosts, ...remote.hosts]),
      /\nchoose another name.*\n.*--file FILE$/,
    );
    machines.engines.h1 = [];
    await assert.rejects(
      requireFreeName("c", ownIds, [...ours.hosts, ...remote.hosts]),
      /on this Docker engine/,
    );
  });

  it("is needless only for a cell, whose name is unique", () => {
    const isUnique = (owner: string | undefined, cell: string): boolean =>
      hasUniqueName({
        spec: c.specOf(),
        plan: ours,
        ownership: { run: "r", expires: undefined, owner, cell },
      });
    assert.deepEqual(
      [isUnique("p", "x=1"), isUnique("p", "c"), isUnique(undefined, "x=1")],
      [true, false, false],
    );
  });
});

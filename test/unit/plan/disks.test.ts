import assert from "node:assert/strict";
import type { Resource } from "../../../core/model/agent-resources";
import { changesBetween } from "../../../core/update/changes/changes";
import { withFindings } from "../../../core/update/losses/findings";
import { lossLines } from "../../../core/update/losses/text";
import { holdingBack } from "../../../core/update/changes/stages";
import { faultsOf } from "../../../core/drills/faults";
import { withSurvivingContainers } from "../../../core/plan/living-containers";
import { preparedCluster } from "../../helpers/prepared-cluster";
import { taskRemovalPlan } from "../../../core/plan/removal-plans";
import { unresolvedInputs } from "../../../core/plan/sample-inputs";
import type { ClusterPlan } from "../../../core/model/plan";
import { withEmptyWorkDirs, workDirsOf } from "../../../core/update/work-dirs";
import { edit, planOf, specOf } from "./edits";
import { isDiskVolume } from "../../../core/model/volume-names";

const disk = (type: "PATH" | "MOUNT", root: string, more: object = {}) => ({
  ...{ name: "disk", type: "SCALAR", scalar: { value: 64 } },
  disk: { source: { type, [type.toLowerCase()]: { root } } },
  ...more,
});
const a = disk("MOUNT", "/mnt/a");
const b = disk("PATH", "/mnt/b");
const agents = (resources: object[], more: object = {}) => ({ agents: [{ count: 1, resources, ...more }] });
const mount = (target: string) => ({ mounts: [{ source: "/srv/disks", target, readOnly: false }] });
const disksIn = ({ volumes }: ClusterPlan) => volumes.filter((volume) => volume.disk !== undefined);
const rootsIn = (plan: ClusterPlan) => disksIn(plan).map((volume) => volume.disk);
const agentIn = ({ containers }: ClusterPlan) => containers.find(({ key }) => key === "agent-1")!;

/** Plans an update as `up` does, with the rules for what earlier releases created. */
function updated(before: ClusterPlan, settings: object, more: object = {}, refresh = false): ClusterPlan {
  const spec = specOf(settings);
  const { plan } = preparedCluster(
    spec,
    { ...unresolvedInputs(spec, undefined, before), ...more },
    before,
    refresh,
  );
  return withSurvivingContainers(plan, before);
}

describe("a disk in an agent's resources", () => {
  it("gets a volume for each agent, on that agent's host", () => {
    const target = { kind: "ssh", hosts: ["192.0.2.1", "192.0.2.2"] };
    const plan = planOf({ ...agents([a, b], { count: 2 }), target });
    const nodes = plan.containers.filter(({ role }) => role === "agent");
    assert.equal(new Set(disksIn(plan).map(({ name }) => name)).size, 4);
    assert.equal(new Set(nodes.map(({ host }) => host)).size, 2);
    for (const { host, mounts } of nodes)
      assert.deepEqual(
        mounts
          .slice(1)
          .map(({ volume, path }) => [path, plan.volumes.find(({ key }) => key === volume)?.host]),
        [
          ["/mnt/a", host],
          ["/mnt/b", host],
        ],
      );
  });

  const cases: [string, object, string[]][] = [
    [
      "has one volume if two roles share it",
      agents([b, disk("PATH", "/mnt/b/", { role: "db" })]),
      ["/mnt/b"],
    ],
    ["has no volume if the user mounts it", agents([a, b], mount("/mnt/a")), ["/mnt/b"]],
    ["has no volume if the user mounts its parent", agents([a, b], mount("/mnt")), []],
    ["has no volume as a folder of the work_dir", agents([disk("PATH", "/var/lib/mesos/b")]), []],
    [
      "has a volume as a mount point in the work_dir",
      agents([disk("MOUNT", "/var/lib/mesos/a")]),
      ["/var/lib/mesos/a"],
    ],
    ["has no volume where Docker cannot mount one", agents([disk("PATH", "b"), disk("MOUNT", "/")]), []],
  ];
  for (const [title, settings, roots] of cases)
    it(title, () => assert.deepEqual(rootsIn(planOf(settings)), roots));

  it("is never taken for the work_dir", () => {
    const plan = planOf(agents([a], { containerizers: "docker,mesos" }));
    const [workDir] = Object.values(workDirsOf(plan));
    assert.equal(
      taskRemovalPlan({ ...plan, volumes: plan.volumes.toReversed() }, agentIn(plan))?.volume,
      workDir,
    );
    assert.deepEqual(
      plan.volumes.filter(({ name }) => isDiskVolume(name)),
      disksIn(plan),
    );
  });

  it("stays when the agent's container is recreated", () => {
    const { before, after, losses, kept } = edit(
      agents([a, b]),
      agents([a, b], { attributes: { rack: "b" } }),
    );
    assert.deepEqual(disksIn(after), disksIn(before));
    assert.deepEqual(
      [losses, kept].map((all) => all.filter(({ what }) => what === "persistent-volumes").length),
      [0, 1],
    );
  });

  it("is emptied with the work_dir, which is announced once", () => {
    const before = planOf(agents([a]));
    const workDirs = withEmptyWorkDirs(workDirsOf(before), ["agent-1"]);
    const after = updated(before, agents([a], { attributes: { rack: "b" } }), { workDirs });
    assert.notEqual(disksIn(after)[0]?.name, disksIn(before)[0]?.name);
    const losses = changesBetween(before, after).changes.flatMap((change) => change.losses);
    assert.equal(losses.filter(({ what }) => what === "persistent-volumes").length, 1);
  });

  it("loses its own persistent volumes, and no others, if a mount takes its place", () => {
    const { before, changes, kept } = edit(agents([a, b]), agents([a, b], mount("/mnt/a")));
    assert.ok(kept.every(({ what }) => what !== "persistent-volumes"));
    const on = (id: string, one: typeof a) =>
      ({ ...one, disk: { ...one.disk, persistence: { id } } }) as Resource;
    const reserved = new Map([["agent-1", [on("rows", a), on("logs", b)]]]);
    const [change] = withFindings(changes, before, { reserved, unprotected: new Map(), empty: new Set() });
    assert.deepEqual(lossLines(change!.losses.filter(({ danger }) => danger === "data-deleted")), [
      "loses the persistent volume rows of agent-1 on this machine: the disk /mnt/a is removed, or one of your mounts takes its place",
    ]);
  });

  it("is not promised to keep its persistent volumes if the user's mount is dropped", () => {
    const { losses, kept } = edit(agents([a, b], mount("/mnt/a")), agents([a, b]));
    assert.ok(kept.every(({ what }) => what !== "persistent-volumes"));
    assert.deepEqual(
      losses.flatMap((loss) => loss.disk ?? []),
      ["/mnt/a"],
    );
  });

  it("is erased when a drill loses the agent", () => {
    const plan = planOf(agents([a, b]));
    const agent = plan.readiness.nodes.find(({ role }) => role === "agent")!;
    const [fault] = faultsOf("agent-lost", plan, { agent, leader: agent, connections: [] });
    assert.deepEqual(
      fault?.kind === "erase" && fault.disks,
      disksIn(plan).map(({ name }) => name),
    );
  });

  it("stays as it was while an upgrade holds its agent back", () => {
    const { before, after } = edit(agents([a]), agents([b]));
    assert.deepEqual(disksIn(holdingBack(after, { from: before, keys: ["agent-1"] })), disksIn(before));
  });
});

describe("a disk that an earlier release left in the agent's container", () => {
  const current = planOf(agents([b]));
  const before: ClusterPlan = {
    ...current,
    volumes: current.volumes.filter((volume) => volume.disk === undefined),
    containers: current.containers.map((one) => ({ ...one, mounts: one.mounts.slice(0, 1) })),
  };

  it("stays there while the container can, also through an upgrade and --refresh-images", () => {
    const downgraded = { ...agents([b]), mesos: { version: "1.10.0", image: "apache" } };
    for (const after of [updated(before, agents([b]), {}, true), updated(before, downgraded)]) {
      const { operations } = changesBetween(before, after);
      assert.deepEqual(
        operations.filter(({ kind }) => kind !== "readiness"),
        [],
      );
    }
  });

  it("loses its persistent volumes when the container is recreated, and then gets a volume", () => {
    const after = updated(before, agents([b], { env: { GLOG_v: "1" } }));
    const losses = changesBetween(before, after).changes.flatMap((change) => change.losses);
    assert.match(
      lossLines(losses)[0] ?? "",
      /^loses the persistent volumes of agent-1 .* the disk \/mnt\/b$/,
    );
    assert.deepEqual(rootsIn(after), ["/mnt/b"]);
  });
});

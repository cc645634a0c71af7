import assert from "node:assert/strict";
import { appliedPlan, withReplacements } from "../../../core/inventory/applied-plan";
import { changesBetween } from "../../../core/update/changes/changes";
import { asCreated, withSurvivingContainers } from "../../../core/plan/living-containers";
import { asStored, recoveredPlan } from "../../../core/update/existing/recovered-plan";
import type { ClusterPlan, ContainerPlan } from "../../../core/model/plan";
import { cluster, clusterFile } from "../config/problems";
import type { Snapshot, StoredContainer } from "../../../core/model/cluster-change";
import { snapshotInState } from "../../../core/inventory/stack-remains";
import { labelList, resource } from "../state/fixtures";
import { samplePlan } from "../fixtures";

function planOf(version: string, agents: string, before?: ClusterPlan): ClusterPlan {
  const spec = cluster(clusterFile(`mesos: { version: "${version}", image: apache }\nagents: [${agents}]`));
  return withSurvivingContainers(samplePlan(spec), before);
}

function stored(container: ContainerPlan, id: string): StoredContainer {
  const uploads = container.uploads.map((one) => [one.path, "content" in one ? one.content : "old"] as const);
  return { ...asCreated(container), id, extraHosts: {}, nameservers: [], uploads: new Map(uploads) };
}

/** The state of a cluster whose containers have their keys as ids, except those that `replaced` has created since. */
function snapshotOf(plan: ClusterPlan, replaced: readonly ContainerPlan[] = []): Snapshot {
  return {
    containers: new Map([
      ...plan.containers.map((one) => [one.key, stored(one, one.key)] as const),
      ...replaced.map((one) => [one.key, stored(one, "new")] as const),
    ]),
    volumes: new Map(plan.volumes.map(({ key, name }) => [key, name])),
    ...{ labels: plan.labels, readiness: plan.readiness, wasReady: true, apps: [], appSecrets: new Map() },
  };
}

const idsOf = ({ containers }: ClusterPlan): Record<string, string> =>
  Object.fromEntries(containers.map(({ key }) => [key, key]));
const only = ({ containers }: ClusterPlan, key: string): ContainerPlan =>
  containers.find((one) => one.key === key)!;

describe("the plan that a Pulumi program stores", () => {
  const old = planOf("1.8.1", "{ count: 2 }");
  const changed = planOf("1.8.1", "{ count: 2, env: { RACK: b } }", old);
  const upgraded = planOf("1.11.0", "{ count: 2 }", old);
  const after = (plan: ClusterPlan, ids: object, { checked = plan, snapshot = snapshotOf(old) } = {}) =>
    appliedPlan(plan, changesBetween(old, plan).operations, snapshot, {
      containerIds: { ...idsOf(old), ...ids },
      checked: checked.readiness.nodes,
    });

  it("is the new one only if every container that had to be replaced was", () => {
    assert.equal(after(changed, { "agent-1": "new" }), undefined);
    assert.deepEqual(after(changed, { "agent-1": "new", "agent-2": "newer" })?.plan, changed);
  });

  it("keeps the address of a container for which Docker chooses one, as on an ssh host's bridge", () => {
    const agent = only(old, "agent-1");
    const outputs = { labels: labelList(agent.labels), networksAdvanced: [{ ipv4Address: "" }] };
    const state = [resource("docker:index/container:Container", `${old.cluster}/agent-1`, { outputs })];
    assert.equal(
      asStored(agent, snapshotInState({ resources: state }, old.cluster)!.containers.get("agent-1")!).address,
      agent.address,
    );
  });

  it("counts a replacement by an earlier update", () => {
    const snapshot = snapshotOf(old, [only(changed, "agent-1")]);
    assert.deepEqual(after(changed, { "agent-1": "new", "agent-2": "newer" }, { snapshot })?.plan, changed);
  });

  it("stays if a container was not created, or an upgrade was not rolled out", () => {
    assert.equal(after(planOf("1.8.1", "{ count: 3 }", old), {}), undefined);
    assert.equal(after(upgraded, {}, { checked: old }), undefined);
    assert.deepEqual(after(upgraded, {})?.plan, upgraded);
  });

  it("forgets the original release of a container that was created anew", () => {
    const { plan } = after(upgraded, { "master-1": "new" })!;
    assert.deepEqual(only(plan, "master-1"), only(planOf("1.11.0", "{ count: 2 }"), "master-1"));
    assert.deepEqual(only(plan, "agent-1"), only(upgraded, "agent-1"));
  });

  it("is corrected for a container that an unfinished update has replaced", () => {
    const snapshot = snapshotOf(old, [only(changed, "agent-1")]);
    const running = withReplacements({ plan: old, containerIds: idsOf(old) }, snapshot);
    const replaced = (plan: ClusterPlan): string[] =>
      changesBetween(running, plan).operations.flatMap(({ kind, key }) =>
        kind === "container" ? [key] : [],
      );
    assert.deepEqual([replaced(old), replaced(changed)], [["agent-1"], ["agent-2"]]);
  });
});

describe("the plan that is rebuilt from a stack's resources", () => {
  it("mounts no disk whose volume the stack lacks", () => {
    const disk =
      "{ name: disk, type: SCALAR, scalar: { value: 9 }, disk: { source: { type: PATH, path: { root: /a } } } }";
    const wanted = planOf("1.11.0", `{ resources: [${disk}] }`);
    const earlier = { ...wanted, volumes: wanted.volumes.filter((volume) => volume.disk === undefined) };
    assert.deepEqual(
      [wanted, earlier].map((plan) => only(recoveredPlan(wanted, snapshotOf(plan)), "agent-1").mounts.length),
      [2, 1],
    );
  });
});

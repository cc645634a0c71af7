import assert from "node:assert/strict";
import fc from "fast-check";
import { changesBetween } from "../../../core/update/changes/changes";
import type { Held } from "../../../core/model/losses";
import { same } from "../../../core/base/same";
import { asCreated } from "../../../core/plan/living-containers";
import { logicalName } from "../../../core/model/logical-names";
import type { ClusterPlan, ContainerPlan, VolumePlan } from "../../../core/model/plan";
import { planAfter, planOf } from "./edits";

const some = <T>(...values: T[]) => fc.constantFrom(...values);
const ssh = (...numbers: number[]) => ({ kind: "ssh", hosts: numbers.map((n) => `192.0.2.${n}`) });
const gcp = (machineType: string) => ({ kind: "gcp", region: "europe-west1", count: 2, machineType });
const group = fc.record({
  count: some(1, 2),
  resources: some("cpus:1;mem:512", "cpus:2;mem:512"),
  attributes: some<object>({}, { rack: "a" }, { rack: "b" }),
  flags: some<object>({}, { reconfiguration_policy: "additive" }, { containerizers: "docker,mesos" }),
  env: some<object>({}, { GLOG_v: "1" }),
});
const container = fc.record({
  image: some("postgres:16", "postgres:17"),
  volumes: fc.subarray(["rows:/data", "logs:/logs", "/cache"]),
});
const settings = fc.record({
  mesos: some(
    { version: "1.11.0", image: "apache" },
    { version: "1.8.1", image: "apache" },
    { version: "1.8.1", image: "simulator" },
  ),
  target: some<object>(
    { kind: "local" },
    ssh(1, 2, 3),
    ssh(1, 2, 4),
    ssh(4, 2, 3),
    ssh(5),
    gcp("e2-standard-2"),
    gcp("e2-standard-4"),
  ),
  zookeeper: fc.record({ count: some(1, 3) }),
  masters: fc.record({ count: some(1, 3) }),
  agents: fc.array(group, { minLength: 1, maxLength: 2 }),
  containers: fc.dictionary(some("db", "cache"), container),
});

/** Most edits change a few keys, which two independent draws would hardly ever give. */
const pairs = fc
  .tuple(
    settings,
    settings,
    fc.subarray(["mesos", "target", "zookeeper", "masters", "agents", "containers"] as const, {
      minLength: 1,
    }),
  )
  .map(
    ([from, other, keys]) =>
      [from, { ...from, ...Object.fromEntries(keys.map((key) => [key, other[key]])) }] as const,
  );

/** Decides from the two plans alone, and not from the operations that the losses are derived from. */
function survives(volume: VolumePlan, before: ClusterPlan, after: ClusterPlan): boolean {
  const machine = (plan: ClusterPlan, { host }: VolumePlan) => {
    const found = plan.hosts.find(({ key }) => key === host);
    return found?.kind === "ssh" ? [found.ip, found.machine] : "local";
  };
  return after.volumes.some(
    (one) => one.name === volume.name && same(machine(after, one), machine(before, volume)),
  );
}

function stays(old: ContainerPlan, before: ClusterPlan, after: ClusterPlan): boolean {
  const now = after.containers.find((one) => logicalName(after, one) === logicalName(before, old));
  const volumes = before.volumes.filter(({ key }) => old.mounts.some(({ volume }) => volume === key));
  return (
    now !== undefined &&
    same(asCreated(old), asCreated(now)) &&
    volumes.every((one) => survives(one, before, after))
  );
}

describe("the losses between any two plans", () => {
  it("name every volume that disappears and every container with state that is replaced, and no promise covers those", async () => {
    const seen = new Set<string>();
    const property = fc.property(pairs, ([from, to]) => {
      const before = planOf(from);
      const after = planAfter(before, to);
      const { changes } = changesBetween(before, after);
      const losses = changes.flatMap((one) => one.losses);
      const kept = changes.flatMap((one) => one.kept);
      const expect = (held: Partial<Held>, isLost: boolean) => {
        const matches = (one: Held) =>
          Object.entries(held).every(([key, value]) => one[key as keyof Held] === value);
        assert.equal(losses.some(matches), isLost, JSON.stringify(held));
        if (isLost) assert.ok(!kept.some(matches), JSON.stringify(held));
        seen.add(`${held.what} ${isLost}`);
      };
      for (const volume of before.volumes) {
        const isLost = !survives(volume, before, after);
        if (volume.role === "user")
          expect({ what: "volume", volume: volume.key.replace("volume-", "") }, isLost);
        if (volume.role !== "agent") continue;
        for (const what of ["persistent-volumes", "reservations", "sandboxes"] as const)
          expect({ what, node: volume.key.replace("-work", "") }, isLost);
      }
      for (const [role, what] of [
        ["master", "registry"],
        ["zookeeper", "zookeeper-data"],
      ] as const)
        if (!before.volumes.some((one) => one.role === role && survives(one, before, after)))
          expect({ what }, true);
      for (const old of before.containers.filter((one) => !stays(one, before, after))) {
        if (old.role === "user") expect({ what: "files", node: old.key }, true);
        if (old.role === "agent") expect({ what: "tasks", node: old.key }, true);
      }
      for (const { losses: own, dangers } of changes)
        assert.equal(
          dangers.includes("data-deleted"),
          own.some(({ what }) => what === "volume"),
        );
    });
    await fc.assert(property, { numRuns: 400 });
    const kinds = ["volume", "persistent-volumes"].flatMap((what) => [`${what} true`, `${what} false`]);
    for (const kind of [...kinds, "registry true", "zookeeper-data true", "files true", "tasks true"])
      assert.ok(seen.has(kind), `no pair had ${kind}`);
  });
});

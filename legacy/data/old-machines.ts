import { endOf, instancesOf, isOver, keyOf, lostMachines, ttlOf } from "../../core/inventory/stored-machines";
import type { Deployed } from "../../core/model/cluster-change";
import type { GcpPlan } from "../../core/placement/gcp";
import type { OwnResource } from "../../core/pulumi/program-state";

/** Up to 0.10, a lasting cluster's machines had this time limit by default. They keep it, since only a replacement lifts it. */
const oldTtl = 8 * 3600;

/** Finds the machines of a cluster or pool that still run with that limit. Unlike later ones, they have no description. */
export function oldMachines(
  name: string | undefined,
  resources: readonly OwnResource[] = [],
): Pick<Deployed, "oldMachines"> {
  const ends = instancesOf(name, resources)
    .filter((one) => (one.outputs?.description ?? "") === "" && ttlOf(one) === oldTtl && !isOver(one))
    .map((one) => [keyOf(one), new Date(endOf(one)).toISOString()] as const);
  return ends.length === 0 ? {} : { oldMachines: Object.fromEntries(ends) };
}

/** Keeps that limit on the machines of a pool that its plan does not replace for another reason. */
export function withOldLimits(name: string, resources: readonly OwnResource[], plan: GcpPlan): GcpPlan {
  const old = oldMachines(name, resources).oldMachines ?? {};
  const limiting = (keys: readonly string[]): GcpPlan => ({
    ...plan,
    machines: plan.machines.map((one) => (keys.includes(one.key) ? { ...one, ttl: one.ttl ?? oldTtl } : one)),
  });
  const lost = lostMachines(name, resources, limiting(Object.keys(old)));
  return limiting(Object.keys(old).filter((key) => lost.every((one) => one.key !== key)));
}

// Finds the volumes and machines in a stack that its program no longer declares.
import { groupBy } from "../base/collections";
import { poolType, resourceName } from "../model/logical-names";
import type { DeclaredData } from "../model/losses";
import type { StateResource } from "../pulumi/state";
import { clusterIn } from "./stored-identity";
import { poolOf } from "./stored-machines";

type Resource = Pick<StateResource, "type" | "urn" | "outputs">;

/** Groups them by cluster or pool. It leaves out what a cluster's or pool's own plan drops, because planning asks about that. */
export function undeclaredData(state: readonly Resource[], declared: DeclaredData): Map<string, Resource[]> {
  const isLeftOut = (one: Resource): boolean => {
    const pool = poolOf(one);
    if (pool !== undefined) {
      // The machines of `target: gcp` hold only their cluster's volumes.
      const isOfCluster = state.some(
        ({ type, urn }) => type === poolType && resourceName(urn) === `${pool}-hosts`,
      );
      return !declared.pools.has(pool) && !isOfCluster;
    }
    const cluster = one.type === "docker:index/volume:Volume" ? clusterIn([one]) : undefined;
    const name = String(one.outputs?.name);
    if (cluster === undefined || declared.confirmed.has(cluster) || declared.volumes.has(name)) return false;
    const plan = [...declared.plans].find((each) => each.cluster === cluster);
    return plan === undefined || plan.volumes.some((volume) => volume.name === name);
  };
  return groupBy(state.filter(isLeftOut), (one) => poolOf(one) ?? clusterIn([one]) ?? "");
}

import { protectedError } from "../connection/retire";
import { hostIdOf } from "../model/host-moves";
import { hostOfResource, kindOf, ownerOf, typeAndName } from "../model/logical-names";
import type { ClusterPlan, RetirementPlan } from "../model/plan";
import { clusterIn } from "./stored-identity";
import { ownState, type OwnResource } from "../pulumi/program-state";

/**
 * Pulumi refuses a deletion by the `protect` in the state, not that in the program, and only after the nodes have stopped.
 * The stored retirement commands tell whether the cluster was protected (components/removal-commands.ts).
 * @throws PreconditionError if the plan drops a container of such a cluster
 */
export async function refuseProtectedRemoval(plan: ClusterPlan): Promise<void> {
  const leaving = protectedRemovals(await ownState(), plan);
  if (leaving.length > 0) throw protectedError(plan.cluster, leaving);
}

export function protectedRemovals(state: readonly OwnResource[], plan: ClusterPlan): string[] {
  const { cluster, containers } = plan;
  return state
    .filter(
      ({ urn, outputs }) =>
        ownerOf(urn) === cluster &&
        kindOf(...typeAndName(urn)) === "retirement" &&
        outputs?.create === "refuse",
    )
    .flatMap(({ urn, outputs }) =>
      (JSON.parse(String(outputs?.stdin)) as RetirementPlan).containers.filter((stored) =>
        containers.every((one) => one.name !== stored || hostIdOf(plan, one) !== hostOfResource(urn)),
      ),
    );
}

/** Lists a cluster's containers and networks. A volume proves nothing, because Docker hands it to whoever names it. */
export async function dockerUrnsOf(cluster: string): Promise<string[]> {
  return (await ownState())
    .filter((one) => /^docker:.*:(?:Container|Network)$/.test(one.type) && clusterIn([one]) === cluster)
    .map(({ urn }) => urn);
}

/** Lists the Google Cloud firewall rules that the current stack has. */
export async function googleFirewalls(): Promise<OwnResource[]> {
  return (await ownState()).filter(({ type }) => type === "gcp:compute/firewall:Firewall");
}

/** Counts the resources of a type that the current stack already has for a cluster or host pool. */
export async function existingCount(owner: string, type: string): Promise<number> {
  const state = await ownState();
  return state.filter((one) => one.type === type && isOurs(one.urn) && (ownerOf(one.urn) ?? owner) === owner)
    .length;
}

export function isOurs(urn: string): boolean {
  return /mesos:cluster:\w+\$/.test(urn);
}

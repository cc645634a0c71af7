import { retirementsIn } from "../../legacy/data/retirement";
import { PreconditionError } from "../base/errors";
import { groundType, kindOf, logicalName, ownerOf, typeAndName } from "../model/logical-names";
import type { ClusterPlan } from "../model/plan";
import { clusterIn } from "./stored-identity";
import { ownState, type OwnResource } from "../pulumi/program-state";

/**
 * Pulumi refuses a deletion by the `protect` in the state, not that in the program, and only after the nodes have stopped.
 * A program cannot read that option, so `ClusterInfrastructure` has it as an output.
 * @throws PreconditionError if the plan drops a container of a protected cluster
 */
export async function refuseProtectedRemoval(plan: ClusterPlan): Promise<void> {
  const leaving = protectedRemovals(await ownState(), plan);
  if (leaving.length > 0)
    throw new PreconditionError(
      `${plan.cluster} is protected, but this update would stop ${leaving.toSorted().join(", ")}\nfirst run an update with protect: false and the old counts`,
    );
}

function protectedRemovals(state: readonly OwnResource[], plan: ClusterPlan): string[] {
  if (!wasProtected(state, plan.cluster)) return [];
  const planned = plan.containers.map((container) => logicalName(plan, container));
  return state.flatMap(({ urn, outputs }) => {
    const [type, name] = typeAndName(urn);
    const isOwn = ownerOf(urn) === plan.cluster && kindOf(type, name) === "container";
    return isOwn && !planned.includes(name) ? String(outputs?.name) : [];
  });
}

/** Whether a cluster's last update had `protect`. Up to 0.10, only the verb of a command showed that. */
export function wasProtected(state: readonly OwnResource[], cluster: string): boolean {
  const ground = state.find(({ type, outputs }) => type === groundType && outputs?.cluster === cluster);
  if (ground !== undefined) return ground.outputs?.isProtected === true;
  return retirementsIn(state, cluster).some(({ outputs }) => outputs?.create === "refuse");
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

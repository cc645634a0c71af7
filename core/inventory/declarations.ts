import {
  adoptsUnprefixed,
  allowsShortDiff,
  hasOwnProvider,
  hasPartsAtRoot,
  hasRemoteCommands,
} from "../../legacy/data/declarations";
import { retirementsIn } from "../../legacy/data/retirement";
import type { ClusterPlan } from "../model/plan";
import { ownState } from "../pulumi/program-state";
import { wasProtected } from "./resource-history";

/** How a cluster's resources must be declared, so that Pulumi recognises those of earlier updates. */
export interface Declarations {
  readonly adoptUnprefixed: boolean;
  readonly ownProvider: boolean;
  readonly atRoot: boolean;
  readonly shortDiff: boolean;
  readonly keepsRetirement: boolean;
}

/** Reads how earlier updates of the running program's stack declared a cluster. */
export async function readDeclarations(plan: ClusterPlan): Promise<Declarations> {
  const state = await ownState();
  return {
    adoptUnprefixed: adoptsUnprefixed(state, plan.cluster),
    ownProvider: hasOwnProvider(state, plan.cluster),
    atRoot: hasPartsAtRoot(state, plan.cluster),
    shortDiff: allowsShortDiff(state, plan),
    keepsRetirement: retirementsIn(state, plan.cluster).length > 0 && wasProtected(state, plan.cluster),
  };
}

/** Whether an earlier release set up the cluster's hosts with remote commands, which the stack must then adopt. */
export async function adoptsRemoteCommands(cluster: string): Promise<boolean> {
  return hasRemoteCommands(await ownState(), cluster);
}

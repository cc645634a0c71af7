import { same } from "../../plan/changes/same";
import type { PreparedCluster } from "../../plan/prepared-cluster";
import { isWhole } from "../inventory/engine-labels";
import { keptState } from "../pulumi/backend";
import { contentsOf } from "../../plan/contents";
import { deployedOf } from "./deployed";

/**
 * Whether a cluster on this machine is what its stack would make of it again, so that Pulumi need not be asked. Values of
 * secrets and contents of files are compared only by Pulumi.
 */
export async function nothingToDo({ spec, plan }: PreparedCluster): Promise<boolean> {
  const state = keptState(spec.name);
  if (state === undefined || spec.target.kind !== "local") return false;
  const before = deployedOf(state);
  return (
    before.doubts.length === 0 &&
    same(before.plan, plan) &&
    contentsOf(spec).length === 0 &&
    (await isWhole(plan))
  );
}

import type { StateResource } from "../../core/pulumi/state";
import { type AppliedPlan, storedPlanType } from "../../core/inventory/applied-plan";
import type { ClusterPlan } from "../../core/model/plan";

/** Reads the plans that are outputs of a component, the most reliable first, as if `StoredPlan` had stored them. */
export function plansInOutputs(resources: readonly Pick<StateResource, "type" | "outputs">[]): AppliedPlan[] {
  return ["mesos:cluster:MesosCluster", storedPlanType].flatMap((component) =>
    resources.flatMap(({ type, outputs }) =>
      type === component && outputs?.plan !== undefined ? [{ plan: outputs.plan as ClusterPlan }] : [],
    ),
  );
}

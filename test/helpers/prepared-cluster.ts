import type { ClusterSpec } from "../../core/config/spec";
import { planCluster } from "../../core/plan/cluster";
import type { PlanInputs } from "../../core/plan/inputs";
import { planUpdate } from "../../core/plan/kept/update";
import type { PreparedCluster } from "../../core/plan/cluster-change";
import type { ClusterPlan } from "../../core/plan/types";

/** Plans a new cluster, or the update of a deployed one, without asking any engine. */
export function preparedCluster(
  spec: ClusterSpec,
  inputs: PlanInputs,
  deployed?: ClusterPlan,
): PreparedCluster {
  const plan = deployed === undefined ? planCluster(spec, inputs) : planUpdate(deployed, spec, inputs);
  return { spec, ownership: inputs.ownership, plan };
}

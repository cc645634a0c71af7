import { migrate } from "../../legacy/data/migrate";
import type { ClusterSpec } from "../../core/model/spec/spec";
import { planCluster } from "../../core/plan/cluster";
import type { PlanInputs } from "../../core/model/inputs";
import { planUpdate } from "../../core/update/plan-update";
import type { PreparedCluster } from "../../core/model/cluster-change";
import type { ClusterPlan } from "../../core/model/plan";

/** Plans a new cluster, or the update of a deployed one, without asking any engine. */
export function preparedCluster(
  spec: ClusterSpec,
  inputs: PlanInputs,
  deployed?: ClusterPlan,
  refresh = false,
): PreparedCluster {
  const plan =
    deployed === undefined
      ? planCluster(spec, inputs)
      : planUpdate(migrate(deployed), spec, inputs, { refresh });
  return { spec, ownership: inputs.ownership, plan };
}

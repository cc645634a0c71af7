import type { ClusterSpec } from "../model/spec/spec";
import { withoutIdResets } from "../plan/agent-identity";
import { planCluster } from "../plan/cluster";
import type { PlanInputs } from "../model/inputs";
import { withSurvivingContainers } from "../plan/living-containers";
import type { ClusterPlan } from "../model/plan";
import { workDirsOf } from "./work-dirs";
import { finishPlan } from "./draft";

/**
 * Predicts the plan of a cluster after an edit, without looking at the cluster. It keeps the containers, work_dirs and
 * ids that `planChange` keeps if every node responds and every reservation fits.
 */
export function editedPlan(before: ClusterPlan, spec: ClusterSpec, inputs: PlanInputs): ClusterPlan {
  const plan = planCluster(spec, { ...inputs, workDirs: workDirsOf(before) });
  const draft = withSurvivingContainers(plan, withoutIdResets(before));
  return finishPlan({ deployed: { plan: before, applied: before } }, draft);
}

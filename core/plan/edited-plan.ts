import type { ClusterSpec } from "../config/spec";
import { withoutIdResets } from "./agent-identity";
import { withAppRevisions } from "./app-revisions";
import { planCluster } from "./cluster";
import type { PlanInputs } from "./inputs";
import { withLivingContainers } from "./living-containers";
import type { ClusterPlan } from "./types";
import { withIdResets, workDirsOf } from "./work-dirs";

/**
 * Predicts the plan of a cluster after an edit, without looking at the cluster. It keeps the containers, work_dirs and
 * ids that `planChange` keeps if every node responds and every reservation fits.
 */
export function editedPlan(before: ClusterPlan, spec: ClusterSpec, inputs: PlanInputs): ClusterPlan {
  const plan = planCluster(spec, { ...inputs, workDirs: workDirsOf(before) });
  return withAppRevisions(withIdResets(withLivingContainers(plan, withoutIdResets(before)), before), before);
}

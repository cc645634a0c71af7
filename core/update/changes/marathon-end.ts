import { type MarathonKind, whyStateIsUnreadable } from "../../mesos/services/marathon-state";
import type { ClusterPlan } from "../../model/plan";
import { hasSimulatedMarathon } from "../../model/node-settings";

/** An update that ends Marathon's framework with its tasks, and erases its state. */
export interface MarathonEnd {
  readonly why: string;
}

/** Decides whether an update ends Marathon: because it is removed, or its successor cannot take over its state. */
export function marathonEnd(before: ClusterPlan, after: ClusterPlan): MarathonEnd | undefined {
  const old = kindOf(before);
  const now = kindOf(after);
  if (old === undefined) return undefined;
  if (now === undefined) return { why: "Marathon is removed" };
  const why = whyStateIsUnreadable(old, now);
  return why === undefined ? undefined : { why };
}

function kindOf(plan: ClusterPlan): MarathonKind | undefined {
  const version = plan.readiness.nodes.find(({ role }) => role === "marathon")?.version;
  return version === undefined ? undefined : { version, isSimulated: hasSimulatedMarathon(plan) };
}

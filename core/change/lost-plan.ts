import type { Deployed } from "../plan/cluster-change";
import { recoveredPlan, type Remains } from "../plan/recovered-plan";
import type { ClusterPlan } from "../plan/types";
import { ownershipIn } from "../plan/identity";

/**
 * Describes a cluster whose plan is missing from the state. If it was never ready, it has no applied plan, and so
 * nothing to lose.
 * @param wanted the plan for a new cluster with the current settings
 */
export function recovered(wanted: ClusterPlan, remains: Remains): Deployed | undefined {
  const plan = recoveredPlan(wanted, remains);
  const { wasReady } = remains;
  // New masters and ZooKeeper servers would wait to be let in by a cluster that never worked.
  const isWhole = [remains.containers.size, wanted.containers.length].every(
    (n) => n === plan.containers.length,
  );
  if (!wasReady && !isWhole) return undefined;
  return {
    plan,
    applied: wasReady ? plan : undefined,
    attempted: wasReady ? undefined : plan,
    ownership: ownershipIn(plan),
    unknown: [],
    doubts: ["the plan was rebuilt from the stack's resources"],
    interrupted: false,
  };
}

import { errorMessage } from "../engine/error-message";
import { HostError } from "../engine/ssh/link";
import type { Deployed } from "../plan/cluster-change";
import { shareCgroupRoot } from "../../legacy/data/plans/agent-rights";
import { changingPrograms } from "../plan/living-containers";
import type { ClusterPlan } from "../plan/types";
import { queryLeader } from "../readiness/ask";
import { livingPlan } from "../inventory/deployed";

interface Frameworks {
  readonly frameworks?: readonly {
    readonly name: string;
    readonly checkpoint?: boolean;
    readonly tasks?: readonly object[];
  }[];
}

/**
 * Returns one warning for each framework that will lose its tasks when agents restart. Even if an agent's
 * container is kept, the agent recovers only the tasks of frameworks that use checkpointing (apache/mesos
 * docs/agent-recovery.md).
 */
export async function tasksAtRisk(deployed: Deployed, after: ClusterPlan): Promise<string[]> {
  const [plan, { applied }] = [livingPlan(deployed), deployed];
  // After an unfinished update, an agent may be running either the old plan or the new one.
  if (plan === undefined || ![plan, applied ?? plan].some((one) => restartsAgents(one, after))) return [];
  let answer: Frameworks | undefined;
  try {
    answer = (await queryLeader(plan.readiness, "/frameworks")) as Frameworks | undefined;
  } catch (error) {
    // Ignore an unreachable host here, because the update reports it later and suggests a fix.
    if (error instanceof HostError) return [];
    const why = errorMessage(error);
    return [
      `the leading master did not list its frameworks (${why}), so tasks without checkpointing may be lost`,
    ];
  }
  // A cluster without a leader is not protected, because the update may be what repairs it.
  const busy = (answer?.frameworks ?? []).filter(({ tasks = [] }) => tasks.length > 0);
  const unprotected = busy.flatMap(({ name, checkpoint, tasks = [] }) =>
    checkpoint === true
      ? []
      : [
          `the framework ${name} did not enable checkpointing (checkpoint: true), so it loses ${tasks.length} ${tasks.length === 1 ? "task" : "tasks"}`,
        ],
  );
  return busy.length > 0 && shareCgroupRoot(after)
    ? [
        ...unprotected,
        "agents of an earlier release share a cgroup root: each kills the others' tasks when it starts",
      ]
    : unprotected;
}

function restartsAgents(before: ClusterPlan, after: ClusterPlan): boolean {
  const changing = changingPrograms(before, after);
  return before.containers.some(({ key, role }) => role === "agent" && changing.has(key));
}

import { nonEmpty } from "../base/json";
import { same } from "../base/same";
import type { ClusterPlan, ContainerPlan } from "../model/plan";

/**
 * Keeps the containers of releases that ignored `logging`. Such a container gets its limits when it is next created, or
 * when the user changes them.
 */
export function keepingEarlierLogs(plan: ClusterPlan, deployed: ClusterPlan): ClusterPlan {
  const earlier = deployed.containers.filter(({ role, logging }) => role === "user" && logging === undefined);
  const containers = plan.containers.map((now) => {
    const old = earlier.find(({ key }) => key === now.key);
    const stays = old !== undefined && same(old.nextLogging ?? now.logging, now.logging);
    return stays ? withEarlierLog(now) : now;
  });
  return { ...plan, containers };
}

/** Describes a container as one that was created without its limits. */
export function withEarlierLog({ logging, ...rest }: ContainerPlan): ContainerPlan {
  return { ...rest, ...nonEmpty({ nextLogging: logging }) };
}

/** Whether an agent's arguments contain a default that only earlier mesos-matrix releases set. */
export function hasEarlierDefaults(running: readonly string[], planned: readonly string[]): boolean {
  return ["--executor_reregistration_timeout=5secs", "--systemd_enable_support=false"].some(
    (flag) => running.includes(flag) && !planned.some((other) => other.split("=")[0] === flag.split("=")[0]),
  );
}

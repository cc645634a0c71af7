import type { DrillFacts } from "./obstacles";
import { agentTimeout } from "../mesos/agent-timeout";
import { durationSeconds } from "../mesos/flags/flag-values";
import type { ClusterPlan, ContainerPlan } from "../model/plan";
import { marathonFlag, masterFlag, zookeeperTick } from "../model/node-settings";

/** The default of `--zk_session_timeout` in all Mesos releases, in seconds. */
const defaultSessionSeconds = 10;

/** Inspects a cluster's plan for the properties that determine which drills (injected faults) are possible. */
export function factsOfPlan(plan: ClusterPlan): DrillFacts {
  const { nodes } = plan.readiness;
  return {
    masters: nodes.filter(({ role }) => role === "master").length,
    agentsRestartInPlace: nodes.every(({ role, program }) => role !== "agent" || program !== undefined),
    agentTimeout: agentTimeout((name) => masterFlag(plan, name)),
  };
}

/** Seconds until ZooKeeper expires an unresponsive master's session, after which another master can become leader. */
export function masterSessionSeconds(plan: ClusterPlan): number {
  return durationSeconds(masterFlag(plan, "zk_session_timeout") ?? "") ?? defaultSessionSeconds;
}

/**
 * Marathon's default ZooKeeper session timeout since 0.11. Earlier releases request 30 minutes, but that does not delay
 * a restart, because they do not wait for their old session to expire.
 */
const defaultMilliseconds = 10_000;

/**
 * Seconds until ZooKeeper expires a dead Marathon's session. ZooKeeper grants timeouts of 2 to 20 ticks, and expires
 * sessions at the next tick. Source: ZooKeeper programmer's guide, "ZooKeeper Sessions".
 */
export function marathonSessionSeconds(
  plan: Pick<ClusterPlan, "containers">,
  marathon: ContainerPlan,
): number {
  const requested = marathonFlag(marathon, "zk_session_timeout");
  const tick = zookeeperTick(plan);
  const granted = Math.min(Math.max(Number(requested ?? defaultMilliseconds), 2 * tick), 20 * tick);
  return (granted + tick) / 1000;
}

import type { DrillFacts } from "../../config/drills/obstacles";
import { agentTimeout } from "../../mesos/agent-timeout";
import { durationSeconds } from "../../mesos/flags/flag-values";
import type { ClusterPlan } from "../types";
import { masterFlag } from "../node-settings";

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

import type { DrillFacts } from "../../config/drills/obstacles";
import { agentTimeout } from "../../mesos/agent-timeout";
import { durationSeconds } from "../../mesos/flags/flag-values";
import type { ClusterPlan } from "../types";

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

function masterFlag({ containers }: ClusterPlan, name: string): string | undefined {
  const master = containers.find(({ role }) => role === "master");
  const prefix = `--${name}=`;
  const argument = master?.argv.find((one) => one.startsWith(prefix));
  return argument?.slice(prefix.length) ?? master?.env[`MESOS_${name.toUpperCase()}`];
}

import { type AgentPings, agentPings } from "../mesos/agent-timeout";
import { agentPingsOf } from "../model/node-settings";
import type { ClusterPlan } from "../model/plan";
import type { Finding } from "../validation/fault";
import type { ClusterSpec } from "../model/spec/spec";
import type { DrillSpec } from "../model/spec/drill-spec";

/** The cluster properties that determine which drills (injected faults) are possible. */
interface DrillFacts {
  readonly masters: number;
  /** Whether every agent process can be restarted without restarting its container, which would kill its tasks. */
  readonly agentsRestartInPlace: boolean;
  readonly pings: AgentPings;
}

export function factsOfSpec({ masters, agents, flags, timings }: ClusterSpec): DrillFacts {
  const flag = (name: string): string | undefined => {
    const value = masters.flags[name] ?? flags[name] ?? masters.env[`MESOS_${name.toUpperCase()}`];
    return typeof value === "string" ? value : undefined;
  };
  return {
    masters: masters.count,
    agentsRestartInPlace: agents.every(
      ({ image, install }) => image.kind === "apache" && install === undefined,
    ),
    pings: agentPings(flag, timings === "fast"),
  };
}

/** Inspects a cluster's plan for the properties that determine which drills (injected faults) are possible. */
export function factsOfPlan(plan: ClusterPlan): DrillFacts {
  const { nodes } = plan.readiness;
  return {
    masters: nodes.filter(({ role }) => role === "master").length,
    agentsRestartInPlace: nodes.every(({ role, program }) => role !== "agent" || program !== undefined),
    pings: agentPingsOf(plan),
  };
}

/** Explains why a drill (an injected fault) cannot be run on this cluster, and which setting to change. */
export function drillObstacle(
  drill: DrillSpec,
  facts: DrillFacts,
  mastersRemedy = "write masters: { count: 3 }",
): Finding | undefined {
  const { name } = drill;
  if ((name === "leader-dies" || name === "leader-freezes") && facts.masters < 3) {
    return {
      message: `${name} needs masters that can take over, but the cluster has only ${facts.masters}`,
      remedy: mastersRemedy,
    };
  }
  if (name !== "agent-restarts") return undefined;
  if (!facts.agentsRestartInPlace) {
    return {
      message: `${name} cannot keep tasks alive, because this image's agent takes its container down with it`,
      remedy: "write image: apache for the agents, without install:",
    };
  }
  if (drill.for !== undefined && drill.for >= facts.pings.safeAbsence) {
    return {
      message: `${name} for ${drill.for} s could lose the tasks, because the master may give up an agent that is away for ${facts.pings.safeAbsence} s`,
      remedy: "shorten for:, raise the master flag agent_ping_timeout, or use agent-partitioned",
    };
  }
  return undefined;
}

/** Reports a drill (an injected fault) that cannot finish before the test times out. */
export function timeObstacle(drill: DrillSpec, facts: DrillFacts, timeout: number): Finding | undefined {
  if (drill.work !== undefined && drill.work >= timeout)
    return {
      message: `the work takes ${drill.work} s, but the test is stopped after ${timeout} s`,
      remedy: "raise test.timeout, or shorten work:",
    };
  const waitsForMaster = drill.for === undefined && ["agent-lost", "agent-partitioned"].includes(drill.name);
  const minimum = drill.after + (waitsForMaster ? facts.pings.timeout : (drill.for ?? 0));
  if (minimum < timeout) return undefined;
  return {
    message: `${drill.name} takes at least ${minimum} s, but the test is stopped after ${timeout} s`,
    remedy: `raise test.timeout, or ${waitsForMaster ? "lower the master flag agent_ping_timeout" : "shorten after: and for:"}`,
  };
}

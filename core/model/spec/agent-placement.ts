import type { ClusterSpec, Placement, TargetSpec } from "./spec";
import type { Role } from "../plan";

/** The roles that a host can have. */
export const placements = ["zookeeper", "master", "agent", "marathon", "mesos-dns", "load-balancer"] as const;

/** Returns the role that a host must have for a node. */
export function placementOf(role: Role): Placement {
  if (role === "leader-proxy") return "master";
  return role === "user" || role === "docker-proxy" || role === "resolver" ? "agent" : role;
}

/**
 * Returns an agent's round-robin index into the list of agent hosts. Negative values count from the end. Even-numbered
 * groups start at the end of the list, so the first two groups do not share a host if there are enough hosts. Adding
 * agents to one group never moves another group's agents.
 * @param group the group's number, starting at 1
 * @param n the agent's number within its group, starting at 1
 */
export function agentTurn(group: number, n: number): number {
  const nth = Math.floor((group - 1) / 2) + n - 1;
  return group % 2 === 1 ? nth : -1 - nth;
}

/** The zero-based indexes of an agent's group and of its machine. */
export interface PlacedAgent {
  readonly group: number;
  readonly machine: number;
}

/** Assigns every agent to a machine. Returns undefined if the machines come from another stack (`hostsFrom`). */
export function placedAgents({ target, agents }: ClusterSpec): readonly PlacedAgent[] | undefined {
  const machines = machinesForAgents(target);
  if (machines === undefined || machines === 0) return undefined;
  return agents.flatMap(({ count }, group) =>
    Array.from({ length: count }, (_, n) => {
      const turn = agentTurn(group + 1, n + 1) % machines;
      return { group, machine: turn < 0 ? turn + machines : turn };
    }),
  );
}

function machinesForAgents(target: TargetSpec): number | undefined {
  switch (target.kind) {
    case "local":
      return 1;
    case "gcp":
      return target.count;
    case "ssh":
      if (target.hostsFrom !== undefined) return undefined;
      return target.hosts.filter(({ roles }) => roles.includes("agent")).length;
  }
}

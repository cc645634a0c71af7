import type { Agent, MasterState } from "../model";

/** Whether an agent's resources are offered. */
export function isActive({ operator }: MasterState, agent: Agent): boolean {
  return agent.connected && !operator.deactivated.has(agent.id);
}

/** An agent is no longer drained or deactivated. */
export function dropDrain({ operator }: MasterState, agentId: string): void {
  operator.draining.delete(agentId);
  operator.deactivated.delete(agentId);
}

import { maintenanceHas } from "../../releases/maintenance";
import { badRequest, plain, type HttpReply } from "../../http/message";
import { done } from "../../operator-api";
import type { DrainConfig } from "../../protocol";
import { dropDrain } from "./drain-state";
import { markGone } from "./gone";
import { machineKey, machineOf } from "./machines";
import { forbidden, mayMaintain } from "../security/authorization";
import type { Agent, MasterState } from "../model";
import type { Step } from "../step";
import { rescindAgent } from "../allocation/offers";

/** What a registry says that holds deactivated agents: masters without the capability do not lead with it. */
const AGENT_DRAINING = "AGENT_DRAINING";

/** DRAIN_AGENT: no more offers of it, its tasks are killed. Source: Master::Http::drainAgent in src/master/http.cpp. */
export function drainAgent(step: Step, agentId: string, config: DrainConfig, principal?: string): HttpReply {
  const { agents, operator } = step.state;
  const agent = agents.get(agentId);
  const error = agent === undefined ? undefined : drainError(step.state, agent);
  if (error !== undefined) return badRequest(error);
  const may = (action: "drain_agents" | "mark_agents_gone"): boolean =>
    mayMaintain(step.state, principal, action);
  if (!may("drain_agents") || (config.mark_gone && !may("mark_agents_gone"))) {
    return forbidden(step.state.config.tag);
  }
  if (!isKnown(step.state, agentId)) return badRequest("Unknown agent");
  operator.draining.set(agentId, { state: "DRAINING", config });
  deactivate(step, agentId);
  if (agent !== undefined) {
    step.log(`Transitioning agent ${agentId} to the DRAINING state`);
    step.tell(agent, { kind: "drain", config });
    agent.drainStartedAt = step.now;
    checkDrained(step, agentId);
  }
  step.store();
  return done();
}

/** DEACTIVATE_AGENT: no more offers of it, its tasks run on. */
export function deactivateAgent(step: Step, agentId: string, principal?: string): HttpReply {
  if (!mayMaintain(step.state, principal, "deactivate_agents")) return forbidden(step.state.config.tag);
  if (!isKnown(step.state, agentId)) return badRequest("Unknown agent");
  deactivate(step, agentId);
  step.store();
  return done();
}

/** REACTIVATE_AGENT: offers of it again. */
export function reactivateAgent(step: Step, agentId: string, principal?: string): HttpReply {
  const { agents, config, operator } = step.state;
  if (!mayMaintain(step.state, principal, "reactivate_agents")) return forbidden(config.tag);
  if (!operator.deactivated.has(agentId)) return badRequest("Agent is not deactivated");
  const waits = maintenanceHas("waitsForDrain", config.tag);
  if (waits && operator.draining.get(agentId)?.state === "DRAINING") {
    return badRequest("Agent is still in the DRAINING state");
  }
  dropDrain(step.state, agentId);
  if (operator.deactivated.size === 0) operator.minimumCapabilities.delete(AGENT_DRAINING);
  const agent = agents.get(agentId);
  delete agent?.drainStartedAt;
  step.log(`Reactivating agent ${agentId}`);
  step.allocateNow();
  step.store();
  return agent === undefined && waits ? plain(409, "Agent removed while processing the call") : done();
}

/** An agent came back: one that is drained hears of it again, as it may have forgotten. */
export function resumeDrain(step: Step, agentId: string): void {
  const agent = step.state.agents.get(agentId);
  const drain = step.state.operator.draining.get(agentId);
  if (agent === undefined || drain === undefined) return;
  step.tell(agent, { kind: "drain", config: drain.config });
  checkDrained(step, agentId);
}

/** An agent is drained once every end of its tasks and operations was acknowledged. Source: Master::checkAndTransitionDrainingAgent. */
export function checkDrained(step: Step, agentId: string): void {
  const { agents, operations, operator } = step.state;
  const agent = agents.get(agentId);
  const drain = operator.draining.get(agentId);
  if (agent === undefined || drain?.state !== "DRAINING" || agent.tasks.size > 0) return;
  if ([...operations.values()].some((operation) => operation.agentId === agentId)) return;
  if (drain.config.mark_gone) {
    markGone(step, agentId);
    return;
  }
  step.log(`Agent ${agentId} is DRAINED`);
  operator.draining.set(agentId, { ...drain, state: "DRAINED" });
  step.store();
}

function deactivate(step: Step, agentId: string): void {
  const { agents, gone, operator } = step.state;
  operator.deactivated.add(agentId);
  // The registry has no agent of that id any more that could be deactivated.
  if (!gone.has(agentId)) operator.minimumCapabilities.add(AGENT_DRAINING);
  const agent = agents.get(agentId);
  if (agent !== undefined) rescindAgent(step, agent);
}

function drainError({ operator }: MasterState, { id, info }: Agent): string | undefined {
  const machine = machineKey(machineOf(info));
  const scheduled = (operator.schedule?.windows ?? []).flatMap(({ machine_ids: ids }) => ids);
  if (scheduled.some((other) => machineKey(other) === machine)) {
    return `Agent ${id} is part of a maintenance schedule under Machine ${info.hostname} (${info.ip})`;
  }
  return info.capabilities.includes(AGENT_DRAINING) ? undefined : `Agent ${id} is not capable of draining`;
}

function isKnown({ agents, recovered, unreachable }: MasterState, agentId: string): boolean {
  return agents.has(agentId) || recovered.has(agentId) || unreachable.has(agentId);
}

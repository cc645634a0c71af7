import { maintenanceHas } from "../../releases/maintenance";
import { plain, type HttpReply } from "../../http/message";
import { done } from "../../operator-api";
import { shutDownAgent } from "../agents";
import { dropDrain } from "./drain-state";
import { forbidden, mayMaintain } from "../security/authorization";
import type { Step } from "../step";
import { endUnreachable } from "../tasks";

const WHY = "Agent has been marked gone";

/** MARK_AGENT_GONE: it will never come back, nor its tasks. Source: Master::Http::_markAgentGone in src/master/http.cpp. */
export function markAgentGone(step: Step, agentId: string, principal?: string): HttpReply {
  if (!mayMaintain(step.state, principal, "mark_agents_gone")) return forbidden(step.state.config.tag);
  const { agents, gone, operator, recovered, unreachable } = step.state;
  if (operator.leaving.has(agentId)) {
    return plain(503, `Agent '${agentId}' is already being transitioned to gone`);
  }
  if (gone.has(agentId)) return done();
  if (!agents.has(agentId) && !recovered.has(agentId) && !unreachable.has(agentId)) {
    return plain(404, `Agent '${agentId}' not found`);
  }
  markGone(step, agentId);
  return done();
}

/** Source: Master::markGone in src/master/master.cpp. */
export function markGone(step: Step, agentId: string): void {
  const { state, now } = step;
  step.log(`Marking agent '${agentId}' as gone`);
  state.gone.set(agentId, now);
  const agent = state.agents.get(agentId);
  if (agent !== undefined) {
    shutDownAgent(step, agent, WHY, "gone");
  } else {
    // The registry has it no more among those that only masters with AGENT_DRAINING know.
    dropDrain(state, agentId);
    if (!maintenanceHas("marksAbsentAgentsGone", state.config.tag)) state.operator.leaving.add(agentId);
    else if (state.unreachable.delete(agentId)) endUnreachable(step, agentId, WHY);
  }
  step.store();
}

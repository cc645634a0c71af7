import type { AgentInfo } from "../../protocol";
import { machineOf, scheduledMachine } from "./machines";
import type { Step } from "../step";

/** Whether an operator keeps an agent out: one that is gone for good, or whose machine is down. It is told to end. Source: registerSlave, reregisterSlave in src/master/master.cpp. */
export function isTurnedAway(step: Step, info: AgentInfo, agentId?: string): boolean {
  const { state } = step;
  if (agentId !== undefined && state.operator.leaving.has(agentId)) {
    step.log(`Ignoring agent ${agentId}: it is being marked gone`);
    return true;
  }
  if (agentId !== undefined && state.gone.has(agentId)) {
    turnAway(step, info, "Agent has been marked gone");
    return true;
  }
  if (scheduledMachine(state, machineOf(info))?.mode !== "DOWN") return false;
  turnAway(step, info, "Machine is `DOWN`");
  return true;
}

/** Tells an agent that is not registered to end. */
export function turnAway(step: Step, { hostname, ip, port }: AgentInfo, why: string): void {
  step.log(`Refusing agent at ${ip}:${port} (${hostname}): ${why}`);
  // Under an id of its own, so that no link to a registered agent is touched.
  const agentId = `refused ${ip}:${port}`;
  step.effects.push(
    { kind: "link", agentId, ip, port },
    { kind: "agent", agentId, message: { kind: "shutdown", why } },
  );
}

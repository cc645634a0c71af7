import type { OperatorAnswer } from "../../operator-api";
import type { DrainConfig } from "../../protocol";
import type { Json, JsonObject } from "../../wire/json";
import { deactivateAgent, drainAgent, reactivateAgent } from "./drain";
import { markAgentGone } from "./gone";
import { startMaintenance, stopMaintenance, updateSchedule } from "./maintenance";
import { scheduleOf } from "./maintenance-routes";
import { maintenanceStatus, scheduleView } from "./maintenance-views";
import type { MachineId } from "../operator/operator-state";
import type { CallFacts } from "../facts";

/** Calls of the operator API about the maintenance of machines and the removal of agents. */
export const maintenanceCalls: Readonly<Record<string, OperatorAnswer<CallFacts>>> = {
  GET_MAINTENANCE_STATUS: ({ state, principal }) => ({ status: maintenanceStatus(state, principal) }),
  GET_MAINTENANCE_SCHEDULE: ({ state, principal }) => ({ schedule: scheduleView(state, principal) }),
  UPDATE_MAINTENANCE_SCHEDULE: ({ operate, principal }, call) => {
    const { schedule } = call.update_maintenance_schedule as JsonObject;
    return operate((step) => updateSchedule(step, scheduleOf(schedule), principal));
  },
  START_MAINTENANCE: ({ operate, principal }, call) =>
    operate((step) => startMaintenance(step, machinesOf(call.start_maintenance), principal)),
  STOP_MAINTENANCE: ({ operate, principal }, call) =>
    operate((step) => stopMaintenance(step, machinesOf(call.stop_maintenance), principal)),
  MARK_AGENT_GONE: ({ operate, principal }, { mark_agent_gone: sent }) =>
    operate((step) => markAgentGone(step, agentOf(sent), principal)),
  DRAIN_AGENT: ({ operate, principal }, { drain_agent: sent }) =>
    operate((step) => drainAgent(step, agentOf(sent), drainConfig(sent as JsonObject), principal)),
  DEACTIVATE_AGENT: ({ operate, principal }, { deactivate_agent: sent }) =>
    operate((step) => deactivateAgent(step, agentOf(sent), principal)),
  REACTIVATE_AGENT: ({ operate, principal }, { reactivate_agent: sent }) =>
    operate((step) => reactivateAgent(step, agentOf(sent), principal)),
};

function agentOf(member: Json | undefined): string {
  return (member as unknown as { agent_id: { value: string } }).agent_id.value;
}

/** The call has its grace period as google.protobuf.Duration. Source: devolve in src/internal/devolve.cpp. */
function drainConfig({ max_grace_period: period, mark_gone: gone }: JsonObject): DrainConfig {
  const { seconds = 0, nanos = 0 } = (period ?? {}) as { seconds?: number; nanos?: number };
  return {
    ...(period === undefined ? {} : { max_grace_period: { nanoseconds: seconds * 1e9 + nanos } }),
    mark_gone: gone === true,
  };
}

function machinesOf(member: Json | undefined): readonly MachineId[] {
  const { machines = [] } = (member ?? {}) as unknown as { machines?: readonly MachineId[] };
  return machines;
}

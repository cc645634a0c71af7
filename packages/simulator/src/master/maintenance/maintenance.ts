import { isIPv4 } from "node:net";
import { maintenanceHas } from "../../releases/maintenance";
import { badRequest, type HttpReply } from "../../http/message";
import { done } from "../../operator-api";
import { shutDownAgent } from "../agents";
import { dropAnswers } from "./inverse-offers";
import { agentsOn, machineKey, machineText, scheduledMachine } from "./machines";
import type { MasterState } from "../model";
import type { Step } from "../step";
import { forbidden, mayMaintain } from "../security/authorization";
import { rescindAgent } from "../allocation/offers";
import type { Machine, MachineId, Schedule, Unavailability } from "../operator/operator-state";

/** Replaces the schedule: its machines are drained, others are up. Source: src/master/maintenance.cpp, Master::Http::maintenanceSchedule. */
export function updateSchedule(step: Step, schedule: Schedule, principal?: string): HttpReply {
  const { state } = step;
  const { operator } = state;
  const error = scheduleError(state, schedule);
  if (error !== undefined) return badRequest(error);
  // Who may schedule no machine may still have none scheduled.
  if (schedule.windows.length > 0 && !mayMaintain(state, principal, "update_maintenance_schedules")) {
    return forbidden(state.config.tag);
  }
  const keepsDown = maintenanceHas("keepsMachinesDown", state.config.tag);
  operator.machines = schedule.windows.flatMap(({ machine_ids: ids, unavailability }) =>
    ids.map((id): Machine => {
      const isDown = keepsDown && scheduledMachine(state, id)?.mode === "DOWN";
      return { id, mode: isDown ? "DOWN" : "DRAINING", unavailability };
    }),
  );
  operator.schedule = schedule;
  for (const { id } of operator.machines) operator.machinesSeen.add(machineKey(id));
  // Agents on other machines, too: each is told its new unavailability, or that it has none.
  for (const agent of state.agents.values()) {
    rescindAgent(step, agent);
    dropAnswers(step, agent.id);
  }
  step.log(`Updated the maintenance schedule: ${operator.machines.length} machines`);
  step.allocateNow();
  step.store();
  return done();
}

/** Takes machines down: their agents are removed, and let in again only once the machines are up. */
export function startMaintenance(step: Step, ids: readonly MachineId[], principal?: string): HttpReply {
  const { state } = step;
  const isAllowed = mayMaintain(state, principal, "start_maintenances");
  const refused = refusal(state, ids, isAllowed, "DRAINING", "DRAINING mode and cannot be brought down");
  if (refused !== undefined) return refused;
  const down = new Set(ids.map(machineKey));
  state.operator.machines = state.operator.machines.map((machine) =>
    down.has(machineKey(machine.id)) ? { ...machine, mode: "DOWN" } : machine,
  );
  for (const agent of ids.flatMap((id) => agentsOn(state, id))) {
    shutDownAgent(step, agent, "Operator initiated 'Machine DOWN'");
  }
  step.store();
  return done();
}

/** Brings machines up: they are no longer scheduled. */
export function stopMaintenance(step: Step, ids: readonly MachineId[], principal?: string): HttpReply {
  const { operator } = step.state;
  const isAllowed = mayMaintain(step.state, principal, "stop_maintenances");
  const refused = refusal(step.state, ids, isAllowed, "DOWN", "DOWN mode and cannot be brought up");
  if (refused !== undefined) return refused;
  const up = new Set(ids.map(machineKey));
  const stays = (id: MachineId): boolean => !up.has(machineKey(id));
  operator.machines = operator.machines.filter(({ id }) => stays(id));
  const windows = (operator.schedule?.windows ?? [])
    .map((window) => ({ ...window, machine_ids: window.machine_ids.filter(stays) }))
    .filter(({ machine_ids: left }) => left.length > 0);
  operator.schedule = windows.length === 0 ? undefined : { windows };
  step.store();
  return done();
}

function scheduleError({ config, operator }: MasterState, { windows }: Schedule): string | undefined {
  const named = new Set<string>();
  for (const { machine_ids: ids, unavailability } of windows) {
    if (ids.length === 0) return "List of machines in the maintenance window is empty";
    const error = durationError(unavailability) ?? idsError(config.tag, ids, named);
    if (error !== undefined) return error;
  }
  const left = operator.machines.find(({ id, mode }) => mode === "DOWN" && !named.has(machineKey(id)));
  return left === undefined
    ? undefined
    : `${machineText(left.id)} is deactivated and cannot be removed from the schedule`;
}

/** Machine by machine: whether it can change, and then whether who asks may change it. */
function refusal(
  state: MasterState,
  ids: readonly MachineId[],
  isAllowed: boolean,
  wanted: Machine["mode"],
  otherwise: string,
): HttpReply | undefined {
  if (ids.length === 0) return badRequest("List of machines is empty");
  const invalid = idsError(state.config.tag, ids, new Set());
  if (invalid !== undefined) return badRequest(invalid);
  for (const id of ids) {
    const machine = scheduledMachine(state, id);
    if (machine === undefined && !state.operator.machinesSeen.has(machineKey(id))) {
      return badRequest(`${machineText(id)} is not part of a maintenance schedule`);
    }
    if (machine?.mode !== wanted) return badRequest(`${machineText(id)} is not in ${otherwise}`);
    if (!isAllowed) return forbidden(state.config.tag);
  }
  return undefined;
}

function durationError({ duration }: Unavailability): string | undefined {
  return (duration?.nanoseconds ?? 0) < 0 ? "Unavailability 'duration' is negative" : undefined;
}

/** Notes the machines in `named`, which must not hold them yet. */
function idsError(tag: string, ids: readonly MachineId[], named: Set<string>): string | undefined {
  for (const id of ids) {
    const { hostname = "", ip = "" } = id;
    if (hostname === "" && ip === "") return "Both 'hostname' and 'ip' for a machine are empty";
    if (ip !== "" && !isIPv4(ip)) {
      return maintenanceHas("namesAddress", tag) ? `Failed to parse IPv4: ${ip}` : "Failed to parse the IP";
    }
    const key = machineKey(id);
    if (named.has(key)) return `${machineText(id)} appears more than once in the schedule`;
    named.add(key);
  }
  return undefined;
}

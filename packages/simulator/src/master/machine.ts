import type { AgentMessage } from "../protocol";
import type { SchedulerCall } from "../wire/messages";
import { exited, expireRecovered, ping, register, reregister, unregister } from "./agents";
import { dropPrincipal } from "./security/authentication";
import { countEvent } from "./message-counters";
import { executorExited, fromExecutor, shutDownExecutor, toExecutor } from "./executors";
import { checkDrained, resumeDrain } from "./maintenance/drain";
import { fromDriver } from "./drivers/drivers";
import { disconnected, HEARTBEAT_SECONDS, removeFramework, subscribe, updateFramework } from "./frameworks";
import { makeInverseOffers, settleInverse } from "./maintenance/inverse-offers";
import { accept } from "./launch";
import { decline, makeOffers, rescindExpired } from "./allocation/offers";
import { acknowledgeOperation, operationUpdated, reconcileOperations } from "./operations/operation-status";
import { recoverRegistry } from "./registry-form";
import { nextPruning, pruneRegistry } from "./registry-pruning";
import { revive, suppress } from "./allocation/roles";
import { acknowledge, kill, reconcile } from "./task-calls";
import { forwardUpdate } from "./tasks";
import { nextBeat, tellSubscribers, unsubscribeOperator } from "./operator/subscribers";
import type { Framework, MasterState } from "./model";
import { Step, type Effect } from "./step";
import type { MasterEvent } from "./events";

/** Takes the master one step on: changes `state`, answers what is to be done, in this order. */
export function advance(state: MasterState, event: MasterEvent, now: number): readonly Effect[] {
  return operate(state, (step) => happen(step, event), now).effects;
}

/** The same for any change, such as an operator's; answers what `change` said, too. */
export function operate<T>(
  state: MasterState,
  change: (step: Step) => T,
  now: number,
): { readonly said: T; readonly effects: readonly Effect[] } {
  const step = new Step(state, now);
  const said = change(step);
  doWhatIsDue(step);
  tellSubscribers(step);
  return { said, effects: step.effects };
}

/** When the machine wants its next tick, in ms since 1970. */
export function nextDue(state: MasterState): number {
  const { offerTimeoutMs } = state.config;
  const out = [...state.offers.values(), ...state.operator.inverse.offers.values()];
  const times = [
    ...[...state.agents.values()].map((agent) => agent.nextPingAt),
    ...[...state.recovered.values()].map(({ until }) => until),
    ...[...state.frameworks.values()].flatMap((f) =>
      f.connection === undefined ? (f.failoverBy === undefined ? [] : [f.failoverBy]) : [f.nextHeartbeatAt],
    ),
    state.allocateAt,
    nextBeat(state),
    state.pruneAt ?? Number.POSITIVE_INFINITY,
    ...(offerTimeoutMs === undefined ? [] : out.map(({ madeAt }) => madeAt + offerTimeoutMs)),
  ];
  return Math.min(...times);
}

/** An event, as part of a step. */
export function happen(step: Step, event: MasterEvent): void {
  const { state, now } = step;
  countEvent(step, event);
  switch (event.kind) {
    case "recovered": {
      recoverRegistry(state, event.registry, now + state.config.reregisterTimeoutMs);
      state.pruneAt = nextPruning(state, now);
      step.log(`Recovered ${state.recovered.size} agents from the registry`);
      return;
    }
    case "agent": {
      fromAgent(step, event.message);
      return;
    }
    case "exited": {
      const agent = state.agents.get(event.agentId);
      if (agent !== undefined) exited(step, agent);
      return;
    }
    case "subscribe": {
      subscribe(step, event.connection, event.framework, event.options);
      return;
    }
    case "driver": {
      const asked = fromDriver(step, event.from, event.message);
      if (asked !== undefined) fromFramework(step, asked.framework, asked.call);
      return;
    }
    case "disconnected": {
      dropPrincipal(step, event.connection);
      if (!unsubscribeOperator(step, event.connection)) disconnected(step, event.connection);
      return;
    }
    case "call": {
      const framework = state.frameworks.get(event.frameworkId);
      if (framework !== undefined) fromFramework(step, framework, event.call);
      return;
    }
    case "tick":
      return;
  }
}

function fromAgent(step: Step, message: AgentMessage): void {
  if (message.kind === "register") {
    register(step, message.info, message.made);
    return;
  }
  if (message.kind === "reregister") {
    reregister(step, message);
    resumeDrain(step, message.agentId);
    return;
  }
  const agent = step.state.agents.get(message.agentId);
  if (agent === undefined) {
    step.log(`Ignoring ${message.kind} from unknown agent ${message.agentId}`);
    return;
  }
  switch (message.kind) {
    case "update": {
      forwardUpdate(step, agent, message.frameworkId, message.status, message.latest);
      return;
    }
    case "operation-status": {
      operationUpdated(step, agent, message.operation);
      return;
    }
    case "executor-exited": {
      executorExited(step, agent, message);
      return;
    }
    case "executor-message": {
      fromExecutor(step, message);
      return;
    }
    case "pong":
      agent.missedPings = 0;
      return;
    case "unregister": {
      unregister(step, agent);
      return;
    }
  }
}

function fromFramework(step: Step, framework: Framework, sent: SchedulerCall): void {
  const call = settleInverse(step, sent);
  if (call === undefined) return;
  if (call.accept !== undefined && call.type === "ACCEPT") {
    accept(step, framework, call.accept);
    return;
  }
  if (call.decline !== undefined && call.type === "DECLINE") {
    const ids = call.decline.offer_ids.map(({ value }) => value);
    decline(step, framework, ids, call.decline.filters?.refuse_seconds);
    return;
  }
  if (call.kill !== undefined && call.type === "KILL") {
    kill(step, framework, call.kill);
    return;
  }
  if (call.reconcile !== undefined && call.type === "RECONCILE") {
    reconcile(step, framework, call.reconcile);
    return;
  }
  if (call.acknowledge !== undefined && call.type === "ACKNOWLEDGE") {
    acknowledge(step, framework, call.acknowledge);
    checkDrained(step, call.acknowledge.agent_id.value);
    return;
  }
  if (call.message !== undefined && call.type === "MESSAGE") {
    toExecutor(step, framework, call.message);
    return;
  }
  if (call.shutdown !== undefined && call.type === "SHUTDOWN") {
    shutDownExecutor(step, framework, call.shutdown);
    return;
  }
  if (call.update_framework !== undefined && call.type === "UPDATE_FRAMEWORK") {
    updateFramework(step, framework, call.update_framework);
    return;
  }
  if (call.acknowledge_operation_status !== undefined && call.type === "ACKNOWLEDGE_OPERATION_STATUS") {
    const { agent_id: agent } = call.acknowledge_operation_status;
    acknowledgeOperation(step, framework, call.acknowledge_operation_status);
    if (agent !== undefined) checkDrained(step, agent.value);
    return;
  }
  if (call.reconcile_operations !== undefined && call.type === "RECONCILE_OPERATIONS") {
    reconcileOperations(step, framework, call.reconcile_operations);
    return;
  }
  if (call.type === "TEARDOWN") {
    removeFramework(step, framework);
    return;
  }
  if (call.type === "SUPPRESS") suppress(step, framework, namedRoles(call.suppress));
  if (call.type === "REVIVE") revive(step, framework, namedRoles(call.revive));
}

/** Roles of SUPPRESS or REVIVE; 1.2 has one at most. */
function namedRoles(call: SchedulerCall["revive"]): readonly string[] {
  return call === undefined ? [] : call.role === undefined ? call.roles : [call.role];
}

function doWhatIsDue(step: Step): void {
  const { state, now } = step;
  for (const agent of [...state.agents.values()]) if (agent.nextPingAt <= now) ping(step, agent);
  expireRecovered(step);
  pruneRegistry(step);
  for (const framework of [...state.frameworks.values()]) {
    if (framework.connection === undefined) {
      if (framework.failoverBy !== undefined && framework.failoverBy <= now) removeFramework(step, framework);
    } else if (framework.nextHeartbeatAt <= now) {
      framework.nextHeartbeatAt = now + HEARTBEAT_SECONDS * 1000;
      step.event(framework, { type: "HEARTBEAT" });
    }
  }
  rescindExpired(step);
  if (state.allocateAt <= now) {
    makeOffers(step);
    makeInverseOffers(step);
  }
}

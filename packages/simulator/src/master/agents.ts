import { admitsAgent } from "../../../../core/mesos/changes/wire";
import { readmitsRemovedAgents } from "../releases/wire";
import { schedulerHas } from "../releases/scheduler-wire";
import { taskHas } from "../releases/task-life";
import { agentPid } from "../libprocess/pid";
import type { AgentInfo, AgentMessage, HeldTask } from "../protocol";
import { readResource } from "../resources/message";
import type { Resources } from "../resources/resources";
import { isTerminal, type FrameworkInfo } from "../wire/messages";
import { adoptExecutors, dropExecutors } from "./executors";
import { isTurnedAway, turnAway } from "./maintenance/admission";
import { dropDrain } from "./maintenance/drain-state";
import { dropPrincipal, letsAgentIn } from "./security/authentication";
import { mayRegisterAgent } from "./security/authorization";
import { recoverFramework } from "./frameworks";
import { dropAnswers } from "./maintenance/inverse-offers";
import { machineKey, machineOf } from "./maintenance/machines";
import { endFilters, endFiltersOfOther, rescindAgent } from "./allocation/offers";
import { loseOperations, recoverOperations } from "./operations/operation-status";
import { dropUnreachable, loseTasks, sendReturned } from "./tasks";
import { hasCapability, newAgentId, taskKey, toldFramework, type Agent, type Task } from "./model";
import type { Step } from "./step";

/** A new agent, or one that did not hear that it is registered: by its address it gets the id it has. */
export function register(step: Step, info: AgentInfo, made: Resources = []): void {
  if (isTurnedAway(step, info) || !isAdmitted(step, info)) return;
  const same = [...step.state.agents.values()].find(
    (agent) => agent.info.ip === info.ip && agent.info.port === info.port,
  );
  if (same?.connected === true) {
    step.log(`Agent ${same.id} is registered already; telling it again`);
    tellRegistered(step, same);
    return;
  }
  if (same !== undefined)
    removeAgent(step, same, { why: "a new agent registered at the same address", counted: "registered" });
  const agent = addAgent(step, newAgentId(step.state), info);
  agent.made = made;
  step.count("master/slave_registrations");
  step.log(`Registered agent ${agent.id} at ${info.ip}:${info.port} (${info.hostname})`);
  step.store();
}

/** An agent that has an id: from before this master led, from before a broken connection, or from before it restarted. */
export function reregister(step: Step, sent: Extract<AgentMessage, { kind: "reregister" }>): void {
  const { agentId, info } = sent;
  if (isTurnedAway(step, info, agentId) || !isAdmitted(step, info)) return;
  const { state } = step;
  if (state.unreachable.has(agentId) && !readmitsRemovedAgents(state.config.tag)) {
    turnAway(step, info, "Agent attempted to re-register after removal");
    return;
  }
  const ended = endsReturned(step, sent);
  const wasUnreachable = state.unreachable.has(agentId);
  const returned = !state.recovered.has(agentId) && !state.agents.has(agentId);
  state.recovered.delete(agentId);
  state.unreachable.delete(agentId);
  if (taskHas("areForgottenOnReturn", state.config.tag)) dropUnreachable(state, new Set([agentId]));
  for (const framework of sent.frameworks) recoverFramework(step, framework);
  const known = state.agents.get(agentId);
  const agent = known ?? addAgent(step, agentId, info);
  endFiltersOfOther(step, agent, info);
  agent.info = info;
  if (known === undefined) agent.made = sent.made ?? [];
  agent.reregisteredAt = step.now;
  adoptExecutors(step, agent, sent.executors);
  if (known !== undefined) {
    connect(step, agent);
    step.tell(agent, { kind: "made", resources: agent.made });
  }
  recoverOperations(step, agent, sent.operations);
  reconcile(step, agent, sent.tasks);
  for (const frameworkId of ended) step.tell(agent, { kind: "shutdown-framework", frameworkId });
  for (const held of sent.tasks) {
    const { frameworkId, task } = held;
    const key = taskKey(frameworkId, task.task_id.value);
    if (ended.has(frameworkId)) continue;
    if (!agent.tasks.has(key)) {
      const adopted = adopt(step, agent, held);
      if (returned) sendReturned(step, adopted, wasUnreachable);
    }
    if (agent.killed.has(key)) step.tell(agent, { kind: "kill", frameworkId, taskId: task.task_id.value });
  }
  step.count("master/slave_reregistrations");
  step.log(`Re-registered agent ${agent.id} at ${info.ip}:${info.port} (${info.hostname})`);
  step.store();
}

/** Of a framework that is not there, to which nothing new can have been sent. */
const UNKNOWN = {
  message: "Reconciliation: task unknown to the agent",
  reason: "REASON_RECONCILIATION",
  as: "dropped",
} as const;

/**
 * Asks an agent for the tasks that it did not name. They may have been sent to it after it spoke, so only the agent can say that
 * they are lost. Source: Master::reconcileKnownSlave in src/master/master.cpp.
 */
function reconcile(step: Step, agent: Agent, sent: readonly HeldTask[]): void {
  const held = new Set(sent.map(({ frameworkId, task }) => taskKey(frameworkId, task.task_id.value)));
  for (const [key, task] of [...agent.tasks]) {
    if (held.has(key) || isTerminal(task.state)) continue;
    const framework = step.state.frameworks.get(task.frameworkId);
    if (framework === undefined) loseTasks(step, agent, [task], UNKNOWN);
    else step.tell(agent, { kind: "reconcile", ...toldFramework(framework), tasks: [task.info] });
  }
}

/**
 * Frameworks that an agent that comes back has to end. One that was only disconnected is judged by its tasks alone. Source:
 * Master::__reregisterSlave, Master::reconcileKnownSlave in src/master/master.cpp.
 */
function endsReturned(
  { state }: Step,
  { agentId, frameworks, tasks }: Extract<AgentMessage, { kind: "reregister" }>,
): ReadonlySet<string> {
  const { tag } = state.config;
  const completed = new Set(state.completed.map(({ id }) => id));
  const idsOf = (infos: readonly FrameworkInfo[]): string[] => infos.flatMap(({ id }) => id?.value ?? []);
  const byName = !state.agents.has(agentId) && taskHas("endsIdleExecutors", tag);
  const held = [...tasks.map(({ frameworkId }) => frameworkId), ...(byName ? idsOf(frameworks) : [])];
  const spares = state.unreachable.get(agentId)?.lostHere !== true || taskHas("keepsReturnedTasks", tag);
  const unaware = frameworks.filter((info) => !hasCapability({ info }, "PARTITION_AWARE"));
  return new Set([...held.filter((id) => completed.has(id)), ...(spares ? [] : idsOf(unaware))]);
}

/** The link to an agent broke: it keeps its checkpointed tasks and may come back; what it offered is off the table. */
export function exited(step: Step, agent: Agent): void {
  if (!agent.connected) return;
  step.log(`Agent ${agent.id} (${agent.info.hostname}) disconnected`);
  agent.connected = false;
  dropPrincipal(step, agentPid(agent.info));
  rescindAgent(step, agent);
  for (const { frameworkId } of agent.executors.values()) {
    if (step.state.frameworks.get(frameworkId)?.info.checkpoint !== true) dropExecutors(agent, frameworkId);
  }
  const lost = [...agent.tasks.values()].filter(
    (task) => step.state.frameworks.get(task.frameworkId)?.info.checkpoint !== true,
  );
  loseTasks(step, agent, lost, {
    message: `${wordFor(step, agent)} disconnected`,
    reason: "REASON_AGENT_DISCONNECTED",
    as: "removed",
  });
}

/** The agent said good-bye. */
export function unregister(step: Step, agent: Agent): void {
  removeAgent(step, agent, { why: "the agent unregistered", counted: "unregistered" });
}

/** An operator has an agent ended: for now, or for good. */
export function shutDownAgent(
  step: Step,
  agent: Agent,
  why: string,
  as: "removed" | "gone" = "removed",
): void {
  step.tell(agent, { kind: "shutdown", why });
  removeAgent(step, agent, { why, as, isTold: true });
}

/** Pings an agent that is due; one that missed too many answers is unreachable. */
export function ping(step: Step, agent: Agent): void {
  const { config } = step.state;
  if (agent.missedPings >= config.maxPingTimeouts) {
    removeAgent(step, agent, { why: "health check timed out", counted: "unhealthy", as: "unreachable" });
    return;
  }
  agent.missedPings += 1;
  agent.nextPingAt = step.now + config.pingTimeoutMs;
  step.tell(agent, { kind: "ping" });
}

/** Agents of the registry that did not come back to this leader in time. */
export function expireRecovered(step: Step): void {
  const late = [...step.state.recovered].filter(([, { until }]) => until <= step.now);
  for (const [id, { info }] of late) {
    step.state.recovered.delete(id);
    if (step.state.gone.has(id)) {
      dropDrain(step.state, id);
      continue;
    }
    step.log(`Agent ${id} did not re-register in time: it is marked unreachable`);
    step.state.unreachable.set(id, { info, at: step.now });
    tellLost(step, id);
    step.count("master/recovery_slave_removals");
  }
  if (late.length > 0) step.store();
}

function isAdmitted(step: Step, info: AgentInfo): boolean {
  if (!letsAgentIn(step, info) || !mayRegisterAgent(step, info)) return false;
  if (admitsAgent(step.state.config.tag, info.version)) return true;
  step.log(
    `Ignoring registration of agent at ${info.ip}:${info.port}: its version ${info.version} is older than 1.0.0`,
  );
  return false;
}

function addAgent(step: Step, id: string, info: AgentInfo): Agent {
  const agent: Agent = {
    id,
    info,
    connected: false,
    registeredAt: step.now,
    tasks: new Map(),
    executors: new Map(),
    made: [],
    missedPings: 0,
    nextPingAt: 0,
    killed: new Set(),
  };
  step.state.agents.set(id, agent);
  step.state.operator.machinesSeen.add(machineKey(machineOf(info)));
  connect(step, agent);
  return agent;
}

function connect(step: Step, agent: Agent): void {
  const { id, info } = agent;
  const { pingTimeoutMs } = step.state.config;
  agent.connected = true;
  agent.missedPings = 0;
  agent.nextPingAt = step.now + pingTimeoutMs;
  step.effects.push({ kind: "link", agentId: id, ip: info.ip, port: info.port });
  tellRegistered(step, agent);
  step.allocateNow();
}

function tellRegistered(step: Step, agent: Agent): void {
  const { pingTimeoutMs, maxPingTimeouts } = step.state.config;
  const pingTimeout = pingTimeoutMs * maxPingTimeouts;
  step.tell(agent, { kind: "registered", agentId: agent.id, pingTimeoutMs: pingTimeout });
}

function adopt(step: Step, agent: Agent, held: HeldTask): Task {
  const { frameworkId, task: info, statuses } = held;
  const last = statuses.at(-1);
  const { forwarded = last } = held;
  const task: Task = {
    info,
    frameworkId,
    agentId: agent.id,
    resources: info.resources.map(readResource),
    state: last?.state ?? "TASK_STAGING",
    ...(forwarded === undefined ? {} : { forwarded }),
    statuses: [...statuses],
  };
  agent.tasks.set(taskKey(frameworkId, info.task_id.value), task);
  const framework = step.state.frameworks.get(frameworkId);
  framework?.tasks.set(info.task_id.value, task);
  for (const past of framework === undefined ? [] : [framework.unreachableTasks, framework.completedTasks]) {
    const at = past.findIndex((other) => other.info.task_id.value === info.task_id.value);
    if (at !== -1) past.splice(at, 1);
  }
  return task;
}

function wordFor({ state }: Step, { info }: Agent): string {
  return `${schedulerHas("wordAgentInStatus", state.config.tag) ? "Agent" : "Slave"} ${info.hostname}`;
}

/** Why the tasks of an agent are lost, in the words of the version. */
function causeOf(step: Step, agent: Agent, why: string, as: "removed" | "unreachable"): string {
  const { tag } = step.state.config;
  if (as === "removed" || !schedulerHas("saysUnreachable", tag))
    return `${wordFor(step, agent)} removed: ${why}`;
  if (taskHas("tellsCauseAlone", tag)) return why;
  const said = `${wordFor(step, agent)} is unreachable`;
  return schedulerHas("wordAgentInStatus", tag) ? `${said}: ${why}` : said;
}

function tellLost(step: Step, agentId: string): void {
  for (const framework of step.state.frameworks.values()) {
    step.event(framework, { type: "FAILURE", failure: { agent_id: { value: agentId } } });
  }
}

interface Removal {
  readonly why: string;
  /** The reason that `/metrics/snapshot` gives, where it has one. */
  readonly counted?: "registered" | "unhealthy" | "unregistered";
  /** It may come back under its id, but for a gone one. */
  readonly as?: "removed" | "unreachable" | "gone";
  /** It was told to end, and closes the link itself. */
  readonly isTold?: boolean;
}

function removeAgent(step: Step, agent: Agent, removal: Removal): void {
  const { why, counted, as = "removed", isTold = false } = removal;
  const { state } = step;
  step.log(`Removing agent ${agent.id} (${agent.info.hostname}): ${why}`);
  rescindAgent(step, agent);
  dropAnswers(step, agent.id);
  endFilters(step, agent.id);
  loseTasks(step, agent, [...agent.tasks.values()], {
    message: as === "gone" ? why : causeOf(step, agent, why, as),
    reason: "REASON_AGENT_REMOVED",
    as,
  });
  loseOperations(step, agent, as);
  agent.connected = false;
  state.agents.delete(agent.id);
  if (as === "unreachable") {
    state.unreachable.set(agent.id, { info: agent.info, at: step.now, lostHere: true });
  } else dropDrain(state, agent.id);
  if (!isTold) step.effects.push({ kind: "unlink", agentId: agent.id });
  tellLost(step, agent.id);
  if (as !== "gone") step.count("master/slave_removals");
  if (counted !== undefined) step.count(`master/slave_removals/reason_${counted}`);
  if (as === "unreachable") {
    step.count("master/slave_unreachable_scheduled");
    step.count("master/slave_unreachable_completed");
  }
  step.store();
}

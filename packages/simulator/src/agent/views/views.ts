import { hasField, withFieldsOf } from "../../releases/json-fields";
import { hasMetric } from "../../releases/metrics";
import { atLeast, findVersion } from "../../../../../core/mesos/versions";
import { buildInfo } from "../../identity";
import { agentPid } from "../../libprocess/pid";
import { summariseAttributes } from "../../resources/attributes";
import { withMade } from "../../resources/made";
import { readResource, showResources, summariseResources } from "../../resources/message";
import { scalar, sum, type Resources } from "../../resources/resources";
import type { Sight } from "../../security/sight";
import { commandView, labelList, shownTask } from "../../task-view";
import type { JsonObject } from "../../wire/json";
import { isTerminal } from "../../wire/messages";
import { maxAgeMs, pendingRemovals } from "../garbage";
import { frameworksOf, heldTask, roleOf, tasksOf, type HeldFramework } from "./held";
import { idleMetrics } from "./idle-metrics";
import type { AgentState, Executor, Run } from "../model";
import { sandboxPath } from "../processes/sandbox";

/** What `/state` says beyond the state machine's knowledge. */
export interface AgentSurroundings {
  readonly flags: Readonly<Record<string, string>>;
  readonly logDir: string | undefined;
  /** What the files API shows as its log. */
  readonly logFile: string | undefined;
  readonly workDir: string;
  /** What the leader's address is called here. */
  readonly leaderName?: string | undefined;
}

/** Body of `/state` and `/state.json`. Field names as recorded from a real agent. */
export function agentStateView(state: AgentState, around: AgentSurroundings, sight: Sight): JsonObject {
  const { tag, info } = state.config;
  const gpus = atLeast(tag, "1.0.0-rc1");
  const version = findVersion(tag);
  const total = withMade(info.resources, state.made);
  const unreserved = total.filter((resource) => resource.role === "*");
  const roles = [...new Set(total.map((r) => r.role))].filter(
    (role) => role !== "*" && sight.reservation(role),
  );
  const ofRole = (role: string): Resources => total.filter((resource) => resource.role === role);
  return withFieldsOf("agent state", tag, {
    ...(version === undefined ? {} : buildInfo(version)),
    start_time: state.startedAt / 1000,
    ...(state.agentId === undefined ? {} : { id: state.agentId }),
    pid: agentPid(info),
    hostname: info.hostname,
    capabilities: info.capabilities,
    resources: summariseResources(info.resources, gpus),
    reserved_resources: Object.fromEntries(
      roles.map((role) => [role, summariseResources(ofRole(role), gpus)]),
    ),
    unreserved_resources: summariseResources(unreserved, gpus),
    reserved_resources_full: Object.fromEntries(
      roles.map((role) => [role, showResources(tag, ofRole(role))]),
    ),
    unreserved_resources_full: showResources(tag, unreserved),
    ...allocatedView(state, roles),
    resource_providers: [],
    attributes: summariseAttributes(info.attributes),
    ...(state.leader === undefined ? {} : { master_hostname: around.leaderName ?? state.leader.hostname }),
    ...(sight.flags && around.logDir !== undefined ? { log_dir: around.logDir } : {}),
    ...(sight.flags ? { flags: around.flags } : {}),
    ...(state.drain === undefined
      ? {}
      : {
          drain_config: { ...state.drain.config },
          estimated_drain_start_time_seconds: Math.trunc(state.drain.startedAt / 1000),
        }),
    ...oldCounters(state),
    ...frameworks(state, around.workDir, sight),
  });
}

/** What an agent before 0.23 counted in `/state.json` itself. */
function oldCounters({ runs, counters }: AgentState): JsonObject {
  const inState = (name: string): number => [...runs.values()].filter(({ state }) => state === name).length;
  const ended = ["finished", "killed", "failed", "lost"].map((name): [string, number] => [
    `${name}_tasks`,
    counters.get(`slave/tasks_${name}`) ?? 0,
  ]);
  return {
    staged_tasks: inState("TASK_STAGING"),
    started_tasks: inState("TASK_STARTING"),
    ...Object.fromEntries(ended),
  };
}

/** The agent's part of `/metrics/snapshot`, with the keys that its version has. */
export function agentMetrics(state: AgentState, now: number): Record<string, number> {
  const runs = [...state.runs.values()];
  const inState = (name: string): number => runs.filter((run) => run.state === name).length;
  const live = [...state.executors.values()];
  const inLife = (name: Executor["state"]): number => live.filter((one) => one.state === name).length;
  const used = usedResources(state);
  const total = state.config.info.resources;
  const all: Record<string, number> = {
    ...idleMetrics(state),
    "gc/path_removals_pending": pendingRemovals(state),
    "slave/executor_directory_max_allowed_age_secs": maxAgeMs(state) / 1000,
    "slave/registered": state.registered ? 1 : 0,
    "slave/uptime_secs": (now - state.startedAt) / 1000,
    "slave/frameworks_active": new Set(live.map((executor) => executor.frameworkId)).size,
    "slave/recovery_errors": 0,
    "slave/recovery_time_secs": ((state.recoveredAt ?? now) - state.startedAt) / 1000,
    "slave/executors_registering": inLife("REGISTERING"),
    "slave/executors_running": inLife("RUNNING"),
    "slave/executors_terminating": inLife("TERMINATING"),
    "slave/tasks_staging": inState("TASK_STAGING"),
    "slave/tasks_starting": inState("TASK_STARTING"),
    "slave/tasks_running": inState("TASK_RUNNING"),
    "slave/tasks_killing": inState("TASK_KILLING"),
    ...Object.fromEntries(
      ["finished", "failed", "killed", "lost"].map((name) => [
        `slave/tasks_${name}`,
        state.counters.get(`slave/tasks_${name}`) ?? 0,
      ]),
    ),
    ...Object.fromEntries(
      ["cpus", "mem", "disk", "gpus"].flatMap((name) => {
        const of = scalar(total, name);
        const taken = scalar(used, name);
        return [
          [`slave/${name}_total`, of],
          [`slave/${name}_used`, taken],
          [`slave/${name}_percent`, of === 0 ? 0 : taken / of],
        ];
      }),
    ),
  };
  return Object.fromEntries(Object.entries(all).filter(([key]) => hasMetric(state.config.tag, key)));
}

function frameworks(state: AgentState, workDir: string, sight: Sight): JsonObject {
  const { active, completed } = frameworksOf(state, sight);
  const view = (one: HeldFramework): JsonObject => frameworkView(state, one, workDir, sight);
  return { frameworks: active.map(view), completed_frameworks: completed.map(view) };
}

/** Source: FrameworkWriter in src/slave/http.cpp. */
function frameworkView(
  state: AgentState,
  { id, info, live, ended }: HeldFramework,
  workDir: string,
  sight: Sight,
): JsonObject {
  const { tag } = state.config;
  const multiRole = info.capabilities.some(({ type }) => type === "MULTI_ROLE");
  const executors = (list: readonly Executor[]): JsonObject[] =>
    list.map((executor) => executorView(state, executor, workDir, sight));
  return withFieldsOf("framework of an agent", tag, {
    id,
    name: info.name,
    user: info.user,
    failover_timeout: info.failover_timeout ?? 0,
    checkpoint: info.checkpoint ?? false,
    hostname: info.hostname ?? "",
    ...(info.principal === undefined ? {} : { principal: info.principal }),
    ...(multiRole && hasField("framework of an agent", tag, "roles")
      ? { roles: info.roles }
      : { role: info.role ?? "*" }),
    executors: executors(live),
    completed_executors: executors(ended),
  });
}

function allocatedView(state: AgentState, roles: readonly string[]): JsonObject {
  const used = usedResources(state);
  const ofRole = (role: string): JsonObject =>
    summariseResources(
      used.filter((resource) => resource.role === role),
      true,
    );
  const isUsed = (role: string): boolean => used.some((resource) => resource.role === role);
  return {
    reserved_resources_allocated: Object.fromEntries(
      roles.filter(isUsed).map((role) => [role, ofRole(role)]),
    ),
    unreserved_resources_allocated: ofRole("*"),
  };
}

/** Source: ExecutorWriter in src/slave/http.cpp. */
function executorView(state: AgentState, executor: Executor, workDir: string, sight: Sight): JsonObject {
  const { tag } = state.config;
  const { info } = executor;
  const { launched, queued, terminated, completed } = tasksOf(state, executor, sight);
  const view = (runs: readonly Run[]): JsonObject[] =>
    runs.map((run) => shownTask(tag, heldTask(state, run)));
  return withFieldsOf("executor", tag, {
    id: executor.id,
    name: info.name ?? "",
    source: info.source ?? "",
    container: executor.containerId,
    directory: sandboxPath(workDir, state.agentId ?? "", executor),
    resources: summariseResources(executorResources(executor), atLeast(tag, "1.0.0-rc1")),
    ...(info.resources.length === 0 ? {} : { role: roleOf(executor.framework, info.resources) }),
    ...(info.labels === undefined ? {} : { labels: labelList(info.labels) }),
    ...(info.type === undefined ? {} : { type: info.type }),
    tasks: view(launched),
    queued_tasks: queued.map((run) => queuedTask(state, run)),
    completed_tasks: view([...completed, ...terminated]),
  });
}

/** A task that was not sent to its executor yet. Source: json(TaskInfo) in src/slave/http.cpp. */
function queuedTask(state: AgentState, { task, framework }: Run): JsonObject {
  return {
    id: task.task_id.value,
    name: task.name,
    slave_id: state.agentId,
    resources: summariseResources(task.resources.map(readResource), atLeast(state.config.tag, "1.0.0-rc1")),
    role: roleOf(framework, task.resources),
    ...(task.command === undefined ? {} : { command: commandView(task.command) }),
    ...(task.executor === undefined ? {} : { executor_id: task.executor.executor_id.value }),
    ...(task.discovery === undefined ? {} : { discovery: task.discovery }),
  };
}

/** What an executor holds: its own, and that of its tasks that have not ended. */
export function executorResources(executor: Executor): Resources {
  const live = [...executor.tasks.values()].filter((run) => !isTerminal(run.state));
  return sum([executor.info.resources.map(readResource), ...live.map(resourcesOf)]);
}

/** What all executors hold. */
function usedResources(state: AgentState): Resources {
  const live = [...state.executors.values()].filter((executor) => executor.state !== "TERMINATED");
  return sum(live.map(executorResources));
}

function resourcesOf(run: Run): Resources {
  return run.task.resources.map(readResource);
}

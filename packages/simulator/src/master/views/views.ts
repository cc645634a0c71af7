import { masterCapabilities } from "../../../../../core/mesos/api/capabilities";
import { withFieldsOf } from "../../releases/json-fields";
import { findVersion } from "../../../../../core/mesos/versions";
import { buildInfo } from "../../identity";
import { SEES_ALL, type Sight } from "../../security/sight";
import type { JsonObject } from "../../wire/json";
import { masterPid, type MasterInfo } from "../../zk/master-info";
import { isActive } from "../maintenance/drain-state";
import { agentInFull, agentView, recoveredView } from "./agent-view";
import { frameworkSummary, frameworkView, taskView } from "./framework-view";
import { seenTasks } from "../security/master-sight";
import type { Framework, MasterState, Task } from "../model";
import { windowOf, type TaskQuery } from "./queries";

/** What `/state` says beyond the state machine's knowledge. */
export interface Surroundings {
  readonly leader: MasterInfo | undefined;
  readonly flags: Readonly<Record<string, string>>;
  readonly cluster: string | undefined;
  readonly logDir: string | undefined;
  /** What the files API shows as its log. */
  readonly logFile: string | undefined;
}

/** Body of `/state` and `/state.json`. Field names as recorded from a real master. */
export function stateView(state: MasterState, around: Surroundings, sight: Sight): JsonObject {
  const { tag, info } = state.config;
  const version = findVersion(tag);
  const agents = [...state.agents.values()];
  const active = agents.filter((agent) => isActive(state, agent)).length;
  return withFieldsOf("master state", tag, {
    ...(version === undefined ? {} : buildInfo(version)),
    start_time: state.startedAt / 1000,
    ...(state.electedAt === undefined ? {} : { elected_time: state.electedAt / 1000 }),
    id: info.id,
    pid: masterPid(info),
    hostname: info.hostname,
    capabilities: masterCapabilities(tag),
    activated_slaves: active,
    deactivated_slaves: agents.length - active,
    unreachable_slaves: state.unreachable.size,
    ...leaderView(around.leader),
    ...(sight.flags ? flagsView(around) : {}),
    ...taskCounters(state),
    slaves: agents.map((agent) => agentView(state, agent, sight)),
    recovered_slaves: recoveredView(state),
    ...frameworksView(state, sight),
    // Whose they are is not known, so who may not see everything sees none.
    orphan_tasks: sight === SEES_ALL ? orphans(state).map((task) => taskView(state, task)) : [],
  });
}

function flagsView({ cluster, logDir, flags }: Surroundings): JsonObject {
  return {
    ...(cluster === undefined ? {} : { cluster }),
    ...(logDir === undefined ? {} : { log_dir: logDir }),
    flags,
  };
}

/** Body of `/slaves`: agents with their resources in full; of one agent where an id is given. */
export function slavesView(state: MasterState, sight: Sight, id?: string): JsonObject {
  const asked = [...state.agents.values()].filter((agent) => id === undefined || agent.id === id);
  return withFieldsOf("agent in full", state.config.tag, {
    slaves: asked.map((agent) => agentInFull(state, agent, sight)),
    recovered_slaves: recoveredView(state, id),
  });
}

/** Body of `/frameworks`; of one framework where an id is given. */
export function frameworksView(state: MasterState, sight: Sight, id?: string): JsonObject {
  const asked = ({ id: own, info }: Framework): boolean =>
    (id === undefined || own === id) && sight.framework(info);
  return {
    frameworks: [...state.frameworks.values()].filter(asked).map((one) => frameworkView(state, one, sight)),
    completed_frameworks: state.completed.filter(asked).map((one) => frameworkView(state, one, sight)),
    unregistered_frameworks: unregistered(state),
  };
}

/** Body of `/tasks`: by the time of their first status, newest first where nothing else is asked. */
export function tasksView(state: MasterState, query: TaskQuery, sight: Sight): JsonObject {
  const frameworks = [...state.frameworks.values(), ...state.completed].filter(
    ({ id, info }) => (query.frameworkId === undefined || id === query.frameworkId) && sight.framework(info),
  );
  const tasks = frameworks
    .flatMap((f) => seenTasks(sight, f, [...f.tasks.values(), ...f.unreachableTasks, ...f.completedTasks]))
    .filter(({ info }) => query.taskId === undefined || info.task_id.value === query.taskId);
  const first = (task: Task): number => task.statuses[0]?.timestamp ?? 0;
  const sorted = tasks.sort((a, b) => (query.order === "asc" ? first(a) - first(b) : first(b) - first(a)));
  return { tasks: windowOf(sorted, query).map((task) => taskView(state, task)) };
}

/** Body of `/state-summary`. */
export function summaryView(state: MasterState, around: Surroundings, sight: Sight): JsonObject {
  const frameworks = [...state.frameworks.values()];
  const all = frameworks.flatMap(tasksOf);
  return {
    hostname: state.config.info.hostname,
    ...(around.cluster === undefined ? {} : { cluster: around.cluster }),
    slaves: [...state.agents.values()].map((agent) => {
      const own = all.filter((task) => task.agentId === agent.id);
      return {
        ...agentView(state, agent, sight),
        ...countStates(state, own),
        framework_ids: [...new Set(own.map((task) => task.frameworkId))],
      };
    }),
    frameworks: frameworks
      .filter(({ info }) => sight.framework(info))
      .map((framework) => ({
        ...frameworkSummary(state, framework),
        ...countStates(state, tasksOf(framework)),
        slave_ids: [...new Set(tasksOf(framework).map((task) => task.agentId))],
      })),
  };
}

function tasksOf(framework: Framework): Task[] {
  return [...framework.tasks.values(), ...framework.unreachableTasks, ...framework.completedTasks];
}

function leaderView(leader: MasterInfo | undefined): JsonObject {
  if (leader === undefined) return {};
  const { id, port, hostname } = leader;
  return { leader: masterPid(leader), leader_info: { id, pid: masterPid(leader), port, hostname } };
}

/** What a master before 0.23 counted in `/state.json` itself. */
export function taskCounters({ counters, agents }: MasterState): JsonObject {
  const tasks = [...agents.values()].flatMap((agent) => [...agent.tasks.values()]);
  const ended = (name: string): number => counters.get(`master/tasks_${name}`) ?? 0;
  return {
    staged_tasks: tasks.filter((task) => task.state === "TASK_STAGING").length,
    started_tasks: tasks.filter((task) => task.state === "TASK_STARTING").length,
    ...Object.fromEntries(["finished", "killed", "failed", "lost"].map((n) => [`${n}_tasks`, ended(n)])),
  };
}

function orphans(state: MasterState): Task[] {
  return [...state.agents.values()]
    .flatMap((agent) => [...agent.tasks.values()])
    .filter((task) => !state.frameworks.has(task.frameworkId));
}

function unregistered(state: MasterState): string[] {
  return [...new Set(orphans(state).map((task) => task.frameworkId))];
}

function countStates(state: MasterState, tasks: readonly Task[]): JsonObject {
  const names = "STAGING STARTING RUNNING KILLING FINISHED KILLED FAILED LOST ERROR UNREACHABLE".split(" ");
  const counts = names.map((name): [string, number] => [
    `TASK_${name}`,
    tasks.filter((task) => task.state === `TASK_${name}`).length,
  ]);
  return withFieldsOf("summary", state.config.tag, Object.fromEntries(counts));
}

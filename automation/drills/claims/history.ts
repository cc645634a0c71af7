// Pure.
import {
  customExecutorOf,
  isActive,
  isLost,
  type OperatorFramework,
  type OperatorState,
  type OperatorTask,
} from "../../../core/observation/operator-state";

/** One response from a leading master. Times are epoch milliseconds on this machine's clock. */
export interface MasterObservation {
  readonly at: number;
  readonly master: string;
  /**
   * The master's id. It changes whenever the master's process restarts, so each id identifies one term of
   * leadership.
   */
  readonly term: string;
  readonly state: OperatorState;
}

/** What the leading masters reported over time. Every list of changes is in time order. */
export interface History {
  readonly leaders: readonly Leadership[];
  readonly frameworks: ReadonlyMap<string, FrameworkHistory>;
  /** The tasks, keyed by `taskKey`. */
  readonly tasks: ReadonlyMap<string, TaskHistory>;
  /** Maps each agent id to its `address:port`. */
  readonly agents: ReadonlyMap<string, string>;
}

export interface Leadership {
  readonly at: number;
  /** The node key of the leading master. Undefined while no master responds as the leader. */
  readonly master: string | undefined;
  readonly term: string;
}

export interface FrameworkHistory {
  readonly id: string;
  readonly name: string;
  readonly checkpoint: boolean;
  readonly partitionAware: boolean;
  readonly failoverSeconds: number;
  readonly changes: readonly FrameworkChange[];
  /** Set if Mesos deactivated it while it was connected, until it is active again. */
  readonly inactiveSince?: number;
}

export interface FrameworkChange {
  readonly at: number;
  readonly state: "subscribed" | "disconnected" | "removed";
  /**
   * Identifies the framework's current subscription, so that a resubscription between two polls is still
   * detected. The value starts with the leading master's id.
   */
  readonly subscription?: string;
}

export interface TaskHistory {
  readonly id: string;
  readonly name: string;
  readonly framework: string;
  readonly agent: string;
  /** The id of its executor, if that is the framework's own program. */
  readonly customExecutor?: string | undefined;
  readonly changes: readonly TaskChange[];
}

export interface TaskChange {
  readonly at: number;
  /** A task state, or `unknown` while the leading master does not list the task. */
  readonly state: string;
  readonly lost: boolean;
  readonly reason: string | undefined;
}

export const noHistory: History = { leaders: [], frameworks: new Map(), tasks: new Map(), agents: new Map() };

/**
 * Adds a master's response to the history. Responses from a former leader are ignored, because a paused
 * master briefly answers as the leader when it resumes.
 */
export function withObservation(history: History, sighting: MasterObservation): History {
  const { at, master, term, state } = sighting;
  const last = history.leaders.at(-1);
  if (last?.term !== term && history.leaders.some((earlier) => earlier.term === term)) return history;
  // After a failover, record each framework's subscription as having ended when the old leader stopped responding.
  // This could not be recorded earlier, because the failover is not certain until a new leader responds.
  const since = last !== undefined && last.term !== term && last.master === undefined ? last.at : at;
  const agents = (state.get_agents?.agents ?? []).map(
    ({ agent_info, pid = "" }) => [agent_info.id?.value ?? "", pid.replace(/^.*@/, "")] as const,
  );
  const same = last?.term === term && last.master !== undefined;
  return {
    leaders: same ? history.leaders : [...history.leaders, { at, master, term }],
    frameworks: frameworksAfter(history.frameworks, sighting, last?.term === term ? undefined : since),
    tasks: tasksAfter(history.tasks, sighting),
    agents: new Map([...history.agents, ...agents]),
  };
}

/**
 * Records that a master did not respond as the leader. The history changes only if that master was the
 * current leader.
 */
export function withNoResponse(history: History, master: string, at: number): History {
  const last = history.leaders.at(-1);
  if (last?.master !== master) return history;
  const silence = { at: Math.max(at, last.at), master: undefined, term: last.term };
  return { ...history, leaders: [...history.leaders, silence] };
}

/** Returns what the masters had reported about frameworks and tasks before a time. */
export function historyBefore({ leaders, frameworks, tasks, agents }: History, time: number): History {
  const isEarlier = ({ at }: { readonly at: number }): boolean => at < time;
  const earlierFramework = ({ inactiveSince, ...framework }: FrameworkHistory): FrameworkHistory => ({
    ...framework,
    changes: framework.changes.filter(isEarlier),
    ...(inactiveSince !== undefined && inactiveSince < time && { inactiveSince }),
  });
  const cut = <T extends { readonly changes: readonly unknown[] }>(
    all: ReadonlyMap<string, T>,
    earlier: (one: T) => T,
  ): Map<string, T> =>
    new Map(
      [...all].map(([key, one]) => [key, earlier(one)] as const).filter(([, one]) => one.changes.length > 0),
    );
  return {
    leaders: leaders.filter(isEarlier),
    frameworks: cut(frameworks, earlierFramework),
    tasks: cut(tasks, (task) => ({ ...task, changes: task.changes.filter(isEarlier) })),
    agents,
  };
}

/**
 * Builds a unique key for a task. The task id alone is not unique, because a framework may reuse it on another
 * agent while the first task still exists.
 */
export function taskKey({ framework_id, task_id, agent_id }: OperatorTask): string {
  return JSON.stringify([framework_id.value, task_id.value, agent_id?.value]);
}

/**
 * Updates each framework's history from a master's response.
 * @param newTerm the time at which subscriptions to the previous leader ended. It is set only for the first
 * response from a new leader.
 */
function frameworksAfter(
  known: History["frameworks"],
  { at, term, state }: MasterObservation,
  newTerm: number | undefined,
): History["frameworks"] {
  const next = new Map(known);
  const record = (framework: FrameworkHistory, change: FrameworkChange): void => {
    const changes = next.get(framework.id)?.changes ?? [];
    const last = changes.at(-1);
    const repeated = last?.state === change.state && last.subscription === change.subscription;
    const { inactiveSince } = change.state === "subscribed" ? framework : (next.get(framework.id) ?? {});
    next.set(framework.id, {
      ...framework,
      ...(inactiveSince !== undefined && { inactiveSince }),
      changes: repeated ? changes : [...changes, change],
    });
  };
  for (const framework of known.values())
    if (newTerm !== undefined && framework.changes.at(-1)?.state === "subscribed")
      record(framework, { at: newTerm, state: "disconnected" });
  const subscribed = ({ registered_time, reregistered_time }: OperatorFramework): FrameworkChange => ({
    at,
    state: "subscribed",
    subscription: `${term} ${registered_time?.nanoseconds ?? 0} ${reregistered_time?.nanoseconds ?? 0}`,
  });
  for (const framework of state.get_frameworks?.frameworks ?? []) {
    const settings = settingsOf(framework);
    const isInactive = framework.connected === true && framework.active === false;
    record(
      isInactive ? { ...settings, inactiveSince: known.get(settings.id)?.inactiveSince ?? at } : settings,
      framework.connected === true ? subscribed(framework) : { at, state: "disconnected" },
    );
  }
  for (const framework of state.get_frameworks?.completed_frameworks ?? []) {
    const settings = settingsOf(framework);
    const changes = next.get(settings.id)?.changes;
    if (changes === undefined) continue;
    // Record the framework's last subscription if polling missed it. This happens if a framework subscribes and
    // then tears itself down between two polls.
    const final = subscribed(framework);
    const missed = !changes.some(({ subscription }) => subscription === final.subscription);
    if (missed && (framework.registered_time?.nanoseconds ?? 0) > 0) record(settings, final);
    record(settings, { at, state: "removed" });
  }
  return next;
}

function settingsOf({ framework_info: info }: OperatorFramework): FrameworkHistory {
  return {
    id: info.id?.value ?? "",
    name: info.name,
    checkpoint: info.checkpoint === true,
    partitionAware: info.capabilities?.some(({ type }) => type === "PARTITION_AWARE") === true,
    failoverSeconds: info.failover_timeout ?? 0,
    changes: [],
  };
}

function tasksAfter(known: History["tasks"], { at, state }: MasterObservation): History["tasks"] {
  const { tasks = [], unreachable_tasks = [], completed_tasks = [] } = state.get_tasks ?? {};
  const listed = new Map([...completed_tasks, ...unreachable_tasks, ...tasks].map((t) => [taskKey(t), t]));
  const current = new Set(tasks);
  const next = new Map(known);
  for (const [key, task] of listed) {
    const before = known.get(key);
    // Skip tasks that had ended before they were first seen.
    if (before === undefined && !current.has(task)) continue;
    const change = { at, state: task.state, lost: isLost(task), reason: task.statuses?.at(-1)?.reason };
    next.set(key, {
      id: task.task_id.value,
      name: task.name ?? "",
      framework: task.framework_id.value,
      agent: task.agent_id?.value ?? "",
      // The master no longer lists an executor that has ended.
      customExecutor: customExecutorOf(task, state) ?? before?.customExecutor,
      changes: withChange(before?.changes ?? [], change),
    });
  }
  for (const [key, task] of known) {
    if (listed.has(key)) continue;
    const unknown = { at, state: "unknown", lost: false, reason: undefined };
    const changes = isActive(task.changes.at(-1)?.state ?? "") ? [...task.changes, unknown] : task.changes;
    next.set(key, { ...task, changes });
  }
  return next;
}

function withChange(changes: readonly TaskChange[], change: TaskChange): readonly TaskChange[] {
  return changes.at(-1)?.state === change.state ? changes : [...changes, change];
}

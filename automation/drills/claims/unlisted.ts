import type { ReadinessNode, Role } from "../../../core/model/plan";
import type { NodeObservation } from "../../../core/observation/observation";
import type { OperatorState } from "../../../core/observation/operator-state";
import { tasksOfAgent } from "./queries";
import { count } from "../../../core/base/text";

/** The two requests for a node's state. Each has its own authentication flag, so they may show different things. */
export type Endpoint = "/state" | "GET_STATE";

export interface Counts {
  readonly frameworks: number;
  /** Only running tasks count, because the metrics and the lists disagree about tasks that are still pending. */
  readonly tasks: number;
}

type Metrics = NodeObservation["metrics"];
type Tasks = readonly { readonly state: string }[];

interface MasterState {
  readonly frameworks?: readonly { readonly tasks?: Tasks }[];
  /** After a failover, a master before 1.2 lists a task here until its framework is back. */
  readonly orphan_tasks?: Tasks;
}

/**
 * The metrics that count each kind. `arrivals` count the messages through which a task can become running.
 * Source: apache/mesos docs/monitoring.md.
 */
const metricNames = {
  master: {
    frameworks: ["master/frameworks_active", "master/frameworks_inactive"],
    tasks: ["master/tasks_running"],
    arrivals: ["master/messages_status_update"],
  },
  agent: {
    frameworks: ["slave/frameworks_active"],
    tasks: ["slave/tasks_running"],
    arrivals: ["slave/valid_status_updates"],
  },
} as const;

/** Counts the frameworks and running tasks that a node's state lists. */
export function listedIn(endpoint: Endpoint, state: unknown): Counts {
  const running = (tasks: Tasks): number => tasks.filter((task) => task.state === "TASK_RUNNING").length;
  if (endpoint === "/state") {
    const { frameworks = [], orphan_tasks = [] } = state as MasterState;
    const tasks = [...frameworks.flatMap((one) => one.tasks ?? []), ...orphan_tasks];
    return { frameworks: frameworks.length, tasks: running(tasks) };
  }
  const { get_state: lists = {} } = state as { get_state?: OperatorState };
  const tasks = [...(lists.get_tasks?.tasks ?? []), ...tasksOfAgent(lists)];
  return { frameworks: lists.get_frameworks?.frameworks?.length ?? 0, tasks: running(tasks) };
}

/** Counts what a list lacks although it existed throughout the time between two snapshots of the metrics. */
export function shortfall(role: Role, before: Metrics, listed: Counts, after: Metrics): Counts {
  const names = metricNames[role === "master" ? "master" : "agent"];
  const sum = (metrics: Metrics, kind: keyof typeof names): number =>
    names[kind].reduce((total, name) => total + (metrics[name] ?? 0), 0);
  const lasting = (kind: keyof Counts): number => Math.min(sum(before, kind), sum(after, kind));
  // One task may end before the list is made and another start after it, which leaves the count unchanged.
  const arrivals = Math.max(0, sum(after, "arrivals") - sum(before, "arrivals"));
  return {
    frameworks: Math.max(0, lasting("frameworks") - listed.frameworks),
    tasks: Math.max(0, lasting("tasks") - arrivals - listed.tasks),
  };
}

/** Reports what a node hides, and names the ACL entries that would show it. */
export function hiddenText({ key, role }: ReadinessNode, endpoint: Endpoint, missing: Counts): string {
  const hidden =
    missing.frameworks > 0 ? count(missing.frameworks, "framework") : count(missing.tasks, "running task");
  const lists = [
    ...(missing.frameworks > 0 ? ["view_frameworks"] : []),
    // An agent lists a task only if it may show the task's executor.
    ...(role === "agent" ? ["view_executors"] : []),
    "view_tasks",
  ];
  return [
    `the ACLs of ${key} hide ${hidden} from ${endpoint}`,
    // Mesos applies the first entry that matches.
    `in its acls, put {"principals": {"type": "ANY"}, "users": {"type": "ANY"}} first in ${new Intl.ListFormat("en-GB").format(lists)}`,
  ].join("\n");
}

/** Reports that a node rejects a request for its state, and names the flag that supplies our login. */
export function deniedText({ key, role }: ReadinessNode, endpoint: Endpoint, status: number): string {
  const flag = role === "master" ? "credentials" : "http_credentials";
  return `${key} answers ${endpoint} with ${status}, which hides its frameworks and tasks\nput a login that it accepts first in the file of its flag ${flag}`;
}

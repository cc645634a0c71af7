import { obstacleOf, type QueueEntry } from "./queue";
import type { AppTask } from "./stderr";
import { clip, plural, printable } from "../base/text";
import { commandFault } from "../observation/command-fault";

interface ShownTask {
  readonly id?: string;
  readonly state?: string;
  readonly host?: string;
  readonly slaveId?: string;
  readonly version?: string;
  readonly startedAt?: string | null;
  readonly healthCheckResults?: readonly ({ readonly alive?: boolean } | null)[];
}

/** The health-related fields of an app in Marathon's API. */
export interface ShownApp {
  readonly cmd?: string | null;
  readonly args?: readonly string[] | null;
  readonly env?: Readonly<Record<string, unknown>>;
  readonly instances?: number;
  readonly tasksRunning?: number;
  readonly tasksHealthy?: number;
  readonly tasksUnhealthy?: number;
  readonly healthChecks?: readonly unknown[];
  readonly deployments?: readonly unknown[];
  readonly tasks?: readonly ShownTask[];
  readonly versionInfo?: { readonly lastConfigChangeAt?: string };
  readonly lastTaskFailure?:
    | (Partial<AppTask> & {
        readonly message?: string;
        readonly state?: string;
        readonly version?: string;
      })
    | null;
}

/** The observed state of one app. */
export interface AppState {
  readonly healthy: boolean;
  readonly text: string;
  /** What the user can do if the app does not become healthy. */
  readonly remedy?: string | undefined;
  /** The app's task ids. Set only for apps without health checks, whose health is judged by task uptime. */
  readonly tasks: string | undefined;
  /** Whether Marathon has no such app. */
  readonly isMissing?: boolean;
  /** How many instances Marathon wants, and how many of them are healthy. */
  readonly instances?: number;
  readonly good?: number;
  /** The last failed task of the current definition. */
  readonly failure?: (AppTask & { readonly exitCode: number | undefined }) | undefined;
  /** The tasks of the current definition that have not ended. Undefined if Marathon did not show the app. */
  readonly currentTasks?: readonly AppTask[];
  /** The command and the variables of the current definition. */
  readonly command?: string;
  readonly env?: Readonly<Record<string, unknown>>;
}

/**
 * How long tasks without health checks must stay up, in milliseconds. The wait is needed because even a program
 * that fails immediately is briefly reported as running.
 */
const steadyFor = 1500;

/** Tracks whether an app stays healthy across polls. */
export class Steadiness {
  readonly #since = new Map<string, { readonly tasks: string; readonly at: number }>();

  /** Whether an app has been healthy for long enough. `now` is monotonic time in milliseconds. */
  isSteady(id: string, { healthy, tasks }: AppState, now: number): boolean {
    if (!healthy) this.#since.delete(id);
    if (!healthy || tasks === undefined || tasks === "") return healthy;
    const before = this.#since.get(id);
    if (before?.tasks === tasks) return now - before.at >= steadyFor;
    this.#since.set(id, { tasks, at: now });
    return false;
  }
}

/**
 * Returns whether all instances of an app are running and healthy, along with a progress message.
 * @param queued the app's entry in `/v2/queue`, if it has one
 * @param activeAgents the ids of the agents that are connected, if known. Marathon counts a task on any other agent
 * until Mesos gives that agent up.
 */
export function appState(
  id: string,
  app: ShownApp,
  queued?: QueueEntry,
  activeAgents?: ReadonlySet<string>,
): AppState {
  const {
    instances = 0,
    tasksRunning = 0,
    tasksHealthy = 0,
    deployments = [],
    healthChecks = [],
    tasks = [],
  } = app;
  const isChecked = healthChecks.length > 0;
  const isGood = ({ startedAt, healthCheckResults: results = [] }: ShownTask): boolean =>
    typeof startedAt === "string" &&
    results.filter((one) => one?.alive === true).length >= healthChecks.length;
  const stranded = tasks.filter(
    (task) =>
      isGood(task) &&
      (task.state ?? "TASK_RUNNING") === "TASK_RUNNING" &&
      task.slaveId !== undefined &&
      activeAgents?.has(task.slaveId) === false,
  ).length;
  const good = Math.max(0, (isChecked ? tasksHealthy : tasksRunning) - stranded);
  const healthy = good === instances && tasksRunning === instances && deployments.length === 0;
  const verb = isChecked ? "are healthy" : "run";
  // Count only the tasks of the current definition. Marathon's own counts include old tasks that a deployment is
  // about to replace.
  const changed = app.versionInfo?.lastConfigChangeAt ?? "";
  const current = tasks.filter(({ version = changed }) => version >= changed);
  const old = tasks.length - current.length;
  const count =
    old === 0
      ? `${good} of ${instances} instances ${verb}`
      : `${current.filter(isGood).length} of ${instances} new instances ${verb}, ${old} old ${plural(old, "one still runs", "ones still run")}`;
  const { taskId, host = "", message = "", version: failed = changed } = app.lastTaskFailure ?? {};
  // Marathon keeps the last failure even after the definition that caused it was changed.
  const isOutdated = failed < changed;
  const failure =
    taskId === undefined || isOutdated ? undefined : { taskId, host, exitCode: exitCodeIn(message) };
  const obstacle = queued && obstacleOf(queued, { isReplacing: old > 0, hasFailed: failure !== undefined });
  const unfinished =
    !healthy && good >= instances && old === 0 ? "its deployment has not finished" : undefined;
  const away =
    stranded > 0
      ? `${stranded} ${plural(stranded, "is", "are")} on an agent that is down or gone`
      : undefined;
  const why = away ?? obstacle?.reason ?? unfinished;
  return {
    healthy,
    instances,
    good,
    failure,
    currentTasks: current.map((task) => ({ taskId: task.id ?? "", host: task.host ?? "" })),
    command: commandOf(app),
    env: app.env ?? {},
    text: `${id}: ${count}${isOutdated ? "" : lastFailure(app)}${why === undefined ? "" : `; ${why}`}`,
    remedy: obstacle?.remedy,
    tasks: isChecked
      ? undefined
      : tasks
          .map((task) => task.id ?? "")
          .sort()
          .join(),
  };
}

function lastFailure(app: ShownApp): string {
  const failure = app.lastTaskFailure;
  if (failure === undefined || failure === null) return "";
  return `, the last failure: ${failure.state ?? ""} ${failure.message ?? ""}`.trimEnd() + faultyProgram(app);
}

function exitCodeIn(message: string): number | undefined {
  const [, code] = /exited with status (\d+)/.exec(message) ?? [];
  return code === undefined ? undefined : Number(code);
}

/** Explains the statuses 126 and 127, which do not name the program. */
function faultyProgram(app: ShownApp): string {
  const fault = commandFault(exitCodeIn(app.lastTaskFailure?.message ?? ""));
  const command = commandOf(app);
  if (fault === undefined || command === "") return "";
  return fault === "missing"
    ? `: the agents do not have the program in "${command}"`
    : `: the program in "${command}" is not executable`;
}

function commandOf({ cmd, args }: ShownApp): string {
  const command = cmd ?? (args ?? []).join(" ");
  return clip(printable(command.trim().replaceAll(/\s+/g, " ")), 100);
}

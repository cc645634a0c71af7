import type { DockerContainer } from "../../../core/engine/docker-types";
import type { AllocatorState } from "../../../core/mesos/allocation";
import type { ClusterPlan, ContainerPlan } from "../../../core/model/plan";
import type { Exchange } from "../exchange/message";
import type { IntendedFault } from "../../../core/records/fault-log";
import type { DriverException } from "./driver-exception";
import type { EngineStop, TestOutcome } from "./facts";
import type { UpOutcome } from "../../../core/model/cluster-change";
import type { CellEvent } from "../../report/run-report";

/** One line that a container or a test wrote. */
export interface LogLine {
  /** An ISO timestamp, such as `2026-01-31T12:00:00.000Z`. */
  readonly at: string;
  readonly text: string;
}

/** A container's state after a failure. */
export interface ContainerStatus {
  /** The container's status in Docker, such as `running`, `exited` or `created`. */
  readonly status: string;
  readonly exitCode: number;
  readonly restarts: number;
  readonly outOfMemory: boolean;
  /** Docker's error if the container could not start. Usually empty. */
  readonly error: string;
  /** The status of its health check, if it has one. */
  readonly health?: string;
  /**
   * How many seconds the container ran before its last exit. Undefined if it is still running or never ran.
   */
  readonly lived?: number | undefined;
}

/** The parts of `/state` used for diagnosis. Any of them may be missing. */
export interface MesosState extends AllocatorState {
  readonly frameworks?: readonly FrameworkState[];
  readonly completed_frameworks?: readonly FrameworkState[];
}

export interface FrameworkState {
  readonly id?: string;
  readonly connected?: boolean;
  readonly active?: boolean;
  readonly name?: string;
  readonly role?: string;
  readonly roles?: readonly string[];
  readonly capabilities?: readonly string[];
  readonly hostname?: string;
  readonly tasks?: readonly unknown[];
  readonly completed_tasks?: readonly unknown[];
  /** The framework's executors. Only an agent's `/state` includes them. */
  readonly executors?: readonly ExecutorState[];
  readonly completed_executors?: readonly ExecutorState[];
}

interface ExecutorState {
  /** The path of the executor's sandbox. */
  readonly directory: string;
  readonly tasks?: readonly TaskState[];
  readonly completed_tasks?: readonly TaskState[];
}

export interface TaskState {
  readonly id: string;
  readonly state: string;
  /** Their times are in epoch seconds. */
  readonly statuses?: readonly { readonly timestamp?: number }[];
}

/** The output in a task's sandbox. */
export interface TaskOutput {
  readonly id: string;
  /** The id without any hidden value, for the names of its files. Set once the evidence has been filtered. */
  readonly shownId?: string;
  /** The node key of the agent that ran the task. */
  readonly agent: string;
  /** The task's state, such as `TASK_FAILED`. */
  readonly state: string;
  /** The last part of the task's stdout and stderr files. */
  readonly stdout: string;
  readonly stderr: string;
}

/** The diagnostic data collected for one container. */
export interface NodeEvidence {
  readonly plan: ContainerPlan;
  /** The requested Mesos tag. */
  readonly version: string | undefined;
  /** The container's final state, or undefined if the container does not exist. */
  readonly finalState: ContainerStatus | undefined;
  /** The container's actual arguments. */
  readonly argv: readonly string[];
  /** The container's actual environment, as `NAME=value`. */
  readonly env: readonly string[];
  readonly log: readonly LogLine[];
  /** The node's `/state` response, if it is a master or agent and it responded. */
  readonly state: MesosState | undefined;
  readonly metrics: Readonly<Record<string, number>>;
}

/** A Docker event for a container. */
export interface EngineEvent {
  readonly at: string;
  /** The key of the container's node, or the container's name if it is not a node. */
  readonly node: string;
  /** The type of event, such as `start`, `die`, `oom` or `kill`. */
  readonly action: string;
  /** The exit code, for `die` events. */
  readonly exitCode: number | undefined;
  /** The signal, for `kill` events. */
  readonly signal: string | undefined;
}

/** Returns the file name for a task's output. A number is added if several task ids map to the same name. */
export function taskFile(
  task: TaskOutput,
  all: readonly TaskOutput[],
  output: "stdout" | "stderr" | "*",
): string {
  const nameOf = ({ id, shownId = id }: TaskOutput): string => {
    const name = shownId.replace(/[^\w.-]+/g, "_");
    return name.length <= 100 ? name : `${name.slice(0, 49)}__${name.slice(-49)}`;
  };
  const n = all.filter((other) => nameOf(other) === nameOf(task)).indexOf(task) + 1;
  return `task-${nameOf(task)}${n > 1 ? `~${n}` : ""}-${output}.log`;
}

export interface TestEvidence {
  /** The test command as written in the config, with its variables unexpanded. */
  readonly command?: readonly string[];
  readonly started: string;
  readonly ended: string;
  readonly outcome:
    | (Pick<TestOutcome, "code" | "signal" | "timedOut"> &
        Partial<Pick<TestOutcome, "message" | "complaint" | "contact" | "otherMasters">>)
    | undefined;
  /** When a drill's fault began, and when the recovery was checked. */
  readonly drill?:
    | {
        readonly started: string;
        readonly ended: string;
        readonly claims?: readonly { readonly id: string }[];
      }
    | undefined;
  /** The ids of the tasks that the drill killed. */
  readonly killedTasks?: readonly string[] | undefined;
  /** The faults that were caused on purpose, also by commands of the test itself. */
  readonly faults?: readonly IntendedFault[];
  /** The first and last lines of the test's output. */
  readonly lines: readonly LogLine[];
}

/**
 * Everything known about a failed cell. It is plain data, so that the likely cause and the timeline can be
 * derived without Docker.
 */
export interface Evidence {
  readonly plan: ClusterPlan;
  readonly up: UpOutcome;
  readonly test: TestEvidence | undefined;
  readonly nodes: readonly NodeEvidence[];
  readonly tasks: readonly TaskOutput[];
  readonly engine: readonly EngineEvent[];
  /** The last lines of the `*.log` files that the test wrote. */
  readonly testLogs?: readonly { readonly file: string; readonly lines: readonly string[] }[];
  /** The exceptions anywhere in those files or in the test's output that may have aborted a driver. */
  readonly testExceptions?: readonly { readonly file: string; readonly exception: DriverException }[];
  readonly engineStop?: EngineStop | undefined;
  /** The messages between the test and Mesos. Undefined if they were not recorded. */
  readonly exchange?: Exchange | undefined;
  /** The name of the folder in which the evidence is saved. Defaults to the cluster's name. */
  readonly folder?: string;
}

/** Normalises a timestamp to millisecond precision, so that timestamps sort as strings. */
export function moment(stamp: string): string {
  const [, second = "1970-01-01T00:00:00", fraction = ""] =
    /^(\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d)(?:\.(\d+))?/.exec(stamp) ?? [];
  return `${second}.${fraction.slice(0, 3).padEnd(3, "0")}Z`;
}

/** Whether the container is stopped or missing. */
export function isDown({ finalState }: NodeEvidence): boolean {
  return finalState?.status !== "running";
}

export function containerStatusOf({
  State: state,
  RestartCount: restarts,
}: DockerContainer): ContainerStatus {
  return {
    status: state.Status,
    exitCode: state.ExitCode,
    restarts,
    outOfMemory: state.OOMKilled,
    error: state.Error,
    ...(state.Health ? { health: state.Health.Status } : {}),
    lived: livedSeconds(state),
  };
}

/** Merges two event lists by time. */
export function mergeByTime(one: readonly CellEvent[], other: readonly CellEvent[]): CellEvent[] {
  return [...one, ...other].sort((a, b) => (a.at < b.at ? -1 : a.at > b.at ? 1 : 0));
}

/**
 * Computes how long a container ran before it exited. Returns undefined for a running container, whose FinishedAt
 * refers to the previous run, and for a container that never started.
 */
function livedSeconds({ StartedAt, FinishedAt }: DockerContainer["State"]): number | undefined {
  if (StartedAt.startsWith("0001-")) return undefined;
  const seconds = (Date.parse(FinishedAt) - Date.parse(StartedAt)) / 1000;
  return seconds >= 0 ? seconds : undefined;
}

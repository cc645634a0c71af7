// Pure.
/** A task in the operator API. Source: apache/mesos include/mesos/v1/mesos.proto. */
export interface OperatorTask {
  readonly task_id: Id;
  readonly framework_id: Id;
  readonly agent_id?: Id;
  /** Absent for a task that has only a command. */
  readonly executor_id?: Id;
  readonly name?: string;
  readonly state: string;
  readonly statuses?: readonly {
    readonly state?: string;
    readonly source?: string;
    readonly reason?: string;
    readonly message?: string;
    /** In epoch seconds. */
    readonly timestamp?: number;
  }[];
}

/** A framework in the operator API. Source: apache/mesos include/mesos/v1/master/master.proto. */
export interface OperatorFramework {
  readonly framework_info: {
    readonly id?: Id;
    readonly name: string;
    readonly checkpoint?: boolean;
    readonly failover_timeout?: number;
    readonly capabilities?: readonly { readonly type?: string }[];
  };
  readonly connected?: boolean;
  /** False for a connected framework only if its driver has aborted. Suppressing offers does not change it. */
  readonly active?: boolean;
  /** Absent or zero if the framework has never subscribed to this master. */
  readonly registered_time?: Time;
  readonly reregistered_time?: Time;
  readonly offers?: readonly { readonly id: Id }[];
}

/** A resource in the operator API. Source: apache/mesos include/mesos/v1/mesos.proto. */
export interface OperatorResource {
  readonly name: string;
  readonly scalar?: { readonly value: number };
  readonly ranges?: { readonly range?: readonly { readonly begin: number; readonly end: number }[] };
  readonly set?: { readonly item?: readonly string[] };
  /** Marks a dynamic reservation before 1.4. */
  readonly reservation?: object;
  readonly reservations?: readonly { readonly type?: string }[];
  readonly disk?: { readonly persistence?: { readonly id: string } };
}

/** The part of a master's or an agent's GET_STATE response that we read. */
export interface OperatorState {
  readonly get_tasks?: Readonly<Partial<Record<TaskList, readonly OperatorTask[]>>>;
  readonly get_frameworks?: Readonly<
    Partial<Record<"frameworks" | "completed_frameworks", readonly OperatorFramework[]>>
  >;
  readonly get_executors?: {
    readonly executors?: readonly {
      readonly executor_info: {
        readonly executor_id: Id;
        readonly framework_id?: Id;
        readonly type?: string;
      };
    }[];
  };
  readonly get_agents?: {
    readonly agents?: readonly {
      readonly agent_info: { readonly id?: Id };
      readonly pid?: string;
      readonly total_resources?: readonly OperatorResource[];
    }[];
  };
}

/** Only agents have `launched_tasks` and `terminated_tasks`, which take the place of a master's `tasks`. */
type TaskList = "tasks" | "unreachable_tasks" | "completed_tasks" | "launched_tasks" | "terminated_tasks";

interface Id {
  readonly value: string;
}

interface Time {
  readonly nanoseconds: number;
}

/** Whether Mesos lost the task. A task that finished, failed on its own or was killed on request does not count. */
export function isLost({ state, statuses }: Pick<OperatorTask, "state" | "statuses">): boolean {
  if (/^TASK_(?:LOST|GONE|DROPPED|UNREACHABLE|UNKNOWN)$/.test(state)) return true;
  const { source, reason = "" } = statuses?.at(-1) ?? {};
  // An agent reports a task as failed if its executor died or if it exceeded its resource limits. The task counts
  // as lost only if its executor died.
  return (
    state === "TASK_FAILED" && source === "SOURCE_AGENT" && !reason.startsWith("REASON_CONTAINER_LIMITATION")
  );
}

export function isActive(state: string): boolean {
  return /^TASK_(?:STAGING|STARTING|RUNNING|KILLING)$/.test(state);
}

/** Returns the id of a running task's executor if that is the framework's own program. Takes a master's state. */
export function customExecutorOf(task: OperatorTask, { get_executors }: OperatorState): string | undefined {
  const { executor_info: info } =
    get_executors?.executors?.find(
      ({ executor_info: one }) =>
        one.executor_id.value === task.executor_id?.value &&
        one.framework_id?.value === task.framework_id.value,
    ) ?? {};
  return info?.type === "DEFAULT" ? undefined : info?.executor_id.value;
}

/**
 * Whether the reason for a task's end says that its executor exited, or did not reconnect to the restarted agent.
 * Source: apache/mesos src/slave/slave.cpp.
 */
export function isExecutorFailure(reason: string | undefined): boolean {
  return reason === "REASON_EXECUTOR_TERMINATED" || reason === "REASON_EXECUTOR_REREGISTRATION_TIMEOUT";
}

/** Whether a libprocess pid, such as `slave(1)@10.0.0.7:5051`, is that of a node. */
export function isPidOf(
  pid: string | undefined,
  node: { readonly address: string; readonly port: number },
): boolean {
  return pid?.endsWith(`@${node.address}:${node.port}`) === true;
}

import { executorHas, type ExecutorChange } from "../../releases/executor-wire";
import { taskHas } from "../../releases/task-life";
import { atLeast } from "../../../../../core/mesos/versions";
import { agentPid } from "../../libprocess/pid";
import { isObject } from "../../wire/json";
import type { CommandInfo } from "../../wire/messages";
import { executorToken } from "../executors/executor-token";
import { isCheckpointed, type Executor, type Run } from "../model";

type Variables = Readonly<Record<string, string | undefined>>;

/** PATH of executors where the agent passes none on. Source: src/slave/containerizer/containerizer.cpp. */
const DEFAULT_PATH = "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin";

/** What the environment of tasks and executors is made of. */
export interface TaskSurroundings {
  readonly tag: string;
  readonly agentId: string;
  readonly ip: string;
  readonly port: number;
  readonly sandbox: string;
  /** The agent's own, of which executors inherit what the version lets them. */
  readonly agentEnv: Variables;
  /** `--executor_environment_variables`, parsed. */
  readonly executorVariables: Variables | undefined;
  /** `--http_command_executor`. */
  readonly httpCommandExecutor: boolean;
  /** As the flags have them: `--executor_shutdown_grace_period`, `--recovery_timeout`, `--executor_reregistration_timeout`. */
  readonly shutdownGrace: string;
  readonly recoveryTimeout: string;
  readonly reregistrationTimeout: string;
  /** Signs the tokens of executors. */
  readonly tokenKey: Buffer | undefined;
}

const TOKEN = "MESOS_EXECUTOR_AUTHENTICATION_TOKEN";

/**
 * Environment of a task of the agent's own executors: a command inherits that of its executor, a task of a group and a Docker
 * container do not. Source: src/launcher/executor.cpp, src/launcher/default_executor.cpp, Docker::RunOptions in
 * src/docker/docker.cpp.
 */
export function taskEnvironment(run: Run, around: TaskSurroundings): Record<string, string> {
  const { command, container } = run.task;
  const role = taskHas("tellsRole", around.tag) ? { MESOS_ALLOCATION_ROLE: roleOf(run) } : {};
  if (container?.type === "DOCKER") return defined({ ...own(command), ...role });
  if (run.executor.kind !== "default") {
    const hidden = around.httpCommandExecutor && executorHas("hidesToken", around.tag);
    const seen = hidden ? { ...around, tokenKey: undefined } : around;
    return environment(run.executor, seen, { ...own(command), ...role });
  }
  const ip = taskHas("tellsContainerIp", around.tag) ? { MESOS_CONTAINER_IP: around.ip } : {};
  return defined({ ...containerEnvironment(around.sandbox), ...own(command), ...ip, ...role });
}

/** The role that the task's resources were offered to. */
function roleOf({ framework, task }: Run): string {
  const told = task.resources[0]?.allocation_info;
  const role = isObject(told) ? told.role : undefined;
  return typeof role === "string" ? role : (framework.role ?? framework.roles[0] ?? "*");
}

/** Environment of a custom executor. Its command's own variables win. */
export function executorEnvironment(executor: Executor, around: TaskSurroundings): Record<string, string> {
  return environment(executor, around, own(executor.info.command));
}

/** Environment of a container that the operator API starts, before its command's own variables. */
export function containerEnvironment(sandbox: string): Record<string, string> {
  return { PATH: DEFAULT_PATH, MESOS_SANDBOX: sandbox };
}

/** Source: executorEnvironment in src/slave/slave.cpp, until 1.0 in src/slave/containerizer/containerizer.cpp. */
function environment(executor: Executor, around: TaskSurroundings, more: Variables): Record<string, string> {
  const { tag, agentId, sandbox, ip, port, reregistrationTimeout, tokenKey } = around;
  const since = (change: ExecutorChange, variables: Variables): Variables =>
    executorHas(change, tag) ? variables : {};
  const merged: Variables = {
    PATH: DEFAULT_PATH,
    ...inherited(around),
    LIBPROCESS_PORT: "0",
    MESOS_FRAMEWORK_ID: executor.frameworkId,
    MESOS_EXECUTOR_ID: executor.id,
    MESOS_SLAVE_ID: agentId,
    MESOS_SLAVE_PID: agentPid({ ip, port }),
    MESOS_DIRECTORY: sandbox,
    ...since("setsSandbox", { MESOS_SANDBOX: sandbox }),
    ...since("namesEndpoint", { MESOS_AGENT_ENDPOINT: `${ip}:${port}` }),
    ...since("namesHttpCommand", { MESOS_HTTP_COMMAND_EXECUTOR: around.httpCommandExecutor ? "1" : "0" }),
    ...since("namesGracePeriod", { MESOS_EXECUTOR_SHUTDOWN_GRACE_PERIOD: gracePeriod(executor, around) }),
    MESOS_CHECKPOINT: isCheckpointed(executor) ? "1" : "0",
    ...(isCheckpointed(executor)
      ? {
          MESOS_RECOVERY_TIMEOUT: around.recoveryTimeout,
          ...since("namesEndpoint", { MESOS_SUBSCRIPTION_BACKOFF_MAX: reregistrationTimeout }),
        }
      : {}),
    ...(tokenKey === undefined ? {} : { [TOKEN]: executorToken(executor, tokenKey) }),
    ...more,
  };
  return defined(merged);
}

function defined(variables: Variables): Record<string, string> {
  // The container's own settings, not the user's: a real agent has none of them.
  const hidden = new Set(["SIMULATED_MESOS", "SIMULATED_FAULT"]);
  return Object.fromEntries(
    Object.entries(variables).flatMap(([name, value]) =>
      value === undefined || hidden.has(name) ? [] : [[name, value]],
    ),
  );
}

/** What executors get of the agent's environment, or in its place. */
function inherited({ tag, agentEnv, executorVariables }: TaskSurroundings): Variables {
  const replaced = executorVariables !== undefined && executorHas("replacesEnvironment", tag);
  const all = !atLeast(tag, "1.0.0-rc1") && !replaced;
  const address = executorHas("passesAddress", tag) ? { LIBPROCESS_IP: agentEnv.LIBPROCESS_IP } : {};
  return { ...address, ...(all ? agentEnv : {}), ...executorVariables };
}

function gracePeriod({ info }: Executor, { shutdownGrace }: TaskSurroundings): string {
  const own = info.shutdown_grace_period?.nanoseconds;
  return own === undefined ? shutdownGrace : `${own / 1e9}secs`;
}

function own(command: CommandInfo | undefined): Variables {
  return Object.fromEntries(
    (command?.environment?.variables ?? []).map(({ name, value }) => [name, value ?? ""]),
  );
}

import { withFieldsOf } from "./releases/json-fields";
import { atLeast } from "../../../core/mesos/versions";
import { readResource, summariseResources } from "./resources/message";
import type { JsonObject } from "./wire/json";
import type { CommandInfo, ContainerStatus, TaskInfo, TaskState, TaskStatus } from "./wire/messages";

/** A task, wherever it is kept. */
export interface ShownTask {
  readonly info: TaskInfo;
  readonly frameworkId: string;
  readonly agentId: string;
  readonly state: TaskState;
  readonly statuses: readonly TaskStatus[];
  /** That its resources are allocated to. */
  readonly role: string;
}

/** A task as endpoints of masters and agents show it. Source: json(Task) in src/common/http.cpp. */
export function shownTask(tag: string, task: ShownTask): JsonObject {
  const { info } = task;
  return withFieldsOf("task", tag, {
    id: info.task_id.value,
    name: info.name,
    framework_id: task.frameworkId,
    executor_id: info.executor?.executor_id.value ?? "",
    slave_id: task.agentId,
    state: task.state,
    resources: summariseResources(info.resources.map(readResource), atLeast(tag, "1.0.0-rc1")),
    role: task.role,
    statuses: task.statuses.map((status) => shownStatus(tag, status)),
    ...(info.command?.user === undefined ? {} : { user: info.command.user }),
    ...(info.labels === undefined ? {} : { labels: labelList(info.labels) }),
    ...(info.discovery === undefined ? {} : { discovery: info.discovery }),
    ...(info.container === undefined ? {} : { container: info.container }),
    ...(info.health_check === undefined ? {} : { health_check: healthCheckMessage(info.health_check) }),
  });
}

/** HealthCheck, with what protobuf has a default for. */
export function healthCheckMessage({ command, ...check }: NonNullable<TaskInfo["health_check"]>): JsonObject {
  return {
    ...{ delay_seconds: 15, interval_seconds: 10, timeout_seconds: 20 },
    ...{ consecutive_failures: 3, grace_period_seconds: 10 },
    ...(check as JsonObject),
    ...(command === undefined
      ? {}
      : {
          command: {
            shell: true,
            ...Object.fromEntries(
              Object.entries(command).filter(([, value]) => !Array.isArray(value) || value.length > 0),
            ),
          },
        }),
  };
}

/** A command as endpoints show it: `argv` and `uris` are always there. Source: src/common/http.cpp. */
export function commandView(command: CommandInfo | undefined): JsonObject {
  return {
    ...(command?.shell === undefined ? {} : { shell: command.shell }),
    ...(command?.value === undefined ? {} : { value: command.value }),
    argv: command?.arguments ?? [],
    ...(command?.environment === undefined ? {} : { environment: { ...command.environment } }),
    uris: (command?.uris ?? []).map(({ value, executable }) => ({ value, executable: executable ?? false })),
  };
}

/** `Labels` as endpoints show them: the list alone. */
export function labelList(labels: JsonObject): JsonObject["labels"] {
  return labels.labels ?? [];
}

function shownStatus(tag: string, status: TaskStatus): JsonObject {
  const { state, timestamp, labels, container_status, healthy } = status;
  return withFieldsOf("task status", tag, {
    state,
    timestamp,
    ...(labels === undefined ? {} : { labels: labelList(labels) }),
    ...(container_status === undefined ? {} : { container_status: containerView(container_status) }),
    ...(healthy === undefined ? {} : { healthy }),
  });
}

/** The pid is told to frameworks, not here. Source: json(ContainerStatus) in src/common/http.cpp. */
function containerView({ container_id, network_infos }: ContainerStatus): JsonObject {
  return { container_id, network_infos };
}

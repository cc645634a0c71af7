import type { JsonObject } from "../../wire/json";
import type { ExecutorInfo, FrameworkInfo, TaskInfo } from "../../wire/messages";

interface Id {
  readonly value: string;
}

/**
 * What an agent tells a custom executor, in the words of the v1 executor API; a link of another protocol translates.
 * Source: include/mesos/v1/executor/executor.proto.
 */
export type ExecutorEvent =
  | { readonly type: "SUBSCRIBED"; readonly subscribed: Subscribed }
  /** For drivers only, which are asked to come back after a restart of the agent, and told so when they have. */
  | { readonly type: "RECONNECT" }
  | { readonly type: "RESUBSCRIBED"; readonly subscribed: Subscribed }
  | { readonly type: "LAUNCH"; readonly launch: { readonly task: TaskInfo } }
  | {
      readonly type: "LAUNCH_GROUP";
      readonly launch_group: { readonly task_group: { readonly tasks: readonly TaskInfo[] } };
    }
  | {
      readonly type: "KILL";
      readonly kill: {
        readonly task_id: Id;
        readonly kill_policy?: { readonly grace_period: { readonly nanoseconds: number } };
      };
    }
  | { readonly type: "ACKNOWLEDGED"; readonly acknowledged: { readonly task_id: Id; readonly uuid: string } }
  | { readonly type: "MESSAGE"; readonly message: { readonly data: string } }
  | { readonly type: "SHUTDOWN" }
  | { readonly type: "ERROR"; readonly error: { readonly message: string } }
  | { readonly type: "HEARTBEAT" };

interface Subscribed {
  readonly executor_info: ExecutorInfo;
  readonly framework_info: FrameworkInfo;
  readonly agent_info: JsonObject;
  readonly container_id: Id;
}

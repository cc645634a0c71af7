/** The type of a message from a scheduler to Mesos. */
export type SchedulerCall =
  | "ACCEPT"
  | "ACCEPT_INVERSE_OFFERS"
  | "ACKNOWLEDGE"
  | "ACKNOWLEDGE_OPERATION_STATUS"
  | "DECLINE"
  | "DECLINE_INVERSE_OFFERS"
  | "KILL"
  | "MESSAGE"
  | "RECONCILE"
  | "RECONCILE_OPERATIONS"
  | "REQUEST"
  | "REVIVE"
  | "SHUTDOWN"
  | "SUBSCRIBE"
  | "SUPPRESS"
  | "TEARDOWN"
  | "UPDATE_FRAMEWORK";

/** The type of a message from Mesos to a scheduler. */
export type SchedulerEvent =
  | "ERROR"
  | "FAILURE"
  | "HEARTBEAT"
  | "INVERSE_OFFERS"
  | "MESSAGE"
  | "OFFERS"
  | "RESCIND"
  | "RESCIND_INVERSE_OFFER"
  | "SUBSCRIBED"
  | "UPDATE"
  | "UPDATE_OPERATION_STATUS";

/** The state of a Mesos task. */
export type TaskState =
  | "TASK_DROPPED"
  | "TASK_ERROR"
  | "TASK_FAILED"
  | "TASK_FINISHED"
  | "TASK_GONE"
  | "TASK_GONE_BY_OPERATOR"
  | "TASK_KILLED"
  | "TASK_KILLING"
  | "TASK_LOST"
  | "TASK_RUNNING"
  | "TASK_STAGING"
  | "TASK_STARTING"
  | "TASK_UNKNOWN"
  | "TASK_UNREACHABLE";

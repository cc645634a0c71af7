import type { Fact } from "../fact";
import type { MesosRole } from "../flags/flags";
import { inRange } from "../versions";

/** The v1 APIs: the operator API of a master or agent, the scheduler API, and the executor API. */
export type CallApi = MesosRole | "scheduler" | "executor";

/** A v1 API call type, and the versions that define it. */
export interface CallRow extends Fact {
  readonly api: CallApi;
  readonly type: string;
  readonly range: readonly [first: string, last: string];
}

const NEWEST = "master";

/** The call types of each API, taken from `enum Call.Type` at every Mesos tag. */
export const everyCall: readonly CallRow[] = [
  ...calls("scheduler", "0.24.0-rc1", [
    ..."SUBSCRIBE TEARDOWN ACCEPT DECLINE REVIVE KILL SHUTDOWN ACKNOWLEDGE RECONCILE MESSAGE REQUEST".split(
      " ",
    ),
  ]),
  ...calls("scheduler", "0.25.0-rc1", ["SUPPRESS"]),
  ...calls("scheduler", "1.0.0-rc1", ["ACCEPT_INVERSE_OFFERS", "DECLINE_INVERSE_OFFERS"]),
  ...calls("scheduler", "1.5.0-rc1", ["ACKNOWLEDGE_OPERATION_STATUS", "RECONCILE_OPERATIONS"]),
  ...calls("scheduler", "1.9.0-rc1", ["UPDATE_FRAMEWORK"]),
  ...calls("executor", "0.25.0-rc1", ["SUBSCRIBE", "UPDATE", "MESSAGE"]),
  ...calls("executor", "1.8.0-rc1", ["HEARTBEAT"]),
  ...calls("master", "1.0.0-rc2", [
    ..."GET_HEALTH GET_FLAGS GET_VERSION GET_METRICS GET_LOGGING_LEVEL SET_LOGGING_LEVEL".split(" "),
    ..."LIST_FILES READ_FILE GET_STATE GET_AGENTS GET_FRAMEWORKS GET_EXECUTORS GET_TASKS GET_ROLES".split(
      " ",
    ),
    ..."GET_WEIGHTS UPDATE_WEIGHTS SUBSCRIBE RESERVE_RESOURCES UNRESERVE_RESOURCES".split(" "),
    ..."CREATE_VOLUMES DESTROY_VOLUMES GET_MAINTENANCE_STATUS GET_MAINTENANCE_SCHEDULE".split(" "),
    ..."UPDATE_MAINTENANCE_SCHEDULE START_MAINTENANCE STOP_MAINTENANCE".split(" "),
    ..."GET_QUOTA SET_QUOTA REMOVE_QUOTA".split(" "),
  ]),
  ...calls("master", "1.0.0-rc3", ["GET_MASTER"]),
  ...calls("master", "1.5.0-rc1", ["TEARDOWN", "MARK_AGENT_GONE"]),
  ...calls("master", "1.6.0-rc1", ["GET_OPERATIONS", "GROW_VOLUME", "SHRINK_VOLUME"]),
  ...calls("master", "1.8.0-rc1", ["UPDATE_QUOTA"]),
  ...calls("master", "1.9.0-rc1", ["DRAIN_AGENT", "DEACTIVATE_AGENT", "REACTIVATE_AGENT"]),
  ...calls("agent", "1.0.0-rc2", [
    ..."GET_HEALTH GET_FLAGS GET_VERSION GET_METRICS GET_LOGGING_LEVEL SET_LOGGING_LEVEL".split(" "),
    ..."LIST_FILES READ_FILE GET_STATE GET_CONTAINERS".split(" "),
  ]),
  ...calls("agent", "1.1.0-rc1", [
    ..."GET_FRAMEWORKS GET_EXECUTORS GET_TASKS LAUNCH_NESTED_CONTAINER".split(" "),
    ..."WAIT_NESTED_CONTAINER KILL_NESTED_CONTAINER".split(" "),
  ]),
  ...calls("agent", "1.2.0-rc1", [
    ..."LAUNCH_NESTED_CONTAINER_SESSION ATTACH_CONTAINER_INPUT ATTACH_CONTAINER_OUTPUT".split(" "),
  ]),
  ...calls("agent", "1.3.0-rc1", ["GET_AGENT", "REMOVE_NESTED_CONTAINER"]),
  ...calls("agent", "1.5.0-rc1", [
    ..."GET_RESOURCE_PROVIDERS LAUNCH_CONTAINER WAIT_CONTAINER KILL_CONTAINER REMOVE_CONTAINER".split(" "),
    ..."ADD_RESOURCE_PROVIDER_CONFIG UPDATE_RESOURCE_PROVIDER_CONFIG".split(" "),
    ..."REMOVE_RESOURCE_PROVIDER_CONFIG PRUNE_IMAGES".split(" "),
  ]),
  ...calls("agent", "1.6.0-rc1", ["GET_OPERATIONS"]),
  ...calls("agent", "1.8.0-rc1", ["MARK_RESOURCE_PROVIDER_GONE"]),
];

/** Whether the API defines this call type at `version`. */
export function knowsCall(api: CallApi, version: string, type: string): boolean {
  return everyCall.some((row) => row.api === api && row.type === type && inRange(version, row.range));
}

function calls(api: CallApi, since: string, types: readonly string[]): CallRow[] {
  const source = `apache/mesos include/mesos/v1/${api}/${api}.proto`;
  return types.map((type) => ({
    api,
    type,
    range: [since, NEWEST],
    fact: `${api}: ${type}`,
    source,
  }));
}

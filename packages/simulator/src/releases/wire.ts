import { hasWireChange as has } from "../../../../core/mesos/changes/wire";
import { atLeast } from "../../../../core/mesos/versions";

const masterInfoFields = {
  version: "masterVersion",
  address: "masterAddress",
  capabilities: "masterCapabilities",
} as const;

/** Whether MasterInfo has the field at this version. */
export function masterInfoHas(version: string, field: keyof typeof masterInfoFields): boolean {
  return has(masterInfoFields[field], version);
}

/**
 * The format of a master's ids. Its own is a UUID since 0.25.0 (date-ip-port-pid before). Agent and offer ids
 * include a letter since 0.21.0.
 */
export interface IdStyle {
  readonly master: "uuid" | "date-address-pid";
  readonly agentPrefix: "-S" | "-";
  readonly offerPrefix: "-O" | "-";
}

/** Source: constructor, newSlaveId, newOfferId of src/master/master.cpp at 0.20.1, 0.21.0, 0.24.2, 0.25.0. */
export function idStyle(version: string): IdStyle {
  const lettered = has("lettersInIds", version);
  return {
    master: has("uuid", version) ? "uuid" : "date-address-pid",
    agentPrefix: lettered ? "-S" : "-",
    offerPrefix: lettered ? "-O" : "-",
  };
}

/** Whether whole floating-point numbers end in `.0` in JSON. Source: stout/json.hpp at 0.24.2 and 0.25.0. */
export function marksFloats(version: string): boolean {
  return has("floats", version);
}

/** Whether every call but SUBSCRIBE must carry `Mesos-Stream-Id`. Source: src/master/http.cpp at 0.27.3 and 0.28.0. */
export function usesStreamId(version: string): boolean {
  return has("streamId", version);
}

/** Whether a standby redirects `/api/v1/scheduler` rather than answering 503. Source: Master::Http::scheduler at 0.26.2 and 0.27.0. */
export function redirectsSchedulers(version: string): boolean {
  return has("redirectsSchedulers", version);
}

/**
 * Whether the error for a wrong stream id includes that id. Source: Master::Http::scheduler at 1.0.4 and
 * 1.1.0.
 */
export function namesWrongStream(version: string): boolean {
  return has("namesStream", version);
}

/** Whether built-in executors send TASK_STARTING. Source: docs/upgrades.md 1.5, src/launcher/executor.cpp. */
export function sendsTaskStarting(version: string): boolean {
  return has("taskStarting", version);
}

/** Whether SUBSCRIBED contains the master's MasterInfo. Source: include/mesos/v1/scheduler/scheduler.proto at 1.0.0, 1.1.0. */
export function subscribedHasMasterInfo(version: string): boolean {
  return has("subscribedMaster", version);
}

/** Whether resources and offers carry `allocation_info`. Source: Master::offer in src/master/master.cpp at 1.1.3 and 1.2.0. */
export function hasAllocationInfo(version: string): boolean {
  return has("allocationInfo", version);
}

/** Whether LAUNCH_GROUP and the default executor exist. Source: TaskGroupInfo in include/mesos/mesos.proto at 1.0.4, 1.1.0. */
export function launchesGroups(version: string): boolean {
  return has("taskGroups", version);
}

/**
 * Whether HTTP and TCP health checks are supported. Source: HealthCheck in include/mesos/mesos.proto at
 * 1.0.4, 1.1.0.
 */
export function checksByNetwork(version: string): boolean {
  return has("nativeChecks", version);
}

/** Whether a task may have a `check`. Source: CheckInfo in include/mesos/mesos.proto at 1.1.3, 1.2.0. */
export function hasChecks(version: string): boolean {
  return has("checks", version);
}

/** Whether agents send HEARTBEAT to v1 executors. Source: docs/executor-http-api.md at 1.7.3, 1.8.0. */
export function beatsExecutors(version: string): boolean {
  return has("executorHeartbeat", version);
}

/**
 * Whether the files API serves a sandbox under `runs/latest`. Source: src/slave/slave.cpp at 1.3.2, 1.4.0.
 */
export function attachesLatest(version: string): boolean {
  return has("latestSandbox", version);
}

/**
 * Whether the files API serves the virtual path `/frameworks/F/executors/E/runs/latest`. Source:
 * src/slave/slave.cpp at 1.4.3, 1.5.0.
 */
export function attachesVirtualLatest(version: string): boolean {
  return has("virtualSandbox", version);
}

/** How the agent's messages spell "reregister". Source: src/slave/slave.cpp at 1.5.3, 1.6.0. */
export function reregisterWord(version: string): "reregister" | "re-register" {
  return has("reregisterInOneWord", version) ? "reregister" : "re-register";
}

/** Whether frameworks without MULTI_ROLE are offered resources without `allocation_info`. Source: Master::offer at 1.3.1 to 1.5.0, MESOS-8237. */
export function stripsAllocationInfo(version: string): boolean {
  const notYet = atLeast(version, "1.4.0-rc1") && !atLeast(version, "1.4.2-rc1");
  return has("stripsAllocationInfo", version) && !notYet;
}

/** Whether `mesos-agent` is installed next to `mesos-slave`. Source: src/Makefile.am at 0.28.3 and 1.0.0. */
export function hasAgentBinary(version: string): boolean {
  return has("agentBinary", version);
}

/** Whether an agent that was removed may come back under its id (partition awareness) rather than being told to shut down. Source: docs/upgrades.md 1.1. */
export function readmitsRemovedAgents(version: string): boolean {
  return has("readmits", version);
}

/** Whether a new leader knows frameworks from re-registering agents before they resubscribe. Source: Master::recoverFramework, 1.2.0. */
export function recoversFrameworks(version: string): boolean {
  return has("recoversFrameworks", version);
}

/** Whether TASK_ERROR for a task larger than its offers reads "Total resources ..." (1.1.0 on) or "Task uses more resources ...". Source: src/master/validation.cpp at 1.0.4, 1.1.0. */
export function saysTotalResources(version: string): boolean {
  return has("totalResources", version);
}

/** Whether libprocess messages are HTTP/1.1 and name their sender in `Libprocess-From`. Source: encoder.hpp at 0.20.1, 0.21.0. */
export function namesSender(version: string): boolean {
  return has("namesSender", version);
}

/**
 * Whether every StatusUpdate carries a uuid, including those that the master generates. Source:
 * src/messages/messages.proto at 0.22.2, 0.23.0.
 */
export function updatesNeedUuid(version: string): boolean {
  return !has("updatesWithoutUuid", version);
}

/**
 * Whether masters accept scheduler::Call as a libprocess message. Source: Master::receive at 0.23.1, 0.24.0.
 */
export function takesDriverCalls(version: string): boolean {
  return has("driverCalls", version);
}

/**
 * The errors sent to a scheduler driver whose registration or call is rejected. Undefined if the master sends
 * none.
 */
export interface DriverErrors {
  readonly registersWithId: string | undefined;
  readonly reregistersWithoutId: string;
  readonly completed: string;
  readonly disconnected: string | undefined;
}

/** Source: registerFramework, reregisterFramework, receive of src/master/master.cpp at 0.22.2, 0.24.0, 0.28.3, 1.0.0. */
export function driverErrors(version: string): DriverErrors {
  const calls = has("driverCalls", version);
  return {
    registersWithId: calls ? "Registering with 'id' already set" : undefined,
    reregistersWithoutId: calls
      ? "Re-registering without an 'id'"
      : "Framework reregistering without a framework id",
    completed: calls ? "Framework has been removed" : "Completed framework attempted to re-register",
    disconnected: has("tellsDisconnected", version) ? "Framework disconnected" : undefined,
  };
}

/**
 * Whether the operator API includes empty lists in its JSON. Source: jsonifyGetTasks in src/slave/http.cpp at
 * 1.9.0, 1.10.0.
 */
export function writesEmptyLists(version: string): boolean {
  return has("writesEmptyLists", version);
}

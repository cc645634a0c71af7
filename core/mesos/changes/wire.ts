import { atLeast, isVersion } from "../versions";
import { change, changeTable } from "./change";

const { has, get, all } = changeTable({
  lettersInIds: change(
    "0.21.0-rc1",
    "ids of agents and offers carry a letter: -S1, -O1",
    "apache/mesos src/master/master.cpp",
  ),
  namesSender: change(
    "0.21.0-rc1",
    "libprocess messages are HTTP/1.1 requests that name their sender in Libprocess-From; before, HTTP/1.0 ones with User-Agent only",
    "apache/mesos 3rdparty/libprocess/src/encoder.hpp",
  ),
  readsJson: change(
    "0.23.0-rc1",
    "masters, agents and libmesos understand json.info_ nodes in ZooKeeper; older ones end their detection with an unknown label",
    "apache/mesos src/master/detector.cpp, docs/upgrades.md",
  ),
  masterVersion: change(
    "0.23.0-rc1",
    "MasterInfo holds the version",
    "apache/mesos include/mesos/mesos.proto",
  ),
  updatesWithoutUuid: change(
    "0.23.0-rc1",
    "StatusUpdate.uuid is optional; before, a master's own updates carry one that nobody has to acknowledge",
    "apache/mesos src/messages/messages.proto",
  ),
  writesJson: change(
    "0.24.0-rc1",
    "masters write MasterInfo as JSON into json.info_ nodes; before, as protobuf into info_ nodes",
    "apache/mesos src/master/contender.cpp, src/master/constants.cpp",
  ),
  masterAddress: change(
    "0.24.0-rc1",
    "MasterInfo holds the address",
    "apache/mesos include/mesos/mesos.proto",
  ),
  driverCalls: change(
    "0.24.0-rc1",
    "drivers may send scheduler::Call in place of messages of their own; registering with an id is refused",
    "apache/mesos src/master/master.cpp, src/sched/sched.cpp",
  ),
  floats: change(
    "0.25.0-rc1",
    "a floating-point number in JSON that is whole is written with .0; before, without",
    "apache/mesos 3rdparty/libprocess/3rdparty/stout/include/stout/json.hpp, 3rdparty/stout/include/stout/json.hpp",
  ),
  uuid: change(
    "0.25.0-rc1",
    "a master's id is a UUID; before, date, address, port and process id",
    "apache/mesos src/master/master.cpp",
  ),
  redirectsSchedulers: change(
    "0.27.0-rc1",
    "a standby master redirects calls of the v1 scheduler API to the leader; before, it answers 503",
    "apache/mesos src/master/http.cpp",
  ),
  streamId: change(
    "0.28.0-rc1",
    "calls of the v1 scheduler API other than SUBSCRIBE must carry Mesos-Stream-Id",
    "apache/mesos src/master/http.cpp",
  ),
  tellsDisconnected: change(
    "1.0.0-rc1",
    "a driver whose connection broke gets an error at its next call",
    "apache/mesos src/master/master.cpp",
  ),
  agentBinary: change(
    "1.0.0-rc1",
    "the agent's program is called mesos-agent too; mesos-slave exists in every version",
    "apache/mesos src/Makefile.am",
  ),
  readmits: change(
    "1.1.0-rc1",
    "an agent that was removed may come back under its id",
    "apache/mesos docs/upgrades.md",
  ),
  namesStream: change(
    "1.1.0-rc1",
    "the refusal of a wrong Mesos-Stream-Id names it",
    "apache/mesos src/master/http.cpp",
  ),
  subscribedMaster: change(
    "1.1.0-rc1",
    "SUBSCRIBED contains the master's MasterInfo",
    "apache/mesos include/mesos/v1/scheduler/scheduler.proto",
  ),
  totalResources: change(
    "1.1.0-rc1",
    "TASK_ERROR for a task larger than its offers reads `Total resources ...`; before, `Task uses more resources ...`",
    "apache/mesos src/master/validation.cpp",
  ),
  taskGroups: change(
    "1.1.0-rc1",
    "LAUNCH_GROUP runs tasks together under the default executor",
    "apache/mesos include/mesos/mesos.proto",
  ),
  nativeChecks: change(
    "1.1.0-rc1",
    "health checks by HTTP and TCP; before, by a command only",
    "apache/mesos include/mesos/mesos.proto",
  ),
  checks: change(
    "1.2.0-rc1",
    "a task may have a `check` besides its health check",
    "apache/mesos include/mesos/mesos.proto",
  ),
  allocationInfo: change(
    "1.2.0-rc1",
    "resources and offers carry allocation_info",
    "apache/mesos src/master/master.cpp",
  ),
  recoversFrameworks: change(
    "1.2.0-rc1",
    "a new leader knows frameworks from agents that register again, before the frameworks do",
    "apache/mesos src/master/master.cpp",
  ),
  ignoresOldAgents: change(
    "1.2.1-rc1",
    "masters ignore the registration of agents older than 1.0.0",
    "apache/mesos src/master/constants.hpp, src/master/master.cpp",
  ),
  stripsAllocationInfo: change(
    "1.3.2-rc1",
    "offers to frameworks without MULTI_ROLE carry no allocation_info any more (not in 1.4.0 and 1.4.1)",
    "apache/mesos src/master/master.cpp",
  ),
  writesEmptyLists: change(
    "1.10.0-rc1",
    "JSON answers of the operator API contain empty lists of frameworks, executors, tasks and agents; before, these were left out",
    "apache/mesos src/master/readonly_handler.cpp, src/slave/http.cpp",
  ),
  latestSandbox: change(
    "1.4.0-rc1",
    "the files API knows a sandbox by `runs/latest` below its executor's folder",
    "apache/mesos src/slave/slave.cpp",
  ),
  virtualSandbox: change(
    "1.5.0-rc1",
    "the files API knows a sandbox by /frameworks/F/executors/E/runs/latest, without work_dir and agent id",
    "apache/mesos src/slave/slave.cpp",
  ),
  taskStarting: change(
    "1.5.0-rc1",
    "the built-in executors send TASK_STARTING",
    "apache/mesos src/launcher/executor.cpp, docs/upgrades.md",
  ),
  reregisterInOneWord: change(
    "1.6.0-rc1",
    "the message for a task whose executor did not come back says `did not reregister within`; before, `did not re-register within`",
    "apache/mesos src/slave/slave.cpp",
  ),
  executorHeartbeat: change(
    "1.8.0-rc1",
    "agents send HEARTBEAT to executors of the v1 API",
    "apache/mesos docs/executor-http-api.md",
  ),
  masterCapabilities: change(
    "1.5.0-rc1",
    "MasterInfo holds the master's capabilities",
    "apache/mesos include/mesos/mesos.proto",
  ),
});

/** All wire-level changes, oldest first. */
export const wireChanges = all;

/** Whether a Mesos version includes the named protocol change. */
export const hasWireChange = has;

/** Looks up a protocol change by its name. */
export const wireChange = get;

/** The name prefix of the ZooKeeper znode in which a master publishes its MasterInfo. */
export type MasterInfoLabel = "info" | "json.info";

/**
 * Returns the name prefix of the znode that a master writes. Up to 0.23.1, the prefix is `info_` and the znode holds
 * binary protobuf. From 0.24.0 on, the prefix is `json.info_` and the znode holds JSON.
 * Source: src/master/contender.cpp, src/master/constants.cpp at 0.23.1 and 0.24.0.
 */
export function masterInfoLabel(version: string): MasterInfoLabel {
  return has("writesJson", version) ? "json.info" : "info";
}

/**
 * The znode labels that a master or agent understands. Any other label makes leader detection fail. Source:
 * src/master/detector.cpp at 0.22.2 and 0.23.0; docs/upgrades.md 0.23 -> 0.24.
 */
export function readableLabels(version: string): readonly MasterInfoLabel[] {
  return has("readsJson", version) ? ["info", "json.info"] : ["info"];
}

/**
 * Whether a master accepts an agent that reports version `agentReports`. Since 1.2.1, masters ignore agents
 * older than 1.0.0. Source: MINIMUM_AGENT_VERSION in src/master/constants.hpp at 1.2.0, 1.2.1.
 */
export function admitsAgent(masterVersion: string, agentReports: string): boolean {
  if (!has("ignoresOldAgents", masterVersion)) return true;
  return !isVersion(agentReports) || atLeast(agentReports, "1.0.0-rc1");
}

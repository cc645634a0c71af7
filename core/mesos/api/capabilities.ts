import { atLeast } from "../versions";

type Row = readonly [name: string, since: string];

/**
 * The Mesos source files for the tables below. The tables were compiled from AGENT_CAPABILITIES, MASTER_CAPABILITIES,
 * SlaveInfo::Capability and FrameworkInfo::Capability at each Mesos tag.
 */
export const capabilitySource =
  "apache/mesos src/slave/constants.cpp, src/master/constants.cpp, include/mesos/mesos.proto";

const agentRows: readonly Row[] = [
  ["MULTI_ROLE", "1.2.0-rc1"],
  ["HIERARCHICAL_ROLE", "1.4.0-rc1"],
  ["RESERVATION_REFINEMENT", "1.4.0-rc1"],
  // Mesos 1.5 also has RESOURCE_PROVIDER, but only if it is enabled with --agent_features.
  ["RESOURCE_PROVIDER", "1.6.0-rc1"],
  ["RESIZE_VOLUME", "1.6.0-rc1"],
  ["AGENT_OPERATION_FEEDBACK", "1.8.0-rc1"],
  ["AGENT_DRAINING", "1.9.0-rc1"],
  ["TASK_RESOURCE_LIMITS", "1.10.0-rc1"],
];

const frameworkRows: readonly Row[] = [
  ["REVOCABLE_RESOURCES", "0.23.0-rc1"],
  ["TASK_KILLING_STATE", "0.28.0-rc1"],
  ["GPU_RESOURCES", "1.0.0-rc2"],
  ["SHARED_RESOURCES", "1.1.0-rc1"],
  ["PARTITION_AWARE", "1.1.0-rc1"],
  ["MULTI_ROLE", "1.2.0-rc1"],
  ["RESERVATION_REFINEMENT", "1.4.0-rc1"],
  ["REGION_AWARE", "1.4.0-rc1"],
];

const masterRows: readonly Row[] = [
  ["AGENT_UPDATE", "1.5.0-rc1"],
  ["AGENT_DRAINING", "1.9.0-rc1"],
  ["QUOTA_V2", "1.9.0-rc1"],
];

/** Returns the capabilities that an agent of this version reports at registration, in the order Mesos uses. */
export function agentCapabilities(version: string): string[] {
  return namesAt(agentRows, version);
}

/** Capabilities that a framework may name in its FrameworkInfo. */
export function frameworkCapabilities(version: string): string[] {
  return namesAt(frameworkRows, version);
}

/** Returns the capabilities that a master of this version reports in its MasterInfo and at `/state`. */
export function masterCapabilities(version: string): string[] {
  return namesAt(masterRows, version);
}

function namesAt(rows: readonly Row[], version: string): string[] {
  return rows.filter(([, since]) => atLeast(version, since)).map(([name]) => name);
}

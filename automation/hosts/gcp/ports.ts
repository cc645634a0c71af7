import type { ClusterSpec, GcpTargetSpec } from "../../../config/spec";
import type { RemoteInputs } from "../../../plan/inputs";
import { hostsOf } from "../../../plan/host-choice";
import { portsOnEmptyHosts } from "../../../plan/ports";
import { callerRange } from "./own-address";

/**
 * Chooses ports for machines that do not exist yet. No inspection is needed, because every port on a new
 * machine is free and mesos-matrix assigns the addresses.
 */
export function gcpPorts(spec: ClusterSpec): RemoteInputs {
  const hosts = hostsOf(spec.target).map(({ name, roles, login, privateAddress = "" }) => ({
    name,
    roles,
    ip: privateAddress,
    login,
  }));
  const machines = { hosts, callerIp: "" };
  return { ...machines, ports: portsOnEmptyHosts(spec, machines) };
}

/**
 * Returns the address ranges that may connect over SSH: the configured ones, or else this machine's address.
 */
export async function sshRanges({ sshFrom }: GcpTargetSpec): Promise<readonly string[]> {
  return sshFrom ?? [await callerRange()];
}

import type { ClusterSpec, GcpTargetSpec } from "../../config/spec";
import type { RemoteInputs } from "../../plan/inputs";
import { hostsOf } from "../../plan/host-choice";
import { onEmptyHosts } from "../../plan/ports";
import type { ClusterPlan } from "../../plan/types";
import { callerRange } from "./own-address";

/**
 * Chooses ports for machines that do not exist yet. There is no need to inspect the machines, because all of their
 * ports will be free and mesos-matrix chooses their addresses.
 */
export function gcpPorts(spec: ClusterSpec, deployed?: ClusterPlan): RemoteInputs {
  const hosts = hostsOf(spec.target).map(({ name, roles, login, privateAddress = "" }) => ({
    name,
    roles,
    ip: privateAddress,
    login,
  }));
  return onEmptyHosts(spec, { hosts, callerIp: "" }, deployed);
}

/** Returns the address ranges that may connect over SSH. If none are configured, returns this machine's address. */
export async function sshRanges({ sshFrom }: GcpTargetSpec): Promise<readonly string[]> {
  return sshFrom ?? [await callerRange()];
}

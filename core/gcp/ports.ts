import type { ClusterSpec, GcpTargetSpec } from "../model/spec/spec";
import type { RemoteInputs } from "../model/inputs";
import { hostsOf } from "../placement/host-choice";
import { onEmptyHosts } from "../placement/ports";
import type { ClusterPlan } from "../model/plan";
import { Resolver } from "node:dns/promises";
import { isIPv4 } from "node:net";
import { errorMessage, PreconditionError } from "../base/errors";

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

/**
 * Google's name server (ns1.google.com), and a special DNS name. Querying the name's TXT record returns the
 * caller's public address.
 */
const server = "216.239.32.10";
const question = "o-o.myaddr.l.google.com";

/**
 * Finds this machine's public address as Google sees it, and returns it as a /32 range.
 * @throws PreconditionError if the server does not respond
 */
async function callerRange(): Promise<string> {
  const resolver = new Resolver({ timeout: 3000, tries: 2 });
  resolver.setServers([server]);
  let detail: string;
  try {
    const texts = (await resolver.resolveTxt(question)).map((parts) => parts.join(""));
    const address = texts.find(isIPv4);
    if (address !== undefined) return `${address}/32`;
    detail = texts.join(", ");
  } catch (error) {
    detail = errorMessage(error);
  }
  throw new PreconditionError(
    `target gcp allows ssh only from this machine's address, but Google did not report that address (${detail})\nwrite your public address under sshFrom:, such as [203.0.113.7/32]`,
  );
}

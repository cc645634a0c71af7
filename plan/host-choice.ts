import { gcpHosts } from "./hosts/gcp";
import type { Placement, SshHostSpec, TargetSpec } from "../config/spec";
import type { RemoteHost } from "./inputs";

/** The key of this machine, which is the only host when the target is `local`. */
export const localHost = "local";

/** Returns the hosts that a target lists or creates. The `local` target has none. */
export function hostsOf(target: TargetSpec): readonly SshHostSpec[] {
  switch (target.kind) {
    case "local":
      return [];
    case "ssh":
      return target.hosts;
    case "gcp":
      return gcpHosts(target);
  }
}

/**
 * Picks the host for the nth node of a role, where 0 is the first and -1 is the last. Nodes are assigned round-robin to
 * the eligible hosts in config order. If a host is appended, only nodes that shared a host with another node of the
 * same role can move.
 * @throws if no host is eligible, which config validation prevents
 */
export function hostFor(hosts: readonly RemoteHost[], role: Placement, n: number): RemoteHost {
  const eligible = hosts.filter(({ roles }) => roles.includes(role));
  const host = eligible.at(n % eligible.length);
  if (host === undefined) throw new Error(`no host may run a ${role}`);
  return host;
}

import { gcpHosts } from "./gcp";
import type { Placement, SshHostSpec, TargetSpec } from "../model/spec/spec";
import type { RemoteHost, RemoteInputs } from "../model/inputs";
import type { Role, SshHostPlan } from "../model/plan";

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

export function sshHostPlan({ name, ip, id, login }: RemoteHost): SshHostPlan {
  return { kind: "ssh", key: name, ip, login, ...(id !== undefined && { id }) };
}

/**
 * Picks the host for the nth node of a role in a new cluster, where 0 is the first and -1 is the last. Nodes are assigned
 * round-robin to the eligible hosts in config order.
 * @throws if no host is eligible, which config validation prevents
 */
export function hostFor(hosts: readonly RemoteHost[], role: Placement, n: number): RemoteHost {
  const eligible = hosts.filter(({ roles }) => roles.includes(role));
  const host = eligible.at(n % eligible.length);
  if (host === undefined) throw new Error(`no host may run a ${role}`);
  return host;
}

/** Returns the role that a host must have for a node. */
export function placementOf(role: Role): Placement {
  if (role === "leader-proxy") return "master";
  return role === "user" || role === "docker-proxy" || role === "resolver" ? "agent" : role;
}

/** Returns the host that was chosen for a node of an existing cluster, or else the one that it gets in a new cluster. */
export function hostOfNode(
  { hosts, placed }: Pick<RemoteInputs, "hosts" | "placed">,
  { key, role, nth }: { readonly key: string; readonly role: Role; readonly nth: number },
): RemoteHost {
  return hosts.find(({ name }) => name === placed?.[key]) ?? hostFor(hosts, placementOf(role), nth);
}

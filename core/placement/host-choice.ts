import type { Placement } from "../model/spec/spec";
import type { RemoteHost, RemoteInputs } from "../model/inputs";
import type { Role } from "../model/plan";
import { placementOf } from "../model/spec/agent-placement";

/**
 * Picks the host for the nth node of a role in a new cluster, where 0 is the first and -1 is the last. Nodes are assigned
 * round-robin to the eligible hosts in config order.
 * @throws if no host is eligible, which config validation prevents
 */
function hostFor(hosts: readonly RemoteHost[], role: Placement, n: number): RemoteHost {
  const eligible = hosts.filter(({ roles }) => roles.includes(role));
  const host = eligible.at(n % eligible.length);
  if (host === undefined) throw new Error(`no host may run a ${role}`);
  return host;
}

/** Returns the host that was chosen for a node of an existing cluster, or else the one that it gets in a new cluster. */
export function hostOfNode(
  { hosts, placed }: Pick<RemoteInputs, "hosts" | "placed">,
  { key, role, nth }: { readonly key: string; readonly role: Role; readonly nth: number },
): RemoteHost {
  return hosts.find(({ name }) => name === placed?.[key]) ?? hostFor(hosts, placementOf(role), nth);
}

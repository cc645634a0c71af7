import type { SshLogin } from "./spec/spec";
import type { ClusterPlan, HostLogin, HostPlan, StoredIn } from "./plan";

/**
 * Returns a login in the form that a stack stores, which is the same on every machine. In place of the paths of its key
 * and known_hosts file, it names the stack that has their contents.
 */
export function portableLogin(login: HostLogin, stored: StoredIn): HostLogin {
  const { address, port, user, hostKey } = login;
  const bare = { address, port, user, identity: undefined, hostKey, knownHosts: undefined };
  return login.stored !== undefined || ownFiles(login).length > 0 ? { ...bare, stored } : bare;
}

/** The files that a login needs. Its pinned host key needs none, because the login has its text. */
export function ownFiles({ identity, hostKey, knownHosts }: SshLogin): string[] {
  return [identity, hostKey === undefined ? knownHosts : undefined].filter((file) => file !== undefined);
}

/**
 * Returns a plan in the form that a stack stores.
 * @param stack the stack's full name. Plans that are only compared with each other need none.
 */
export function portablePlan(plan: ClusterPlan, stack = ""): ClusterPlan {
  const portable = (host: HostPlan): HostPlan =>
    host.kind === "local"
      ? host
      : { ...host, login: portableLogin(host.login, { stack, cluster: plan.cluster }) };
  const { hosts, readiness } = plan;
  return {
    ...plan,
    hosts: hosts.map(portable),
    readiness: { ...readiness, hosts: readiness.hosts.map(portable) },
  };
}

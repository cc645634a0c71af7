import type { PlanInputs } from "../../model/inputs";
import type { ContainerPlan } from "../../model/plan";

/**
 * Adds a container's hostname to its /etc/hosts, because Docker omits that entry if the container uses host networking.
 * Without the entry, Marathon up to 0.10 aborts and Java's getLocalHost fails. The host's own entries are added too,
 * because Docker stops copying them once a container has an extra entry.
 * Source: moby/moby libnetwork/sandbox_dns_unix.go.
 */
export function withOwnHostname(container: ContainerPlan, { remote }: PlanInputs): ContainerPlan {
  const { network, networkOf, host, key, hostname = key, address } = container;
  if (network !== "host" || networkOf !== undefined) return container;
  const ofHost = remote?.hosts.find(({ name }) => name === host)?.hostsFile;
  return { ...container, extraHosts: { ...ofHost, [hostname]: address } };
}

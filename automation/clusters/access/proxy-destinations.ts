// The SOCKS proxy has no login, and its connections come from another machine's network. So it leads only to the cluster.
// Pure.
import type { ClusterPlan } from "../../../core/model/plan";
import type { Range } from "../../../core/model/spec/port-ranges";
import { overlaps } from "../../../core/model/subnet-choice";
import { claimsOfExisting } from "../../../core/placement/port-claims";
import { plannedServicePorts } from "../../../core/placement/service-ports";

/**
 * Returns the address in a cluster that a client of its proxy asks for, or undefined if that is not in the cluster.
 * @param host an IPv4 address, or a container's name
 */
export function proxyDestination(plan: ClusterPlan, host: string, port: number): string | undefined {
  const { containers, network } = plan;
  const address =
    containers.find(({ key, name, hostname, aliases = [] }) =>
      [key, name, hostname, ...aliases].includes(host),
    )?.address ?? host;
  if (network === undefined)
    return portsAt(plan, address).some(([first, last]) => port >= first && port <= last)
      ? address
      : undefined;
  // A resolver would read a part with a leading zero as octal. The gateway is the engine's own machine.
  const isInside =
    /^(?:(?:0|[1-9]\d?|1\d\d|2[0-4]\d|25[0-5])(?:\.(?!$)|$)){4}$/.test(address) &&
    overlaps(`${address}/32`, network.subnet);
  return isInside && address !== network.gateway ? address : undefined;
}

/** An ssh host has other services too, so only the ports that the cluster takes there count. */
function portsAt(plan: ClusterPlan, address: string): Range[] {
  const marathon = plan.containers.find(({ role }) => role === "marathon");
  return plan.containers
    .filter((one) => one.address === address)
    .flatMap((one) => {
      const named =
        one.role === "load-balancer" ? plannedServicePorts(plan, one).map(({ port }) => port) : [];
      const published = one.publish.flatMap(({ at }) => at ?? []);
      const single = [...one.listen, ...published, ...named].map((port): Range => [port, port]);
      return [...single, ...claimsOfExisting(one, marathon)];
    });
}

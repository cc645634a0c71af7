import type { TunnelOpener } from "../../../core/engine/tunnel-opener";
import { serviceAddress, zookeeperUrlAt } from "../../../core/plan/cluster";
import type { ClusterPlan } from "../../../core/plan/types";
import { zookeeperPathIn } from "../../../core/plan/node-settings";
import { republished, type Endpoints } from "./endpoints";

/**
 * Opens a tunnel to every service of a cluster, and a SOCKS proxy into its network.
 * @param openerOf returns the function that opens tunnels to a host, given the host's key
 * @returns the endpoints, with the tunnels as their published addresses
 */
export async function throughTunnels(
  { containers, hosts }: ClusterPlan,
  endpoints: Endpoints,
  openerOf: (host: string) => TunnelOpener,
): Promise<Endpoints> {
  const opening = containers.flatMap(({ host, role, address, listen }) => {
    const opener = openerOf(host);
    // Tunnel only ZooKeeper's client port. Its other ports are for traffic between the servers.
    const ports = role === "zookeeper" ? listen.slice(0, 1) : listen;
    return ports.map(async (port): Promise<[string, string]> => {
      const own = `${address}:${port}`;
      const withUdp = own === endpoints.dns?.address ? opener.publishWithUdp?.(address, port) : undefined;
      return [own, await (withUdp ?? opener.publish(address, port))];
    });
  });
  const [socks, ...opened] = await Promise.all([openerOf(hosts[0]?.key ?? "").proxy(), ...opening]);
  const published: Readonly<Record<string, string>> = Object.fromEntries(opened);
  const servers = containers.filter(({ role }) => role === "zookeeper").map(serviceAddress);
  return {
    ...republished(endpoints, (address) => published[address]),
    zookeeper: zookeeperUrlAt(
      servers.map((server) => published[server] ?? server),
      zookeeperPathIn({ containers }),
    ),
    socks,
  };
}

import { withLinks } from "../../../core/connection/host-links";
import { PreconditionError } from "../../../core/base/errors";
import { Relay, startSeconds } from "../../../core/connection/relay/relay";
import { RelayTunnels } from "../../../core/connection/relay/tunnels";
import type { SshLink } from "../../../core/ssh/link";
import { ownAddress } from "../../../core/ssh/own-address";
import { sshTunnels, type TunnelOpener } from "../../../core/ssh/tunnels";
import type { ClusterPlan } from "../../../core/model/plan";
import { proxyDestination } from "./proxy-destinations";
import { located } from "../../../core/records/host-record";
import { type Endpoints, findEndpoints, republished } from "./endpoints";
import { withoutLeader } from "../../../core/checks/stopped-nodes";
import { serviceAddress, zookeeperUrlAt } from "../../../core/model/service-addresses";
import { zookeeperPathIn } from "../../../core/model/node-settings";
import { MachineDialer } from "../../../core/ssh/machine-dialer";
import { selectedMachine } from "../../../core/system/machine-selection";

/** A cluster's endpoints as seen from this process. */
export interface Reached {
  readonly endpoints: Endpoints;
  /** The cluster's direct endpoints, for use by a container on the cluster's network, which needs no tunnels. */
  readonly own: Endpoints;
}

export interface ReachOptions {
  readonly signal: AbortSignal | undefined;
  /** The key of a master that is known to be the leader, if any. */
  readonly leader?: string | undefined;
  /** Builds the error for a cluster without a leader. Default: a PreconditionError that lists the stopped nodes. */
  readonly noLeader?: () => Error;
  /** Receives a sentence if the tunnels' connection is lost while they are in use. */
  readonly onLost?: (text: string) => void;
}

/**
 * Finds a cluster's endpoints and runs `work` with them. If this process cannot reach the cluster directly,
 * tunnels stay open until `work` is done: over ssh for other machines, or through a relay container for the
 * local engine.
 */
export async function reachCluster<T>(
  unlocated: ClusterPlan,
  options: ReachOptions,
  work: (reached: Reached) => Promise<T>,
): Promise<T> {
  const { signal, onLost } = options;
  const plan = located(unlocated);
  const own = await requireEndpoints(plan, options);
  const workThrough = async (endpoints: Endpoints, lost: Promise<string>): Promise<T> => {
    let isInUse = true;
    void lost.then((connection) => {
      if (isInUse) onLost?.(`the connection to ${connection} was lost, and its tunnels with it`);
    });
    return work({ endpoints, own }).finally(() => (isInUse = false));
  };
  const remote = plan.hosts.filter((host) => host.kind === "ssh");
  if (remote.length > 0) {
    const overLinks = async (links: readonly SshLink[]): Promise<T> => {
      const lost = Promise.race(links.map((link) => link.ended.then(() => `host ${link.host.key}`)));
      const [first] = links;
      if (first === undefined) throw new Error("the cluster has no hosts");
      const proxy = new RelayTunnels(new MachineDialer({ ...first.sockets, name: first.host.key }));
      try {
        return await workThrough(await overSsh(plan, own, links, proxy), lost);
      } finally {
        await proxy.close();
      }
    };
    return withLinks(remote, overLinks, signal);
  }
  const machine = selectedMachine();
  const dialer = machine === undefined ? await relayInto(plan, own, signal) : new MachineDialer(machine);
  if (dialer === undefined) return work({ endpoints: own, own });
  const tunnels = new RelayTunnels(dialer);
  try {
    const lost = dialer.ended.then(() => machine?.name ?? "the relay");
    const endpoints = await throughTunnels(plan, own, () => tunnels, tunnels);
    // The network's gateway is the other machine, and not this one.
    return await workThrough(
      machine === undefined ? endpoints : { ...endpoints, hostIp: machine.callerIp ?? "" },
      lost,
    );
  } finally {
    await tunnels.close();
  }
}

/** Starts a relay if this process cannot reach a local cluster directly. */
async function relayInto(
  plan: ClusterPlan,
  own: Endpoints,
  signal: AbortSignal | undefined,
): Promise<Relay | undefined> {
  const image = own.unrouted === true ? await relayImageFor(own, signal) : undefined;
  if (image === undefined || plan.network === undefined) return undefined;
  // An engine that needs a long `readyTimeout` is just as slow to start the relay.
  const seconds = Math.max(startSeconds, plan.readiness.timeoutSeconds);
  return Relay.open({ ...plan.network, cluster: plan.cluster }, image, seconds, signal);
}

/** Finds a cluster's endpoints without opening tunnels. Throws unless exactly one master is the leader. */
export async function requireEndpoints(
  plan: ClusterPlan,
  { leader, noLeader }: Pick<ReachOptions, "leader" | "noLeader">,
): Promise<Endpoints> {
  const endpoints = await findEndpoints(plan, leader);
  if (endpoints === undefined) throw noLeader?.() ?? (await withoutLeader(plan));
  return endpoints;
}

/**
 * Finds or builds the image of the relay container, which forwards connections into the cluster. `up` usually
 * builds this image in advance. The image can still be missing, because `up` wrongly skips the build if a second
 * Docker engine on this machine uses the same default bridge addresses.
 */
async function relayImageFor(
  { leader }: Endpoints,
  signal: AbortSignal | undefined,
): Promise<string | undefined> {
  const { provideRelayImage } = await import("../../../core/images/sources/helper-images.js");
  try {
    return await provideRelayImage({ onProgress: () => undefined, signal, registry: undefined });
  } catch (error) {
    // Continue without the relay container, because published ports are enough for most tests.
    if (leader.published !== undefined && error instanceof PreconditionError) return undefined;
    throw error;
  }
}

async function overSsh(
  plan: ClusterPlan,
  own: Endpoints,
  links: readonly SshLink[],
  proxy: RelayTunnels,
): Promise<Endpoints> {
  const [first] = links;
  if (first === undefined) throw new Error("the cluster has no hosts");
  const [endpoints, { address }] = await Promise.all([
    throughTunnels(
      plan,
      own,
      (key) => sshTunnels(links.find(({ host }) => host.key === key) ?? first),
      proxy,
    ),
    ownAddress(
      links,
      plan.hosts.flatMap((host) => (host.kind === "ssh" ? host.ip : [])),
    ),
  ]);
  return { ...endpoints, hostIp: address };
}

/**
 * Opens a tunnel to every service of a cluster, and a SOCKS proxy into its network.
 * @param openerOf returns the function that opens tunnels to a host, given the host's key
 * @returns the endpoints, with the tunnels as their published addresses
 */
async function throughTunnels(
  plan: ClusterPlan,
  endpoints: Endpoints,
  openerOf: (host: string) => TunnelOpener,
  proxy: RelayTunnels,
): Promise<Endpoints> {
  const { containers } = plan;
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
  const [socks, ...opened] = await Promise.all([
    proxy.proxy((host, port) => proxyDestination(plan, host, port)),
    ...opening,
  ]);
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

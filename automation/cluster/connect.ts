import { withLinks } from "../../engine/hosts";
import { PreconditionError } from "../../engine/precondition";
import { Relay } from "../../engine/relay/relay";
import { RelayTunnels } from "../../engine/relay/tunnels";
import type { SshLink } from "../../engine/ssh/link";
import { ownAddress } from "../../engine/ssh/own-address";
import { sshTunnels } from "../../engine/ssh/tunnels";
import type { ClusterPlan, SshHostPlan } from "../../plan/types";
import { provideRelayImage } from "../images/sources/relay";
import { findEndpoints, type Endpoints } from "./endpoints";
import { throughTunnels } from "./tunnels";

/** A cluster's endpoints as seen from this process. */
export interface Reached {
  /** Undefined unless exactly one master is the leader. */
  readonly endpoints: Endpoints | undefined;
  /** The cluster's direct endpoints, for use by a container on the cluster's network, which needs no tunnels. */
  readonly own: Endpoints | undefined;
  /**
   * Resolves when a tunnel's connection is lost, and gives the connection's name, such as `host a`. Never
   * resolves if there are no tunnels.
   */
  readonly lost: Promise<string>;
}

/**
 * Finds a cluster's endpoints and runs `work` with them. If this process cannot reach the cluster directly,
 * tunnels stay open until `work` is done: over ssh for remote hosts, or through a relay container for the
 * local engine.
 * @param leader the key of a master that is known to be the leader, if any
 */
export async function reachCluster<T>(
  plan: ClusterPlan,
  work: (reached: Reached) => Promise<T>,
  signal?: AbortSignal,
  leader?: string,
): Promise<T> {
  const own = await findEndpoints(plan, leader);
  const remote = plan.hosts.filter((host): host is SshHostPlan => host.kind === "ssh");
  if (own !== undefined && remote.length > 0)
    return withLinks(remote, async (links) => work(await overSsh(plan, own, links)), signal);
  const image = own?.unrouted === true ? await relayImageFor(own, signal) : undefined;
  if (own === undefined || image === undefined || plan.network === undefined)
    return work({ endpoints: own, own, lost: new Promise(() => undefined) });
  const tunnels = new RelayTunnels(await Relay.open({ ...plan.network, cluster: plan.cluster }, image));
  try {
    const endpoints = await throughTunnels(plan, own, () => tunnels);
    return await work({ endpoints, own, lost: tunnels.relay.ended.then(() => "the relay") });
  } finally {
    await tunnels.close();
  }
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
  try {
    return await provideRelayImage({ say: () => undefined, signal, registry: undefined });
  } catch (error) {
    // Continue without the relay container, because published ports are enough for most tests.
    if (leader.published !== undefined && error instanceof PreconditionError) return undefined;
    throw error;
  }
}

async function overSsh(plan: ClusterPlan, own: Endpoints, links: readonly SshLink[]): Promise<Reached> {
  const [first] = links;
  if (first === undefined) throw new Error("the cluster has no hosts");
  const [endpoints, { address }] = await Promise.all([
    throughTunnels(plan, own, (key) => sshTunnels(links.find(({ host }) => host.key === key) ?? first)),
    ownAddress(
      links,
      plan.hosts.flatMap((host) => (host.kind === "ssh" ? host.ip : [])),
    ),
  ]);
  return {
    endpoints: { ...endpoints, hostIp: address },
    own,
    lost: Promise.race(links.map((link) => link.ended.then(() => `host ${link.host.key}`))),
  };
}

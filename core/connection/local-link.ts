import type { ContainerState } from "../engine/container-state";
import type { ContainerAddress, HostLink } from "./host-link";
import type { Route } from "../engine/http-get";
import { findRelayImage, notStarted, Relay, startSeconds, type ClusterNetwork } from "./relay/relay";
import { RelayTunnels } from "./relay/tunnels";
import { within } from "../base/wait";
import type { SendDatagram } from "../ssh/tunnels";
import { MachineDialer } from "../ssh/machine-dialer";
import { selectedMachine } from "../system/machine-selection";
import { isRouted } from "../system/routes";

/**
 * The connection to the local Docker engine. Containers are reached at their published ports. If this process cannot
 * reach the engine's network, they are reached through a relay container, which is started on first use.
 */
export class LocalLink implements HostLink {
  readonly engine = undefined;
  #tunnels: Promise<RelayTunnels | undefined> | undefined;
  readonly #ports = new Map<string, Promise<string>>();
  readonly #openRelay: typeof relayIfNeeded;
  readonly #closed = new AbortController();

  constructor(openRelay: typeof relayIfNeeded = relayIfNeeded) {
    this.#openRelay = openRelay;
  }

  async route(to: ContainerAddress, container: ContainerState): Promise<Route | undefined> {
    const tunnel = await this.#tunnel(to, container);
    const port = tunnel === undefined ? container.published[to.port] : Number(tunnel.split(":")[1]);
    return port === undefined ? undefined : { port };
  }

  async tcpAddress(to: ContainerAddress, container: ContainerState): Promise<string> {
    return (await this.#tunnel(to, container)) ?? `${to.address}:${to.port}`;
  }

  async datagram(to: ContainerAddress, container: ContainerState): Promise<SendDatagram | undefined> {
    const relay = (await this.#relayTo(to, container))?.relay;
    return relay === undefined ? undefined : (query) => relay.exchange(to.address, to.port, query);
  }

  async close(): Promise<void> {
    this.#closed.abort();
    await (await this.#tunnels?.catch(() => undefined))?.close();
  }

  async #tunnel(to: ContainerAddress, container: ContainerState): Promise<string | undefined> {
    const tunnels = await this.#relayTo(to, container);
    if (tunnels === undefined) return undefined;
    const key = `${to.address}:${to.port}`;
    const published = this.#ports.get(key) ?? tunnels.publish(to.address, to.port);
    this.#ports.set(key, published);
    return published;
  }

  /**
   * A start that outlasts one caller goes on for the next. Starting another relay would take just as long, and add to
   * the load of an engine that is already busy.
   */
  async #relayTo(
    { address }: ContainerAddress,
    { network }: ContainerState,
  ): Promise<RelayTunnels | undefined> {
    if (network === undefined) return this.#tunnels;
    this.#tunnels ??= this.#openRelay(address, network, this.#closed.signal);
    return within(this.#tunnels, startSeconds, () => {
      throw notStarted(network);
    });
  }
}

async function relayIfNeeded(
  address: string,
  network: ClusterNetwork,
  patience: AbortSignal,
): Promise<RelayTunnels | undefined> {
  const machine = selectedMachine();
  if (machine !== undefined) return new RelayTunnels(new MachineDialer(machine));
  if (await isRouted(address, network.gateway)) return undefined;
  // Fall back to the published ports if there is no relay image. The image is missing if the cluster was created on
  // Docker Desktop by an earlier mesos-matrix release.
  const image = await findRelayImage();
  return image === undefined
    ? undefined
    : new RelayTunnels(await Relay.open(network, image, Infinity, patience));
}

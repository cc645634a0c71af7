import type { ContainerState } from "../engine/container-state";
import type { Route } from "../engine/http-get";
import type { SendDatagram } from "../ssh/tunnels";

/** A container's port, with the container's address inside the cluster. */
export interface ContainerAddress {
  readonly address: string;
  readonly port: number;
}

/** The connection from this machine to one of a cluster's hosts. */
export interface HostLink {
  /** The address of the host's Docker engine. If undefined, the docker client's default is used. */
  readonly engine: string | undefined;
  /** Returns a local port or socket that forwards to a container's port, or undefined if that port is unreachable. */
  route(to: ContainerAddress, container: ContainerState): Promise<Route | undefined>;
  /**
   * Returns a `host:port` that forwards to a container's port, for client libraries that cannot use a Unix socket. This
   * also works for unpublished ports.
   */
  tcpAddress(to: ContainerAddress, container: ContainerState): Promise<string>;
  /**
   * Returns a function that sends UDP datagrams from inside the cluster's network. Returns undefined if this machine
   * can send them directly, or if the host is unable to send them.
   */
  datagram(to: ContainerAddress, container: ContainerState): Promise<SendDatagram | undefined>;
}

/** Forwards loopback ports on this machine into a cluster. Each method returns `127.0.0.1:port`. */
export interface TunnelOpener {
  /** Forwards TCP connections to one port in the cluster. */
  publish(address: string, port: number): Promise<string>;
  /** Forwards both TCP and UDP on the same local port. Not available over ssh, which forwards only TCP. */
  publishWithUdp?(address: string, port: number): Promise<string>;
}

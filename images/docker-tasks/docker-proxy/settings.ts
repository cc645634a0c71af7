/** The startup settings of one agent's proxy. */
export interface ProxySettings {
  /** The names of the agent and proxy containers. Both containers use the proxy's network. */
  readonly agent: string;
  readonly proxy: string;
  /** The IP address that the agent and the proxy share on the cluster's network. `gateway` is the host's address. */
  readonly address: string;
  readonly gateway: string;
  /** The path of the real Docker engine's socket. */
  readonly engine: string;
  /** The folder that holds the socket the agent connects to. It has the same path in the agent and proxy containers. */
  readonly folder: string;
  /** The path of `folder` on the engine's host. */
  readonly folderOnHost: string;
}

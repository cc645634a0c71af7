/** The file that core/plan/containers/leader-proxy.ts writes. */
export interface Settings {
  readonly address: string;
  readonly port: number;
  /** The ZooKeeper servers, as `host:port,host:port`. */
  readonly zookeeper: string;
  /** The znode of the masters' election. Absent for /mesos. */
  readonly zookeeperPath?: string;
  /** Set if the masters speak only TLS. It has the paths of a client certificate if they require one. */
  readonly tls?: { readonly certificate?: string; readonly key?: string };
  /** These two mark our own requests, which the record of an exchange leaves out. */
  readonly userAgent: string;
  readonly serverName: string;
  /** The path of the one request that the proxy answers itself: with 200 if it knows the leading master. */
  readonly statusPath: string;
}

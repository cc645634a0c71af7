import type { OwnImage } from "./images";
import type { Environment, Flags } from "./values";

/** The ZooKeeper servers through which the masters elect their leader. */
export interface Zookeeper {
  /**
   * The number of servers: 1, 3 or 5.
   * @default 1
   */
  readonly count?: number;
  /**
   * The ZooKeeper version.
   * @default "3.8"
   */
  readonly version?: string;
  /**
   * `apache` builds the last release of the version's line from Apache's jars (docs/images.md).
   * @default the official image, or one that is built here if no registry has it
   */
  readonly image?: "apache" | OwnImage;
  /**
   * The path in the masters' `zk://` URL, such as `/staging/mesos`. It cannot change while the cluster exists.
   * @default "/mesos"
   */
  readonly path?: string;
}

/** Marathon, which runs the cluster's `apps` (docs/services.md). */
export interface Marathon {
  /** The Marathon version, such as `1.8.244`. Required, unless a matrix has it as an axis. */
  readonly version?: string;
  /**
   * The number of instances.
   * @default 1
   */
  readonly count?: number;
  /**
   * Where Marathon comes from.
   * @default "mesosphere"
   */
  readonly image?: "mesosphere" | "simulator" | OwnImage;
  /**
   * Marathon's flags.
   * @default none
   */
  readonly flags?: Flags;
  /**
   * Marathon's environment variables.
   * @default none
   */
  readonly env?: Environment;
}

/** Mesos-DNS, which gives tasks host names (docs/services.md). */
export interface MesosDns {
  /** The Mesos-DNS version, such as `0.6.0`. Required, unless a matrix has it as an axis. */
  readonly version?: string;
  /**
   * Where Mesos-DNS comes from. `go` builds it from source.
   * @default "mesosphere" if it has the version, else "go"
   */
  readonly image?: "mesosphere" | "go" | OwnImage;
  /**
   * The domain of the names.
   * @default "mesos"
   */
  readonly domain?: string;
  /**
   * Further keys of Mesos-DNS' own config, such as `refreshSeconds`.
   * @default none
   */
  readonly config?: Readonly<Record<string, unknown>>;
}

/** A load balancer for Marathon's apps (docs/services.md). */
export interface LoadBalancer {
  /**
   * The version of HAProxy or marathon-lb.
   * @default "2.6" for haproxy, "1.14.1" for marathon-lb
   */
  readonly version?: string;
  /**
   * Which load balancer to run.
   * @default "haproxy"
   */
  readonly image?: "haproxy" | "marathon-lb" | OwnImage;
  /**
   * The values of the apps' label `HAPROXY_GROUP` to serve.
   * @default ["external"]
   */
  readonly groups?: readonly string[];
  /**
   * How the load balancer learns of changes from Marathon.
   * @default "events"
   */
  readonly mode?: "events" | "poll";
  /** The arguments for your own image, instead of `groups` and `mode`. */
  readonly command?: readonly string[];
}

/** An app or a group, with the keys of Marathon's API. */
export interface App {
  /** The id in Marathon, such as `/web`. */
  readonly id: string;
  readonly [key: string]: unknown;
}

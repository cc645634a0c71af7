// The types in this folder are written by hand, because those that zod infers have neither descriptions nor unions.
// test/unit/library/settings.test.ts compares them with the schemas.
import type { DangerId } from "../../core/mesos/dangers";
import type { ComposeFile, Container } from "./containers";
import type { MesosImage, Registry } from "./images";
import type { RuleId } from "./rule-ids";
import type { App, LoadBalancer, Marathon, MesosDns, Zookeeper } from "./services";
import type { GcpTarget, LocalTarget, SshTarget } from "./targets";
import type { Duration, Environment, Flags, LocalFile, Mount } from "./values";

/** The keys of a cluster file (docs/configuration.md), as plain values. Relative paths start at the current folder. */
export interface ClusterSettings {
  /**
   * The Mesos version for masters and agents, optionally with its image. `mesos-matrix versions` lists them.
   * @example "1.11.0"
   * @example { version: "1.8.1", image: "apache" }
   */
  readonly mesos: string | MesosBuild;
  /**
   * The prefix of container, volume and network names: up to 40 of a-z, 0-9 and hyphens. `upCluster` requires it, and a
   * temporary cluster derives a unique name from it.
   * @default "cluster"
   */
  readonly name?: string;
  /**
   * The cluster's masters, such as `{ count: 3 }`.
   * @default one master
   */
  readonly masters?: Masters;
  /**
   * Up to 15 groups of identical agents.
   * @default one agent
   * @example [{ count: 2, resources: "cpus:1;mem:512" }]
   */
  readonly agents?: readonly AgentGroup[];
  /**
   * A ZooKeeper version, or the servers' settings.
   * @default one server of 3.8
   */
  readonly zookeeper?: string | Zookeeper;
  /**
   * The version of the native library for a framework on the JVM, or true for the masters' version.
   * @default false
   */
  readonly libmesos?: boolean | string;
  /**
   * A Marathon version, or Marathon's settings.
   * @default no Marathon
   */
  readonly marathon?: string | Marathon;
  /**
   * Marathon's apps and groups, inline or in JSON files.
   * @default none
   */
  readonly apps?: readonly (App | LocalFile)[];
  /**
   * How long the apps may take to become healthy.
   * @default "5m"
   */
  readonly appsTimeout?: Duration;
  /**
   * A Mesos-DNS version, or its settings.
   * @default no Mesos-DNS
   */
  readonly mesosDns?: string | MesosDns;
  /**
   * A version of HAProxy, or the settings of a load balancer for Marathon's apps.
   * @default no load balancer
   */
  readonly loadBalancer?: string | LoadBalancer;
  /**
   * Your own containers, such as a database or a scheduler: by name, or as the path of a Compose file.
   * @default none
   * @example { db: { image: "postgres:16", ports: ["5432"] } }
   */
  readonly containers?: string | ComposeFile | Readonly<Record<string, Container>>;
  /**
   * Mesos flags. Each is passed to every master and agent whose version has it.
   * @default none
   * @example { zk_session_timeout: "2secs" }
   */
  readonly flags?: Flags;
  /**
   * `fast` shortens the session and ping timeouts, so that a failover takes only seconds.
   * @default "default"
   */
  readonly timings?: "default" | "fast";
  /**
   * Where the containers run: on this machine, on ssh hosts, or on new Google Cloud machines.
   * @default "local"
   */
  readonly target?: "local" | LocalTarget | SshTarget | GcpTarget;
  /**
   * A mirror of Docker Hub, as `host:port/path` or with a login.
   * @default Docker Hub
   */
  readonly registry?: string | Registry;
  /**
   * Compatibility rules to switch off. `mesos-matrix explain` describes each.
   * @default none
   */
  readonly allow?: readonly RuleId[];
  /**
   * The dangerous changes that you accept (docs/previews.md).
   * @default none
   */
  readonly confirm?: readonly DangerId[];
  /**
   * Whether masters and agents speak TLS, with a certificate authority of the cluster's own.
   * @default false
   */
  readonly tls?: boolean;
  /**
   * Whether frameworks, agents and HTTP clients must authenticate, with generated credentials.
   * @default false
   */
  readonly authentication?: boolean;
  /**
   * Whether one address, `leader.mesos` for containers, always reaches the leading master.
   * @default true if a container or an app uses it
   */
  readonly leaderAddress?: boolean;
  /**
   * How long the cluster may take to become ready.
   * @default "2m", or "5m" with Marathon
   */
  readonly readyTimeout?: Duration;
  /**
   * Whether a task must have run on every agent before the cluster is ready.
   * @default false
   */
  readonly readyTask?: boolean;
  /**
   * The time from the cluster's creation until `mesos-matrix gc` may remove it, from `1m` to `720h`.
   * @default unlimited
   */
  readonly ttl?: Duration;
}

/** A version of Mesos, and where it comes from. */
export interface MesosBuild {
  /** A release or candidate, such as `1.11.0` or `1.8.0-rc3`. Give this, or `commit` and `base`. */
  readonly version?: string;
  /**
   * Where Mesos comes from.
   * @default a published image, else "apache"
   */
  readonly image?: MesosImage;
  /** The hash of the commit that your own `image` was built from, instead of `version`. */
  readonly commit?: string;
  /** The version whose rules apply to the build. Required with `commit`. */
  readonly base?: string;
}

/** The keys that masters and agents have in common. */
export interface NodeSettings {
  /**
   * The Mesos version of these nodes.
   * @default the version in `mesos`
   */
  readonly version?: string;
  /**
   * Where these nodes' Mesos comes from.
   * @default the image in `mesos`
   */
  readonly image?: MesosImage;
  /**
   * Mesos flags, which override the cluster's.
   * @default none
   */
  readonly flags?: Flags;
  /**
   * Environment variables of the Mesos process.
   * @default none
   */
  readonly env?: Environment;
  /**
   * Files and folders to mount.
   * @default none
   */
  readonly mounts?: readonly Mount[];
}

/** A cluster's masters. */
export interface Masters extends NodeSettings {
  /**
   * The number of masters: 1, 3 or 5.
   * @default 1
   */
  readonly count?: number;
}

/** A group of identical agents. */
export interface AgentGroup extends NodeSettings {
  /**
   * The number of agents, up to 250.
   * @default 1
   */
  readonly count?: number;
  /**
   * What each agent offers, as `--resources` takes it: text such as `cpus:1;mem:512`, or a list.
   * @default the whole machine
   */
  readonly resources?: string | readonly Readonly<Record<string, unknown>>[];
  /**
   * The agents' attributes, such as `{ rack: "a" }`, or text as `--attributes` takes it.
   * @default none
   */
  readonly attributes?: string | Readonly<Record<string, string>>;
  /**
   * `docker,mesos` lets the agents run Docker tasks.
   * @default "mesos"
   */
  readonly containerizers?: "mesos" | "docker" | "docker,mesos" | "mesos,docker";
  /**
   * Whether to add a Java runtime to the agents' image, for executors and tasks on the JVM.
   * @default false
   */
  readonly java?: boolean;
  /**
   * Shell commands that add software to the agents' image. They run as root, once for each image.
   * @default none
   */
  readonly install?: string;
}

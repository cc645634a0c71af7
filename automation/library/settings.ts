import type * as pulumi from "@pulumi/pulumi";
import type { GcpHosts } from "../../components/hosts/gcp-hosts";
import type { ClusterConfig } from "./specs";

/** A value that may be a Pulumi input, or may contain Pulumi inputs at any depth. */
export type DeepInput<T> =
  | pulumi.Input<
      T extends readonly (infer Item)[]
        ? readonly DeepInput<Item>[]
        : T extends object
          ? { readonly [Key in keyof T]: DeepInput<T[Key]> }
          : T
    >
  | pulumi.OutputInstance<T>;

type Key<Name extends keyof ClusterConfig> = NonNullable<ClusterConfig[Name]>;
type Group = Key<"agents">[number];
type Target = Exclude<Key<"target">, string>;

/**
 * The keys of a cluster file (docs/configuration.md). Any value may be a Pulumi input. A Pulumi secret is accepted in
 * `flags`, in the `env` of masters and agents, in a container's `environment`, as a registry's `password` and as a
 * host's `privateKey`.
 */
export interface MesosClusterSettings {
  /**
   * The Mesos version for masters and agents, optionally with an image source. Required unless the masters
   * and every agent group set their own `version`.
   * @example "1.11.0"
   * @example { version: "1.8.1", image: "apache" }
   */
  readonly mesos?: DeepInput<Key<"mesos">>;
  /**
   * The prefix of container, volume and network names. Changing it replaces the cluster.
   * @default the resource's name and a hash of project and stack, such as `ci-3f9a2c1`
   */
  readonly name?: pulumi.Input<string>;
  /**
   * The cluster's masters.
   * @default one master
   */
  readonly masters?: pulumi.Input<MasterSettings>;
  /**
   * Groups of identical agents.
   * @default one agent
   * @example [{ count: 2, resources: "cpus:1;mem:512" }]
   */
  readonly agents?: pulumi.Input<readonly pulumi.Input<AgentGroupSettings>[]>;
  /**
   * A version of ZooKeeper, or `{ count, version, image }`.
   * @default one server
   */
  readonly zookeeper?: DeepInput<Key<"zookeeper">>;
  /**
   * The version of the native library that `mesos-matrix env` provides to a JVM framework. Use `true` to
   * match the masters' version.
   */
  readonly libmesos?: pulumi.Input<boolean | string>;
  /** A Marathon version, or `{ version, count, image, flags, env }`. If omitted, the cluster has no Marathon. */
  readonly marathon?: DeepInput<Key<"marathon">>;
  /**
   * Your own containers, such as a database or a scheduler, as the path of a Compose file or with the keys of its services.
   * @example { db: { image: "postgres:16", ports: ["5432"] } }
   */
  readonly containers?: DeepInput<Key<"containers">>;
  /** Apps and groups in the format of Marathon's API, or `{ file }` with the path of a file that defines them. */
  readonly apps?: DeepInput<Key<"apps">>;
  /**
   * How long the apps may take to become healthy.
   * @default "5m"
   */
  readonly appsTimeout?: pulumi.Input<string>;
  /** A Mesos-DNS version, or `{ version, image, domain, config }`. If omitted, the cluster has no Mesos-DNS. */
  readonly mesosDns?: DeepInput<Key<"mesosDns">>;
  /** A load balancer for Marathon's apps: `{ image, version, groups, mode }`. */
  readonly loadBalancer?: DeepInput<Key<"loadBalancer">>;
  /**
   * Mesos flags, without the leading `--`. Each flag is passed to every master and agent whose version
   * supports it.
   * @example { zk_session_timeout: "2secs" }
   */
  readonly flags?: DeepInput<Key<"flags">>;
  /**
   * `fast` shortens the session and ping timeouts, so that a failover takes only seconds.
   * @default "default"
   */
  readonly timings?: pulumi.Input<"default" | "fast">;
  /**
   * Where the containers run: this machine, hosts reached by ssh, or Google Cloud machines created for this cluster.
   * @default "local"
   */
  readonly target?: pulumi.Input<"local" | LocalTargetSettings | GcpTargetSettings> | SshTargetSettings;
  /** A Docker Hub mirror: `"host:port/path"`, or `{ address, username, password }`. */
  readonly registry?: DeepInput<Key<"registry">> | RegistrySettings;
  /** Compatibility rules to switch off, such as `agent-newer-than-master`. */
  readonly allow?: DeepInput<string[]>;
  /**
   * The ids of the risky changes that you accept, such as `tasks-lost`. Any other risky change is logged as a
   * warning.
   */
  readonly confirm?: DeepInput<string[]>;
  /**
   * How long the cluster may take to become ready.
   * @default "2m"
   */
  readonly readyTimeout?: pulumi.Input<string>;
  /**
   * Whether masters and agents speak TLS, with a certificate authority that is created for the cluster.
   * @default false
   */
  readonly tls?: pulumi.Input<boolean>;
  /**
   * Whether one address, `leader.mesos` for containers, always reaches the leading master.
   * @default true if a container or an app uses it
   */
  readonly leaderAddress?: pulumi.Input<boolean>;
  /**
   * Whether frameworks, agents and HTTP clients must authenticate, with generated credentials.
   * @default false
   */
  readonly authentication?: pulumi.Input<boolean>;
  /**
   * Whether a task must have run on every agent before the cluster is ready.
   * @default false
   */
  readonly readyTask?: pulumi.Input<boolean>;
  /**
   * The time after which `mesos-matrix gc` may remove the cluster, measured from its creation, such as `8h`. By
   * default the cluster never expires.
   */
  readonly ttl?: pulumi.Input<string>;
}

export interface MasterSettings {
  /**
   * The number of nodes to run.
   * @default 1
   */
  readonly count?: pulumi.Input<number>;
  /** Overrides the version in `mesos`. */
  readonly version?: pulumi.Input<string>;
  /** Overrides the image in `mesos` (docs/images.md). */
  readonly image?: DeepInput<NonNullable<Group["image"]>>;
  /** Mesos flags that override the cluster-wide flags. */
  readonly flags?: DeepInput<NonNullable<Group["flags"]>>;
  /** Environment variables of the Mesos process. */
  readonly env?: DeepInput<NonNullable<Group["env"]>>;
  /** Host folders or files to mount: `{ source, target, readOnly }`. */
  readonly mounts?: DeepInput<NonNullable<Group["mounts"]>>;
}

export interface AgentGroupSettings extends MasterSettings {
  /**
   * The resources that each agent offers, in the format of `--resources`.
   * @example "cpus:1;mem:512"
   */
  readonly resources?: DeepInput<NonNullable<Group["resources"]>>;
  /** @example { rack: "a" } */
  readonly attributes?: DeepInput<NonNullable<Group["attributes"]>>;
  /**
   * `docker,mesos` lets the agents run Docker tasks.
   * @default "mesos"
   */
  readonly containerizers?: pulumi.Input<string>;
  /** Adds a Java runtime to the agents' image, for executors and tasks on the JVM. */
  readonly java?: pulumi.Input<boolean>;
  /** Shell commands that add software to the agents' image. They run as root, once for each image. */
  readonly install?: pulumi.Input<string>;
}

export interface LocalTargetSettings {
  readonly kind: "local";
  /**
   * The IPv4 range (/20 or larger) from which the cluster's network is allocated. Defaults to any free
   * private range.
   */
  readonly subnet?: pulumi.Input<string>;
}

export interface RegistrySettings {
  /** `host:port`, optionally with a path. */
  readonly address: pulumi.Input<string>;
  readonly username: pulumi.Input<string>;
  /** The registry password, which must be a Pulumi secret. */
  readonly password: pulumi.Output<string>;
}

/** SSH login settings. They apply to all hosts if set on the target, or to a single host if set on that host. */
export interface SshLoginSettings {
  /** By default, the `User` in your ssh configuration, root and your local name are tried. */
  readonly user?: pulumi.Input<string>;
  /** Defaults to the `Port` in your ssh configuration, or else 22. */
  readonly port?: pulumi.Input<number>;
  /** The path of a private key. By default, the ssh agent and the default key files are tried. */
  readonly identity?: pulumi.Input<string>;
  /** @default "~/.ssh/known_hosts" */
  readonly knownHosts?: pulumi.Input<string>;
}

export interface SshTargetSettings extends SshLoginSettings {
  readonly kind: "ssh";
  /**
   * A list of addresses or host settings, or a pool of Google Cloud machines. List entries may be outputs of
   * other resources.
   */
  readonly hosts?: GcpHosts | pulumi.Input<readonly pulumi.Input<string | SshHostSettings>[]>;
  /** An alternative to `hosts`: the name of a mesos-matrix stack whose `hosts` output lists the hosts. */
  readonly hostsFrom?: pulumi.Input<string>;
  /**
   * Whether to install missing software, such as Docker, on the hosts.
   * @default false
   */
  readonly prepare?: pulumi.Input<boolean>;
  /**
   * `managed` blocks access to the cluster's ports from anywhere except the cluster's own hosts.
   * @default "managed"
   */
  readonly firewall?: pulumi.Input<"managed" | "unmanaged">;
}

export interface SshHostSettings extends SshLoginSettings {
  /** The host's name, alias or IPv4 address, for ssh. It may also be written as `user@host:port`. */
  readonly address: pulumi.Input<string>;
  /** @default "h1", "h2", ... */
  readonly name?: pulumi.Input<string>;
  /** The text of an OpenSSH private key, as an alternative to `identity`. */
  readonly privateKey?: pulumi.Input<string>;
  /** The host's public key (`ssh-ed25519 AAAA...`), as an alternative to an entry in `knownHosts`. */
  readonly hostKey?: pulumi.Input<string>;
  /**
   * The IPv4 address at which the other hosts reach this one.
   * @default address
   */
  readonly privateAddress?: pulumi.Input<string>;
  /** The roles that the host may run, such as `["agent"]`. Default: all roles. */
  readonly roles?: DeepInput<string[]>;
}

/** Google Cloud machines (docs/hosts.md). */
export interface GcpHostsSettings {
  /** @example "europe-west1" */
  readonly region: string;
  /** @default the project of the gcp provider */
  readonly project?: string;
  /** @default the region's first three zones */
  readonly zones?: readonly string[];
  /**
   * The number of machines. A pool defaults to one machine, and a cluster's target defaults to as many as the
   * cluster needs.
   */
  readonly count?: number;
  /** @default "e2-standard-2" */
  readonly machineType?: string;
  /** @default "debian-cloud/debian-12" */
  readonly machineImage?: string;
  /** Defaults to 30 GB of `pd-balanced`, or of `hyperdisk-balanced` if the machine type takes nothing else. */
  readonly disk?: NonNullable<Target["disk"]>;
  /** @default false */
  readonly spot?: boolean;
  /** Labels of the machines and their disks. */
  readonly labels?: Readonly<Record<string, string>>;
  /**
   * The IPv4 ranges that may connect over ssh.
   * @default this machine's public address
   */
  readonly sshFrom?: readonly string[];
  /**
   * The time after which Google deletes the machines.
   * @default "8h"
   */
  readonly ttl?: string;
}

export interface GcpTargetSettings extends GcpHostsSettings, Pick<SshTargetSettings, "firewall"> {
  readonly kind: "gcp";
}

import type { MountSpec, Placement, SshLogin } from "./spec/spec";
import type { Right } from "../mesos/rights";
import type { Range } from "./spec/port-ranges";

/** An image that has been resolved from its source in the spec and is now present on the Docker engine. */
export interface ResolvedImage {
  /** The requested image source, serialised for comparison. The image is reused as long as this string is unchanged. */
  readonly asked: string;
  /** The readable name: `mesos-matrix/simulator:1f2e...`. */
  readonly reference: string;
  /** The image id (`sha256:...`). The plan uses the id, so that it changes if a tag is moved to another image. */
  readonly id: string;
  /** The registry digest, `repository@sha256:...`. Undefined if the image did not come from a registry. */
  readonly digest: string | undefined;
  /** The image's platform, such as `linux/amd64`. */
  readonly platform: string;
  /** Where the image was found. It is `unresolved` in plans that are printed but never applied. */
  readonly source: "engine" | "registry" | "archive" | "build" | "installTree" | "unresolved";
  /** Environment variables that this image always needs. */
  readonly env: Readonly<Record<string, string>>;
  /** Set if containers of this image can switch to another Mesos release without being replaced. */
  readonly keeper?: true;
  /**
   * The id of the user's image from which Mesos was copied into this one, for an upgrade in place. Absent if nothing
   * was copied.
   */
  readonly carries?: string;
  /** Set for a Docker proxy that attaches BRIDGE tasks to the cluster's network, as those of earlier releases do not. */
  readonly attachesTasks?: true;
  /** Set for a Docker proxy that gives tasks their persistent volumes even if the engine cannot share mounts. */
  readonly bindsVolumes?: true;
  /** The Mesos tag that the image was built for. Set only if it differs from the requested tag (on the same commit). */
  readonly sameCommitAs?: string;
  /** The flags in the `--help` of an unlisted build's master or agent. Absent for other images, or if it printed none. */
  readonly flags?: readonly string[];
  /**
   * For a package, or an image on other hosts that is made from the user's files: a hash of those files and of the image's settings.
   * Another machine would build a different image from them, so the image stays pinned while this hash is unchanged.
   */
  readonly madeFrom?: string;
  /** The image's entrypoint. Only looked up for a container that extends it. */
  readonly entrypoint?: readonly string[];
  /** The paths that the image of one of the user's containers declares as volumes. Absent if there are none. */
  readonly volumes?: readonly string[];
}

/** The information that planning needs besides the spec. It is gathered before planning starts. */
export interface PlanInputs {
  /**
   * The resolved images, keyed by config section, such as `zookeeper`, `masters` or `agents[0]`. If there is no
   * `dockerProxy` image, agents that run Docker tasks talk to the engine directly. If there is no `resolver` image,
   * tasks do not use Mesos-DNS.
   */
  readonly images: Readonly<Record<string, ResolvedImage>>;
  /** A free /20, such as `10.192.16.0/20`. Undefined if the containers use host networking. */
  readonly subnet: string | undefined;
  /** The SSH hosts and their ports. Undefined for the `local` target. */
  readonly remote: RemoteInputs | undefined;
  /** Details of the Docker engines. Undefined if no agent runs Docker tasks. */
  readonly docker?: DockerInputs | undefined;
  /** Whether the cluster's ZooKeeper servers already exist with a static member list. Defaults to false. */
  readonly fixedEnsemble?: boolean;
  /** Keys of the hosts that have only cgroup v2. Defaults to none. */
  readonly cgroupV2Hosts?: readonly string[];
  /** Container privileges that this machine's engine cannot grant. Defaults to none. */
  readonly unavailableRights?: readonly Right[];
  /** The addresses that the user's containers already have, by key. Defaults to none. */
  readonly userAddresses?: Readonly<Record<string, string>>;
  /** The names of the volumes that hold the agents' work_dirs already, by resource name. Defaults to none. */
  readonly workDirs?: Readonly<Record<string, string>>;
  /** The library for each config section whose nodes are to log their TLS session keys. Defaults to none. */
  readonly keyLogs?: Readonly<Record<string, PreloadInputs>> | undefined;
  /** The folder with libmesos that the user's containers get, if any. */
  readonly libmesos?: MountSpec | undefined;
  /** The forgotten hosts that the firewalls cut off. */
  readonly barred?: readonly BarredHost[];
  readonly ownership: Ownership;
}

/** The SSH hosts, and the ports that were chosen on them. */
export interface RemoteInputs {
  /** The hosts, in the order in which they joined the cluster. */
  readonly hosts: readonly RemoteHost[];
  /** The name of each node's host, by the node's key. Absent for a new cluster. */
  readonly placed?: Readonly<Record<string, string>>;
  /** Free ports for each container, by key. Containers that are not listed use the default ports. */
  readonly ports: Readonly<Record<string, PortsOf>>;
  /** This machine's address as the hosts see it. */
  readonly callerIp: string;
}

export interface RemoteHost {
  /** The host's name in the config file or stack, such as `h1`. */
  readonly name: string;
  /** The roles that may run on this host. */
  readonly roles: readonly Placement[];
  /** The IPv4 address at which the other hosts reach this host. */
  readonly ip: string;
  /** Identifies the host in the names of its resources, if `ip` does not. */
  readonly id?: string | undefined;
  /** The SSH login. Its key and known_hosts paths are absolute paths on this machine. */
  readonly login: SshLogin;
  /** True if the host has only cgroup v2 and is not going to be switched to v1. */
  readonly cgroupV2?: boolean;
  /** The default log driver of the host's engine, if it has one yet. */
  readonly logDriver?: string | undefined;
  /** The entries of the host's /etc/hosts: name -> IPv4 address. Absent for machines that we create. */
  readonly hostsFile?: Readonly<Record<string, string>>;
  /** The names of the cluster's volumes that the host has. Absent if it was not inspected. */
  readonly volumes?: readonly string[];
}

/** The ports that a container uses when it runs with host networking. */
export interface PortsOf {
  /** The ports that the container listens on, in the same order as in `defaultPorts`. */
  readonly listen: readonly [number, ...number[]];
  /** The first and last port that an agent offers to tasks. */
  readonly tasks: readonly [from: number, to: number] | undefined;
}

/** Inputs for agents that run Docker tasks. */
export interface DockerInputs {
  /** The data folder of each host's engine, by host key. Hosts that are not listed use the default. */
  readonly roots: Readonly<Record<string, string>>;
  /**
   * The path of the host's docker client, for each agent group whose image lacks a client and needs it mounted. The
   * keys are config sections such as `agents[0]`.
   */
  readonly clients: Readonly<Record<string, string>>;
  /** The path of the engine's socket on the engine's machine. Defaults to /var/run/docker.sock. */
  readonly socket?: string;
  /** The cgroup-view library for each agent group that needs it on cgroup v2 hosts, keyed by config section. */
  readonly cgroupViews?: Readonly<Record<string, PreloadInputs>>;
}

/** A library of images/preload, built for a node's image. */
export interface PreloadInputs {
  /** The CPU architecture: `x86_64` or `aarch64`. */
  readonly processor: string;
  /** The compiled library, base64-encoded. */
  readonly library: string;
  /** The image's own LD_PRELOAD, if it has one. */
  readonly imagePreload: string | undefined;
}

/** Tells a cluster from others of the same name. Empty for a cluster of an earlier release. */
export interface Identity {
  /** Random, and fixed for as long as the stack has the cluster. */
  readonly id?: string | undefined;
  /** For example `jane@laptop`, or `jane@laptop with the stack acme/infra/dev`. */
  readonly creator?: string | undefined;
}

/**
 * Identifies the run and cell that a cluster belongs to. Set once when a stack is created, and stored in its config.
 */
export interface Ownership extends Identity {
  readonly run: string;
  readonly cell: string;
  /** The expiry in the cluster's labels, as an ISO time. Undefined if the cluster was created without one. */
  readonly expires: string | undefined;
  /** Overrides `expires`, because a label cannot change without replacing the containers and volumes. */
  readonly lifetime?: Lifetime | undefined;
  /** The file from which the cluster was created, in a form that colleagues share (core/inventory/origin.ts). */
  readonly origin?: string | undefined;
  /** The process that is responsible for removing the cluster. Undefined if the user has to remove it. */
  readonly owner?: string | undefined;
}

/** How long a lasting cluster lives. */
export interface Lifetime {
  /** The `ttl` in seconds from which `expires` was computed. */
  readonly ttl?: number;
  /** The ISO time after which the cluster may be removed. Absent if it never expires. */
  readonly expires?: string;
}

/** The image of a config section such as `masters` or `agents[0]`. */
export function imageOf(images: PlanInputs["images"], owner: string): ResolvedImage {
  const image = images[owner];
  if (image === undefined) throw new Error(`no image was resolved for ${owner}`);
  return image;
}

/** A former host, and the ports of the nodes that it had. */
export interface BarredHost {
  readonly ip: string;
  readonly ports: readonly Range[];
}

import type { JsonObject, SshLogin } from "./spec/spec";
import type { BarredHost, Lifetime, ResolvedImage } from "./inputs";
import type { ContainerSettings } from "../config/inferred.generated";
import type { LogLimits } from "./spec/container-logging";
import type { Condition, HealthcheckSpec } from "./spec/container-spec";
import type { Range } from "./spec/port-ranges";

/**
 * Everything that is decided about a cluster before anything starts. It is plain, printable data and contains
 * only the names of secrets, never their values. The same spec, images and network give the same plan, byte
 * for byte.
 */
export interface ClusterPlan {
  /** Changes only if an earlier release would misread the plan. */
  readonly schema: 1;
  /** Changes whenever a stored plan needs converting. Absent until the plan of a release up to 0.10 has been read. */
  readonly format?: number;
  /** The settings that the plan came from. Absent if `format` is. */
  readonly settings?: StoredSettings | undefined;
  readonly cluster: string;
  /** The labels for the cluster's network and volumes. Containers also get others, such as `mesos-matrix.role`. */
  readonly labels: Readonly<Record<string, string>>;
  /** Overrides the expiry in the labels. Absent if the cluster is temporary, or has never had a `ttl`. */
  readonly lifetime?: Lifetime;
  /** The file from which `mesos-matrix up` created a lasting cluster, such as `acme/shop:deploy/cluster.yaml`. */
  readonly origin?: string;
  /** The resolved images, keyed by config section. They are saved with the plan so that the next run can reuse them. */
  readonly images: Readonly<Record<string, ResolvedImage>>;
  /** The machines that run the containers: either the local machine or SSH hosts. */
  readonly hosts: readonly HostPlan[];
  /** How each SSH host is set up before anything runs on it. Empty if the cluster runs on this machine. */
  readonly setups: readonly HostSetupPlan[];
  /** The cluster's own network. Undefined if its containers use host networking. */
  readonly network: NetworkPlan | undefined;
  readonly volumes: readonly VolumePlan[];
  readonly containers: readonly ContainerPlan[];
  readonly readiness: ReadinessPlan;
  /** The apps to deploy to Marathon once the cluster is ready. An app that is no longer listed is removed. */
  readonly apps: readonly AppPlan[];
  /**
   * The keys of the agents that have gained attributes or resources under their present id. Mesos compares an agent with
   * the settings that it first registered with, so they can keep that id only with the additive policy. Absent if none has.
   */
  readonly grownAgents?: readonly string[];
  /** The roles of which one host has a majority, although there are enough hosts to avoid that. Absent if there are none. */
  readonly crowded?: readonly ("zookeeper" | "master")[];
  /** Set if a program's `leaderUrl` leads to the leader's proxy. */
  readonly proxiesLeaderUrl?: true;
  /** The Mesos release whose libmesos is provided to tests, if any. It does not affect any Pulumi resource. */
  readonly libmesos?: string;
}

/** A cluster's settings as its stack stores them, with placeholders for secrets and files. */
export interface StoredSettings {
  /** The keys that belong to no section, such as `tls`. */
  readonly cluster: SectionSettings;
  /** The sections that have containers, such as `masters`, `agents[0]` and `containers.db`. */
  readonly sections: Readonly<Record<string, SectionSettings | undefined>>;
  /** The apps, with their `${MESOS_MATRIX_...}` variables as they were written. */
  readonly apps: readonly JsonObject[];
  /** Set if the settings were derived from a plan. The apps and the absent keys are then unknown, and null means unset. */
  readonly isPartial?: true;
}

export type SectionSettings = Readonly<Record<string, unknown>>;

/** A Marathon app or group. */
export interface AppPlan {
  /** The resource's logical name, derived from the id. */
  readonly key: string;
  /** The absolute id, such as `/shop/web`. */
  readonly id: string;
  readonly kind: "app" | "group";
  /** The definition in Marathon's format, with `${MESOS_MATRIX_...}` tokens substituted. */
  readonly definition: JsonObject;
  /**
   * Ids of other `apps` entries that are nested under this group. Updating or removing the group must not touch them.
   * Absent if there are none.
   */
  readonly nested?: readonly string[];
  /** The variables whose values are secret. `definition` has placeholders for them. Absent if there are none. */
  readonly secretEnv?: readonly string[];
  /** Changes whenever the app must be sent again. Absent if the app is as it was when the cluster was created. */
  readonly revision?: string;
  /** How long the app may take to become healthy. */
  readonly timeoutSeconds: number;
}

/** A machine whose Docker engine runs some of the cluster's containers: this machine, or an SSH host. */
export type HostPlan = { readonly kind: "local"; readonly key: "local" } | SshHostPlan;

export interface SshHostPlan {
  readonly kind: "ssh";
  /** The host's name in the spec, such as `h1`. */
  readonly key: string;
  readonly login: HostLogin;
  /** The IPv4 address at which the other hosts reach this host. */
  readonly ip: string;
  /** Identifies the host in the names of its resources, if `ip` does not: it is the address with which the host joined. */
  readonly id?: string | undefined;
  /**
   * Describes the immutable settings of a machine that the cluster's stack creates. If the description changes, the
   * machine is replaced.
   */
  readonly machine?: string;
}

/** A login that may take its key and known hosts from a stack rather than from files. */
export interface HostLogin extends SshLogin {
  readonly stored?: StoredIn | undefined;
}

/** The stack that has a login's key and known hosts, as a secret. */
export interface StoredIn {
  /** The stack's full name: `organization/project/stack`. */
  readonly stack: string;
  readonly cluster: string;
}

/** The setup that the cluster requires on a host. */
export interface HostSetupPlan {
  /** The host's key. */
  readonly host: string;
  /** Whether to install missing prerequisites on the host. If false, they are only reported. */
  readonly prepare: boolean;
  readonly needs: HostNeeds;
  /** The host's firewall rules. Undefined if mesos-matrix does not manage the firewall. */
  readonly firewall: FirewallPlan | undefined;
}

export interface NetworkPlan {
  readonly name: string;
  /** The subnet in CIDR notation, such as `10.209.16.0/20`. */
  readonly subnet: string;
  /** This machine's own address on the network. */
  readonly gateway: string;
}

export interface VolumePlan {
  readonly key: string;
  /** The key of the host on which the volume is created. */
  readonly host: string;
  readonly name: string;
  readonly role: Role;
  /** Set if the volume is one of an agent's PATH or MOUNT disks: the disk's folder. */
  readonly disk?: string;
}

export type Role =
  | "zookeeper"
  | "master"
  | "agent"
  | "docker-proxy"
  | "leader-proxy"
  | "marathon"
  | "mesos-dns"
  | "resolver"
  | "load-balancer"
  | "user";

export interface ContainerPlan {
  /**
   * An identifier such as `master-1` that is stable and unique within the cluster. It serves as the container's logical
   * resource name, network alias and hostname.
   */
  readonly key: string;
  /** The container's name on the engine: `<cluster>-<key>`. */
  readonly name: string;
  readonly role: Role;
  /** The key of the host on which the container runs. */
  readonly host: string;
  /**
   * The container's network. On `cluster` it has its own IP address, and on `host` it shares the host's. On `bridge`, the
   * network of the user's containers on an SSH host, it is reached through ports at the host's address.
   */
  readonly network: "cluster" | "host" | "bridge";
  /** Image id (`sha256:...`). */
  readonly image: string;
  /** The container's entrypoint. If it is empty, the image's entrypoint is used. */
  readonly entrypoint: readonly string[];
  readonly argv: readonly string[];
  readonly env: Readonly<Record<string, string>>;
  /** The variables whose values are secret. Each maps to the path of the upload that has its value. */
  readonly secretEnv?: Readonly<Record<string, string>>;
  /** The names of further variables, whose values are in one secret upload as JSON. */
  readonly privateEnv?: readonly string[];
  /** Set if the image's name has a value that previews must not show. */
  readonly privateImage?: true;
  /** The names of its variables, labels, files and volumes that have such a value. */
  readonly privateNames?: readonly string[];
  /** For one of the user's containers: its other names on the network. */
  readonly aliases?: readonly string[];
  /** For one of the user's containers: the settings that are only passed on to Docker. */
  readonly settings?: ContainerSettings;
  /** For one of the user's containers: its own limits, which may be empty. Absent if its release ignored them. */
  readonly logging?: LogLimits;
  /** The limits that a container of such a release gets when it is next created. */
  readonly nextLogging?: LogLimits;
  /** Those of its arguments that may be former defaults of ours, or the user's. They stay as long as the container. */
  readonly inheritedFlags?: readonly string[];
  /** The user to run as, if not the image's. */
  readonly user?: string;
  readonly healthcheck?: HealthcheckSpec;
  /** The key of another container whose network namespace this container joins, if any. */
  readonly networkOf?: string;
  /** The container's hostname. Defaults to its key. */
  readonly hostname?: string;
  /** Extra entries for the container's /etc/hosts: name -> IPv4 address. */
  readonly extraHosts?: Readonly<Record<string, string>> | undefined;
  /** The address of the container's nameserver, if it is not Docker's default. */
  readonly resolver?: string | undefined;
  /** The container's IPv4 address inside the cluster. */
  readonly address: string;
  /** The ports on which the container's process listens. */
  readonly listen: readonly number[];
  /** The first and last port that the agent offers to tasks. Set only for agents that use host networking. */
  readonly tasks?: readonly [from: number, to: number] | undefined;
  readonly publish: readonly PortPlan[];
  /** The container's volumes. A node's own data, such as its work_dir, comes first. */
  readonly mounts: readonly { readonly volume: string; readonly path: string; readonly readOnly?: true }[];
  /** Files and folders mounted from the host. */
  readonly hostMounts: readonly HostMountPlan[];
  /** Capabilities beyond Docker's defaults, such as `CAP_SYS_PTRACE`. */
  readonly capabilities: readonly string[];
  /** Docker security options, such as `seccomp=unconfined`. */
  readonly securityOptions?: readonly string[];
  /**
   * Whether mounts that are created inside the container's first volume are also visible on the host. This requires the
   * volume to have the same path on the host and in the container.
   */
  readonly sharesMounts?: true;
  /** Whether the container shares the host's PID namespace. */
  readonly hostProcesses: boolean;
  /** Whether the container shares the host's cgroup namespace, which on cgroup v2 is not Docker's default. */
  readonly hostCgroups?: true | undefined;
  readonly uploads: readonly UploadPlan[];
  readonly labels: Readonly<Record<string, string>>;
  /** Docker's restart policy, such as `no` or `on-failure:3`. */
  readonly restart: string;
  readonly stopGraceSeconds: number;
  /**
   * The container's original settings. Present only if its Mesos release or flags have been changed in place since it
   * was created.
   */
  readonly madeWith?: MadeWith;
}

/** A container's original settings. They do not change when Mesos is upgraded or reconfigured in place. */
export type MadeWith = Pick<ContainerPlan, "image" | "entrypoint" | "argv" | "labels">;

export interface PortPlan {
  readonly port: number;
  /** The port on this machine. If absent, any free port is used. */
  readonly at?: number;
  /** The address to publish it on. Default: 127.0.0.1. */
  readonly on?: string;
  readonly protocol: "tcp" | "udp";
}

/** A host path, mounted at the same or a different path in the container. */
export interface HostMountPlan {
  readonly source: string;
  readonly path: string;
  readonly readOnly: boolean;
}

/**
 * A file that is copied into the container before it starts. The plan holds either the content itself or the name of
 * the secret or user file that provides it.
 */
export type UploadPlan =
  | { readonly path: string; readonly content: string; readonly executable?: true; readonly base64?: true }
  | { readonly path: string; readonly secret: string }
  | { readonly path: string; readonly secret: string; readonly generated: Recipe }
  | { readonly path: string; readonly file: string };

/** How to generate a file for TLS or authentication. A template has placeholders for passwords. */
export type Recipe =
  | { readonly kind: "authority" }
  | { readonly kind: "key" }
  | { readonly kind: "certificate"; readonly names: readonly string[] }
  | { readonly kind: "text"; readonly template: string };

/**
 * Describes how to remove one agent's Docker tasks. Task containers have no mesos-matrix labels, so they are identified
 * by their Mesos sandbox mount.
 */
export interface TaskRemovalPlan {
  /** The cluster's id, if it has one. */
  readonly id?: string | undefined;
  readonly host: HostPlan;
  /** The engine's name for the volume that holds the agent's work_dir. */
  readonly volume: string;
  /** Changes when the agent gets a new id on the same work_dir, which leaves its earlier tasks without an agent. */
  readonly idReset?: string;
  /** How to remove the agent's cgroups and mounts. Absent if the agent leaves only containers on its host. */
  readonly cleanup?: HostCleanupPlan;
}

/** How to remove the cgroups and mounts that an agent leaves on its host. */
export interface HostCleanupPlan {
  readonly cluster: string;
  /** An image on the host's engine that includes a shell. */
  readonly image: string;
  /** The host path of the agent's work_dir. Set only if mounts under that folder propagate to the host. */
  readonly sharedFolder?: string | undefined;
}

/** What must be true before the cluster counts as ready. */
export interface ReadinessPlan {
  readonly timeoutSeconds: number;
  /** Whether a task must run on every agent. */
  readonly task?: true | undefined;
  readonly hosts: readonly HostPlan[];
  readonly nodes: readonly ReadinessNode[];
}

export interface ReadinessNode {
  readonly key: string;
  readonly container: string;
  readonly host: string;
  readonly role: Role;
  readonly address: string;
  readonly port: number;
  /** The version that the user requested for this node. Undefined if the version is not checked, as for ZooKeeper. */
  readonly version: string | undefined;
  /** The version string that the node should report, such as `1.8.0` for the requested version `1.8.0-rc3`. */
  readonly reports: string | undefined;
  /** For an untagged build, the requested commit (7 to 40 hex digits). Such a build may report any version. */
  readonly commit?: string | undefined;
  /** For Mesos-DNS only: a name that it must resolve, and its DNS port. */
  readonly dns?: { readonly name: string; readonly port: number } | undefined;
  /** Set for a load balancer without a known health check. Any HTTP response then counts as ready. */
  readonly anyAnswer?: true;
  /** Set for a master that keeps its registry in memory, and so has no replicated log to recover. */
  readonly withoutLog?: true;
  /** The files in the container that contain secrets. Their content must never appear in messages. */
  readonly secretFiles?: readonly string[];
  /** For a ZooKeeper server in a dynamic ensemble: its member entry, `server.1=10.0.0.1:2888:...`. */
  readonly member?: string;
  /** The Mesos release and flags to run. Present only if they can be changed without replacing the container. */
  readonly program?: ProgramPlan;
  /** Set for a master or agent that speaks only TLS. */
  readonly tls?: NodeTls;
  /** Set for one of the user's own containers. */
  readonly user?: UserNode;
}

/** When one of the user's containers starts, and how it is reached. */
export interface UserNode {
  /** The condition that each of its dependencies must meet, by key. */
  readonly after: Readonly<Record<string, Condition>>;
  /** Each port that the user listed, with the port at which the node's address offers it. */
  readonly ports: readonly (readonly [own: number, at: number])[];
  /** True if it is ready only once it has exited with 0. A readiness check may find out that it must not exit. */
  readonly finishes?: boolean;
  /** Set if an app needs it, so that it cannot wait for a test to begin. */
  readonly beforeApps?: true;
  /** Set if it is `test.service`, which only its cell starts. */
  readonly isTest?: true;
}

/** The paths of a node's TLS files in its container. */
export interface NodeTls {
  readonly certificate: string;
  /** Set if the node requires a certificate from its clients. We then present the node's own. */
  readonly key?: string;
}

/** The Mesos release and flags to run in a container that supports in-place changes. */
export interface ProgramPlan {
  /**
   * The name of an image that contains this Mesos release. A name is used because image ids may differ between engines.
   */
  readonly image: string;
  /** The program and its flags. */
  readonly words: readonly string[];
  /** The folder in the container that the release's libmesos is copied to. The folder survives container restarts. */
  readonly folder: string;
}

/** The ports to close on one host, and the peers that may still reach them. */
export interface FirewallPlan {
  /** Key of the host. */
  readonly host: string;
  /** The prefix of the cluster's iptables chain names. */
  readonly chain: string;
  /** IPv4 addresses of the cluster's hosts. */
  readonly peers: readonly string[];
  /**
   * The ports of the cluster's containers and the ports that its agents offer. They are closed for both TCP and UDP.
   */
  readonly ports: readonly Range[];
  /** The TCP ports on which the load balancer may serve apps. Set only on its host, and with `firewall: strict`. */
  readonly servicePorts?: readonly Range[];
  /** Set with `firewall: strict` if Docker tasks run on this host. Only peers are then routed into its default bridge. */
  readonly closesBridge?: true;
  /** The hosts that were forgotten, whose nodes may still run. Absent if there are none. */
  readonly barred?: readonly BarredHost[];
}

/** A cluster's requirements for every host, apart from ssh access. */
export interface HostNeeds {
  /** Whether any part of the cluster requires cgroup v1. */
  readonly cgroupV1: boolean;
  /** The first major Docker version that cannot run the images. Undefined if any version works. */
  readonly engineBelow: number | undefined;
}

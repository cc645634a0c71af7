import type { JavaChoice } from "../../mesos/images/java";
import type { ImageVendor } from "../../mesos/images/images";
import type { DrillSpec } from "./drill-spec";
import type { ContainerSettings } from "../../config/inferred.generated";
import type { LogLimits } from "./container-logging";
import type { Condition, HealthcheckSpec } from "./container-spec";

/**
 * The types in this file describe a validated config with all defaults filled in, which we call a spec. A spec is plain
 * data, and the same config file always produces the same spec.
 */

/**
 * A value that must never be printed. It usually names the variable or file that holds the secret. For a stack's
 * `secure:` entry, it contains the secret itself.
 */
export interface SecretValue {
  readonly secret: { readonly env: string } | { readonly file: string } | { readonly value: string };
}

export type EnvValue = string | SecretValue;

/** A local file that is copied into the container. */
export interface FileValue {
  readonly file: string;
}

/** A flag's value: a literal string, a file or a secret. */
export type FlagValue = string | FileValue | SecretValue;

/** Mesos flags, keyed by name without the leading `--`. */
export type Flags = Readonly<Record<string, FlagValue>>;

/** A custom image. The `{version}` placeholder has been replaced, but paths are still as the user wrote them. */
export type OwnImage =
  | { readonly kind: "custom"; readonly repository: string; readonly tag: string }
  /** An archive from `docker save`. */
  | { readonly kind: "archive"; readonly file: string }
  | {
      readonly kind: "build";
      readonly context: string;
      /** The Dockerfile's path, relative to the build context. Default: `Dockerfile`. */
      readonly dockerfile: string | undefined;
      /** The Dockerfile's text, if it is not in a file. */
      readonly inline?: string;
      readonly args: Readonly<Record<string, string>>;
      /** The stage to build. Default: the last one. */
      readonly target?: string;
    };

/**
 * The source of a Mesos image. `apache` is built locally from what the Apache Mesos project publishes, and `clusterd`
 * from Clusterd's packages. `simulator` is this project's Mesos simulator. A vendor name selects that vendor's image
 * repository.
 */
export type ImageSource =
  | {
      readonly kind: "apache";
      /**
       * Set if this source was chosen by default because the user specified no image for a release candidate. Earlier
       * mesos-matrix releases chose `mesosphere` in that case.
       */
      readonly usual?: true;
    }
  | { readonly kind: "simulator" }
  | {
      readonly kind: ImageVendor;
      /**
       * Set if this vendor was chosen by default because the user specified no image. In that case, the image may be
       * built locally if no registry responds.
       */
      readonly usual?: true;
    }
  | OwnImage
  | {
      readonly kind: "installTree";
      /** The folder that contains the output of `make install`. */
      readonly folder: string;
      /** The base image. Default: Debian. */
      readonly base: string | undefined;
    }
  | DebSource
  | ClusterdSource;

/** A Debian package of Mesos on this machine. */
export interface DebSource {
  readonly kind: "deb";
  readonly file: string;
  /** The image on which it is installed. Default: Debian. */
  readonly base: string | undefined;
}

/** The location of Clusterd's packages. Undefined fields default to the values for Clusterd's official packages. */
export interface ClusterdSource {
  readonly kind: "clusterd";
  /** The signing key, as a file or URL. */
  readonly key?: string | undefined;
  /** An apt source: `URL SUITE COMPONENT`. */
  readonly packages?: string | undefined;
  /** The base image on which the packages are installed. */
  readonly base?: string | undefined;
}

/** A replacement or mirror for Docker Hub. */
export interface RegistrySpec {
  /** `host:port`, with an optional repository prefix. */
  readonly address: string;
  readonly login: { readonly username: string; readonly password: SecretValue } | undefined;
}

export interface ZookeeperSpec {
  readonly count: number;
  /** A ZooKeeper release such as `3.8` or `3.9.5`. If undefined, any available version is used. */
  readonly version: string | undefined;
  /** Defaults to the official image, or to one that is built here if no registry has that. */
  readonly image?: { readonly kind: "apache" } | OwnImage | undefined;
  /** Absent for the default. Read it with `zookeeperPathOf`. */
  readonly path?: string | undefined;
}

/** A host folder or file that is mounted into a container. */
export interface MountSpec {
  readonly source: string;
  /** The mount point inside the container. */
  readonly target: string;
  readonly readOnly: boolean;
}

/**
 * A fallback image for a commit that has two version tags. If there is no image for the requested tag, the user's image
 * source is tried again with the other tag as `{version}`.
 */
export interface TwinImage {
  readonly version: string;
  readonly image: ImageSource;
}

export interface MastersSpec {
  readonly count: number;
  /** A known Mesos version. For a build from a commit, this is the `base` version. */
  readonly version: string;
  /** The commit of an untagged build. */
  readonly commit?: string | undefined;
  readonly image: ImageSource;
  readonly twin?: TwinImage | undefined;
  /** Flags for the masters only. They override the cluster-wide flags. */
  readonly flags: Flags;
  readonly env: Readonly<Record<string, EnvValue>>;
  readonly mounts?: readonly MountSpec[];
}

export interface AgentGroupSpec {
  readonly count: number;
  readonly version: string;
  readonly commit?: string | undefined;
  readonly image: ImageSource;
  readonly twin?: TwinImage | undefined;
  /** The value of `--resources`: text such as `cpus:1;mem:512`, or a JSON list. */
  readonly resources: string | undefined;
  readonly attributes: Readonly<Record<string, string>>;
  /** Set if a Java runtime is installed into the agents' image. */
  readonly java?: JavaChoice;
  /** Shell commands that install extra software into the image. */
  readonly install?: string;
  /** Flags for this agent group only. They override the cluster-wide flags. */
  readonly flags: Flags;
  readonly env: Readonly<Record<string, EnvValue>>;
  readonly mounts?: readonly MountSpec[];
}

export interface MarathonSpec {
  /** The number of Marathon instances. One is the leader and the others are standbys. */
  readonly count: number;
  /** The Marathon version: a release such as `1.8.244`, or a release candidate such as `1.4.0-RC8`. */
  readonly version: string;
  readonly image: { readonly kind: "simulator" | "mesosphere" } | OwnImage;
  /** Marathon flags, keyed by name without the leading `--`. */
  readonly flags: Flags;
  readonly env: Readonly<Record<string, EnvValue>>;
}

export interface MesosDnsSpec {
  readonly version: string;
  /** The image source. `go` builds Mesos-DNS from its Go module. If undefined, any available source is used. */
  readonly image: { readonly kind: "go" | "mesosphere" } | OwnImage | undefined;
  /** The DNS domain. Apps resolve as `app.marathon.<domain>`. */
  readonly domain: string;
  /** Extra Mesos-DNS config keys, validated against the chosen version. */
  readonly config: JsonObject;
}

export interface LoadBalancerSpec {
  /** The HAProxy or marathon-lb version. If undefined, any available version is used. */
  readonly version: string | undefined;
  /**
   * The image source. `haproxy` selects plain HAProxy, with a program of ours that configures it for Marathon's apps.
   */
  readonly image: { readonly kind: "haproxy" | "marathon-lb" } | OwnImage;
  /** The load balancer serves the apps whose HAPROXY_GROUP label has one of these values. */
  readonly groups: readonly string[];
  /** How the load balancer detects changes: from Marathon's event stream, or by polling. */
  readonly mode: "events" | "poll";
  /** The arguments for a custom image that is not marathon-lb. By default, the image gets marathon-lb's arguments. */
  readonly command?: readonly string[];
}

/** One of the user's own containers. Its texts still contain their `${MESOS_MATRIX_...}` variables and `$$`. */
export interface ContainerSpec {
  /** Its key under `containers`, which is also its host name. */
  readonly name: string;
  readonly image: OwnImage;
  /** Empty if the image's own is used. */
  readonly entrypoint: readonly string[];
  /** Empty if the image's own is used. */
  readonly command: readonly string[];
  readonly env: Readonly<Record<string, EnvValue>>;
  /** The Docker volumes. One without a name belongs to this container alone. */
  readonly volumes: readonly {
    readonly name: string | undefined;
    readonly target: string;
    readonly readOnly: boolean;
  }[];
  /** The entries of `volumes` that are folders or files of the machine. */
  readonly mounts?: readonly ContainerMount[];
  /** The TCP ports in the container that the test and the tasks need. */
  readonly ports: readonly number[];
  /** Undefined if the image's own is used. */
  readonly healthcheck: HealthcheckSpec | undefined;
  readonly dependsOn: Readonly<Record<string, Condition>>;
  readonly user: string | undefined;
  /** Set if `entrypoint` only has the arguments that follow the image's own. */
  readonly extendsEntrypoint?: true | undefined;
  /** Set if the cluster is ready only once the container has exited with 0. */
  readonly isJob?: true;
  /** Set if it is `test.service`: the variables that only a test has. */
  readonly testVariables?: Readonly<Record<string, string>>;
  /** Docker's restart policy, such as `on-failure:3`. Default: none. */
  readonly restart?: string;
  /** The platform of its image. Default: the engine's. */
  readonly platform?: string;
  readonly labels?: Readonly<Record<string, string>>;
  /** Its other names on the network. */
  readonly aliases?: readonly string[];
  readonly settings?: ContainerSettings;
  readonly logging?: LogLimits;
  /** The keys that have no effect, such as `logging`. */
  readonly ignored?: readonly string[];
  /** How else it differs from the service in its Compose file. */
  readonly remarks?: readonly string[];
  /** The variables that Compose took from the shell or an env file. The state has them only in encrypted form. */
  readonly privateEnv?: Readonly<Record<string, string>>;
  /** The values from the shell or an env file that are part of its other settings. */
  readonly privateValues?: readonly string[];
  /** Compose's configs and secrets, unless they are mounted. */
  readonly files?: readonly { readonly target: string; readonly text: string | SecretValue }[];
  /** The folders and files of this machine that go into its image, because it runs on another. */
  readonly copies?: readonly MountSpec[];
}

/** The section of a cluster whose nodes replace a Compose service. */
export type ReplacedSection = "masters" | "agents" | "zookeeper";

/** The host names of a Compose service that nodes replace. */
export interface NodeNames {
  readonly role: ReplacedSection;
  readonly names: readonly string[];
  readonly replicas: number;
  /** Whether the user has only left the service out of `services`. */
  readonly isImplied: boolean;
}

/** Findings about the cluster's Compose file. They do not affect the plan. */
export interface ComposeReview {
  /** A line that lists the services which nodes replace. */
  readonly replaced?: string;
  /** The services that nodes replace, although the user has not given them a role. */
  readonly recognised?: Readonly<Partial<Record<ReplacedSection, readonly string[] | undefined>>>;
  readonly notes?: readonly string[];
  /** The addresses that will lead nowhere. */
  readonly warnings?: readonly string[];
  /** The entries under `containers` that correct those addresses. */
  readonly fixes?: Readonly<Record<string, unknown>>;
}

/** Only a mount from a Compose file has any of these fields. */
export interface ContainerMount extends MountSpec {
  /** Set if the source is on this machine even if the container is not, as a relative path is. */
  readonly isLocal?: true;
  readonly isSecret?: true;
  /** Set if Compose would create a missing source. */
  readonly mayBeMissing?: true;
}

/** An app or group definition in Marathon's format, or a local JSON file that contains such a definition. */
export type AppSpec = { readonly definition: JsonObject } | FileValue;

/** Any JSON value. */
export type JsonValue = string | number | boolean | null | readonly JsonValue[] | JsonObject;
export interface JsonObject {
  readonly [key: string]: JsonValue;
}

/** How to log in to a machine with ssh. */
export interface SshLogin {
  /** The host name or IP address. */
  readonly address: string;
  readonly port: number;
  readonly user: string;
  /** The path of a private key. If undefined, ssh uses its default keys and ssh-agent. */
  readonly identity: string | undefined;
  /** The only host key to accept, such as `ssh-ed25519 AAAA...`. If undefined, known_hosts is used instead. */
  readonly hostKey: string | undefined;
  /** The path of a known_hosts file. If undefined, ssh uses its default file. */
  readonly knownHosts: string | undefined;
}

/** A machine listed by the user. */
export interface SshHostSpec {
  /** The host's name, unique in the cluster, such as `h1`. */
  readonly name: string;
  /** The name that the file gives the host, if any. In an existing cluster, `name` is the one with which it joined. */
  readonly writtenName?: string;
  readonly login: SshLogin;
  /** The parts of `login` that are only defaults, and so give way to the user's ssh configuration. */
  readonly omitted?: readonly ("port" | "user")[];
  /** The IPv4 address that the other hosts use to reach this host. Defaults to the resolved SSH address. */
  readonly privateAddress: string | undefined;
  /** The roles that may run on this host. */
  readonly roles: readonly Placement[];
}

/** The roles that a host can have. */
export type Placement = "zookeeper" | "master" | "agent" | "marathon" | "mesos-dns" | "load-balancer";

/** Where the containers run. */
export type TargetSpec = LocalTarget | SshTarget | GcpTargetSpec;

/** The machines of which each runs whole cells of a matrix. On Google Cloud, a `count` of 0 leaves their number to the run. */
export type RunOnSpec = SshTarget | GcpTargetSpec;

/** A target that runs the cluster locally, on the Docker engine that the docker client is configured to use. */
export interface LocalTarget {
  readonly kind: "local";
  /**
   * The address range from which the cluster's /20 subnet is allocated. Defaults to a private range that does not
   * overlap any route on this machine.
   */
  readonly subnet?: string;
}

/** A target that runs the cluster on existing machines, which are reached over SSH. */
export interface SshTarget {
  readonly kind: "ssh";
  readonly hosts: readonly SshHostSpec[];
  /** The name of another stack whose machines this cluster uses. `hosts` is then empty, until a cell chooses among them. */
  readonly hostsFrom: string | undefined;
  /** Whether to install missing prerequisites on a host, rather than just report them. */
  readonly prepare: boolean;
  /**
   * Whether to block access to the cluster's ports from outside the cluster. If false, the user manages the firewall.
   */
  readonly firewall: boolean;
  /** Set if the firewall also closes the apps' service ports. */
  readonly strictFirewall?: true;
  /** Set if an update may move masters and ZooKeeper servers off a host that has a majority of them. */
  readonly spread?: true;
}

export interface ClusterSpec {
  /** The cluster's name: at most 40 characters from `[a-z0-9-]`. */
  readonly name: string;
  readonly target: TargetSpec;
  /** The registry to pull images from. Default: Docker Hub. */
  readonly registry?: RegistrySpec | undefined;
  readonly zookeeper: ZookeeperSpec;
  readonly masters: MastersSpec;
  readonly agents: readonly AgentGroupSpec[];
  /** Set if masters and agents speak TLS, with certificates from an authority that is created for the cluster. */
  readonly tls?: true;
  /** Set if frameworks, agents and HTTP clients must authenticate, with generated credentials. */
  readonly authentication?: true;
  /** Whether one address follows the leading master. If absent, `hasLeaderAddress` decides. */
  readonly leaderAddress?: boolean;
  /** Whether a program's `leaderUrl` leads to the leader's proxy. `planChange` decides that. */
  readonly proxiesLeaderUrl?: boolean;
  /** The generated passwords, by principal. `planChange` adds them, and they must never be printed. */
  readonly passwords?: Readonly<Record<string, string>>;
  /** The version of the libmesos library that is provided to tests. Absent if tests get no library. */
  readonly libmesos?: string;
  /** Set if that version follows the masters', because the user named none. */
  readonly libmesosFollowsMasters?: true;
  readonly marathon: MarathonSpec | undefined;
  readonly mesosDns: MesosDnsSpec | undefined;
  readonly loadBalancer: LoadBalancerSpec | undefined;
  /** The user's own containers. Absent if there are none. */
  readonly containers?: readonly ContainerSpec[];
  /** The Compose files and env files that `containers` was read from. */
  readonly composeFiles?: readonly string[];
  /** The names that the nodes take over from the services of that Compose file, in the order of the services. */
  readonly nodeNames?: readonly NodeNames[];
  readonly composeReview?: ComposeReview;
  /** The apps to deploy once Marathon is ready. */
  readonly apps: readonly AppSpec[];
  /** How long to wait for all apps to become healthy, in seconds. */
  readonly appsTimeout: number;
  /** Flags for both masters and agents. Each node gets only the flags that its Mesos version supports. */
  readonly flags: Flags;
  readonly timings: "default" | "fast";
  /** The ids of the compatibility rules that the user has chosen to waive. */
  readonly allow: readonly string[];
  /** Ids of the dangerous changes that the user has agreed to apply to a running cluster. */
  readonly confirm: readonly string[];
  /** The readiness timeout, in seconds. */
  readonly readyTimeout: number;
  /** Whether a task must have run on every agent before the cluster is ready. */
  readonly readyTask?: true;
  /** Seconds from the update that sets it until the cluster may be removed. If undefined, the cluster never expires. */
  readonly ttl: number | undefined;
  /** The absolute path of the cluster's file, if `name` was derived from it. */
  readonly nameFrom?: string;
}

export interface TestSpec {
  /** The test command as a list of arguments. It is not run by a shell. Empty if `service` runs its own. */
  readonly command: readonly string[];
  /** Set if one of the cluster's containers is the test. */
  readonly service?: {
    /** Its key under `containers`. */
    readonly name: string;
    /** The absolute pattern of its JUnit files, if they are not in `MESOS_MATRIX_OUT`. */
    readonly junit?: string;
  };
  /** A build command that runs once for all cells. */
  readonly build?: readonly string[];
  /** The image to run the command in. If undefined, it runs directly on this machine. */
  readonly image: string | Extract<OwnImage, { kind: "build" }> | undefined;
  /** The test's timeout in seconds. */
  readonly timeout: number;
  readonly env: Readonly<Record<string, EnvValue>>;
  /** Extra mounts for the test's container. */
  readonly mounts?: readonly MountSpec[];
  /** A glob that matches the JUnit files, relative to the cell's output folder. */
  readonly junit: string | undefined;
  /** Set to false if the cells must take turns. `junit` then also matches files that the test wrote into the project. */
  readonly parallel?: false;
  /** Set to false if the test is not expected to register a framework. */
  readonly framework?: false;
  /** Set if a cell may pass although some evidence for that is missing. */
  readonly untested?: "warn";
  /** Set to false if the exchange with Mesos is not recorded. */
  readonly record?: false;
  /** The names of the variables and labels whose values are not hidden. */
  readonly show?: readonly string[];
  /**
   * If set, the cluster is upgraded while the test runs. `after` is the delay in seconds from the start of the test.
   */
  readonly upgrade?: UpgradeTarget & { readonly after: number };
}

/** The release or build that `test.upgrade` changes a cluster to. */
export interface UpgradeTarget {
  /** A release of `image: apache`, or the name that `build` would have on an axis. */
  readonly to: string;
  /** Set if the target brings its own source. */
  readonly build?: Pick<MastersSpec, "version" | "commit" | "image">;
}

/** A problem that a compatibility rule found in a cluster. All fields are plain text and safe to print. */
export interface RuleNote {
  /** The rule's id, as accepted by the `explain` command. */
  readonly rule: string;
  /**
   * The rule's verdict. `refuse` means that the configuration is known not to work. `warn` means that it works poorly
   * or unexpectedly. `unknown` means that we do not know whether it works.
   */
  readonly verdict: "refuse" | "warn" | "unknown";
  /** The location of the offending value in the cluster spec, such as `agents[0].version`. */
  readonly path: string;
  /** The problem, in one sentence. The `explain` command prints the background and the source. */
  readonly message: string;
  /** The suggested fix, which is the closest configuration that works. */
  readonly cure: string;
  /** Whether the user waived this finding under `allow`. */
  readonly allowed: boolean;
}

/** One cell of a matrix: its value on each axis, and the cluster that results from those values. */
export interface CellSpec {
  readonly coordinates: Readonly<Record<string, string>>;
  /** The cell's name in output, such as `mesos=1.8.0-rc3 zookeeper=3.8`. */
  readonly displayName: string;
  /** The cell's cluster. It is given a unique `name` later, when the matrix is run. */
  readonly cluster: ClusterSpec;
  /** The fault to inject while the test runs. */
  readonly drill?: DrillSpec;
  /** The release of `test.upgrade`. `refused` and `warnings` cover the cluster both before and after that upgrade. */
  readonly upgradeTo?: string;
  /** The build of `test.upgrade`, if it has its own source. Its paths are as the user wrote them. */
  readonly upgradeBuild?: UpgradeTarget["build"];
  /** The compatibility violations that prevent this cell from being started. Empty if the cell can run. */
  readonly refused: readonly RuleNote[];
  readonly warnings: readonly RuleNote[];
}

export interface MatrixSpec {
  readonly name: string;
  /** The machines on which the cells run. Absent for this machine. */
  readonly runOn?: RunOnSpec;
  readonly cells: readonly CellSpec[];
  /** The values that only refused cells have. They are those of the whole file, so that any selection judges a refusal alike. */
  readonly untested?: readonly string[];
  readonly test: TestSpec;
  /** Notes about versions that were skipped because they have no image. There is one note per version range. */
  readonly notes?: readonly string[];
  /**
   * Reads and checks the matrix's files again. Set if it has a `test.build`, which may create or change them.
   * @throws ConfigError
   */
  readonly afterBuild?: (matrix: MatrixSpec) => MatrixSpec;
}

/** Google Cloud machines, created for one cluster or for all cells of a run. */
export interface GcpTargetSpec {
  readonly kind: "gcp";
  /** The Google Cloud project. Defaults to GOOGLE_PROJECT or the `gcp:project` setting. */
  readonly project: string | undefined;
  readonly region: string;
  /**
   * The zones across which the machines are distributed round-robin. The masters run on the first few machines, so they
   * end up in different zones.
   */
  readonly zones: readonly string[];
  /** Number of machines. */
  readonly count: number;
  readonly machineType: string;
  /** A Debian image, as `project/family` or `project/image`. */
  readonly image: string;
  readonly disk: {
    /** The disk size in gigabytes. */
    readonly size: number;
    readonly type: string;
  };
  /** Whether to use Spot VMs, which are cheaper but can be preempted at any time. */
  readonly spot: boolean;
  /** Labels to add to the machines, besides those that mesos-matrix sets. */
  readonly labels: Readonly<Record<string, string>>;
  /** The CIDR ranges that may connect over SSH. Defaults to this machine's public address. */
  readonly sshFrom: readonly string[] | undefined;
  /** Whether to run a firewall on each machine, in addition to the network firewall, to protect the cluster's ports. */
  readonly firewall: boolean;
  /** Set if the firewall also closes the apps' service ports. */
  readonly strictFirewall?: true;
  /** Set if an update may move masters and ZooKeeper servers off a host that has a majority of them. */
  readonly spread?: true;
  /** The machines' lifetime in seconds. Google deletes them after this time, even if mesos-matrix has crashed. */
  readonly ttl: number;
  /** Set if `ttl` is only the default, which does not apply to the machines of a lasting cluster. */
  readonly isDefaultTtl?: true;
  /** The keys of the machines to which that default applies all the same, because they were created with it. */
  readonly limitedMachines?: readonly string[];
}

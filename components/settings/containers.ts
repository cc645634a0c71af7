import type { Duration, SecretSource } from "./values";

/** The services of a Compose file. Any other key adds a container, or changes the service of that name. */
export interface ComposeFile {
  /** The path of a Compose file, or a list of them. */
  readonly file: string | readonly string[];
  /**
   * Exactly the services to take.
   * @default all that are enabled
   */
  readonly services?: readonly string[];
  /**
   * The profiles to enable.
   * @default none
   */
  readonly profiles?: readonly string[];
  /**
   * The services that the cluster's masters replace.
   * @default those that are recognised as masters
   */
  readonly masters?: string | readonly string[] | Container;
  /**
   * The services that the cluster's agents replace.
   * @default those that are recognised as agents
   */
  readonly agents?: string | readonly string[] | Container;
  /**
   * The services that the cluster's ZooKeeper replaces.
   * @default those that the file's Mesos uses
   */
  readonly zookeeper?: string | readonly string[] | Container;
  readonly [name: string]: Container | ServiceChanges | string | readonly string[] | undefined;
}

/** Changes to a service of a Compose file. Null unsets a key. */
export type ServiceChanges = {
  readonly [Key in keyof Container | "network_mode" | "pid" | "ipc" | "privileged"]?:
    | (Key extends keyof Container ? Container[Key] : never)
    | (Key extends "volumes" ? readonly (string | ContainerVolume | RemovedVolume)[] : never)
    | null;
};

/** Removes a volume from a service of a Compose file. */
export interface RemovedVolume {
  /** The volume's path in the container. */
  readonly target: string;
  /** Always null. */
  readonly source: null;
}

/** Your own container, with the keys of a Compose service (docs/containers.md). */
export interface Container extends ContainerRuntime {
  /** The Docker image, in which `{version}` stands for the masters' version. Give this or `build`. */
  readonly image?: string;
  /** A folder with a Dockerfile, or the settings of a build. Give this or `image`. */
  readonly build?: string | ContainerBuild;
  /**
   * Overrides the image's command.
   * @default the image's own
   */
  readonly command?: string | readonly string[] | null;
  /**
   * Overrides the image's entry point.
   * @default the image's own
   */
  readonly entrypoint?: string | readonly string[] | null;
  /**
   * Environment variables, by name or as `NAME=value`. A value may use `${MESOS_MATRIX_MASTER}` and the like.
   * @default none
   */
  readonly environment?: Readonly<Record<string, string | null | SecretSource>> | readonly string[];
  /**
   * Volumes and folders, such as `rows:/data` or `./config:/config:ro`.
   * @default none
   */
  readonly volumes?: readonly (string | ContainerVolume)[];
  /**
   * The container's ports, each of which is published at a free port.
   * @default none
   */
  readonly ports?: readonly (string | number)[];
  /**
   * A check that must pass before the cluster is ready.
   * @default the image's own
   */
  readonly healthcheck?: ContainerHealthcheck;
  /**
   * The containers that must start first.
   * @default none
   */
  readonly depends_on?: readonly string[] | Readonly<Record<string, ContainerDependency>>;
  /**
   * The user, or `user:group`.
   * @default the image's own
   */
  readonly user?: string;
  /**
   * Whether to wait until the container has exited with 0.
   * @default false
   */
  readonly job?: boolean;
  /**
   * When Docker restarts the container.
   * @default "no"
   */
  readonly restart?: "no" | "always" | "unless-stopped" | "on-failure" | `on-failure:${number}`;
  /**
   * The image's platform, such as `linux/amd64`.
   * @default the engine's own
   */
  readonly platform?: string;
  /**
   * Docker labels, by name or as `name=value`.
   * @default none
   */
  readonly labels?: Readonly<Record<string, string>> | readonly string[];
  /**
   * A further host name for the container.
   * @default none
   */
  readonly container_name?: string;
  /**
   * Compose's networks. Only their `aliases` count, because all containers share one network.
   * @default none
   */
  readonly networks?: readonly string[] | Readonly<Record<string, unknown>>;
  /**
   * Other containers, each optionally with a further host name: `db:database`.
   * @default none
   */
  readonly links?: readonly string[];
  /**
   * Compose's `deploy`, of which `resources` and `restart_policy` count.
   * @default none
   */
  readonly deploy?: Readonly<Record<string, unknown>>;
  /**
   * Compose's `logging`, of which the options `max-size` and `max-file` count.
   * @default the same rotation as for the cluster's nodes
   */
  readonly logging?: Readonly<Record<string, unknown>>;
}

/** How to build a container's image. */
export interface ContainerBuild {
  /**
   * The folder to build.
   * @default "."
   */
  readonly context?: string;
  /**
   * The Dockerfile's path.
   * @default "Dockerfile"
   */
  readonly dockerfile?: string;
  /** The text of a Dockerfile, instead of `dockerfile`. */
  readonly dockerfile_inline?: string;
  /**
   * The stage to build.
   * @default the last
   */
  readonly target?: string;
  /**
   * The Dockerfile's `ARG`s, by name or as `NAME=value`.
   * @default none
   */
  readonly args?: Readonly<Record<string, string>> | readonly string[];
}

/** The long form of an entry in `volumes`. */
export interface ContainerVolume {
  /** `volume` belongs to the cluster, and `bind` is a path on the machine. */
  readonly type: "volume" | "bind";
  /** The volume's name, or the path on the machine. Required for `bind`. */
  readonly source?: string;
  /** The path in the container. */
  readonly target: string;
  /**
   * Whether the container may only read.
   * @default false
   */
  readonly read_only?: boolean;
}

/** A command that tells whether a container is healthy. */
export interface ContainerHealthcheck {
  /**
   * A shell command, or a list that begins with `CMD` or `CMD-SHELL`.
   * @default the image's own
   */
  readonly test?: string | readonly string[];
  /**
   * The time between two checks.
   * @default every second, with 90 s to pass
   */
  readonly interval?: Duration;
  /**
   * How long one check may take.
   * @default "30s"
   */
  readonly timeout?: Duration;
  /**
   * The time after the start in which failures do not count.
   * @default "90s", or "0s" with an interval
   */
  readonly start_period?: Duration;
  /**
   * Accepted for Compose's sake, but ignored: `interval` also applies during `start_period`.
   * @default none
   */
  readonly start_interval?: Duration;
  /**
   * How many failures in a row make the container unhealthy.
   * @default 3
   */
  readonly retries?: number;
  /**
   * Whether to turn off the image's check.
   * @default false
   */
  readonly disable?: boolean;
}

/** The long form of an entry in `depends_on`. */
export interface ContainerDependency {
  /** The state of the other container to wait for. */
  readonly condition: "service_started" | "service_healthy" | "service_completed_successfully";
  /**
   * Whether the other container must exist.
   * @default true
   */
  readonly required?: boolean;
}

/** The keys of a Compose service that are passed on to Docker. */
export interface ContainerRuntime {
  /**
   * The command's working directory.
   * @default the image's own
   */
  readonly working_dir?: string;
  /**
   * The container's host name.
   * @default its name under containers
   */
  readonly hostname?: string;
  /**
   * The container's domain.
   * @default none
   */
  readonly domainname?: string;
  /**
   * The signal that stops the container.
   * @default the image's own
   */
  readonly stop_signal?: string;
  /**
   * How long the container may take to stop before it is killed.
   * @default "5s"
   */
  readonly stop_grace_period?: Duration;
  /**
   * Whether an init process forwards signals and reaps children.
   * @default false
   */
  readonly init?: boolean;
  /**
   * Whether the root file system is read-only.
   * @default false
   */
  readonly read_only?: boolean;
  /**
   * Whether standard input stays open.
   * @default false
   */
  readonly stdin_open?: boolean;
  /**
   * Whether the command gets a terminal.
   * @default false
   */
  readonly tty?: boolean;
  /**
   * Linux capabilities to add.
   * @default none
   */
  readonly cap_add?: readonly string[];
  /**
   * Linux capabilities to drop.
   * @default none
   */
  readonly cap_drop?: readonly string[];
  /**
   * Options for seccomp, AppArmor and SELinux.
   * @default none
   */
  readonly security_opt?: readonly string[];
  /**
   * Further groups of the container's user.
   * @default none
   */
  readonly group_add?: readonly string[];
  /**
   * The OCI runtime, such as `runc`.
   * @default the engine's setting
   */
  readonly runtime?: string;
  /**
   * The user namespace, such as `host`.
   * @default the engine's setting
   */
  readonly userns_mode?: string;
  /**
   * The cgroup below which the container's own is created.
   * @default the engine's setting
   */
  readonly cgroup_parent?: string;
  /**
   * Name servers.
   * @default the engine's setting
   */
  readonly dns?: string | readonly string[];
  /**
   * Search domains.
   * @default the engine's setting
   */
  readonly dns_search?: string | readonly string[];
  /**
   * Options of the resolver.
   * @default the engine's setting
   */
  readonly dns_opt?: readonly string[];
  /**
   * The size of `/dev/shm`, in bytes or like `512m`.
   * @default the engine's setting
   */
  readonly shm_size?: string | number;
  /**
   * The hard limit of memory.
   * @default unlimited
   */
  readonly mem_limit?: string | number;
  /**
   * The soft limit of memory.
   * @default unlimited
   */
  readonly mem_reservation?: string | number;
  /**
   * The limit of memory and swap together.
   * @default twice mem_limit
   */
  readonly memswap_limit?: string | number;
  /**
   * How many processors the container may use, such as 0.5.
   * @default unlimited
   */
  readonly cpus?: number;
  /**
   * Which processors the container may use, such as `0-3`.
   * @default all
   */
  readonly cpuset?: string;
  /**
   * The container's weight when processors are scarce.
   * @default 1024
   */
  readonly cpu_shares?: number;
  /**
   * The microseconds of CPU time in each `cpu_period`.
   * @default unlimited
   */
  readonly cpu_quota?: number;
  /**
   * The period of `cpu_quota`, in microseconds.
   * @default 100000
   */
  readonly cpu_period?: number;
  /**
   * Paths at which to mount a temporary file system.
   * @default none
   */
  readonly tmpfs?: string | readonly string[];
  /**
   * Further host names with their addresses.
   * @default none
   */
  readonly extra_hosts?: Readonly<Record<string, string>> | readonly string[];
  /**
   * Kernel parameters.
   * @default none
   */
  readonly sysctls?: Readonly<Record<string, string>> | readonly string[];
  /**
   * Resource limits, such as `nofile`.
   * @default the engine's setting
   */
  readonly ulimits?: Readonly<Record<string, number | Readonly<Record<"soft" | "hard", number>>>>;
  /**
   * Devices of the machine, such as `/dev/fuse`.
   * @default none
   */
  readonly devices?: readonly string[];
}

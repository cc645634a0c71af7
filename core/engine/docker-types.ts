import type { Labels } from "../model/labels";

// The parts of the Docker Engine API's responses that we read. Source: moby/moby api/swagger.yaml.

export interface DockerContainer {
  readonly Id: string;
  /** The container's name, with a leading slash. */
  readonly Name: string;
  readonly Created: string;
  /** The image's id. */
  readonly Image: string;
  readonly RestartCount: number;
  /** The commands of `docker exec` that have not ended. */
  readonly ExecIDs?: readonly string[] | null;
  readonly State: {
    readonly Status: string;
    readonly ExitCode: number;
    /** The time at which the container started. Begins with `0001-` if the container never ran. */
    readonly StartedAt: string;
    readonly FinishedAt: string;
    readonly OOMKilled: boolean;
    /** Why the engine could not start the container; usually empty. */
    readonly Error: string;
    /** Present once a container with a health check has started. */
    readonly Health?: {
      readonly Status: string;
      readonly Log?: readonly { readonly ExitCode: number; readonly Output: string }[] | null;
    } | null;
  };
  readonly Args: readonly string[];
  readonly Config: {
    readonly Env: readonly string[] | null;
    readonly Cmd?: readonly string[] | null;
    /** The image as it was named when the container was created. */
    readonly Image?: string;
    /** The seconds between the stop signal and SIGKILL, if they were set. */
    readonly StopTimeout?: number | null;
    readonly Labels?: Labels | null;
    /** `Test` begins with `CMD`, `CMD-SHELL` or `NONE`. */
    readonly Healthcheck?: { readonly Test?: readonly string[] | null } | null;
    /** The shell for `CMD-SHELL`, if the image names one. */
    readonly Shell?: readonly string[] | null;
  };
  readonly HostConfig: {
    readonly NetworkMode: string;
    readonly LogConfig?: { readonly Type: string; readonly Config: Labels | null };
    readonly PidMode?: string;
    /** The ports that were asked for, by `5050/tcp`. `HostPort` is empty or 0 if the engine picks one. */
    readonly PortBindings?: Readonly<Record<string, readonly { readonly HostPort: string }[] | null>> | null;
    readonly Runtime?: string;
    readonly RestartPolicy?: { readonly Name: string };
    readonly SecurityOpt?: readonly string[] | null;
  };
  readonly Mounts: readonly {
    /** The name of a volume. */
    readonly Name?: string;
    readonly Source?: string;
    readonly Destination: string;
    readonly Propagation?: string;
  }[];
  readonly NetworkSettings: {
    readonly Ports: Readonly<Record<string, readonly { readonly HostPort: string }[] | null>>;
    readonly Networks?: Readonly<
      Record<string, { readonly Gateway: string; readonly IPAddress?: string }>
    > | null;
  };
}

/** A row of the engine's container list, which is shaped differently from an inspected container. */
export interface DockerContainerRow {
  readonly Id: string;
  readonly Names: readonly string[];
  readonly ImageID: string;
  readonly State: string;
  /** The creation time in seconds since the Unix epoch. */
  readonly Created: number;
  readonly Labels: Labels | null;
  readonly NetworkSettings?: { readonly Networks?: Readonly<Record<string, unknown>> | null } | null;
}

export interface DockerImage {
  readonly Id: string;
  readonly RepoTags: readonly string[] | null;
  readonly RepoDigests: readonly string[] | null;
  readonly Os: string;
  readonly Architecture: string;
  readonly Variant?: string;
  readonly Created?: string;
  readonly Size?: number;
  readonly Metadata?: { readonly LastTagTime?: string } | null;
  readonly RootFS: { readonly Layers?: readonly string[] | null };
  readonly Config?: {
    readonly Env?: readonly string[] | null;
    readonly Entrypoint?: readonly string[] | null;
    readonly Cmd?: readonly string[] | null;
    readonly User?: string;
    readonly WorkingDir?: string;
    /** The keys are the paths that the image declares as volumes. */
    readonly Volumes?: Readonly<Record<string, unknown>> | null;
    readonly Labels?: Labels | null;
  } | null;
}

/** One step of an image's build. */
export interface DockerImageStep {
  /** The time in seconds since the Unix epoch. */
  readonly Created: number;
  readonly CreatedBy: string;
  readonly Size: number;
}

export interface DockerNetwork {
  readonly Id: string;
  readonly Name: string;
  readonly Created: string;
  readonly Labels: Labels | null;
  readonly IPAM: {
    readonly Config?: readonly { readonly Subnet?: string; readonly Gateway?: string }[] | null;
  };
  /** The containers attached to the network. Only filled in by `inspectNetworks`. */
  readonly Containers?: Readonly<Record<string, { readonly Name: string }>> | null;
}

export interface DockerVolume {
  readonly Name: string;
  /** The volume's directory on the Docker host. */
  readonly Mountpoint: string;
  readonly Labels: Labels | null;
}

export interface DockerVersion {
  readonly Version: string;
  readonly ApiVersion: string;
  readonly MinAPIVersion?: string;
  readonly Os: string;
  /** The CPU architecture as Go names it, such as `amd64` or `arm64`. */
  readonly Arch: string;
  readonly Components?: readonly { readonly Name: string }[] | null;
}

/** The output of `docker info`. Other engines, such as Podman, may omit any of these fields. */
export interface DockerInfo {
  readonly ServerVersion?: string;
  readonly OperatingSystem?: string;
  readonly OSType?: string;
  readonly KernelVersion?: string;
  readonly SystemTime?: string;
  /** The CPU architecture as the kernel names it, such as `x86_64` or `aarch64`. */
  readonly Architecture?: string;
  readonly NCPU?: number;
  readonly MemTotal?: number;
  readonly CgroupVersion?: string;
  readonly CgroupDriver?: string;
  readonly Driver?: string;
  readonly LoggingDriver?: string;
  readonly DockerRootDir?: string;
  /** Entries such as `name=rootless` or `name=seccomp,profile=builtin`. */
  readonly SecurityOptions?: readonly string[] | null;
  readonly IPv4Forwarding?: boolean;
  readonly HttpProxy?: string;
  readonly HttpsProxy?: string;
  readonly NoProxy?: string;
  readonly RegistryConfig?: {
    readonly Mirrors?: readonly string[] | null;
    readonly InsecureRegistryCIDRs?: readonly string[] | null;
    readonly IndexConfigs?: Readonly<Record<string, { readonly Secure: boolean }>> | null;
  } | null;
  /** Present only if the `docker` command is actually Podman. */
  readonly host?: { readonly buildahVersion?: string };
}

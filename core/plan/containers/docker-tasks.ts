import type { AgentGroupSpec, ClusterSpec } from "../../model/spec/spec";
import { usesDocker, wantsDockerProxy } from "../../model/spec/nodes";
import { passesDockerSocket, wantsCniFolders, wantsOldDockerCli } from "../../mesos/host-needs";
import { wrapperScript } from "./docker-wrapper";
import { resolverAddress } from "./resolver";
import type { Flag } from "./user-flags";
import { nodeKey } from "../../placement/addresses-and-ports";
import type { PreloadInputs, PlanInputs } from "../../model/inputs";
import type { ContainerPlan, HostMountPlan } from "../../model/plan";
import {
  cniConfigFolder,
  dockerWrapper,
  engineSocket,
  mountedClient,
  proxyFolder,
  releaseLink,
} from "../../model/node-paths";

/** The mounts and settings that an agent's container needs to run Docker tasks on the host's engine. */
export interface DockerTasks extends Pick<ContainerPlan, "uploads"> {
  readonly socket: HostMountPlan;
  /** Mounts for the host's docker client and the Docker proxy's directory, if the agent needs them. */
  readonly hostMounts: readonly HostMountPlan[];
  /**
   * The agent's work_dir. It must have the same path on the host and in the container, because the Docker engine
   * resolves the agent's sandbox paths on the host.
   */
  readonly workDir: string;
  readonly flags: readonly Flag[];
  /** Whether the agent reaches the engine through a Docker proxy. */
  readonly proxied: boolean;
  /** The cgroup-view library to preload, or undefined if the agent does not need it. */
  readonly cgroupView: PreloadInputs | undefined;
}

const proxySocket = `${proxyFolder}/docker.sock`;

/** Docker's default data directory, which Debian's package and most other installations use. */
const defaultDataRoot = "/var/lib/docker";

/** Builds the mount of the Docker engine's socket. */
export function engineSocketMount({ docker }: PlanInputs): HostMountPlan {
  return { source: docker?.socket ?? engineSocket, path: "/run/docker.sock", readOnly: false };
}

/** Returns the host path of the Docker proxy's volume, which the agent sees as `proxyFolder`. */
export function proxyFolderOnHost(
  { name }: ClusterSpec,
  agent: string,
  host: string,
  { docker }: PlanInputs,
): string {
  return `${docker?.roots[host] ?? defaultDataRoot}/volumes/${name}-${nodeKey.dockerProxy(agent)}/_data`;
}

/**
 * Plans the mounts, files and flags that connect an agent to the Docker engine. Returns undefined if the agent runs no
 * Docker tasks. Its privileges are decided in agent-rights.ts.
 * @param place the owner (`agents[0]`), the key (`agent-1`) and the name of the work_dir volume
 */
export function dockerTasks(
  spec: ClusterSpec,
  group: AgentGroupSpec,
  place: Readonly<Record<"owner" | "key" | "host" | "volume", string>>,
  inputs: PlanInputs,
): DockerTasks | undefined {
  if (!usesDocker(spec, group)) return undefined;
  const { roots = {}, clients = {}, cgroupViews = {} } = inputs.docker ?? {};
  const mounted = clients[place.owner];
  const proxied = inputs.images.dockerProxy !== undefined && wantsDockerProxy(spec, group);
  const engine = engineSocketMount(inputs);
  // Pass the socket's path explicitly, because some images do not link /var/run to /run.
  const socket = proxied ? proxySocket : engine.path;
  const passesSocket = passesDockerSocket(group.version);
  const isCarried = inputs.images[place.owner]?.carries !== undefined;
  // A proxy does the wrapper's work too, but only for a recent client. Other people's images may have an older one.
  const recentClient =
    mounted !== undefined ||
    ["apache", "clusterd", "deb", "simulator"].includes(group.image.kind) ||
    isCarried;
  const wrapped = !(proxied && passesSocket && recentClient);
  const script = wrapperScript({
    client: mounted === undefined ? "docker" : mountedClient,
    socket: passesSocket ? undefined : socket,
    oldVersion: wantsOldDockerCli(group.version),
    // In a local cluster, only a proxy can put a task where it reaches the resolver.
    resolver: inputs.remote && resolverAddress(spec, inputs),
  });
  return {
    proxied,
    cgroupView: inputs.cgroupV2Hosts?.includes(place.host) === true ? cgroupViews[place.owner] : undefined,
    workDir: `${roots[place.host] ?? defaultDataRoot}/volumes/${place.volume}/_data`,
    socket: engine,
    hostMounts: [
      ...(mounted === undefined ? [] : [{ source: mounted, path: mountedClient, readOnly: true }]),
      ...(proxied
        ? [
            {
              source: proxyFolderOnHost(spec, place.key, place.host, inputs),
              path: proxyFolder,
              readOnly: false,
            },
          ]
        : []),
    ],
    uploads: wrapped ? [{ path: dockerWrapper, content: script, executable: true }] : [],
    flags: [
      // Disable docker_kill_orphans. Otherwise a restarted agent kills tasks even if their containerized executors
      // survived the restart (observed in Mesos 1.11.0).
      ["docker_kill_orphans", "false"],
      ...(wantsCniFolders(group.version)
        ? ([
            ["network_cni_plugins_dir", "/opt/cni/bin"],
            // The folder must exist. A carried build brings its own, because the container may be older.
            ["network_cni_config_dir", `${isCarried ? releaseLink : ""}${cniConfigFolder}`],
          ] as const)
        : []),
      ...(passesSocket ? [["docker_socket", socket] as const] : []),
      ...(wrapped ? [["docker", dockerWrapper] as const] : []),
      ...(mounted !== undefined && !wrapped ? [["docker", mountedClient] as const] : []),
    ],
  };
}

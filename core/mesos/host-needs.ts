import { atLeast, inRange } from "./versions";
import type { Fact } from "./fact";

/** Requirements on the machine that hosts the containers. */
export const hostRequirements = {
  dockerOnCgroupV2: {
    fact: "the Docker containerizer exits unless it finds the cgroup v1 hierarchy `cpu`, so on cgroup v2 mesos-matrix preloads a library that shows it an empty one; tasks run with the limits that Docker gives them, but the agent reports no usage statistics for them and cannot change their limits while they run",
    source: "apache/mesos src/docker/docker.cpp, src/slave/containerizer/docker.cpp",
  },
  cgroupV1Isolation: {
    fact: "this works only with cgroup v1",
    source: "apache/mesos src/linux/cgroups.cpp",
  },
  hybridCgroups: {
    fact: "an agent that supports cgroup v2 exits if it sees that hierarchy anywhere but at /sys/fs/cgroup, as on a host that mounts both versions",
    source: "m3scluster/clusterd src/linux/cgroups2.cpp, src/slave/flags.cpp",
  },
  schema1: {
    fact: "images pushed by Docker before 1.10 (February 2016) have schema-1 manifests, which Docker Engine no longer pulls by default from 26.0 and not at all from 28.2",
    source: "https://docs.docker.com/engine/deprecated/#pushing-and-pulling-with-image-manifest-v2-schema-1",
  },
  dockerApi: {
    fact: "Docker Engine 25 speaks API 1.24 and newer, 29.0 to 29.2 API 1.44, 29.3 API 1.40 and newer, unless DOCKER_MIN_API_VERSION says otherwise; a client in an old image (17.05: API 1.29) cannot talk to it",
    source: "moby/moby daemon/config/config.go, daemon/command/daemon.go",
  },
  oldDockerCli: {
    fact: "agents of 0.20.0 to 0.21.1 and 0.22.0 to 0.22.1 want `docker version` to print `Client version:`, as clients before Docker 1.8 did",
    source: "apache/mesos src/docker/docker.cpp",
  },
  dockerSocket: {
    fact: "from 0.25 on the docker client is told the socket in docker_socket; before, it takes its own default",
    source: "apache/mesos src/docker/docker.cpp",
  },
  killsOrphans: {
    fact: "an agent removes Docker containers of Mesos that are not its own when it recovers; from 0.23 on docker_kill_orphans=false turns that off, before nothing does",
    source: "apache/mesos src/slave/containerizer/docker.cpp, src/slave/flags.cpp",
  },
} as const satisfies Record<string, Fact>;

export const cgroupFolder = "/sys/fs/cgroup";

export const hybridCgroupsRemedy =
  "use a host with only one cgroup version, or boot this one with systemd.unified_cgroup_hierarchy=1";

/**
 * Kernel boot options that restore cgroup v1. systemd 256 needs both options, and systemd 258 removed v1 altogether.
 * Source: systemd/systemd NEWS.
 */
export const cgroupV1Boot = {
  options: "systemd.unified_cgroup_hierarchy=0 SYSTEMD_CGROUP_ENABLE_LEGACY_FORCE=1",
  goneSince: 258,
} as const;

/** Versions whose Docker containerizer only accepts a docker client older than 1.8. */
const oldCliRanges: readonly (readonly [string, string])[] = [
  ["0.20.0-rc1", "0.21.1"],
  ["0.22.0-rc1", "0.22.1"],
];

/** Whether this version's Docker containerizer only accepts a docker client older than 1.8. */
export function wantsOldDockerCli(version: string): boolean {
  return oldCliRanges.some((range) => inRange(version, range));
}

/** Whether the agent passes `docker_socket` on to the docker client. */
export function passesDockerSocket(version: string): boolean {
  return atLeast(version, "0.25.0-rc1");
}

/** Whether a Docker engine with this minimum API version would reject the docker clients shipped in Mesos images. */
export function refusesOldClients(oldestApi: string | undefined): boolean {
  // The oldest docker client in any image of Mesos 1.0 or later uses API version 1.24.
  return Number(oldestApi?.split(".")[1]) > 24;
}

/**
 * The oldest docker client that the Docker containerizer accepts. Source: apache/mesos src/docker/docker.cpp.
 */
export function dockerCliMinimum(version: string): string {
  const since18 = ["1.4.3", "1.5.2", "1.6.2", "1.7.1"];
  const own = since18.find((tag) => tag.split(".")[1] === version.split(".")[1] && version.startsWith("1."));
  const raised = own === undefined ? atLeast(version, "1.8.0-rc1") : atLeast(version, own);
  return raised ? "1.8" : "1.0";
}

/**
 * Whether the Docker containerizer can start on a host that has only cgroup v2, and whether it needs the
 * enable_cgroupsv2 flag to do so. Source: m3scluster/clusterd src/docker/docker.cpp, at each tag.
 */
export function dockerOnCgroupV2(version: string): "starts" | "with enable_cgroupsv2" | "exits" {
  if (inRange(version, ["1.11.0-0.2.0", "1.11.0-0.2.0"]) || atLeast(version, "1.11.0-0.5.1")) return "starts";
  return atLeast(version, "1.11.0-0.4.0") ? "with enable_cgroupsv2" : "exits";
}

/**
 * Whether the Docker executor exits unless the agent's CNI plugin and config folders are set.
 * Source: m3scluster/clusterd src/launcher/docker_executor.cpp.
 */
export function wantsCniFolders(version: string): boolean {
  return atLeast(version, "1.11.0-0.3.0");
}

/**
 * Whether the Linux launcher needs cgroup v1. Only master (1.12-dev) and Clusterd from 0.5.1 on support v2.
 * Source: m3scluster/clusterd src/slave/containerizer/mesos/linux_launcher.cpp.
 */
export function launcherNeedsCgroupV1(version: string): boolean {
  return !atLeast(version, "master") && !atLeast(version, "1.11.0-0.5.1");
}

/**
 * Whether an isolator needs cgroup v1. Before Clusterd 0.5.1, all cgroups, namespaces and Linux isolators need it.
 * Source: m3scluster/clusterd src/slave/containerizer/mesos/isolators/cgroups2/cgroups2.cpp.
 */
export function needsCgroupV1(isolator: string, version: string): boolean {
  if (atLeast(version, "master")) return false;
  if (atLeast(version, "1.11.0-0.5.1")) return /^cgroups\/(?:blkio|net_cls|net_prio)$/.test(isolator);
  return /^(?:cgroups\/|namespaces\/|filesystem\/linux$|linux\/)/.test(isolator);
}

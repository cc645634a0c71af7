import type { Right } from "./rights";

/** The Mesos source file from which we took each release's list of isolators. */
export const isolatorSource = "apache/mesos src/slave/containerizer/mesos/containerizer.cpp";

/** The requirements of an agent feature: an isolator, launcher, containerizer or image provider. */
export interface AgentFeature {
  /** The first release that has this feature. Absent if Mesos 0.20 already has it. */
  readonly since?: string;
  readonly rights?: readonly Right[];
  /**
   * Set if the feature needs the Linux launcher. With any other launcher, the agent exits or the tasks that use the
   * feature fail.
   */
  readonly linuxLauncher?: true;
  /** Maps each isolator that this feature requires to the first Mesos release in which it is required. */
  readonly isolators?: Readonly<Record<string, string>>;
  /** The flags that this feature requires. The agent exits if any of them is missing. */
  readonly flags?: readonly string[];
  /** The Mesos configure option that enables this feature, if it is not built by default. */
  readonly buildOption?: string;
  /**
   * Set if the feature enumerates the kernel's capabilities. Doing so crashes Mesos on newer kernels (see
   * `tooManyCapabilities`).
   */
  readonly listsCapabilities?: true;
  /**
   * Describes a requirement of this feature that a containerized agent cannot meet. If set, the feature is unusable.
   */
  readonly impossible?: string;
  readonly source: string;
}

const folder = "apache/mesos src/slave/containerizer/mesos";
const file = (name: string): string => `${folder}/isolators/${name}.cpp`;

const plain = { source: isolatorSource };
const cgroups = { rights: ["cgroups"], source: file("cgroups/cgroups") } as const;
const mounting = { rights: ["namespaces"], linuxLauncher: true } as const;
const onLinuxFilesystem = (since: string): AgentFeature["isolators"] & object => ({
  "filesystem/linux": since,
});

/** Mesos' built-in isolators. Isolators that are added by modules are not listed. */
export const isolators: Readonly<Record<string, AgentFeature>> = {
  "posix/cpu": plain,
  "posix/mem": plain,
  process: plain,
  cgroups,
  "cgroups/cpu": cgroups,
  "cgroups/mem": cgroups,
  "cgroups/perf_event": { ...cgroups, rights: ["cgroups", "namespaces"] },
  "network/port_mapping": {
    impossible: "the host's own network interface, for one agent alone",
    source: file("network/port_mapping"),
  },
  "namespaces/pid": {
    since: "0.21.0",
    ...mounting,
    isolators: onLinuxFilesystem("1.1.0"),
    source: file("namespaces/pid"),
  },
  "filesystem/shared": { since: "0.21.0", ...mounting, source: file("filesystem/shared") },
  "posix/disk": { since: "0.22.0", ...plain },
  "filesystem/linux": { since: "0.24.0", ...mounting, source: file("filesystem/linux") },
  "filesystem/posix": { since: "0.24.0", ...plain },
  "cgroups/net_cls": { since: "0.27.0", ...cgroups },
  "docker/runtime": { since: "0.28.0", ...plain },
  "cgroups/devices": { since: "1.0.0", ...cgroups },
  "gpu/nvidia": { since: "1.0.0", impossible: "the host's GPUs", source: file("gpu/isolator") },
  // Every agent enables this isolator, but it does nothing unless the CNI flags are set (see `cniNetworks`).
  "network/cni": { since: "1.0.0", source: file("network/cni/cni") },
  "docker/volume": { since: "1.0.0", ...mounting, source: file("docker/volume/isolator") },
  "disk/du": { since: "1.0.0", ...plain },
  "disk/xfs": {
    since: "1.0.0",
    impossible: "the block device of an XFS file system with project quotas",
    source: file("xfs/disk"),
  },
  "appc/runtime": { since: "1.1.0", ...plain },
  "linux/capabilities": {
    since: "1.1.0",
    rights: ["capabilities"],
    listsCapabilities: true,
    source: file("linux/capabilities"),
  },
  "volume/image": {
    since: "1.1.0",
    ...mounting,
    isolators: onLinuxFilesystem("1.1.0"),
    source: file("volume/image"),
  },
  "volume/sandbox_path": { since: "1.1.0", source: file("volume/sandbox_path") },
  "cgroups/blkio": { since: "1.2.0", ...cgroups },
  "cgroups/cpuset": { since: "1.2.0", ...cgroups },
  "cgroups/hugetlb": { since: "1.2.0", ...cgroups },
  "cgroups/net_prio": { since: "1.2.0", ...cgroups },
  "cgroups/pids": { since: "1.2.0", ...cgroups },
  "namespaces/ipc": {
    since: "1.2.0",
    ...mounting,
    isolators: onLinuxFilesystem("1.9.0"),
    source: file("namespaces/ipc"),
  },
  "posix/rlimits": { since: "1.2.0", rights: ["limits"], source: file("posix/rlimits") },
  environment_secret: { since: "1.4.0", ...plain },
  "volume/secret": {
    since: "1.4.0",
    ...mounting,
    isolators: onLinuxFilesystem("1.4.0"),
    source: file("volume/secret"),
  },
  "network/ports": {
    since: "1.5.0",
    rights: ["inspect"],
    linuxLauncher: true,
    buildOption: "--enable-network-ports-isolator",
    source: file("network/ports"),
  },
  "volume/host_path": {
    since: "1.5.0",
    ...mounting,
    isolators: onLinuxFilesystem("1.5.0"),
    source: file("volume/host_path"),
  },
  "cgroups/all": { since: "1.7.0", ...cgroups, rights: ["cgroups", "namespaces"] },
  "linux/devices": {
    since: "1.7.0",
    ...mounting,
    isolators: onLinuxFilesystem("1.7.0"),
    source: file("linux/devices"),
  },
  "linux/seccomp": {
    since: "1.8.0",
    // This isolator needs CAP_SYS_ADMIN, which the kernel requires for loading a seccomp filter without no_new_privs.
    rights: ["namespaces"],
    listsCapabilities: true,
    flags: ["seccomp_config_dir"],
    buildOption: "--enable-seccomp-isolator",
    source: file("linux/seccomp"),
  },
  "linux/nnp": { since: "1.9.0", source: file("linux/nnp") },
  "volume/csi": {
    since: "1.11.0",
    ...mounting,
    isolators: onLinuxFilesystem("1.11.0"),
    flags: ["csi_plugin_config_dir"],
    source: file("volume/csi/isolator"),
  },
};

/** Features that are enabled by flags other than `isolation`. */
export const otherFeatures = {
  dockerContainerizer: {
    rights: ["engine", "cgroups", "namespaces", "inspect", "shared-mounts"],
    source: "apache/mesos src/slave/containerizer/docker.cpp",
  },
  linuxLauncher: { rights: ["cgroups", "namespaces", "inspect"], source: `${folder}/linux_launcher.cpp` },
  /** The appc and docker image providers share one entry, because they have the same requirements. */
  imageProviders: {
    rights: ["namespaces", "pivot-root"],
    linuxLauncher: true,
    isolators: onLinuxFilesystem("0.24.0"),
    source: isolatorSource,
  },
  cniNetworks: {
    rights: ["namespaces", "network"],
    linuxLauncher: true,
    flags: ["network_cni_config_dir", "network_cni_plugins_dir"],
    source: file("network/cni/cni"),
  },
} as const satisfies Record<string, AgentFeature>;

/**
 * Mesos crashes if the kernel has more capabilities than Mesos knows about. This was seen with 1.11.0, and is fixed on
 * Apache's master branch.
 */
export const tooManyCapabilities = {
  fact: "Mesos up to 1.11.0 knows 38 capabilities, and aborts on the 40 or more of Linux 5.8 and newer",
  source: "apache/mesos src/linux/capabilities.cpp",
  lastRelease: "1.11.0",
  kernel: [5, 8],
} as const;

/** Looks up one of Mesos' built-in isolators by name. */
export function findIsolator(name: string): AgentFeature | undefined {
  return Object.hasOwn(isolators, name) ? isolators[name] : undefined;
}

/** Returns the first release that has an isolator. Undefined if Mesos 0.20 already has it, or if it is not built in. */
export function isolatorSince(name: string): string | undefined {
  return findIsolator(name)?.since;
}

/** Lists the isolators that were added in a given release, such as 1.0.0. */
export function isolatorsOf(release: string): readonly string[] {
  return Object.keys(isolators).filter((name) => isolatorSince(name) === release);
}

// The paths and program names inside our containers, which the planner shares with images, checks and updates.
import { posix } from "node:path";
import { atLeast } from "../mesos/versions";
import type { ResolvedImage } from "./inputs";
import type { HostMountPlan } from "./plan";

export const masterProgram = "mesos-master";

/** Returns the agent binary's name: `mesos-agent` from Mesos 1.0 on, and `mesos-slave` before (src/Makefile.am). */
export function agentProgram(version: string): string {
  return atLeast(version, "1.0.0-rc1") ? "mesos-agent" : "mesos-slave";
}

/** The path of the wrapper inside an agent's container. */
export const dockerWrapper = "/etc/mesos-matrix/docker";

/** The mount path of the host's docker client, for agent images that lack one. */
export const mountedClient = "/usr/bin/docker";

export const tokenKeyFile = "/etc/mesos-matrix/token-key";

/** The path where Mesos and the docker client look for the Docker socket by default. */
export const engineSocket = "/var/run/docker.sock";

/** The folder in which an agent finds its Docker proxy's socket. */
export const proxyFolder = "/run/mesos-matrix";

/** The `network_cni_config_dir` of Clusterd's agents. The scripts in images/clusterd and images/carrier create it. */
export const cniConfigFolder = "/etc/cni/net.d";

/** The container path of the file that a flag refers to. */
export function flagFilePath(flag: string): string {
  return `/etc/mesos-matrix/flags/${flag}`;
}

/** The file in a container that has the value of a secret variable. */
export function secretVariableFile(variable: string): string {
  return `/etc/mesos-matrix/secrets/${variable}`;
}

/** The file in a container that has its `privateEnv` as JSON. An env file can be long, and each upload takes time. */
export const privateEnvFile = "/etc/mesos-matrix/environment.json";

/** The one request that the proxy at leader.mesos answers itself. */
export const leaderStatusPath = "/mesos-matrix/leader";

/** The path of the libmesos folder inside a container. */
export const libmesosMountPoint = "/libmesos";

/** `MESOS_MATRIX_OUT` in the container of `test.service`. It is in a volume, so that it is writable with `read_only` too. */
export const serviceOut = "/mesos-matrix/out";

/**
 * A small supervisor that serves as the entrypoint of a Mesos container. It allows Mesos to be restarted or upgraded
 * without replacing the container.
 */
export const keeperProgram = "mesos-keeper";

/** The placeholder command that the container's supervisor runs until Mesos is started. */
export const waiting = { program: "sleep", argv: ["infinity"] } as const;

/** The link that the supervisor points to the current release's folder. Must match images/mesos/keeper.cpp. */
export const releaseLink = "/usr/lib/mesos/release";

/** Returns the command for one of Mesos' programs. A carried build is not on the PATH, because ours is. */
export function programIn({ carries }: Pick<ResolvedImage, "carries">, program: string): string {
  return carries === undefined ? program : `${releaseLink}/bin/${program}`;
}

/** The libraries in images/preload. */
export type Preloaded = "cgroup-view" | "key-log";

export const root = "/etc/mesos-matrix";

/** A library's folder in the container. images/preload/cgroup-view.c knows its own. */
export function preloadFolder(name: Preloaded): string {
  return `${root}/${name}`;
}

/**
 * Moves a container's mount targets from /var/run to /run. In most images the first is a link to the second, and current
 * Docker engines cannot upload files to a container that has a mount under that link (moby/moby#52653).
 */
export function avoidingVarRun(mounts: readonly HostMountPlan[]): HostMountPlan[] {
  return mounts.map((mount) =>
    posix.normalize(`${mount.path}/`).startsWith("/var/run/")
      ? { ...mount, path: posix.normalize(mount.path).slice("/var".length) }
      : mount,
  );
}

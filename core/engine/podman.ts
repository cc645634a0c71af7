// Podman serves Docker's API, but not always in Docker's terms. These functions recognise it, and translate its answers.
import { existsSync } from "node:fs";
import { hostname } from "node:os";
import type { DockerImage, DockerInfo, DockerVersion } from "./docker-types";
import { PreconditionError } from "../base/errors";

export interface PodmanFacts {
  /** Whether it can reach systemd, which runs its health checks. */
  readonly systemd: boolean;
}

export function isPodman({ Components }: Pick<DockerVersion, "Components">): boolean {
  return (Components ?? []).some(({ Name }) => Name === "Podman Engine");
}

/** Recognises Podman by a container's `HostConfig`, without another query: it calls every runtime `oci`. */
export function runsOnPodman({ Runtime }: { readonly Runtime?: string }): boolean {
  return Runtime === "oci";
}

/** Returns undefined for any other engine. */
export function podmanFacts(
  version: DockerVersion,
  info: DockerInfo & { readonly Name?: string },
  exists: (file: string) => boolean = existsSync,
): PodmanFacts | undefined {
  if (!isPodman(version)) return undefined;
  // Podman runs health checks on any machine that has booted with systemd, whatever its cgroup driver. The API shows
  // only that driver, so we look for the rest if Podman is on this machine. Without root, it needs the user's systemd.
  // Source: containers/podman libpod/healthcheck_linux.go.
  const ofUser = hasSecurityOption(info, "rootless")
    ? [`${process.env.XDG_RUNTIME_DIR ?? ""}/systemd/private`]
    : [];
  const isBooted =
    info.Name === hostname() && ["/run/systemd/system", ...ofUser].every((file) => exists(file));
  return { systemd: info.CgroupDriver === "systemd" || isBooted };
}

export function hasSecurityOption({ SecurityOptions }: DockerInfo, name: "rootless" | "selinux"): boolean {
  return (SecurityOptions ?? []).some((option) => option.split(",").includes(`name=${name}`));
}

/** Thrown if `docker` runs Podman's own client, as with the package podman-docker. Its flags and output differ. */
export class PodmanClientError extends PreconditionError {
  static readonly problem = "the docker command is Podman's own client, which we cannot use";
  static readonly remedy =
    "put Docker's client first on PATH (package docker-cli or docker-ce-cli), and point DOCKER_HOST at Podman's socket";

  constructor() {
    super(`${PodmanClientError.problem}\n${PodmanClientError.remedy}`);
  }
}

const dockerStates: Readonly<Record<string, string>> = {
  configured: "created",
  initialized: "created",
  stopping: "running",
  stopped: "exited",
};

/** Returns Docker's name for a container's state. Source: containers/podman libpod/define/containerstate.go. */
export function dockerState(state: string): string {
  return dockerStates[state] ?? state;
}

/** Shortens an image's names as Docker does: Podman says `docker.io/library/debian` for `debian`. */
export function withShortNames(image: DockerImage): DockerImage {
  const short = (names: readonly string[] | null): string[] | null =>
    names?.map((name) => name.replace(/^docker\.io\/(?:library\/)?/, "")) ?? null;
  return { ...image, RepoTags: short(image.RepoTags), RepoDigests: short(image.RepoDigests) };
}

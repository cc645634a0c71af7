import { basename, isAbsolute, resolve } from "node:path";
import { missingMountPoints, withPlacedMounts } from "../containers/container-mounts";
import { ConfigError, problemAt } from "../../validation/problem";
import { type Finding, formatPath, type Path, show } from "../../validation/fault";
import type { ClusterSpec, MountSpec } from "../../model/spec/spec";

/** A path with its symbolic links resolved. */
export interface MountedPath {
  readonly real: string;
  readonly kind: "folder" | "file" | "other";
}

/** Inspects a local path. Returns undefined if it does not exist. */
export type PathInspector = (path: string) => MountedPath | undefined;

/** A list of mounts, and where each is in the config. */
type Listed = readonly [pathOf: (index: number) => Path, mounts: readonly MountSpec[] | undefined];

const sockets = ["/run/docker.sock", "/var/run/docker.sock"];

export function hasDockerSocket(path: string): boolean {
  return path.startsWith("/") && sockets.some((socket) => `${socket}/`.startsWith(path.replace(/\/?$/, "/")));
}

/** Explains why a path cannot be mounted, or returns undefined if it can. */
export function mountFinding(source: string, found: MountedPath | undefined): Finding | undefined {
  if (found === undefined)
    return { message: `${show(source)} does not exist`, remedy: "create the folder, or correct its path" };
  const { real, kind } = found;
  if (real === "/")
    return { message: `${show(source)} is the whole machine`, remedy: "name the folder that is needed" };
  if (hasDockerSocket(real)) {
    const message = `${show(source)} contains Docker's socket, which grants root on the machine`;
    return {
      message,
      remedy: "mount a subfolder instead; for Docker tasks, write containerizers: docker,mesos",
    };
  }
  if (kind === "other")
    return {
      message: `${show(source)} is neither a folder nor a file`,
      remedy: "name the folder that is needed",
    };
  return undefined;
}

/** Compose creates a missing folder, so a pasted service often names one for its data. */
export function containerMountFinding(source: string, found: MountedPath | undefined): Finding | undefined {
  const finding = mountFinding(source, found);
  if (finding === undefined || found !== undefined) return finding;
  const volume = /[A-Za-z0-9][\w.-]{0,62}/.exec(basename(source))?.[0] ?? "data";
  return {
    ...finding,
    remedy: `for the container's data, write the named volume ${volume} instead; otherwise create the folder, which is read-only without :rw`,
  };
}

/**
 * Checks a cluster's local mounts and makes their paths absolute. Mounts on remote hosts are checked by
 * core/hosts/mounts.ts.
 * @param file the config file's name in messages
 * @throws ConfigError listing every invalid mount
 */
export function withMountedPaths(spec: ClusterSpec, file: string, look: PathInspector): ClusterSpec {
  const { masters, agents, target } = spec;
  const exists = (path: string): boolean => look(path) !== undefined;
  const containers = spec.containers && withPlacedMounts(spec.containers, target.kind === "local", exists);
  const places = [
    ...[masters, ...agents].map(({ mounts }, i): Listed => [
      inMounts(i === 0 ? ["masters"] : ["agents", i - 1]),
      mounts,
    ]),
    ...(containers ?? []).map(({ name, mounts }): Listed => [() => ["containers", name, "volumes"], mounts]),
  ];
  if (containers === undefined && places.every(([, mounts]) => mounts === undefined)) return spec;
  const inContainers = (containers ?? []).flatMap((one) => {
    const copies = (one.copies ?? []).map(({ source }) => mountFinding(source, look(source)));
    return (target.kind === "local" ? missingMountPoints(one, exists) : copies).flatMap((finding) =>
      finding === undefined ? [] : { ...finding, path: formatPath(["containers", one.name, "volumes"]) },
    );
  });
  refuse(file, [
    ...inContainers,
    ...places.flatMap(([path, mounts]) =>
      findings(path, mounts, (source) => {
        const judge = path(0)[0] === "containers" ? containerMountFinding : mountFinding;
        if (target.kind === "local") return judge(source, look(source));
        if (target.kind === "gcp")
          return {
            message: `${show(source)} cannot exist on a machine that is yet to be created`,
            remedy: "remove the mount, or use target: ssh with machines that have the folder",
          };
        return isAbsolute(source)
          ? undefined
          : {
              message: `${show(source)} is not an absolute path on a host`,
              remedy: "write one that begins with /",
            };
      }),
    ),
  ]);
  if (target.kind !== "local") return { ...spec, ...(containers && { containers }) };
  const whole = <T extends { readonly mounts?: readonly MountSpec[] | undefined }>(part: T): T =>
    part.mounts === undefined ? part : { ...part, mounts: wholePaths(part.mounts) };
  return {
    ...spec,
    masters: whole(masters),
    agents: agents.map(whole),
    ...(containers && { containers: containers.map(whole) }),
  };
}

/** Checks the mounts of the test container, which always runs locally, and makes their paths absolute. */
export function testMounts(mounts: readonly MountSpec[], file: string, look: PathInspector): MountSpec[] {
  refuse(
    file,
    findings(inMounts(["test"]), mounts, (source) => mountFinding(source, look(source))),
  );
  return wholePaths(mounts);
}

function wholePaths(mounts: readonly MountSpec[]): MountSpec[] {
  return mounts.map((mount) => ({ ...mount, source: resolve(mount.source) }));
}

function inMounts(section: Path): Listed[0] {
  return (i) => [...section, "mounts", i, "source"];
}

function findings(
  pathOf: Listed[0],
  mounts: readonly MountSpec[] | undefined,
  judge: (source: string) => Finding | undefined,
): (Finding & { readonly path: string })[] {
  return (mounts ?? []).flatMap(({ source }, i) => {
    const finding = judge(source);
    return finding === undefined ? [] : [{ ...finding, path: formatPath(pathOf(i)) }];
  });
}

function refuse(file: string, found: readonly (Finding & { readonly path: string })[]): void {
  const place = { file, line: 0, column: 0 };
  if (found.length > 0) throw new ConfigError(found.map((one) => problemAt(place, one.path, one)));
}

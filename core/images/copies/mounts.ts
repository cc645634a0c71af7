import { docker, type WorkOptions } from "../../engine/docker";
import { isInside } from "../../base/paths";
import type { ClusterSpec, ContainerMount } from "../../model/spec/spec";
import { type ImageOptions, registryOf } from "../registry/look-up";
import { apacheImage } from "../sources/apache/apache";
import { type CopyOwner, readOnlyCopy, restorableCopy, secretCopy } from "./send";
import { type Copy, nameInVolume, sharedCopy } from "./volumes";
import { ownershipLabels } from "../../plan/cluster";
import type { Ownership } from "../../model/inputs";
import { listVolumes } from "../../engine/docker-queries";
import { copyRole, LABEL } from "../../model/labels";

/** The kernel's and the engine's files, of which each machine has its own. */
const ofEachMachine = ["/dev", "/proc", "/run", "/sys", "/var/run", "/var/lib/docker"];

/** Whether a mount needs a copy on another machine. */
export function needsCopy({ source, isSecret }: ContainerMount): boolean {
  return isSecret === true || !ofEachMachine.some((folder) => isInside(source, folder));
}

/** Returns the cluster whose mounts name copies of their sources on the selected machine. */
export async function withCopiedMounts(
  spec: ClusterSpec,
  ownership: Ownership,
  work: WorkOptions,
): Promise<ClusterSpec> {
  const owner = { cluster: spec.name, labels: ownershipLabels(spec.name, ownership) };
  const options = { ...work, refresh: false, registry: registryOf(spec.registry) };
  const { masters, agents, containers } = spec;
  const all = [masters, ...agents, ...(containers ?? [])].flatMap(
    ({ mounts = [] }): readonly ContainerMount[] => mounts,
  );
  const paths = new Map<string, string>();
  // All mounts of a source get the same copy, because one container may read what another writes.
  for (const source of new Set(all.filter(needsCopy).map((mount) => mount.source))) {
    const uses = all.filter((mount) => mount.source === source);
    paths.set(source, (await copyFor(source, uses, owner, options)).path);
  }
  const moved = <Part extends { readonly mounts?: readonly ContainerMount[] | undefined }>(
    part: Part,
  ): Part =>
    part.mounts === undefined
      ? part
      : {
          ...part,
          mounts: part.mounts.map((one) => ({ ...one, source: paths.get(one.source) ?? one.source })),
        };
  return {
    ...spec,
    masters: moved(masters),
    agents: agents.map(moved),
    ...(containers && { containers: containers.map(moved) }),
  };
}

/** Removes the copies that `withCopiedMounts` made for a cluster that will not be created. */
export async function removeCopiedMounts(cluster: string, ownership: Ownership): Promise<void> {
  const labels = { ...ownershipLabels(cluster, ownership), [LABEL.role]: copyRole };
  const label = Object.entries(labels).map(([key, value]) => `${key}=${value}`);
  const names = (await listVolumes({ label })).map(({ Name }) => Name);
  if (names.length > 0) await docker(["volume", "rm", ...names], { detached: true });
}

/** Like `portableCopy`, but on the selected machine, whose image of the release has the files already. */
export async function libmesosCopy(version: string, options: ImageOptions): Promise<string> {
  const { id } = await apacheImage(version, options);
  const script = [
    `cp -a /opt/mesos-matrix/libmesos /to/${nameInVolume}`,
    `mkdir -p /to/${nameInVolume}/mesos`,
    `cp -a /usr/lib/mesos/original/. /to/${nameInVolume}/mesos`,
  ].join(" && ");
  const about = {
    source: `libmesos ${version}`,
    content: `libmesos-${id.replace("sha256:", "").slice(0, 12)}`,
  };
  const { path } = await sharedCopy(about, options, (to) =>
    docker(
      ["run", "--rm", "--network", "none", "--volume", `${to}:/to`, "--entrypoint", "sh", id, "-c", script],
      {
        timeout: 300,
        signal: options.signal,
      },
    ),
  );
  return path;
}

async function copyFor(
  source: string,
  uses: readonly ContainerMount[],
  owner: CopyOwner,
  options: ImageOptions,
): Promise<Copy> {
  if (uses.some(({ isSecret }) => isSecret === true)) return secretCopy(source, owner, options);
  const shared = await readOnlyCopy(source, options);
  return uses.every(({ readOnly }) => readOnly) ? shared : restorableCopy(shared, source, owner, options);
}

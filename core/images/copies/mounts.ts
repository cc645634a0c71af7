// Points a cluster's mounts at its copies on the selected machine.
import { clusterMounts, needsCopy } from "../../config/containers/shared-folders";
import { docker, type WorkOptions } from "../../engine/docker";
import { listVolumes } from "../../engine/docker-queries";
import type { Ownership } from "../../model/inputs";
import { copyRole, LABEL } from "../../model/labels";
import type { ClusterSpec, ContainerMount } from "../../model/spec/spec";
import { ownershipLabels } from "../../plan/cluster";
import { newRunId } from "../../system/names";
import { realPath } from "../../system/try-read";
import { type ImageOptions, registryOf } from "../registry/look-up";
import { apacheImage } from "../sources/apache/apache";
import { copiesOf, type Copy, fillCopy, outermost, pathInCopies, planCopies } from "./cluster-copy";
import { removeSent, senderFor, sendFolder } from "./send";
import { takeSnapshot } from "./snapshot";
import { createVolume, nameInVolume, removeVolumes, type VolumeOwner } from "./volumes";

/** Lists the sources of the mounts that need a copy, with links resolved. */
export function copiedSources(mounts: readonly ContainerMount[]): string[] {
  return mounts.filter((mount) => needsCopy(mount, process.cwd())).map(({ source }) => realPath(source));
}

/**
 * Returns the cluster whose mounts are paths in its copies.
 * @param copies those that a run has planned for its cell. By default, the cluster keeps its own, and is sent what they lack.
 */
export async function withCopiedMounts(
  spec: ClusterSpec,
  ownership: Ownership,
  { copies: planned, ...work }: WorkOptions & { readonly copies?: readonly Copy[] | undefined },
): Promise<ClusterSpec> {
  const copies = planned ?? (await provideCopies(spec, ownership, work));
  const moved = <Part extends { readonly mounts?: readonly ContainerMount[] | undefined }>(
    part: Part,
  ): Part =>
    part.mounts === undefined
      ? part
      : {
          ...part,
          mounts: part.mounts.map((one) => ({
            ...one,
            source: pathInCopies(one.source, copies) ?? one.source,
          })),
        };
  const { masters, agents, containers } = spec;
  return {
    ...spec,
    masters: moved(masters),
    agents: agents.map(moved),
    ...(containers && { containers: containers.map(moved) }),
  };
}

export function clusterAsOwner(cluster: string, ownership: Ownership): VolumeOwner {
  return {
    prefix: `${cluster}-copy`,
    labels: { ...ownershipLabels(cluster, ownership), [LABEL.role]: copyRole },
  };
}

/** Removes the copies of a cluster that will not be created. */
export async function removeCopiedMounts(cluster: string, ownership: Ownership): Promise<void> {
  const label = Object.entries(clusterAsOwner(cluster, ownership).labels).map((pair) => pair.join("="));
  await removeVolumes((await listVolumes({ label })).map(({ Name }) => Name));
}

/** Like `portableCopy`, but on the selected machine, whose image of the release has the files already. */
export async function libmesosCopy(
  version: string,
  { prefix, labels }: VolumeOwner,
  options: ImageOptions,
): Promise<string> {
  const { id } = await apacheImage(version, options);
  const { Name, Mountpoint } = await createVolume(`${prefix}-libmesos-${id.slice(-12)}`, labels);
  const script = `cd /to; [ ! -e ${nameInVolume} ] || exit 0
    rm -rf draft; cp -a /opt/mesos-matrix/libmesos draft
    mkdir -p draft/mesos; cp -a /usr/lib/mesos/original/. draft/mesos; mv draft ${nameInVolume}`;
  await docker(
    ["run", "--rm", "--network", "none", "--volume", `${Name}:/to`, "--entrypoint", "sh", id, "-ec", script],
    { timeout: 300, signal: options.signal },
  );
  return `${Mountpoint}/${nameInVolume}`;
}

async function provideCopies(spec: ClusterSpec, ownership: Ownership, work: WorkOptions): Promise<Copy[]> {
  const sources = copiedSources(clusterMounts(spec));
  if (sources.length === 0) return [];
  const { labels } = clusterAsOwner(spec.name, ownership);
  const copies = await copiesOf(labels);
  const missing = outermost(sources.filter((source) => pathInCopies(source, copies) === undefined));
  if (missing.length === 0) return copies;
  const options = { ...work, registry: registryOf(spec.registry) };
  const id = newRunId();
  const sender = senderFor(id);
  try {
    for (const top of missing) {
      using snapshot = await takeSnapshot(top, sources, work.signal);
      for (const copy of planCopies(spec, [
        await sendFolder(top, Promise.resolve(snapshot), sender, options),
      ])) {
        await fillCopy(copy, { labels, isRestorable: false }, options);
        copies.push(copy);
      }
    }
    return copies;
  } finally {
    // The next run on that machine removes them, if it is lost now.
    await removeSent(id).catch(() => undefined);
  }
}

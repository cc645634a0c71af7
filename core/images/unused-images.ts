import { existsSync, readdirSync } from "node:fs";
import * as path from "node:path";
import { docker } from "../engine/docker";
import { imageHistory, inspectImages, listContainers } from "../engine/docker-queries";
import type { DockerImage } from "../engine/docker-types";
import { relayRepository } from "../connection/relay/relay";
import { LABEL } from "../model/labels";
import { localPlan } from "../inventory/deployed";
import { programClusterNames, programPlan } from "../records/program-record";
import { stackNames } from "../pulumi/stack-folder";
import { inBatches } from "../base/collections";
import { lockHolderOf, type LockFileHolder } from "../system/lock-file";
import { buildPrefix } from "./build/docker-build";
import { buildLocks } from "./one-builder";

/** An image that only we have named, and that no container or cluster needs. */
export interface UnusedImage {
  readonly tags: readonly string[];
  /** The part of its name after `mesos-matrix/`, such as `build` or `apache`. */
  readonly kind: string;
  /** The size of the layers that neither a remaining image nor a later one in the list has. */
  readonly bytes: number;
}

/** Everything else is built on these, and without a registry only the set-up or the user can bring them back. */
const debianBase = /^mesos-matrix\/(?:\w+\/)?debian:/;

/**
 * Lists our unused images on the selected engine, each before those that it is built on.
 * @param kinds by default, all
 */
export async function unusedImages(kinds?: readonly string[]): Promise<UnusedImage[]> {
  const ids = (await docker(["image", "ls", "--quiet", "--no-trunc"])).match(/^sha256:\w+$/gm) ?? [];
  const all = await inBatches([...new Set(ids)], inspectImages);
  if (!all.some(isOurs)) return [];
  const isNeeded = await neededImages();
  const kept = all.filter((one) => !isOurs(one) || isNeeded(one) || kinds?.includes(kindOf(one)) === false);
  // Removing the base of a remaining image would free nothing, and its next build would give it another id.
  const unused = all
    .filter((one) => !kept.includes(one) && !kept.some((other) => isBuiltOn(other, one)))
    .sort(
      (a, b) => layersOf(a).length - layersOf(b).length || (a.Created ?? "").localeCompare(b.Created ?? ""),
    );
  const roots = new Set(unused.map((one) => layersOf(one)[0]));
  const related = kept.filter((one) => roots.has(layersOf(one)[0]));
  const sizes = (await addedBytes([...related, ...unused])).slice(related.length);
  return unused
    .map((one, i) => ({ tags: (one.RepoTags ?? []).toSorted(), kind: kindOf(one), bytes: sizes[i] ?? 0 }))
    .reverse();
}

/** Removes an image by its names and without force, so the engine refuses if a container has started to use it. */
export async function removeImage({ tags }: UnusedImage): Promise<void> {
  for (const tag of tags.toReversed())
    await docker(["image", "rm", tag], { timeout: 300, ignoreError: /no such image|image not known/i });
}

/** Lists the processes that are building or pulling an image. */
export function builders(): LockFileHolder[] {
  const files = existsSync(buildLocks()) ? readdirSync(buildLocks()) : [];
  return files.flatMap((file) => lockHolderOf(path.join(buildLocks(), file)) ?? []);
}

/** A cluster also needs images that no container here has: after an upgrade in place, or if it runs on other hosts. */
async function neededImages(): Promise<(image: DockerImage) => boolean> {
  const containers = await listContainers({});
  const clusters = new Set(containers.flatMap(({ labels }) => labels[LABEL.cluster] ?? []));
  // A program's plan outlives its cluster.
  const ofPrograms = programClusterNames()
    .flatMap((name) => programPlan(name) ?? [])
    .filter(({ cluster, hosts }) => clusters.has(cluster) || hosts.some(({ kind }) => kind !== "local"));
  const planned = JSON.stringify([stackNames().map((name) => localPlan(name)), ofPrograms]);
  const ids = new Set([...containers.map(({ imageId }) => imageId), ...(planned.match(/sha256:\w+/g) ?? [])]);
  // Only its plan shows that a cluster's apps use the task image, and we have no plan of another stack's cluster.
  const hasOthers = [...clusters].some((name) => (localPlan(name) ?? programPlan(name)) === undefined);
  const isNeededName = (tag: string): boolean =>
    debianBase.test(tag) ||
    (clusters.size > 0 && tag.startsWith(`${relayRepository}:`)) ||
    (hasOthers && tag.startsWith(`${buildPrefix}task:`));
  return ({ Id, RepoTags }) => ids.has(Id) || (RepoTags ?? []).some(isNeededName);
}

function isOurs({ RepoTags: tags }: DockerImage): boolean {
  return tags !== null && tags.length > 0 && tags.every((tag) => tag.startsWith(buildPrefix));
}

function kindOf({ RepoTags: tags }: DockerImage): string {
  const [, kind = ""] = (tags?.toSorted()[0] ?? "").split(/[/:]/);
  // `container` is a second name of what the user's Dockerfiles give.
  return kind.replace(/^container$/, "build").replace(/^converted-.*/, "converted");
}

function layersOf({ RootFS }: DockerImage): readonly string[] {
  return RootFS.Layers ?? [];
}

function isBuiltOn(image: DockerImage, base: DockerImage): boolean {
  const own = layersOf(image);
  const below = layersOf(base);
  return below.length > 0 && below.every((layer, i) => own[i] === layer);
}

/**
 * Returns how much each image adds to those before it. Docker reports the size of a layer only in an image's history,
 * so two images count as sharing a layer if their histories are equal up to it.
 */
async function addedBytes(images: readonly DockerImage[]): Promise<number[]> {
  const histories = await inBatches(images, (some) => Promise.all(some.map(({ Id }) => imageHistory(Id))));
  const steps = new Map<string, number>();
  return histories.map((history) => {
    let parent = 0;
    let bytes = 0;
    for (const { Created, CreatedBy, Size } of history.toReversed()) {
      const key = JSON.stringify([parent, Created, CreatedBy, Size]);
      if (!steps.has(key)) bytes += Size;
      parent = steps.get(key) ?? steps.size + 1;
      steps.set(key, parent);
    }
    return bytes;
  });
}

// Another machine cannot mount this one's files, so its engine keeps copies of them in volumes. A container mounts the
// copy by its path there, because a volume cannot stand for a single file.
import { randomBytes } from "node:crypto";
import * as os from "node:os";
import { shortDigest } from "../../base/short-digest";
import { docker } from "../../engine/docker";
import { engineRequest } from "../../engine/docker-api";
import { inspectContainers, listContainers, listVolumes } from "../../engine/docker-queries";
import type { DockerVolume } from "../../engine/docker-types";
import { baseImage } from "../debian-base";
import { withBuildLock } from "../one-builder";
import type { PullOptions } from "../registry/pull";
import type { Labels } from "../../model/labels";

/** A file or folder on the selected machine. */
export interface Copy {
  readonly volume: string;
  readonly path: string;
}

/** The name of the copy in its volume. */
export const nameInVolume = "copy";

const label = {
  /** Identifies the content. */
  content: "mesos-matrix.copy",
  /** Identifies the source, so that a newer copy can start from this one, and replace it. */
  source: "mesos-matrix.copy-of",
  created: "mesos-matrix.copied",
} as const;

/**
 * Labels cannot change, so an empty volume beside a copy says that it is complete, and when it was last asked for. The
 * name of this marker is the copy's, this text and a time.
 */
const markerInfix = "-used-";

const minute = 60_000;
/** How long an unused copy stays: if there is a newer one of its source, and otherwise. */
const lifetimes = { replaced: 60 * minute, any: 7 * 24 * 60 * minute };
const markerLifetime = 10 * minute;

/**
 * Returns the copy that all clusters on the machine share, and creates it if it is missing. It must not be written to.
 * @param fill creates `nameInVolume` in the volume `to`. It may start from `earlier`, the newest copy of the same source.
 */
export async function sharedCopy(
  { source, content }: { readonly source: string; readonly content: string },
  options: PullOptions,
  fill: (to: string, earlier: string | undefined) => Promise<unknown>,
): Promise<Copy> {
  const sourceId = shortDigest(`${os.hostname()} ${source}`);
  const list = (): Promise<DockerVolume[]> => listVolumes({ label: [label.content] });
  // The first one by name, so that all processes choose the same if two have created one at once.
  const find = (all: readonly DockerVolume[]): DockerVolume | undefined =>
    completeCopies(all).find(({ Labels }) => Labels?.[label.content] === content);
  const labelsNow = (): Labels => ({
    [label.content]: content,
    [label.source]: sourceId,
    [label.created]: new Date().toISOString(),
  });
  const mark = ({ Name }: DockerVolume): Promise<DockerVolume> =>
    createVolume(`${Name}${markerInfix}${Date.now()}`, labelsNow());
  const create = async (): Promise<DockerVolume> => {
    const all = await list();
    const present = find(all);
    if (present !== undefined) return present;
    const volume = await createVolume(
      `mesos-matrix-copy-${content}-${randomBytes(3).toString("hex")}`,
      labelsNow(),
    );
    const [earlier] = completeCopies(all)
      .filter(({ Labels }) => Labels?.[label.source] === sourceId)
      .sort((a, b) => createdAt(b) - createdAt(a));
    await filledOrRemoved(volume, () => fill(volume.Name, earlier?.Name));
    await mark(volume);
    await removeUnused(outdatedCopies(all, sourceId, Date.now()));
    return volume;
  };
  const all = await list();
  const found = find(all);
  if (found === undefined) return copyIn(await withBuildLock(`a copy of ${source}`, options, create));
  if (Date.now() - lastUse(found, all) > markerLifetime) {
    await mark(found);
    await removeQuietly(markersOf(found.Name, all).map(({ Name }) => Name));
  }
  return copyIn(found);
}

/** Whether the selected machine still has a copy. Another run may have replaced it. */
export async function isPresent({ volume }: Copy): Promise<boolean> {
  return completeCopies(await listVolumes({ name: [volume] })).length > 0;
}

/**
 * Returns a copy that belongs to one cluster, and is removed with it.
 * @param labels those of the cluster
 */
export async function clusterCopy(
  name: string,
  labels: Labels,
  fill: (to: string) => Promise<unknown>,
): Promise<Copy> {
  const present = (await listVolumes({ name: [name] })).find(({ Name }) => Name === name);
  if (present !== undefined) return copyIn(present);
  const volume = await createVolume(name, labels);
  await filledOrRemoved(volume, () => fill(name));
  return copyIn(volume);
}

/** The arguments of a `docker run` that gives a shell script the volume `to` at `/to`, and `from` at `/from`. */
export async function scriptOnVolumes(
  script: string,
  { from, to }: { readonly from?: string | undefined; readonly to?: string },
  options: PullOptions,
): Promise<string[]> {
  return [
    ...["run", "--rm", "--interactive", "--network", "none", "--log-driver", "none"],
    ...(from === undefined ? [] : ["--volume", `${from}:/from:ro`]),
    ...(to === undefined ? [] : ["--volume", `${to}:/to`]),
    ...[await baseImage(options), "sh", "-ec", script],
  ];
}

/** Chooses the volumes to remove once a source has a new copy. A run may be about to mount a recent one. */
export function outdatedCopies(all: readonly DockerVolume[], sourceId: string, now: number): DockerVolume[] {
  return all.filter(
    (one) =>
      now - lastUse(one, all) > lifetimes[one.Labels?.[label.source] === sourceId ? "replaced" : "any"],
  );
}

/** Docker does not count a mount by path as a use of the volume. */
async function removeUnused(volumes: readonly DockerVolume[]): Promise<void> {
  if (volumes.length === 0) return;
  const containers = await inspectContainers((await listContainers({})).map(({ id }) => id));
  const mounted = JSON.stringify(containers.map(({ Mounts }) => Mounts));
  const unused = volumes.map(({ Name }) => Name).filter((name) => !mounted.includes(copyOf(name)));
  // Each marker goes before its copy.
  await removeQuietly(unused.sort().reverse());
}

/** Another run may be removing the same volumes, and the next copy tries again. */
async function removeQuietly(names: readonly string[]): Promise<void> {
  if (names.length > 0) await docker(["volume", "rm", ...names]).catch(() => undefined);
}

/** Returns the name of a marker's copy, or of the copy itself. */
function copyOf(name: string): string {
  return name.split(markerInfix)[0] ?? name;
}

function markersOf(copy: string, all: readonly DockerVolume[]): DockerVolume[] {
  return all.filter(({ Name }) => Name.startsWith(copy + markerInfix));
}

function lastUse(volume: DockerVolume, all: readonly DockerVolume[]): number {
  return Math.max(...[volume, ...markersOf(copyOf(volume.Name), all)].map(createdAt));
}

function completeCopies(all: readonly DockerVolume[]): DockerVolume[] {
  return all.filter(({ Name }) => markersOf(Name, all).length > 0);
}

async function filledOrRemoved({ Name }: DockerVolume, fill: () => Promise<unknown>): Promise<void> {
  try {
    await fill();
  } catch (error) {
    // The caller has the more useful error.
    await docker(["volume", "rm", Name], { detached: true }).catch(() => undefined);
    throw error;
  }
}

async function createVolume(name: string, labels: Labels): Promise<DockerVolume> {
  return JSON.parse(
    await engineRequest("POST", "/volumes/create", { Name: name, Labels: labels }),
  ) as DockerVolume;
}

function createdAt({ Labels }: DockerVolume): number {
  return Date.parse(Labels?.[label.created] ?? "");
}

function copyIn({ Name, Mountpoint }: DockerVolume): Copy {
  return { volume: Name, path: `${Mountpoint}/${nameInVolume}` };
}

// A cluster on another machine has one copy of each outermost folder that it or its test mounts.
import * as path from "node:path";
import { Readable } from "node:stream";
import { isInside } from "../../base/paths";
import { shortDigest } from "../../base/short-digest";
import { dockerStream } from "../../engine/docker";
import { listVolumes } from "../../engine/docker-queries";
import { copyRole, LABEL, type Labels } from "../../model/labels";
import type { ClusterSpec } from "../../model/spec/spec";
import { realPath } from "../../system/try-read";
import type { PullOptions } from "../registry/pull";
import { fileAt, manifestChanges, manifestText, parseManifest } from "./manifest";
import type { SentFolder } from "./send";
import {
  copyLabel,
  transferTimeout,
  createVolume,
  explained,
  nameInVolume,
  nullSeparated,
  runScript,
  scriptOnVolumes,
  sourceId,
} from "./volumes";

/** A cluster's copy of a file or folder. */
export interface Copy {
  /** The original's path on this machine, with links resolved. */
  readonly top: string;
  readonly volume: string;
  /** The copy's path on the other machine. */
  readonly path: string;
}

/** A copy that `fillCopy` has yet to create or update. */
export interface PlannedCopy extends Copy {
  readonly sent: SentFolder;
}

/** The file `copied` is older than all that a cluster and its test write to the copy. */
const markAsFresh = "touch /to/copied";

/** Writes a record for each entry of a copy, which changes if that is written, replaced or moved. */
const listEntries = (file: string): string =>
  `find ${nameInVolume} -type d -printf '%i %m %U %G\\t%p\\0' -o -printf '%i %C@\\t%p\\0' >${file}; sort -z -o ${file} ${file}`;

/** Drops the paths that are inside others, after resolving their links. */
export function outermost(sources: readonly string[]): string[] {
  const all = [...new Set(sources.map(realPath))].sort();
  return all.filter((one) => !all.some((other) => other !== one && isInside(one, other)));
}

/** Returns a path's place in one of the copies, or undefined if none has it. */
export function pathInCopies(source: string, copies: readonly Copy[]): string | undefined {
  const real = realPath(source);
  const copy = copies.find(({ top }) => isInside(real, top));
  return copy && path.join(copy.path, path.relative(copy.top, real));
}

/**
 * Names a cluster's copies. Masters and agents are already running when a warm cluster's copy is updated, so the name
 * depends on what they mount: a change to that gives another plan, and so a new cluster.
 */
export function planCopies(
  { name, masters, agents }: Pick<ClusterSpec, "name" | "masters" | "agents">,
  folders: readonly SentFolder[],
): PlannedCopy[] {
  const ofNodes = [masters, ...agents].flatMap(({ mounts = [] }) =>
    mounts.map(({ source }) => realPath(source)),
  );
  return folders.map((sent) => {
    const { top, manifest, mountpoint } = sent;
    const mounted = manifest.filter(([entry]) =>
      ofNodes.some((source) => isInside(fileAt(top, entry), source) || isInside(source, fileAt(top, entry))),
    );
    const volume = `${name}-copy-${shortDigest(top)}${shortDigest(manifestText(new Map(mounted)))}`;
    return { top, volume, path: `${mountpoint.replace(sent.volume, volume)}/${nameInVolume}`, sent };
  });
}

/**
 * Creates a cluster's copy, or brings that of a warm cluster up to date.
 * @param labels those of the cluster
 * @param isRestorable whether the cluster may be reset
 * @throws PreconditionError if the machine cannot store it
 */
export async function fillCopy(
  copy: PlannedCopy,
  { labels, isRestorable }: { readonly labels: Labels; readonly isRestorable: boolean },
  options: PullOptions,
): Promise<void> {
  const { top, volume, sent } = copy;
  const restorable = { [copyLabel.restorable]: "true", [copyLabel.original]: sourceId(top) };
  const all = { ...labels, [LABEL.role]: copyRole, [copyLabel.top]: top, ...(isRestorable && restorable) };
  const script = `exec 9</to; flock 9; cd /to
    if [ -e manifest ]; then cmp -s manifest /from/manifest || cat manifest; exit; fi
    rm -rf ${nameInVolume} original; cp -a /from/${nameInVolume} .
    ${isRestorable ? `cp -a ${nameInVolume} original; ${listEntries("restored")}; cp /from/manifest .` : ""}
    ${markAsFresh}`;
  try {
    await createVolume(volume, all);
    const outdated = await runScript(script, { from: sent.volume, to: volume }, options);
    if (outdated !== "") await update(copy, outdated, options);
  } catch (error) {
    throw explained(top, error);
  }
}

/** Lists the copies that a cluster has on the selected machine. */
export async function copiesOf(labels: Labels): Promise<Copy[]> {
  const label = [
    copyLabel.top,
    `${LABEL.cluster}=${labels[LABEL.cluster] ?? ""}`,
    `${LABEL.run}=${labels[LABEL.run] ?? ""}`,
  ];
  return (await listVolumes({ label })).map(({ Name, Mountpoint, Labels: own }) => ({
    top: own?.[copyLabel.top] ?? "",
    volume: Name,
    path: `${Mountpoint}/${nameInVolume}`,
  }));
}

/** Undoes the writes to a cluster's copies, by replacing only the entries that have changed. No container may mount them. */
export async function restoreCopies(
  volumes: readonly { readonly name: string; readonly labels: Labels }[],
  options: PullOptions,
): Promise<void> {
  const script = `cd /to; touch restored; ${listEntries("used")}
    comm -z -13 restored used >changed; cut -z -f2- changed | xargs -0 rm -rf --
    cp -a --update --no-target-directory original ${nameInVolume}
    ${listEntries("restored")}; ${markAsFresh}`;
  const restorable = volumes.filter(({ labels }) => copyLabel.restorable in labels);
  await Promise.all(restorable.map(({ name }) => runScript(script, { to: name }, options)));
}

/** Replaces only the entries that differ, so that the mounts of running nodes stay valid. */
async function update({ volume, sent }: PlannedCopy, outdated: string, options: PullOptions): Promise<void> {
  const { toDelete, toSend } = manifestChanges(parseManifest(outdated), new Map(sent.manifest));
  const deletions = Buffer.concat([nullSeparated(toDelete), nullSeparated(toDelete, "original")]);
  const script = `exec 9</to; flock 9; cd /to; rm manifest
    head -c ${deletions.length} | xargs -0 rm -rf --
    tar --create --format posix --numeric-owner --directory /from --no-recursion --null --files-from - >changes
    tar --extract --numeric-owner <changes
    tar --extract --numeric-owner --transform 's/^${nameInVolume}/original/S' <changes
    ${listEntries("updated")}; comm -z -12 restored updated >unchanged; mv unchanged restored
    rm changes; cp /from/manifest .; ${markAsFresh}`;
  const args = await scriptOnVolumes(script, { from: sent.volume, to: volume }, options);
  const stdin = Readable.from([deletions, nullSeparated(toSend)]);
  await dockerStream(args, { timeout: transferTimeout, signal: options.signal, stdin });
}

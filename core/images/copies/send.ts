// A run sends each folder to a machine once, before its first cell. Its clusters get their copies from there.
import { randomBytes } from "node:crypto";
import { posix } from "node:path";
import { Readable } from "node:stream";
import { promisify } from "node:util";
import { constants, gzip, gzipSync } from "node:zlib";
import { sum } from "../../base/collections";
import { shellQuoted } from "../../base/shell";
import { dockerStream } from "../../engine/docker";
import { listVolumes } from "../../engine/docker-queries";
import type { DockerVolume } from "../../engine/docker-types";
import { LABEL } from "../../model/labels";
import { ownProcess } from "../../system/process-name";
import type { PullOptions } from "../registry/pull";
import { megabytes } from "../transfer-progress";
import { type Manifest, manifestChanges, parseManifest } from "./manifest";
import { packSnapshot, type FolderSnapshot } from "./snapshot";
import {
  copyLabel,
  transferTimeout,
  createVolume,
  explained,
  nameInVolume,
  nullSeparated,
  removeVolumes,
  runScript,
  scriptOnVolumes,
  sourceId,
  type VolumeOwner,
} from "./volumes";

/** A file or folder that a run has sent to the selected machine. Nothing writes to it. */
export interface SentFolder {
  /** Its path on this machine, with links resolved. */
  readonly top: string;
  readonly volume: string;
  /** The volume's path on the machine. */
  readonly mountpoint: string;
  /** The entries of its `Manifest`, in a form that can be passed to a worker. */
  readonly manifest: readonly (readonly [string, string])[];
}

/** After this long, any machine may remove what a run has sent. Before, only one that sees that its process is dead. */
const lifetimeHours = 24;

/** Owns the volumes that a run needs on the selected machine until `removeSent`. */
export function senderFor(run: string): VolumeOwner {
  const expires = new Date(Date.now() + lifetimeHours * 3_600_000).toISOString();
  return {
    // A machine that was lost may come back with the half-written volumes of this same run.
    prefix: `mesos-matrix-sent-${run}-${randomBytes(3).toString("hex")}`,
    labels: { [copyLabel.run]: run, [LABEL.owner]: ownProcess(), [LABEL.expires]: expires },
  };
}

export async function removeSent(run: string): Promise<void> {
  await removeVolumes((await listVolumes({ label: [`${copyLabel.run}=${run}`] })).map(({ Name }) => Name));
}

/**
 * Sends a file or folder to the selected machine. If a warm cluster there has an earlier copy, only the changes travel.
 * @param taking its snapshot, which is read while the machine prepares the volume
 * @throws PreconditionError if a file cannot be read or stored
 */
export async function sendFolder(
  top: string,
  taking: Promise<FolderSnapshot>,
  { prefix, labels }: VolumeOwner,
  options: PullOptions,
): Promise<SentFolder> {
  const prepare = async (): Promise<readonly [DockerVolume, Manifest]> => {
    const created = await createVolume(`${prefix}-${sourceId(top)}`, labels);
    return [created, await startFromWarmCopy(top, created, options)];
  };
  try {
    const preparing = prepare();
    await Promise.allSettled([taking, preparing]);
    const [snapshot, [{ Name: volume, Mountpoint: mountpoint }, before]] = await Promise.all([
      taking,
      preparing,
    ]);
    const { manifest } = snapshot;
    await transfer(snapshot, volume, manifestChanges(before, manifest), options);
    return { top, volume, mountpoint, manifest: [...manifest] };
  } catch (error) {
    throw explained(top, error);
  }
}

/**
 * Gives a volume the files of a warm cluster's original, and returns their manifest. That is empty if there is none.
 * They are hard links if the host allows it, which is safe because a file in either place is only ever replaced.
 */
async function startFromWarmCopy(top: string, to: DockerVolume, options: PullOptions): Promise<Manifest> {
  const ofSource = { label: [`${copyLabel.original}=${sourceId(top)}`] };
  const [warm] = await listVolumes(ofSource);
  if (warm === undefined) return new Map();
  const from = warm.Name;
  // A link cannot lead from one mount to another, so this needs the folder that has both volumes.
  const parent = posix.join(to.Mountpoint, "..", "..");
  const inParent = ({ Mountpoint }: DockerVolume, name: string): string =>
    shellQuoted(posix.join("/parent", posix.relative(parent, Mountpoint), name));
  // Another run may be updating that original, or may have been killed while it did.
  const script = `exec 9</from; flock --shared 9
    [ -e /from/manifest ] || { echo []; exit; }
    cp -a --link ${inParent(warm, "original")} ${inParent(to, nameInVolume)} 2>/dev/null ||
      { rm -rf /to/${nameInVolume}; cp -a /from/original /to/${nameInVolume}; }
    cat /from/manifest`;
  const manifest = parseManifest(await runScript(script, { from, to: to.Name, parent }, options));
  // If the cluster was removed just before, the engine has created an empty volume of that name.
  if (manifest.size === 0) {
    const recreated = (await listVolumes({ name: [from] })).filter(
      ({ Name, Labels }) => Name === from && Labels?.[copyLabel.original] === undefined,
    );
    await removeVolumes(recreated.map(({ Name }) => Name));
  }
  return manifest;
}

async function transfer(
  snapshot: FolderSnapshot,
  volume: string,
  { toDelete, toSend }: ReturnType<typeof manifestChanges>,
  options: PullOptions,
): Promise<void> {
  const bytes = sum(toSend.map((name) => snapshot.entries.get(name)?.size ?? 0));
  options.onProgress(`sending ${megabytes(bytes)} MB of ${snapshot.top}`);
  const deletions = nullSeparated(toDelete);
  const script = `cd /to; gunzip | { head -c ${deletions.length} | xargs -0 rm -rf --; tar --extract --numeric-owner; }; test -s manifest`;
  const args = await scriptOnVolumes(script, { to: volume }, options);
  async function* input(): AsyncGenerator<Uint8Array> {
    yield deletions;
    yield* packSnapshot(snapshot, toSend);
  }
  const unreadable = new AbortController();
  const stdin = Readable.from(inBlocks(input()))
    .map(compress, { concurrency: 4 })
    .on("error", (error) => {
      // A failed script closes its input, and has the better message.
      if (error.name !== "AbortError") unreadable.abort(error);
    });
  const signal = AbortSignal.any([unreadable.signal, ...(options.signal ? [options.signal] : [])]);
  await dockerStream(args, { timeout: transferTimeout, signal, stdin });
}

/** Compression is slower than a local network. So blocks are compressed in parallel, and only if a sample shrinks. */
function compress(block: Buffer): Promise<Buffer> {
  const sample = block.subarray(block.length >> 1).subarray(0, 4096);
  const isWorthIt = gzipSync(sample, { level: constants.Z_BEST_SPEED }).length < 0.9 * sample.length;
  const level = isWorthIt ? constants.Z_BEST_SPEED : constants.Z_NO_COMPRESSION;
  return promisify(gzip)(block, { level, chunkSize: blockSize });
}

const blockSize = 256 * 1024;

/** Joins small parts, because each call of the compressor costs more than a small file's content. */
async function* inBlocks(parts: AsyncIterable<Uint8Array>): AsyncGenerator<Buffer> {
  let block: Uint8Array[] = [];
  let length = 0;
  for await (const part of parts) {
    block.push(part);
    length += part.length;
    if (length < blockSize) continue;
    yield Buffer.concat(block);
    [block, length] = [[], 0];
  }
  yield Buffer.concat(block);
}

import * as path from "node:path";
import { Readable } from "node:stream";
import { sum } from "../../base/collections";
import { isError, PreconditionError } from "../../base/errors";
import { shortDigest } from "../../base/short-digest";
import { archiveOfFiles } from "../../engine/archives";
import { docker, DockerError, dockerStream, NoEngineError } from "../../engine/docker";
import { copyRole, LABEL, type Labels } from "../../model/labels";
import type { PullOptions } from "../registry/pull";
import { megabytes } from "../transfer-progress";
import { type LocalFiles, type Manifest, manifestChanges, readLocalFiles } from "./manifest";
import { clusterCopy, type Copy, nameInVolume, scriptOnVolumes, sharedCopy } from "./volumes";

/** The timeout for sending or duplicating one copy, in seconds. */
const timeout = 1800;

const restorableLabel = "mesos-matrix.restorable";

/** The cluster that a copy belongs to. */
export interface CopyOwner {
  readonly cluster: string;
  readonly labels: Labels;
}

/**
 * Gives the selected machine a read-only copy of a file or folder. Only what its last copy lacks is sent.
 * @throws PreconditionError if a file cannot be read or stored
 */
export function readOnlyCopy(source: string, options: PullOptions): Promise<Copy> {
  return explained(source, async () => {
    const files = await readLocalFiles(source);
    return sharedCopy({ source, content: files.digest }, options, (to, from) =>
      send(files, { from, to }, options),
    );
  });
}

/**
 * Duplicates a copy on its machine, for a cluster that may write to it. The file `/to/copied` is older than all such writes.
 * @param use tells a cluster's copies of the same content apart
 */
export function writableCopy(of: Copy, use: string, owner: CopyOwner, options: PullOptions): Promise<Copy> {
  const script = `cp -a /from/${nameInVolume} /to/; touch /to/copied`;
  return ownCopy(`${use} ${of.volume}`, owner, (to) => runScript(script, { from: of.volume, to }, options));
}

/** Like `writableCopy`, but for a mount of the cluster itself, which a reset must be able to restore. */
export function restorableCopy(
  of: Copy,
  source: string,
  owner: CopyOwner,
  options: PullOptions,
): Promise<Copy> {
  const script = `cp -a /from/${nameInVolume} /to/; cp -a /from/${nameInVolume} /to/original`;
  const labels = { ...owner.labels, [restorableLabel]: "true" };
  return ownCopy(`${source} ${of.volume}`, { ...owner, labels }, (to) =>
    runScript(script, { from: of.volume, to }, options),
  );
}

/** Undoes the writes to those of a cluster's volumes that `restorableCopy` made. No container may mount them. */
export async function restoreCopies(
  volumes: readonly { readonly name: string; readonly labels: Labels }[],
  options: PullOptions,
): Promise<void> {
  const script = `rm -rf /to/${nameInVolume}; cp -a /to/original /to/${nameInVolume}`;
  const restorable = volumes.filter(({ labels }) => restorableLabel in labels);
  await Promise.all(restorable.map(({ name }) => runScript(script, { to: name }, options)));
}

async function runScript(
  script: string,
  volumes: { readonly from?: string; readonly to: string },
  options: PullOptions,
): Promise<void> {
  await docker(await scriptOnVolumes(script, volumes, options), { timeout, signal: options.signal });
}

/** Sends a secret, of which nothing may outlast its cluster. */
export function secretCopy(source: string, owner: CopyOwner, options: PullOptions): Promise<Copy> {
  return explained(source, async () => {
    const files = await readLocalFiles(source);
    return ownCopy(`${source} ${files.digest}`, owner, (to) => send(files, { to }, options));
  });
}

function ownCopy(
  key: string,
  { cluster, labels }: CopyOwner,
  fill: (to: string) => Promise<void>,
): Promise<Copy> {
  return clusterCopy(`${cluster}-copy-${shortDigest(key)}`, { ...labels, [LABEL.role]: copyRole }, fill);
}

async function send(
  { top, manifest, sizes }: LocalFiles,
  volumes: { readonly from?: string | undefined; readonly to: string },
  options: PullOptions,
): Promise<void> {
  const { onProgress, signal } = options;
  const { from } = volumes;
  const before =
    from === undefined
      ? "{}"
      : await docker(await scriptOnVolumes("cat /from/manifest", { from }, options), { timeout, signal });
  const { toDelete, toSend } = manifestChanges(JSON.parse(before) as Manifest, manifest);
  onProgress(`sending ${megabytes(sum(toSend.map((name) => sizes.get(name) ?? 0)))} MB of ${top}`);
  const deletions = Buffer.from(toDelete.map((name) => `${path.posix.join(nameInVolume, name)}\0`).join(""));
  const listing = Buffer.from(JSON.stringify(manifest));
  const script = [
    "cd /to",
    ...(from === undefined ? [] : [`cp -a /from/${nameInVolume} .`]),
    `head -c ${deletions.length} | xargs -0 rm -rf --`,
    `head -c ${listing.length} >manifest`,
    "tar --extract --gzip --numeric-owner",
  ].join("\n");
  const archive = await archiveOf(top, toSend);
  async function* input(): AsyncGenerator<Uint8Array> {
    yield Buffer.concat([deletions, listing]);
    yield* archive;
  }
  const stdin = Readable.from(input());
  const unreadable = new AbortController();
  stdin.once("error", (error) => unreadable.abort(error));
  const stop = AbortSignal.any([unreadable.signal, ...(signal === undefined ? [] : [signal])]);
  await dockerStream(await scriptOnVolumes(script, volumes, options), { timeout, signal: stop, stdin });
}

/** Packs some entries of a folder, or a single file, under `nameInVolume`. */
function archiveOf(top: string, names: readonly string[]): Promise<AsyncIterable<Uint8Array>> {
  const base = path.basename(top);
  return archiveOfFiles(
    names.map((name) => path.join(base, name)),
    {
      cwd: path.dirname(top),
      gzip: { level: 1 },
      noDirRecurse: true,
      rename: (file) => path.posix.join(nameInVolume, path.relative(base, file)),
    },
  );
}

async function explained(source: string, work: () => Promise<Copy>): Promise<Copy> {
  try {
    return await work();
  } catch (error) {
    if (!isError(error) || error instanceof NoEngineError) throw error;
    if (!(error instanceof DockerError) && !("syscall" in error)) throw error;
    throw new PreconditionError(`${source} cannot be copied to the machine: ${error.message}`, {
      cause: error,
    });
  }
}

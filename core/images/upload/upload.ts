import { createReadStream, statfsSync } from "node:fs";
import { PassThrough, pipeline, type Transform } from "node:stream";
import { constants, createGzip } from "node:zlib";
import {
  docker,
  DockerError,
  dockerStream,
  DockerTimeoutError,
  NoEngineError,
  type WorkOptions,
} from "../../engine/docker";
import { inspectImages } from "../../engine/docker-queries";
import { dockerSource } from "../../engine/docker-source";
import { errorMessage } from "../../base/errors";
import { inBatches } from "../../base/collections";
import { stateDir } from "../../system/paths";
import { ownProcess } from "../../system/process-name";
import { findImage, loadedImages, withLoadRetry } from "../engine-images";
import { withBuildLock } from "../one-builder";
import { megabytes } from "../transfer-progress";
import { missingBlobs } from "./layout";
import { lastPiece, type Piece, pieceOf, type SourceImage, spoolImage } from "./pieces";
import { UploadProgress } from "./progress";
import { joinSpool, type Spool } from "./spool";
import { allWhenSettled } from "../../base/wait";

/** A machine whose engine needs an image. */
export interface ImageHost {
  /** The host's name, as shown in messages. */
  readonly key: string;
  /** The address of the host's Docker engine, in the docker client's format. */
  readonly engine: string;
  /** Identifies the machine to other processes, which reach its engine at other addresses. */
  readonly machine?: string;
}

export interface UploadOptions extends WorkOptions {
  /** The uploads of one cluster share their work and their total. By default, those of this process do. */
  readonly cluster?: string | undefined;
}

interface Upload {
  readonly image: SourceImage;
  /** The image's size according to its engine. */
  readonly bytes: number;
  readonly host: ImageHost;
  readonly spool: Spool;
  readonly progress: UploadProgress;
  readonly signal: AbortSignal | undefined;
}

/** The timeout for saving one image, and for sending it, in seconds. */
const timeout = 1800;
/** The spool's disk also has Pulumi's state, and must hold this many images, because several are saved at once. */
const spareImages = 10;

/**
 * Sends a host the layers that it lacks, or the whole image if that fails. For a lab host that had Mesos 1.8.1, sending
 * 1.11.0 took 21 MB, against 443 MB with `docker save | docker load` (test/integration/upload.test.ts).
 * @returns the names under which the host's engine loaded the image
 */
export async function upload(image: SourceImage, host: ImageHost, options: UploadOptions): Promise<string[]> {
  const { onProgress, signal, cluster = ownProcess() } = options;
  using spool = joinSpool(cluster);
  const [details] = await inspectImages([image.id], { engine: image.engine, signal });
  const progress = new UploadProgress(spool, host.key, onProgress);
  const job = { image, bytes: details?.Size ?? 0, host, spool, progress, signal };
  try {
    return await sendMissing(job);
  } catch (error) {
    signal?.throwIfAborted();
    if (wouldFailAgain(error)) throw error;
    onProgress(`${host.key}: falling back to the whole image (${errorMessage(error)})`);
    return await inTurn(job, () => withLoadRetry(() => sendWhole(job)));
  }
}

async function sendMissing(job: Upload): Promise<string[]> {
  const { image, host, spool, progress, signal } = job;
  const { bavail, bsize } = statfsSync(spool.folder);
  const room = spareImages * job.bytes;
  if (bavail * bsize < room) throw new Error(`${stateDir()} has less than ${megabytes(room)} MB free`);
  const deadline = (): AbortSignal =>
    AbortSignal.any([AbortSignal.timeout(timeout * 1000), ...(signal ? [signal] : [])]);
  const layout = await spoolImage(image, spool, deadline());
  const prepare = async (): Promise<Piece[]> => {
    const missing = missingBlobs(layout, await layersOnHost(job));
    // Fail only when nothing is writing to the spool any more.
    const pieces = await allWhenSettled(missing.map((digest) => pieceOf(digest, layout, spool, deadline())));
    progress.expect(pieces);
    return pieces;
  };
  async function* archive(pieces: readonly Piece[]): AsyncGenerator<Buffer> {
    for (const { digest, file } of pieces) yield* progress.count(digest, createReadStream(file));
    yield await lastPiece(layout);
  }
  // Prepare before waiting, so that the total includes this image, and again afterwards, when the host has more layers.
  await prepare();
  const names = await inTurn(job, () =>
    withLoadRetry(async () => load(archive(await prepare()), new PassThrough(), job)),
  );
  // containerd's store also accepts the archive if it has an omitted layer only in another compression.
  const [own, loaded] = await Promise.all([
    findImage(image.id, image.engine),
    findImage(names[0] ?? image.id, host.engine),
  ]);
  if (loaded?.content === own?.content) return names;
  await discard(names, host);
  throw new Error("its engine cannot reuse the layers that it has");
}

async function sendWhole(job: Upload): Promise<string[]> {
  const { image, bytes, progress } = job;
  progress.expect([{ digest: image.id, bytes }]);
  const saved = dockerSource(["save", image.name], { engine: image.engine });
  try {
    return await load(
      progress.count(image.id, saved.output),
      createGzip({ level: constants.Z_BEST_SPEED }),
      job,
    );
  } catch (error) {
    const failure = await saved.failure();
    throw failure === undefined ? error : new Error(`docker save ${image.name}: ${failure.stderr}`);
  } finally {
    saved.end();
  }
}

/** Lets a host receive one image at a time, so that a layer that several images share is sent once. */
function inTurn<T>({ host, signal }: Upload, send: () => Promise<T>): Promise<T> {
  return withBuildLock(
    `an image on ${host.machine ?? host.engine}`,
    { onProgress: () => undefined, signal },
    send,
  );
}

async function load(archive: AsyncIterable<Buffer>, encoder: Transform, job: Upload): Promise<string[]> {
  const unreadable = new AbortController();
  const stdin = pipeline(archive, encoder, (error) => {
    // A failed `docker load` closes its input, and has the better message.
    if (error && error.code !== "ERR_STREAM_PREMATURE_CLOSE") unreadable.abort(error);
  });
  const signal = AbortSignal.any([unreadable.signal, ...(job.signal ? [job.signal] : [])]);
  const output = await dockerStream(["load"], { engine: job.host.engine, timeout, signal, stdin });
  // With containerd's store, `docker load` succeeds even if unpacking a layer fails.
  const failure = /^Error unpacking image .*/m.exec(output);
  if (failure === null) return loadedImages(output);
  await discard(loadedImages(output), job.host);
  throw new DockerError(`docker load: ${failure[0]}`);
}

/** Removes an image that was loaded but is incomplete, so that the next update does not take it for present. */
async function discard(names: readonly string[], { engine }: ImageHost): Promise<void> {
  // The caller has the more useful error.
  await docker(["image", "rm", ...names], { engine, detached: true }).catch(() => undefined);
}

/** Lists the layers of each image on the host. */
async function layersOnHost({ host: { engine }, signal }: Upload): Promise<(readonly string[])[]> {
  const listed = await docker(["image", "ls", "--quiet", "--no-trunc"], { engine, signal, timeout: 300 });
  const ids = [...new Set(listed.match(/^sha256:\w+$/gm))];
  const images = await inBatches(ids, (some) => inspectImages(some, { engine, signal }));
  return images.map(({ RootFS }) => RootFS.Layers ?? []);
}

/** Whether an engine is out of reach or out of space, so that sending more cannot help. */
function wouldFailAgain(error: unknown): boolean {
  if (error instanceof NoEngineError || error instanceof DockerTimeoutError) return true;
  return error instanceof DockerError && /no space left/i.test(error.message);
}

// Cuts a saved image into compressed tar entries. Concatenated gzip files are a valid gzip file, so any selection of
// these pieces is an archive for `docker load`.
import { createReadStream, createWriteStream, readFileSync } from "node:fs";
import { mkdir, rename, rm, stat, writeFile } from "node:fs/promises";
import * as path from "node:path";
import { addAbortSignal } from "node:stream";
import { pipeline } from "node:stream/promises";
import { constants, createGzip, gzipSync } from "node:zlib";
import { extractArchive } from "../../engine/archives";
import { dockerSource } from "../../engine/docker-source";
import { blobPath, type Layout, layoutOf, type SavedFiles } from "./layout";
import { sharedFile, type Spool } from "./spool";

/** An image on the engine that supplies it. */
export interface SourceImage {
  readonly id: string;
  /** The argument for `docker save`. */
  readonly name: string;
  /** Default: this machine's. */
  readonly engine: string | undefined;
}

/** A file that holds one blob as a compressed tar entry. */
export interface Piece {
  readonly digest: string;
  readonly file: string;
  readonly bytes: number;
}

const block = 512;

/** Saves an image's blobs in the spool, unless another upload has done so. */
export async function spoolImage(image: SourceImage, spool: Spool, signal: AbortSignal): Promise<Layout> {
  const file = await sharedFile(spool, `${fileName(image.id)}.layout`, signal, async (draft) => {
    const folder = `${draft}.saved`;
    await mkdir(folder);
    try {
      const layout = layoutOf(await save(image, folder, signal));
      for (const [digest, saved] of Object.entries(layout.blobs))
        await rename(path.join(folder, saved), path.join(spool.folder, fileName(digest)));
      await writeFile(draft, JSON.stringify(layout));
    } finally {
      await rm(folder, { recursive: true, force: true });
    }
  });
  return JSON.parse(readFileSync(file, "utf8")) as Layout;
}

/** Compresses a blob of a spooled image, unless another upload has done so. */
export async function pieceOf(
  digest: string,
  { layers }: Layout,
  spool: Spool,
  signal: AbortSignal,
): Promise<Piece> {
  const file = await sharedFile(spool, `${fileName(digest)}.gz`, signal, async (draft) => {
    const blob = path.join(spool.folder, fileName(digest));
    const { size } = await stat(blob);
    const isCompressed = layers.some((one) => one.blob === digest && one.diffId !== digest);
    const level = isCompressed ? constants.Z_NO_COMPRESSION : constants.Z_BEST_SPEED;
    const chunkSize = 1 << 20;
    async function* entry(): AsyncGenerator<Buffer> {
      yield await header(blobPath(digest), size);
      yield* createReadStream(blob, { highWaterMark: chunkSize });
      yield padding(size);
    }
    await pipeline(entry, createGzip({ level, chunkSize }), createWriteStream(draft), { signal });
  });
  return { digest, file, bytes: (await stat(file)).size };
}

/** Returns the end of the archive. It has the manifests, so an engine cannot create an image from a truncated upload. */
export async function lastPiece({ texts }: Layout): Promise<Buffer> {
  const parts: Buffer[] = [];
  for (const [file, text] of Object.entries(texts)) {
    const content = Buffer.from(text);
    parts.push(await header(file, content.length), content, padding(content.length));
  }
  return gzipSync(Buffer.concat([...parts, Buffer.alloc(2 * block)]));
}

async function save({ name, engine }: SourceImage, cwd: string, signal: AbortSignal): Promise<SavedFiles> {
  const sizes = new Map<string, number>();
  const saved = dockerSource(["save", name], { engine });
  try {
    const extracted = extractArchive(addAbortSignal(signal, saved.output), {
      cwd,
      strict: true,
      filter: (file, { type, size }) => {
        if (type === "File") sizes.set(file, size);
        return type === "File";
      },
    });
    // If Docker has cut the archive short, its own error says why.
    await extracted.catch((error: unknown) => {
      if (!saved.output.readableEnded) throw error;
    });
    const failure = await saved.failure();
    if (failure !== undefined) throw new Error(`docker save: ${failure.stderr}`);
    await extracted;
  } finally {
    saved.end();
  }
  const read = (file: string): string => {
    if (!sizes.has(file)) throw new Error(`docker save left out ${file}`);
    return readFileSync(path.join(cwd, file), "utf8");
  };
  return { sizes, read };
}

async function header(file: string, size: number): Promise<Buffer> {
  const { Header } = await import("tar");
  const bytes = Buffer.alloc(block);
  new Header({ path: file, size, type: "File", mode: 0o644, uid: 0, gid: 0, mtime: new Date(0) }).encode(
    bytes,
  );
  return bytes;
}

function padding(size: number): Buffer {
  return Buffer.alloc((block - (size % block)) % block);
}

function fileName(digest: string): string {
  return digest.replace(/\W/g, "-");
}

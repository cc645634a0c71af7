// Describes a file or folder, so that another machine gets only the parts that it lacks.
import { createHash } from "node:crypto";
import {
  closeSync,
  constants,
  fstatSync,
  lstatSync,
  openSync,
  readdirSync,
  readlinkSync,
  readSync,
  type Stats,
} from "node:fs";
import { setImmediate } from "node:timers/promises";
import { isInside } from "../../base/paths";
import { isRunOutput } from "../../system/run-output";

/** The fingerprint of each file, link and folder, by its relative path. The top has the empty path. */
export type Manifest = ReadonlyMap<string, string>;

/** A file, link or folder that is being read. */
export interface OpenEntry extends Disposable {
  readonly stat: Stats;
  readonly linkTarget: string | undefined;
  /** Exactly `stat.size` bytes of a file, even if it grows or shrinks meanwhile. */
  content(): Iterable<Buffer>;
  /** Covers the bytes that `content` has returned. */
  fingerprint(): string;
}

const chunkSize = 1024 * 1024;
/** How many milliseconds reading may keep timers and signals waiting. */
const longestTurn = 20;

/**
 * Lists a folder's entries, parents first. It leaves out the output of runs.
 * @param needed paths that are listed even if they are such output
 */
export async function namesBelow(top: string, needed: readonly string[] = []): Promise<string[]> {
  const names = [""];
  const folders = unlessGone(() => lstatSync(top))?.isDirectory() === true ? [""] : [];
  const pause = pacer();
  for (const folder of folders) {
    await pause();
    for (const entry of unlessGone(() => readdirSync(fileAt(top, folder), { withFileTypes: true })) ?? []) {
      const name = folder === "" ? entry.name : `${folder}/${entry.name}`;
      const file = fileAt(top, name);
      if (isRunOutput(file, entry.isDirectory()) && !needed.some((one) => isInside(one, file))) continue;
      names.push(name);
      if (entry.isDirectory()) folders.push(name);
    }
  }
  return names;
}

/** Reads the fingerprints of some entries of a folder. It leaves out those that are gone, and sockets and devices. */
export async function readManifest(top: string, names: Iterable<string>): Promise<Manifest> {
  const manifest = new Map<string, string>();
  const pause = pacer();
  for (const name of names) {
    using entry = openEntry(fileAt(top, name));
    if (entry === undefined) continue;
    for (const _ of entry.content()) await pause();
    manifest.set(name, entry.fingerprint());
  }
  return manifest;
}

/** Returns undefined if the entry is gone, or is a socket or a device. Its calls are synchronous, which is much faster for small files. */
export function openEntry(file: string): OpenEntry | undefined {
  return unlessGone(() => {
    const listed = lstatSync(file);
    if (!listed.isFile() && !listed.isDirectory() && !listed.isSymbolicLink()) return undefined;
    const linkTarget = listed.isSymbolicLink() ? readlinkSync(file) : undefined;
    const descriptor = listed.isFile()
      ? openSync(file, constants.O_RDONLY | constants.O_NONBLOCK)
      : undefined;
    // An editor may have replaced the file in between.
    const stat = descriptor === undefined ? listed : fstatSync(descriptor);
    const hash = createHash("sha256").update(linkTarget ?? "");
    const rights = `${stat.mode.toString(8)} ${stat.uid}:${stat.gid}`;
    return {
      stat,
      linkTarget,
      *content() {
        if (descriptor === undefined || !stat.isFile()) return;
        for (const chunk of chunksOf(descriptor, 0, stat.size)) {
          hash.update(chunk);
          yield chunk;
        }
      },
      fingerprint: () => (stat.isDirectory() ? rights : `${rights} ${hash.digest("hex").slice(0, 24)}`),
      [Symbol.dispose]: () => {
        if (descriptor !== undefined) closeSync(descriptor);
      },
    };
  });
}

/** Lists what turns a copy of `before` into one of `after`. Whatever has changed is deleted first, since its type may differ. */
export function manifestChanges(
  before: Manifest,
  after: Manifest,
): { readonly toDelete: string[]; readonly toSend: string[] } {
  const toDelete = [...before.keys()].filter((name) => before.get(name) !== after.get(name));
  const deleted = new Set(toDelete);
  const isBelowDeleted = (name: string): boolean =>
    deleted.size > 0 && name.split("/").some((_, i, parts) => deleted.has(parts.slice(0, i).join("/")));
  return {
    toDelete,
    toSend: [...after.keys()].filter((name) => before.get(name) !== after.get(name) || isBelowDeleted(name)),
  };
}

/** Equal manifests give equal texts. */
export function manifestText(manifest: Manifest): string {
  return JSON.stringify([...manifest].sort(([a], [b]) => (a < b ? -1 : 1)));
}

export function parseManifest(text: string): Manifest {
  return new Map(JSON.parse(text) as [string, string][]);
}

export function isLink(fingerprint: string): boolean {
  return (Number.parseInt(fingerprint, 8) & constants.S_IFMT) === constants.S_IFLNK;
}

export function fileAt(top: string, name: string): string {
  return name === "" ? top : `${top}/${name}`;
}

/** Returns a function to await often during synchronous work. */
export function pacer(signal?: AbortSignal): () => Promise<void> {
  let paused = performance.now();
  return async () => {
    if (performance.now() - paused < longestTurn) return;
    await setImmediate(undefined, { signal });
    paused = performance.now();
  };
}

export function* chunksOf(descriptor: number, start: number, size: number): Generator<Buffer> {
  for (let at = 0; at < size; at += chunkSize) {
    // An archive states a file's size before its content, so a file that has shrunk ends with zeros.
    const chunk = Buffer.alloc(Math.min(chunkSize, size - at));
    for (let filled = 0, read = 1; filled < chunk.length && read > 0; filled += read)
      read = readSync(descriptor, chunk, filled, chunk.length - filled, start + at + filled);
    yield chunk;
  }
}

function unlessGone<T>(read: () => T): T | undefined {
  try {
    return read();
  } catch (error) {
    if (["ENOENT", "ENOTDIR"].includes((error as NodeJS.ErrnoException).code ?? "")) return undefined;
    throw error;
  }
}

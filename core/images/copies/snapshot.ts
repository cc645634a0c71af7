// A run reads each folder once, so that every machine gets the same files, however late it joins.
import { randomUUID } from "node:crypto";
import { closeSync, mkdirSync, openSync, type Stats, unlinkSync, writeFileSync } from "node:fs";
import * as path from "node:path";
import { Pack, WriteEntry } from "tar";
import { stateDir } from "../../system/paths";
import { chunksOf, fileAt, type Manifest, manifestText, namesBelow, openEntry, pacer } from "./manifest";
import { explained, nameInVolume } from "./volumes";

/** A file or folder as it was read. The fingerprints come from the stored bytes, so they are true even if it changed meanwhile. */
export interface FolderSnapshot extends Disposable {
  /** Its path on this machine, with links resolved. */
  readonly top: string;
  readonly manifest: Manifest;
  readonly entries: ReadonlyMap<string, StoredEntry>;
  /** The descriptor of a file with all the contents. It has no name, so it disappears even if this process is killed. */
  readonly store: number;
}

interface StoredEntry extends Pick<Stats, "mode" | "uid" | "gid" | "mtime" | "size"> {
  readonly type: "File" | "Directory" | "SymbolicLink";
  readonly linkpath?: string;
  /** The position of its content in the store. */
  readonly start: number;
}

/**
 * @param needed the paths in it that are mounted
 * @throws PreconditionError if a file cannot be read or stored
 */
export async function takeSnapshot(
  top: string,
  needed: readonly string[],
  signal: AbortSignal | undefined,
): Promise<FolderSnapshot> {
  try {
    using stack = new DisposableStack();
    const store = stack.adopt(openStore(), closeSync);
    const manifest = new Map<string, string>();
    const entries = new Map<string, StoredEntry>();
    const pause = pacer(signal);
    let start = 0;
    for (const name of await namesBelow(top, needed)) {
      await pause();
      using entry = openEntry(fileAt(top, name));
      if (entry === undefined) continue;
      for (const chunk of entry.content()) {
        writeFileSync(store, chunk);
        await pause();
      }
      const { stat, linkTarget: linkpath } = entry;
      const type = stat.isDirectory() ? "Directory" : linkpath === undefined ? "File" : "SymbolicLink";
      const { mode, uid, gid, mtime } = stat;
      const size = stat.isFile() ? stat.size : 0;
      entries.set(name, {
        type,
        mode: mode & 0o7777,
        uid,
        gid,
        mtime,
        size,
        start,
        ...(linkpath && { linkpath }),
      });
      manifest.set(name, entry.fingerprint());
      start += size;
    }
    const owned = stack.move();
    return { top, manifest, entries, store, [Symbol.dispose]: () => owned.dispose() };
  } catch (error) {
    throw explained(top, error);
  }
}

/** Packs some entries under `nameInVolume`, followed by the file `manifest`, which describes them all. */
export function packSnapshot(
  { manifest, entries, store }: FolderSnapshot,
  names: readonly string[],
): AsyncIterable<Uint8Array> {
  const wanted = new Set(names);
  async function* toPack(): AsyncGenerator<WriteEntry> {
    const pause = pacer();
    for (const [name, { start, ...header }] of entries) {
      if (!wanted.has(name)) continue;
      await pause();
      const { type, size } = header;
      const about = { ...header, path: path.posix.join(nameInVolume, name, type === "Directory" ? "/" : "") };
      yield type === "File" ? new WriteEntry(about, chunksOf(store, start, size)) : new WriteEntry(about);
    }
    const about = { path: "manifest", mode: 0o600, uid: 0, gid: 0, mtime: new Date() };
    yield new WriteEntry(about, manifestText(manifest));
  }
  return new Pack({ strict: true }).add(toPack()).end();
}

/** The folder for temporary files may be in memory, and a project can be large. */
function openStore(): number {
  mkdirSync(stateDir(), { recursive: true, mode: 0o700 });
  const file = path.join(stateDir(), `snapshot-${randomUUID()}`);
  const descriptor = openSync(file, "wx+", 0o600);
  unlinkSync(file);
  return descriptor;
}

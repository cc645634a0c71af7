// The tar archives in which files travel to and from an engine. The library is loaded on first use, because most commands
// never need it.
import type { Stats } from "node:fs";
import * as fs from "node:fs/promises";
import type { Readable } from "node:stream";
import type { ExtractOptions, PackOptions, ReadEntry } from "tar";

/** A file or folder that exists only in an archive. */
interface OwnEntry {
  /** Relative. A folder has no content. */
  readonly path: string;
  readonly mode: number;
  readonly content?: Buffer;
}

/** Makes an archive of files and folders that belong to root. */
export async function archiveOfEntries(own: readonly OwnEntry[]): Promise<Buffer> {
  const { PackSync, WriteEntry } = await import("tar");
  const archive = new PackSync({ strict: true });
  for (const { path, mode, content } of own) {
    const type = content === undefined ? "Directory" : "File";
    archive.add(new WriteEntry({ path, mode, type, uid: 0, gid: 0, mtime: new Date() }, content));
  }
  return Buffer.concat([...archive.end()]);
}

interface FileOptions extends Pick<PackOptions, "filter" | "gzip" | "noDirRecurse"> {
  readonly cwd: string;
  /** Returns a file's path in the archive. */
  readonly rename: (file: string) => string;
}

/** Packs files of this machine while the result is read. Sockets and devices are left out, and a missing file is an error. */
export async function archiveOfFiles(
  names: readonly string[],
  { rename, ...options }: FileOptions,
): Promise<AsyncIterable<Uint8Array>> {
  const { Pack, zlibCodecs } = await import("tar");
  // A hard link would point to its target's old path, or to a file that is not in this archive.
  const unlinked = async (file: string): Promise<Stats> => Object.assign(await fs.lstat(file), { nlink: 1 });
  const archive = new Pack({
    ...options,
    // The default codec ignores the level of compression.
    codecs: zlibCodecs(),
    fs: { ...fs, lstat: unlinked },
    onWriteEntry: (entry) => void (entry.path = rename(entry.path)),
    onwarn: (code, message, data) => {
      if (code !== "TAR_ENTRY_ERROR") return;
      // Callers know a problem with the user's files by its `syscall`.
      throw data instanceof Error
        ? data
        : Object.assign(new Error(`${String(data.path)}: ${message}`), { syscall: "open" });
    },
  });
  for (const name of names) archive.add(name);
  return archive.end();
}

/** Visits the entries of the archive that a program prints, until `visit` returns true. */
export function visitArchive(
  output: Readable,
  visit: (entry: ReadEntry) => boolean | Promise<boolean>,
): Promise<void> {
  return readOutput(output, async (input) => {
    const { entries } = await import("tar");
    for await (const entry of entries(input)) if (await visit(entry)) return;
  });
}

/** Unpacks the archive that a program prints. The files belong to the current user. */
export function extractArchive(
  output: Readable,
  options: Pick<ExtractOptions, "cwd" | "filter" | "keep" | "onwarn" | "strict">,
): Promise<void> {
  return readOutput(output, async (input) => {
    const { extract } = await import("tar");
    await extract({ ...options, input, preserveOwner: false });
  });
}

async function readOutput(
  output: Readable,
  read: (input: AsyncIterable<Uint8Array>) => Promise<void>,
): Promise<void> {
  // Node discards the output of a program that exits before anything listens to it.
  const hold = (): void => undefined;
  output.on("readable", hold).on("error", hold);
  try {
    await read(output.iterator({ destroyOnReturn: false }));
  } finally {
    // The library stops at the first empty block. If the pipe were closed or left full, the program would fail or hang.
    output.off("readable", hold).resume();
  }
}

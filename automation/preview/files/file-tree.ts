import { createHash } from "node:crypto";
import { createReadStream } from "node:fs";
import { lstat, readlink } from "node:fs/promises";
import * as path from "node:path";
import { inspectPath, readConfigText } from "../../../core/config/files/load";
import { filesBelow } from "../../../core/system/files-below";

/** The files that one side of a preview sees: those on disk, or those in a git revision. */
export interface FileTree {
  /**
   * Follows the links in an absolute path. Returns undefined if it does not exist.
   * @throws UnreadableError if that cannot be determined
   */
  readonly find: (file: string) => Promise<FoundPath | undefined>;
  /** @throws ConfigError if it is not a text file */
  readonly read: (found: FoundPath) => Promise<string>;
  readonly list: (found: FoundPath) => Promise<Listing>;
}

export interface FoundPath {
  /** The absolute path, without links. */
  readonly real: string;
  readonly isFolder: boolean;
  /** False if the contents come from a git revision. */
  readonly onDisk: boolean;
}

/** The files and links in a folder, by relative path. A single file is listed under the empty path. */
export type Listing = ReadonlyMap<string, TreeEntry>;

/** A file's mode and object id, as git records them. */
export interface TreeEntry {
  readonly mode: string;
  readonly id: string;
}

export const modes = {
  file: "100644",
  program: "100755",
  link: "120000",
  folder: "040000",
  submodule: "160000",
} as const;

/** Thrown if a path may exist on one side, but cannot be read. */
export class UnreadableError extends Error {
  override readonly name = "UnreadableError";
}

/** The files on disk, whether or not git tracks them. */
export function diskTree(signal: AbortSignal): FileTree {
  return {
    find: (file) => {
      const found = inspectPath(file);
      return Promise.resolve(found && { real: found.real, isFolder: found.kind === "folder", onDisk: true });
    },
    read: ({ real }) => Promise.resolve().then(() => readConfigText(real)),
    list: async ({ real, isFolder }) => {
      const listing = new Map<string, TreeEntry>();
      try {
        const names = isFolder ? await filesBelow(real, (name) => path.basename(name) !== ".git") : [""];
        for (const name of names) {
          signal.throwIfAborted();
          const entry = await entryOnDisk(path.join(real, name), signal);
          if (entry !== undefined) listing.set(name, entry);
        }
      } catch (error) {
        if (signal.aborted || (error as NodeJS.ErrnoException).syscall === undefined) throw error;
        throw new UnreadableError((error as Error).message, { cause: error });
      }
      return listing;
    },
  };
}

/** Hashes a file or link as git would without conversions. Returns undefined for anything else, such as a pipe. */
async function entryOnDisk(file: string, signal: AbortSignal): Promise<TreeEntry | undefined> {
  const stat = await lstat(file);
  if (stat.isSymbolicLink()) return linkEntry(file, "sha1");
  if (!stat.isFile()) return undefined;
  const hash = createHash("sha1").update(`blob ${stat.size}\0`);
  for await (const chunk of createReadStream(file, { signal })) hash.update(chunk as Buffer);
  return { mode: fileMode(stat.mode), id: hash.digest("hex") };
}

export async function linkEntry(file: string, algorithm: string): Promise<TreeEntry> {
  const target = await readlink(file, "buffer");
  const id = createHash(algorithm).update(`blob ${target.length}\0`).update(target).digest("hex");
  return { mode: modes.link, id };
}

export function fileMode(permissions: number): string {
  return (permissions & 0o100) === 0 ? modes.file : modes.program;
}

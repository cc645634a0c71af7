import { createHash, type Hash } from "node:crypto";
import { createReadStream } from "node:fs";
import { lstat, readdir, readlink } from "node:fs/promises";
import * as path from "node:path";

/** Decides whether to include a path, given relative to the folder. Excluded subfolders are not searched. */
export type PathFilter = (relative: string, isFolder: boolean) => boolean;

/** Lists the regular files and links under a folder, sorted. Links are not followed. */
export async function filesBelow(
  folder: string,
  counts: PathFilter = () => true,
  withFolders = false,
): Promise<string[]> {
  const found: string[] = [];
  const open = [""];
  for (let at = open.pop(); at !== undefined; at = open.pop()) {
    for (const entry of await readdir(path.join(folder, at), { withFileTypes: true })) {
      const relative = path.join(at, entry.name);
      if (!counts(relative, entry.isDirectory())) continue;
      if (entry.isDirectory()) open.push(relative);
      if (entry.isDirectory() ? withFolders : entry.isFile() || entry.isSymbolicLink()) found.push(relative);
    }
  }
  return found.sort();
}

/**
 * Computes a 12-digit hash of an image's files and other inputs. It covers file names, executable bits,
 * contents and link targets.
 */
export async function contentHash(
  files: readonly { readonly name: string; readonly file: string }[],
  ...rest: readonly string[]
): Promise<string> {
  const hash = createHash("sha256").update(JSON.stringify(rest));
  for (const { name, file } of files) {
    const stat = await lstat(file);
    const link = stat.isSymbolicLink();
    hash.update(
      JSON.stringify([name, link, (stat.mode & 0o111) !== 0, link ? await readlink(file) : stat.size]),
    );
    if (!link) await addFile(hash, file);
  }
  return hash.digest("hex").slice(0, 12);
}

async function addFile(hash: Hash, file: string): Promise<void> {
  for await (const chunk of createReadStream(file)) hash.update(chunk as Buffer);
}

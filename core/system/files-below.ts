import { readdir } from "node:fs/promises";
import * as path from "node:path";
import { tryReadFolder } from "./try-read";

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
      // `path.join` normalises, which is a noticeable part of the time for thousands of files.
      const relative = at === "" ? entry.name : `${at}/${entry.name}`;
      if (!counts(relative, entry.isDirectory())) continue;
      if (entry.isDirectory()) open.push(relative);
      if (entry.isDirectory() ? withFolders : entry.isFile() || entry.isSymbolicLink()) found.push(relative);
    }
  }
  return found.sort();
}

/** The maximum number of files to list, because a test may create any number of files. */
const maxFiles = 500;

/** Lists the regular files under the folder, sorted and with forward slashes. Links are not followed. */
export function regularFilesIn(folder: string): string[] {
  const found: string[] = [];
  const open = [""];
  while (open.length > 0 && found.length < maxFiles) {
    const at = open.shift() ?? "";
    const entries = tryReadFolder(path.join(folder, at));
    for (const entry of entries) {
      const name = at === "" ? entry.name : `${at}/${entry.name}`;
      if (entry.isDirectory()) open.push(name);
      else if (entry.isFile()) found.push(name);
    }
  }
  return found.sort().slice(0, maxFiles);
}

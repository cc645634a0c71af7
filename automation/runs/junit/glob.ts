import { globSync, opendirSync, statSync } from "node:fs";
import * as path from "node:path";

/**
 * Lists the paths below a folder that match a pattern.
 * @param skipped the name of folders that are not searched
 */
export function matchingPaths(folder: string, pattern: string, skipped?: string): string[] {
  return globSync(pattern, { cwd: folder, exclude: (name) => path.basename(name) === skipped });
}

/**
 * Lists the folders in which a pattern could match something, but which `matchingPaths` cannot search.
 * @param skipped the name of folders that are not searched
 */
export function unreadableFolders(folder: string, pattern: string, skipped?: string): string[] {
  const parts = path.normalize(pattern).split("/");
  // A final `**` matches folders to search, as well as files.
  const parents = parts.at(-1) === "**" ? parts : parts.slice(0, -1);
  const searched = parents.flatMap((_, last) =>
    matchingPaths(folder, parents.slice(0, last + 1).join("/"), skipped),
  );
  return [...new Set([".", ...searched])].filter((one) => isUnreadableFolder(path.join(folder, one))).sort();
}

function isUnreadableFolder(file: string): boolean {
  let isFolder = false;
  try {
    isFolder = statSync(file).isDirectory();
    // With the dot, this needs permission both to enter the folder and to list it.
    if (isFolder) opendirSync(`${file}/.`).closeSync();
    return false;
  } catch {
    return isFolder;
  }
}

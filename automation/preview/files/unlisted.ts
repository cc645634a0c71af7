import { type Dirent, readdirSync } from "node:fs";
import * as path from "node:path";
import type { Listing } from "./file-tree";
import { orUndefined } from "../../../core/base/errors";

/**
 * Finds what a folder on disk has besides the files in its listing, which is what git ignores there. A folder without
 * any listed file is named as a whole.
 * @returns paths relative to `root`
 */
export function unlisted(root: string, listing: Listing): string[] {
  const folders = new Set<string>();
  for (const name of listing.keys())
    for (let at = path.dirname(name); at !== "."; at = path.dirname(at)) folders.add(at);
  const below = (folder: string): string[] =>
    (entriesOf(path.join(root, folder)) ?? []).flatMap((entry) => {
      const name = path.join(folder, entry.name);
      if (entry.name === ".git" || listing.has(name)) return [];
      if (folders.has(name)) return below(name);
      return mayHaveContents(entry) ? [name] : [];
    });
  return below("");
}

function mayHaveContents(entry: Dirent): boolean {
  if (!entry.isDirectory()) return entry.isFile() || entry.isSymbolicLink();
  return entriesOf(path.join(entry.parentPath, entry.name))?.some(mayHaveContents) ?? true;
}

/** Returns undefined for an unreadable folder, such as one that a container created as root. */
function entriesOf(folder: string): Dirent[] | undefined {
  return orUndefined(() => readdirSync(folder, { withFileTypes: true }));
}

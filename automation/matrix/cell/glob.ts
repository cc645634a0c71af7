import { type Dirent, globSync, readdirSync } from "node:fs";
import * as path from "node:path";

/**
 * Lists the paths below a folder that match a pattern. The library may run on Node 20, which has no `globSync`.
 * @param skipped the name of folders that are not searched
 */
export function matchingPaths(folder: string, pattern: string, skipped?: string): string[] {
  if (typeof globSync === "function")
    return globSync(pattern, { cwd: folder, exclude: (name) => path.basename(name) === skipped });
  const below = (inner: string): string[] =>
    entriesOf(path.join(folder, inner)).flatMap((entry) => {
      const file = path.join(inner, entry.name);
      if (entry.name === skipped) return [];
      return entry.isDirectory() ? below(file) : [file];
    });
  return below("").filter((file) => path.matchesGlob(file, path.normalize(pattern)));
}

/** Like `globSync`, treats a folder that cannot be read as empty. */
function entriesOf(folder: string): Dirent[] {
  try {
    return readdirSync(folder, { withFileTypes: true });
  } catch {
    return [];
  }
}

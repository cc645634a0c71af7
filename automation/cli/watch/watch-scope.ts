import { readdirSync } from "node:fs";
import * as path from "node:path";
import type { PathInspector } from "../../../core/config/files/mounted-paths";
import { isInside } from "../../../core/base/paths";
import { ifReadable } from "./file-watcher";
import { hasBuiltInName } from "./ignore-rules";
import type { NamedPaths } from "./named-paths";
import { addWithParents } from "./tracked-files";

/** What the matrix file adds to the watched files and takes from them. Paths are real unless noted otherwise. */
export interface WatchScope {
  /** The matrix file and its inputs, as it names them. */
  readonly polled: readonly string[];
  /** The files among them, both as named and with links resolved. */
  readonly files: ReadonlySet<string>;
  readonly early: ReadonlySet<string>;
  /** Folders in which ignored files are watched too. */
  readonly folders: readonly string[];
  /** Those folders and their parents, which may be ignored. */
  readonly leading: ReadonlySet<string>;
  /** The folders outside the project that need a watcher of their own, as the matrix names them. */
  readonly outside: readonly string[];
  /** Writable mounts, in which only tracked and named files are watched. */
  readonly writable: readonly string[];
  readonly clusterWrites: readonly string[];
}

/** @param isHuge whether a folder has too many files to watch its ignored ones too */
export function planScope(
  { folder, matrixFile }: { readonly folder: string; readonly matrixFile: string },
  named: NamedPaths,
  inspect: PathInspector,
  isHuge: (folder: string) => boolean,
): WatchScope {
  const real = (file: string): string => inspect(file)?.real ?? file;
  const polled = [...new Set([matrixFile, ...named.inputs])];
  const writes = [...named.clusterWrites, ...named.testWrites];
  // A missing path may be a folder that the build is about to create.
  const folders = polled.filter(
    (file) => (inspect(file)?.kind ?? "folder") === "folder" && !writes.includes(file),
  );
  const files = polled.filter((file) => inspect(file)?.kind === "file");
  // A mount or build context that contains the whole project does not suspend the project's ignore rules.
  const parts = folders.map(real).filter((one) => !isInside(folder, one) && !isHuge(one));
  const leading = new Set<string>();
  for (const part of parts) addWithParents(leading, part);
  const isCovered = (one: string, i: number): boolean =>
    isInside(real(one), folder) ||
    folders.some((other, j) => (real(one) === real(other) ? j < i : isInside(real(one), real(other))));
  const clusterWrites = named.clusterWrites.map(real);
  return {
    polled,
    files: new Set(files.flatMap((file) => [file, real(file)])),
    early: new Set([matrixFile, ...named.early]),
    folders: parts,
    leading,
    outside: folders.filter((one, i) => !isCovered(one, i)),
    // A test that mounts the whole project is no different from one that runs in it.
    writable: [...clusterWrites, ...named.testWrites.map(real).filter((one) => !isInside(folder, one))],
    clusterWrites,
  };
}

/** Whether to watch a file or folder that git does not track. */
export function isInScope(
  { folders, leading, writable }: WatchScope,
  file: string,
  ignored: boolean,
): boolean {
  if (leading.has(file)) return true;
  const around = folders.filter((folder) => isInside(file, folder));
  // If mounts are nested, the innermost one decides.
  if (writable.some((mount) => isInside(file, mount) && !around.some((folder) => isInside(folder, mount))))
    return false;
  return !ignored || (around.length > 0 && !hasBuiltInName(file));
}

export function hasMoreFilesThan(limit: number, root: string): boolean {
  const folders = [root];
  let count = 0;
  for (const folder of folders) {
    const entries = ifReadable(() => readdirSync(folder, { withFileTypes: true })) ?? [];
    count += entries.length;
    if (count > limit) return true;
    for (const entry of entries)
      if (entry.isDirectory() && !hasBuiltInName(entry.name)) folders.push(path.join(folder, entry.name));
  }
  return false;
}

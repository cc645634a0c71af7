import { mkdtempSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import * as os from "node:os";
import * as path from "node:path";
import { isNearlyFull, spareRoot } from "./full-disk";
import { startGuard } from "./guard";
import { livenessOf, ownProcess } from "./process-name";
import { tryReadText } from "./try-read";

const prefix = "mesos-matrix-";
/**
 * The file that marks a temporary folder as belonging to mesos-matrix, and identifies the process that
 * created it.
 */
const marker = ".mesos-matrix-owner";

/** The user's TMPDIR, if this process has had to leave it. */
let fullTmpdir: string | undefined;

/** If TMPDIR is full, points it elsewhere for this process and its children. ssh needs files there to reach a host. */
export function avoidFullTmpdir(): void {
  if (!isNearlyFull(os.tmpdir())) return;
  fullTmpdir ??= os.tmpdir();
  process.env.TMPDIR = spareRoot;
}

/** Creates a temporary folder. The caller must remove it. If the caller crashes, `gc` removes it. */
export function tempFolder(kind: string, parent = os.tmpdir()): string {
  const folder = mkdtempSync(path.join(parent, `${prefix}${kind}-`));
  try {
    writeFileSync(path.join(folder, marker), ownProcess());
  } catch (error) {
    // Without its marker, `gc` would never remove the folder.
    removeTempFolder(folder);
    throw error;
  }
  return folder;
}

/** Creates a temporary folder that is removed at the end of its scope, or as soon as this process dies. */
export function guardedFolder(kind: string, parent?: string): Disposable & { readonly path: string } {
  const folder = path.resolve(tempFolder(kind, parent));
  const guard = startGuard(["rm", "-rf", folder]);
  return {
    path: folder,
    [Symbol.dispose]: () => {
      removeTempFolder(folder);
      guard.dismiss();
    },
  };
}

/** Lists the temporary folders that were created by a mesos-matrix process that has since exited. */
export function abandonedTempFolders(): string[] {
  const parent = fullTmpdir ?? os.tmpdir();
  return readdirSync(parent, { withFileTypes: true })
    .filter((entry) => entry.isDirectory() && entry.name.startsWith(prefix))
    .map(({ name }) => path.join(parent, name))
    .filter((folder) => {
      const owner = tryReadText(path.join(folder, marker));
      return owner !== undefined && livenessOf(owner) === "dead";
    })
    .sort();
}

export function removeTempFolder(folder: string): void {
  rmSync(folder, { recursive: true, force: true, maxRetries: 3 });
}

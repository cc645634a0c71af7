import { copyFileSync, mkdtempSync, renameSync, rmdirSync, rmSync } from "node:fs";
import * as os from "node:os";
import * as path from "node:path";
import { errorMessage } from "../../../core/base/errors";
import { unfilteredLabel } from "../../../core/launch/layout";

/**
 * Runs `filter` on a file of a folder that is meant to be shared. If that fails, the file is moved to a private folder.
 * @returns a warning if it failed. The GitHub Action relies on the warning's beginning with the file's name.
 */
export function filterOrWithhold(folder: string, file: string, filter: (full: string) => void): string[] {
  const full = path.join(folder, file);
  try {
    filter(full);
    return [];
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === "ENOENT") return [];
    return [`${file} ${unfilteredLabel} for secrets: ${errorMessage(error)}\n${withhold(full)}`];
  }
}

/** @returns what became of the file */
function withhold(file: string): string {
  try {
    const folder = mkdtempSync(path.join(os.tmpdir(), "mesos-matrix-withheld-"));
    try {
      move(file, path.join(folder, path.basename(file)));
    } catch (error) {
      rmdirSync(folder);
      throw error;
    }
    return `it was moved to ${folder}`;
  } catch (error) {
    return `remove it before you share the folder, because it could not be moved: ${errorMessage(error)}`;
  }
}

function move(from: string, to: string): void {
  try {
    renameSync(from, to);
  } catch {
    // The temporary folder may be on another file system.
    try {
      copyFileSync(from, to);
      rmSync(from);
    } catch (error) {
      rmSync(to, { force: true });
      throw error;
    }
  }
}

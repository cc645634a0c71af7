import { fstatSync, type Stats, unwatchFile, watchFile } from "node:fs";
import * as path from "node:path";
import { cacheDir, stateDir } from "../../system/paths";
import { FileWatcher, type WatcherOptions } from "./file-watcher";
import { inheritedRules } from "./ignore-rules";

/** The locations that watch mode needs, as absolute paths. */
export interface Project {
  readonly folder: string;
  readonly matrixFile: string;
  /** The output folder, which has one subfolder per run. */
  readonly out: string;
}

/** Matches the files and folders that runs create in the `--out` folder. The user's own files may be there too. */
const runOutputName = /^(?:[0-9a-f]{8}$|\.lock)/;

/**
 * Watches a project's folder and its matrix file, except for files that git ignores or that mesos-matrix
 * writes.
 * @throws PreconditionError if the folder is too large to watch
 */
export async function watchProject(
  { folder, matrixFile, out }: Project,
  listeners: Pick<WatcherOptions, "onChanges" | "onError">,
): Promise<Pick<FileWatcher, "settle" | "close">> {
  const ours = [matrixFile, stateDir(), cacheDir()];
  const redirected = [fstatSync(1), fstatSync(2)];
  const skips = (file: string, { dev, ino }: Stats): boolean =>
    ours.includes(file) ||
    (path.dirname(file) === out && runOutputName.test(path.basename(file))) ||
    redirected.some((output) => output.dev === dev && output.ino === ino);
  const watcher = new FileWatcher(folder, { rules: await inheritedRules(folder), skips, ...listeners });
  // Poll the matrix file, which works even if it is ignored, outside the folder, or a symbolic link.
  const onMatrix = (): void => listeners.onChanges([{ file: matrixFile, kind: "modified" }]);
  watchFile(matrixFile, { interval: 200 }, onMatrix);
  return {
    settle: () => watcher.settle(),
    close() {
      unwatchFile(matrixFile, onMatrix);
      watcher.close();
    },
  };
}

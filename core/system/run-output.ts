// Recognises what runs have written, wherever `--out` put it and whichever release wrote it.
import * as path from "node:path";
import { defaultOut } from "./paths";
import { tryReadFolder, tryReadStart } from "./try-read";

/** Whether a folder is named after a run, and has that run's report. A report that the user copied elsewhere is theirs. */
export function isRunFolder(folder: string): boolean {
  const id = path.basename(folder);
  if (!/^[0-9a-f]{8}$/.test(id)) return false;
  const start = /^\{\s*"schema": \d+,\s*"run": "(\w+)",\s*"matrix":/;
  return start.exec(tryReadStart(path.join(folder, "report.json"), 100).toString())?.[1] === id;
}

/** Whether a file or folder exists only because of runs. The user's own files may share an `--out` folder with them. */
export function isRunOutput(file: string, isFolder: boolean): boolean {
  if (!isFolder) return isLock(file) && entriesOf(path.dirname(file)).some((one) => isRunFolder(one.file));
  return path.basename(file) === path.dirname(defaultOut) || hasOnlyRuns(file);
}

function hasOnlyRuns(folder: string): boolean {
  if (isRunFolder(folder)) return true;
  const entries = entriesOf(folder).filter(({ file }) => !isLock(file));
  return (
    entries.length > 0 &&
    entries.every((one) => one.isFolder) &&
    entries.every((one) => hasOnlyRuns(one.file))
  );
}

function isLock(file: string): boolean {
  return path.basename(file) === ".lock";
}

function entriesOf(folder: string): { readonly file: string; readonly isFolder: boolean }[] {
  return tryReadFolder(folder).map((entry) => ({
    file: path.join(folder, entry.name),
    isFolder: entry.isDirectory(),
  }));
}

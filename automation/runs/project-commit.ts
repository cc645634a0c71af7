import { runProgram } from "../../core/engine/program";
import type { CellResult } from "../report/run-report";

/**
 * Returns the commit of the git repository that contains a folder, or undefined if git cannot tell. As in
 * `git describe --dirty`, untracked files do not count as changes, because a CI job creates some of its own.
 */
export async function projectCommit(folder: string): Promise<CellResult["project"]> {
  // Refreshing the index would write to the repository, and wake watch mode.
  const status = ["--no-optional-locks", "status", "--porcelain=v2", "--branch", "--untracked-files=no"];
  const { code, stdout } = await runProgram("git", ["-C", folder, ...status], { timeout: 30 });
  const commit = /^# branch\.oid ([0-9a-f]+)$/m.exec(stdout)?.[1];
  return code === 0 && commit !== undefined ? { commit, changed: /^[^#\n]/m.test(stdout) } : undefined;
}

import * as path from "node:path";
import { runProgram } from "../../../core/system/program";
import { foldersUpToRepository } from "./ignore-rules";

export interface TrackedFiles {
  /** The absolute paths of the files that git tracks, and of the folders that contain them. */
  readonly paths: ReadonlySet<string>;
  /** Git's reason, if the folder is in a repository that git cannot read. */
  readonly problem?: string;
}

/** Lists what git tracks below a folder, including submodules. Outside a repository, that is nothing. */
export async function trackedFiles(folder: string): Promise<TrackedFiles> {
  const paths = new Set<string>();
  if (foldersUpToRepository(folder).length === 0) return { paths };
  const args = ["-C", folder, "ls-files", "-z", "--recurse-submodules"];
  const { code, stdout, stderr, startError } = await runProgram("git", args, { timeout: 60, detached: true });
  if (code !== 0) {
    const reason = startError === undefined ? stderr.trim() : "git is not installed";
    return { paths, problem: reason === "" ? "git did not answer" : reason };
  }
  for (const name of stdout.split("\0").slice(0, -1)) addWithParents(paths, path.join(folder, name));
  return { paths };
}

/** Returns the path of git's index, which changes whenever the set of tracked files does. It may not exist yet. */
export async function indexFile(folder: string): Promise<string> {
  const args = ["-C", folder, "rev-parse", "--git-path", "index"];
  const { code, stdout } = await runProgram("git", args, { timeout: 60 });
  return path.resolve(folder, code === 0 ? stdout.replace(/\n$/, "") : ".git/index");
}

export function addWithParents(paths: Set<string>, file: string): void {
  for (let at = file; !paths.has(at); at = path.dirname(at)) paths.add(at);
}

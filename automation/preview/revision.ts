import * as path from "node:path";
import { PreconditionError } from "../../engine/precondition";
import { runProgram } from "../../engine/program";

/** The timeout for a git command, in seconds. */
const gitTimeout = 30;

/** A file at an earlier revision. */
export interface Revised {
  /** The file's contents, or undefined if the file does not exist at that revision. */
  readonly text: string | undefined;
  /** The revision's name and commit, such as `main (1a2b3c4)`. */
  readonly name: string;
}

/**
 * Reads `file` at `revision`.
 * @throws PreconditionError if there is no repository or no such revision
 */
export async function fileAt(revision: string, file: string): Promise<Revised> {
  const folder = path.dirname(path.resolve(file));
  const named = ["rev-parse", "--verify", "--quiet", "--end-of-options", `${revision}^{commit}`];
  const commit = (await git(folder, named))?.trim();
  if (commit === undefined || commit === "") {
    if ((await git(folder, ["rev-parse", "--git-dir"])) === undefined)
      throw new PreconditionError(
        `${folder} is not in a git repository, so the file's earlier content is unknown\nname an older copy of it with --against FILE`,
      );
    throw new PreconditionError(
      `--against ${revision}: there is no such file, and no such git revision in ${folder}\n` +
        "write deployed, a file, or a revision such as HEAD or origin/main (in CI, fetch it first)",
    );
  }
  const text = await git(folder, ["show", `${commit}:./${path.basename(file)}`]);
  return { text, name: `${revision} (${commit.slice(0, 7)})` };
}

/** Runs a git command and returns its output, or undefined if it fails. */
async function git(folder: string, args: readonly string[]): Promise<string | undefined> {
  const result = await runProgram("git", ["-C", folder, ...args], { timeout: gitTimeout });
  if (result.startError?.code === "ENOENT")
    throw new PreconditionError("there is no git on PATH, and --against names a revision");
  if (result.timedOut) throw new PreconditionError(`git did not answer within ${gitTimeout} s`);
  return result.code === 0 ? result.stdout : undefined;
}

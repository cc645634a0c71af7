import { statSync } from "node:fs";
import * as path from "node:path";
import { readConfigText, stackOfFile } from "../../core/config/files/load";
import { ConfigError } from "../../core/validation/problem";
import { orUndefined, PreconditionError } from "../../core/base/errors";
import { CommitTree } from "./files/commit-tree";
import { diskTree } from "./files/file-tree";
import { isInside } from "../../core/base/paths";
import { checkoutOf, Git, GitError } from "./files/git";
import { movedFrom, stacksGone } from "./files/moved-config";
import { isIgnoredByGit, workTree } from "./files/work-tree";
import type { PreviewReport } from "./report";
import type { ConfigSide } from "./side";

/** The two sides that `--against` selects. */
export interface Base {
  /** The base's name in the report: `main (1a2b3c4)`, or a file. */
  readonly name: string;
  /** Undefined if the revision does not have the config. */
  readonly before: ConfigSide | undefined;
  readonly after: ConfigSide;
  readonly revision?: Pick<Revision, "git" | "commit">;
  readonly kind: "revision" | "checkout" | "file";
  readonly behind?: PreviewReport["behind"];
  /** The configs of the project's other stacks that only the revision has. */
  readonly stacksGone?: readonly string[];
}

/**
 * Decides whether `against` is a file or a git revision, and finds the earlier config.
 * @throws PreconditionError if it is neither, or git refuses the repository
 */
export async function openBase(against: string, file: string, signal: AbortSignal): Promise<Base> {
  const isFile = existsAsFile(against);
  if (isFile && looksLikeConfig(against)) return otherFile(against, file, signal);
  let revision: Revision;
  try {
    revision = await openRevision(against, path.dirname(path.resolve(file)), signal);
  } catch (error) {
    if (isFile && error instanceof PreconditionError) return otherFile(against, file, signal);
    throw error;
  }
  const { git, commit, name, behind } = revision;
  const after = {
    tree: workTree(git),
    file: path.resolve(file),
    cwd: process.cwd(),
    top: git.folder,
    ignores: (one: string) => isIgnoredByGit(git, one),
  };
  const tree = new CommitTree(git, commit);
  const found = await tree.find(after.file);
  // With some secrets providers, a stack that has no config has no file either.
  const isInPlace = (found?.onDisk === false && !found.isFolder) || !existsAsFile(file);
  const old = isInPlace ? after.file : await movedFrom(git, commit, tree, file);
  const before = old === undefined ? undefined : { ...after, tree, file: old };
  const gone = stackOfFile(file) === undefined ? [] : await stacksGone(git, commit, old ?? after.file);
  return { name, before, after, revision, kind: "revision", behind, stacksGone: gone };
}

function existsAsFile(file: string): boolean {
  return orUndefined(() => statSync(file))?.isDirectory() === false;
}

/** Tells an earlier copy of the config from a file that only shares its name with a branch, such as a program `main`. */
function looksLikeConfig(file: string): boolean {
  try {
    return /\.(?:ya?ml|json)$/.test(file) || readConfigText(file).includes("mesos-matrix");
  } catch (error) {
    if (error instanceof ConfigError) return false;
    throw error;
  }
}

/** A file in another checkout is read as if the command had been started at the same place in that checkout. */
function otherFile(against: string, file: string, signal: AbortSignal): Base {
  const cwd = process.cwd();
  const [top, otherTop] = [file, against].map((one) => checkoutOf(path.dirname(path.resolve(one))));
  const after = { tree: diskTree(signal), file: path.resolve(file), cwd, top: top ?? cwd };
  const before = { ...after, file: path.resolve(against) };
  if (top === undefined || otherTop === undefined || top === otherTop)
    return { name: against, before, after, kind: "file" };
  const otherCwd = isInside(cwd, top) ? path.join(otherTop, path.relative(top, cwd)) : cwd;
  return { name: against, before: { ...before, cwd: otherCwd, top: otherTop }, after, kind: "checkout" };
}

interface Revision extends Pick<Base, "name" | "behind"> {
  readonly git: Git;
  readonly commit: string;
}

/**
 * Finds a revision's commit. As in `git diff`, `main...` is the commit at which HEAD left `main`.
 * @throws PreconditionError if there is none, or git refuses the repository
 */
export async function openRevision(revision: string, folder: string, signal: AbortSignal): Promise<Revision> {
  const top = await new Git(folder, signal).text(["rev-parse", "--show-toplevel"]).catch((error: unknown) => {
    if (!(error instanceof GitError)) throw error;
    throw new PreconditionError(
      `git cannot read the history of ${folder}:\n${error.reason}\n` +
        "to compare without git, name an older copy of the file with --against FILE",
    );
  });
  const git = new Git(top, signal);
  const branch = revision.replace(/(?<=.)\.\.\.(?:HEAD)?$/, "");
  const tip = await git.commitOf(branch);
  const shared = tip === undefined ? undefined : await git.mergeBase(tip);
  const commit = branch === revision ? tip : shared;
  if (tip === undefined || commit === undefined) {
    const isShallow = (await git.text(["rev-parse", "--is-shallow-repository"])) === "true";
    const [problem, remedy] =
      tip === undefined
        ? [
            `there is no such file, and no such git revision in ${top}`,
            "write deployed, a file, or a revision such as HEAD or origin/main (in CI, fetch it first)",
          ]
        : [`HEAD shares no commit with ${branch}`, `to compare with ${branch} itself, leave out the dots`];
    throw new PreconditionError(
      `--against ${revision}: ${problem}\n` +
        (isShallow ? "this clone is shallow: fetch the revision, or run git fetch --unshallow" : remedy),
    );
  }
  const short = commit.slice(0, 7);
  const name = revision === commit ? short : `${revision} (${short})`;
  if (shared === undefined || shared === tip) return { git, commit, name };
  const commits = Number(await git.text(["rev-list", "--count", `HEAD..${tip}`]));
  return { git, commit, name, behind: { branch, commits, showsOwnChanges: commit === shared } };
}

import { statSync } from "node:fs";
import * as path from "node:path";
import { type AnyFile, readConfigText } from "../../core/config/load";
import { ConfigError } from "../../core/config/problems/problem";
import { PreconditionError } from "../../core/engine/precondition";
import { CommitTree } from "./files/commit-tree";
import { diskTree, type FileTree, isInside } from "./files/file-tree";
import { checkoutOf, Git, GitError } from "./files/git";
import { movedFrom } from "./files/moved-config";
import { isIgnored, workTree } from "./files/work-tree";
import type { Side } from "./side";

/** The two sides that `--against` selects. */
export interface Base {
  /** The base's name in the report: `main (1a2b3c4)`, or a file. */
  readonly name: string;
  /** Undefined if the revision does not have the config. */
  readonly before: Side | undefined;
  readonly after: Side;
  /** The revision's files, even if it does not have the config. */
  readonly revision?: FileTree;
  readonly kind: "revision" | "checkout" | "file";
}

/**
 * Decides whether `against` is a file or a git revision, and finds the earlier config.
 * @throws PreconditionError if it is neither, or git refuses the repository
 */
export async function openBase(
  against: string,
  file: string,
  config: AnyFile,
  signal: AbortSignal,
): Promise<Base> {
  const isFile = existsAsFile(against);
  if (isFile && looksLikeConfig(against)) return otherFile(against, file, signal);
  let revision: { git: Git; commit: string };
  try {
    revision = await openRevision(against, path.dirname(path.resolve(file)), signal);
  } catch (error) {
    if (isFile && error instanceof PreconditionError) return otherFile(against, file, signal);
    throw error;
  }
  const { git, commit } = revision;
  const after = {
    tree: workTree(git),
    file: path.resolve(file),
    cwd: process.cwd(),
    top: git.folder,
    ignores: (one: string) => isIgnored(git, one),
  };
  const tree = new CommitTree(git, commit);
  const found = await tree.find(after.file);
  const old =
    found?.onDisk === false && !found.isFolder
      ? after.file
      : await movedFrom(git, commit, tree, file, config);
  const before = old === undefined ? undefined : { ...after, tree, file: old };
  return { name: `${against} (${commit.slice(0, 7)})`, before, after, revision: tree, kind: "revision" };
}

function existsAsFile(file: string): boolean {
  try {
    return !statSync(file).isDirectory();
  } catch {
    return false;
  }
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
  const otherCwd = isInside(top, cwd) ? path.join(otherTop, path.relative(top, cwd)) : cwd;
  return { name: against, before: { ...before, cwd: otherCwd, top: otherTop }, after, kind: "checkout" };
}

async function openRevision(
  revision: string,
  folder: string,
  signal: AbortSignal,
): Promise<{ git: Git; commit: string }> {
  const top = await new Git(folder, signal).text(["rev-parse", "--show-toplevel"]).catch((error: unknown) => {
    if (!(error instanceof GitError)) throw error;
    throw new PreconditionError(
      `git cannot read the history of ${folder}:\n${error.reason}\n` +
        "to compare without git, name an older copy of the file with --against FILE",
    );
  });
  const git = new Git(top, signal);
  const commit = await git.commitOf(revision);
  if (commit !== undefined) return { git, commit };
  const isShallow = (await git.text(["rev-parse", "--is-shallow-repository"])) === "true";
  throw new PreconditionError(
    `--against ${revision}: there is no such file, and no such git revision in ${top}\n` +
      (isShallow
        ? "this clone is shallow: fetch the revision, or run git fetch --unshallow"
        : "write deployed, a file, or a revision such as HEAD or origin/main (in CI, fetch it first)"),
  );
}

// A pull request can delete or rename the file that its workflow previews.
import { existsSync } from "node:fs";
import * as path from "node:path";
import type { AnyFile } from "../../core/config/files/load";
import { PreconditionError } from "../../core/base/errors";
import { openRevision } from "./base";
import { CommitTree } from "./files/commit-tree";
import { configAt, movedTo } from "./files/moved-config";
import { foldersAbove } from "./stack-source";

/** What became of a config that the base has, and the work tree lacks. */
export type MissingConfig =
  | { readonly movedTo: string }
  /** `was` is undefined if the deleted config is unreadable. */
  | { readonly against: string; readonly was: AnyFile | undefined };

/** Returns undefined if the file exists, or if `against` is not a revision that has it. */
export async function missingConfig(
  file: string,
  against: string,
  signal: AbortSignal,
): Promise<MissingConfig | undefined> {
  if (existsSync(file)) return undefined;
  const absolute = path.resolve(file);
  const folder = foldersAbove(absolute).find((one) => existsSync(one)) ?? ".";
  const revision = await openRevision(against, folder, signal).catch((error: unknown) => {
    if (error instanceof PreconditionError) return undefined;
    throw error;
  });
  if (revision === undefined) return undefined;
  const { git, commit, name } = revision;
  const tree = new CommitTree(git, commit);
  const found = await tree.find(absolute);
  if (found === undefined || found.onDisk || found.isFolder) return undefined;
  const now = await movedTo(git, commit, tree, found.real);
  return now === undefined
    ? { against: name, was: await configAt(tree, absolute) }
    : { movedTo: path.relative(".", now) };
}

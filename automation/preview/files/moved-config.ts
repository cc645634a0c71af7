import { realpathSync } from "node:fs";
import * as path from "node:path";
import {
  type AnyFile,
  parseWithoutFiles,
  stackOfFile,
  withoutSecrets,
} from "../../../core/config/files/load";
import { ConfigError } from "../../../core/validation/problem";
import { diskTree, type FileTree } from "./file-tree";
import type { Git } from "./git";

/** Each candidate costs a git command, and a pull request in a monorepo can delete thousands of files. */
const maxCandidates = 100;

const diff = ["diff-index", "-z", "--ignore-submodules"];

/**
 * Finds where a config was in an earlier commit. A deleted file that describes a cluster or matrix of the same name
 * is preferred to git's guess, because git needs the new file to be tracked, and half of the lines to be unchanged.
 * @returns the absolute path, or undefined if the config seems to be new
 */
export async function movedFrom(
  git: Git,
  commit: string,
  tree: FileTree,
  file: string,
): Promise<string | undefined> {
  const config = await configAt(diskTree(git.signal), path.resolve(file));
  // T is a file that was replaced by a link, which may point to its new place.
  const gone = likeliest(await git.records([...diff, "--name-only", "--diff-filter=DT", commit, "--"]), file);
  const sameKind: string[] = [];
  const sameName: string[] = [];
  for (const name of gone) {
    const old = await configAt(tree, path.join(git.folder, name));
    if (old !== undefined && old.kind !== (config?.kind ?? old.kind)) continue;
    sameKind.push(name);
    if (old !== undefined && config !== undefined && nameOf(old) === nameOf(config)) sameName.push(name);
  }
  const candidates = sameName.length > 0 ? sameName : sameKind;
  if (candidates.length === 0) return undefined;
  const now = path.relative(git.folder, realpathSync(file));
  const renames = [...diff, "--name-status", "--find-renames", "--diff-filter=R", commit, "--"];
  const [, renamed] = sameName.length === 1 ? [] : await git.records([...renames, now, ...candidates]);
  const found = sameName.length === 1 ? sameName[0] : renamed;
  return found === undefined ? undefined : path.join(git.folder, found);
}

/** Finds where a config of an earlier commit is now. It is the inverse of `movedFrom`, so that both agree. */
export async function movedTo(
  git: Git,
  commit: string,
  tree: FileTree,
  file: string,
): Promise<string | undefined> {
  const added = [
    ...(await git.records([...diff, "--name-only", "--diff-filter=A", commit, "--"])),
    ...(await git.records(["ls-files", "-z", "--others", "--exclude-standard"])),
  ];
  for (const name of likeliest(added, file)) {
    const now = path.join(git.folder, name);
    const config = await configAt(diskTree(git.signal), now);
    if (config !== undefined && (await movedFrom(git, commit, tree, now)) === file) return now;
  }
  return undefined;
}

/** Lists the stacks' configs that were next to a file in an earlier commit, and are gone. The paths are absolute. */
export async function stacksGone(git: Git, commit: string, file: string): Promise<string[]> {
  const gone = await git.records([...diff, "--name-only", "--diff-filter=D", commit, "--"]);
  return gone
    .map((name) => path.join(git.folder, name))
    .filter(
      (one) => one !== file && stackOfFile(one) !== undefined && path.dirname(one) === path.dirname(file),
    );
}

function likeliest(names: readonly string[], file: string): string[] {
  const isNamesake = (name: string): boolean => path.basename(name) === path.basename(file);
  return names
    .filter((name) => /\.ya?ml$/.test(name) || path.extname(name) === path.extname(file))
    .sort((a, b) => Number(isNamesake(b)) - Number(isNamesake(a)))
    .slice(0, maxCandidates);
}

/** Returns undefined if the file is missing, or is not a valid config. */
export async function configAt(tree: FileTree, file: string): Promise<AnyFile | undefined> {
  const found = await tree.find(file);
  if (found === undefined || found.isFolder) return undefined;
  try {
    // A matrix's name does not depend on the program of its stack.
    const access = { ...withoutSecrets, evaluate: () => undefined };
    return parseWithoutFiles(await tree.read(found), file, file, undefined, undefined, undefined, access);
  } catch (error) {
    if (error instanceof ConfigError) return undefined;
    throw error;
  }
}

function nameOf(config: AnyFile): string {
  return config.kind === "Cluster" ? config.cluster.name : config.matrix.name;
}

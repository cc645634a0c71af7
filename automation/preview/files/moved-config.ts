import { realpathSync } from "node:fs";
import * as path from "node:path";
import { type AnyFile, parseWithoutFiles } from "../../../core/config/load";
import { ConfigError } from "../../../core/config/problems/problem";
import type { FileTree } from "./file-tree";
import type { Git } from "./git";

/** Each candidate costs a git command, and a pull request in a monorepo can delete thousands of files. */
const maxCandidates = 100;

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
  config: AnyFile,
): Promise<string | undefined> {
  const diff = ["diff-index", "-z", "--ignore-submodules"];
  const isNamesake = (name: string): boolean => path.basename(name) === path.basename(file);
  // T is a file that was replaced by a link, which may point to its new place.
  const gone = (await git.records([...diff, "--name-only", "--diff-filter=DT", commit, "--"]))
    .filter((name) => /\.ya?ml$/.test(name) || path.extname(name) === path.extname(file))
    .sort((a, b) => Number(isNamesake(b)) - Number(isNamesake(a)))
    .slice(0, maxCandidates);
  const sameKind: string[] = [];
  const sameName: string[] = [];
  for (const name of gone) {
    const old = await configAt(tree, path.join(git.folder, name));
    if (old !== undefined && old.kind !== config.kind) continue;
    sameKind.push(name);
    if (old !== undefined && nameOf(old) === nameOf(config)) sameName.push(name);
  }
  const candidates = sameName.length > 0 ? sameName : sameKind;
  if (candidates.length === 0) return undefined;
  const now = path.relative(git.folder, realpathSync(file));
  const renames = [...diff, "--name-status", "--find-renames", "--diff-filter=R", commit, "--"];
  const [, renamed] = sameName.length === 1 ? [] : await git.records([...renames, now, ...candidates]);
  const found = sameName.length === 1 ? sameName[0] : renamed;
  return found === undefined ? undefined : path.join(git.folder, found);
}

async function configAt(tree: FileTree, file: string): Promise<AnyFile | undefined> {
  const found = await tree.find(file);
  if (found === undefined || found.isFolder) return undefined;
  try {
    return parseWithoutFiles(await tree.read(found), file);
  } catch (error) {
    if (error instanceof ConfigError) return undefined;
    throw error;
  }
}

function nameOf(config: AnyFile): string {
  return config.kind === "Cluster" ? config.cluster.name : config.matrix.name;
}

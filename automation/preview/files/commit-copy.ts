// A program can load any file of its repository, so the program of an earlier commit needs all of them on disk.
import { existsSync, mkdirSync, readdirSync, realpathSync, symlinkSync } from "node:fs";
import * as path from "node:path";
import { isInside } from "../../../core/base/paths";
import { foldersAbove } from "../stack-source";
import { modes } from "./file-tree";
import { type Git, isCheckout } from "./git";

/**
 * Writes a commit's files below `root`, which stands for `/`, and links the installed packages into that copy. Other
 * ignored files are left out, because they may have been built from the work tree.
 */
export async function copyCommit(git: Git, commit: string, root: string): Promise<void> {
  const files = await checkOut(git, commit, root);
  const folders = new Set(files.map((file) => path.dirname(file)).flatMap(foldersAbove));
  const link = (entry: string): void => {
    if (!existsSync(entry)) return;
    const real = realpathSync(entry);
    // A workspace's package is a link to a folder of the repository, which has its own version in the commit.
    const isOwn = isInside(real, git.folder) && !path.relative(git.folder, real).includes("node_modules");
    mkdirSync(path.dirname(root + entry), { recursive: true });
    symlinkSync(isOwn ? root + real : real, root + entry);
  };
  const entries = (folder: string): string[] => readdirSync(folder).map((name) => path.join(folder, name));
  for (const packages of [...folders].map((folder) => path.join(folder, "node_modules")))
    if (existsSync(packages) && !existsSync(root + packages))
      entries(packages)
        .flatMap((entry) => (path.basename(entry).startsWith("@") ? entries(entry) : entry))
        .forEach(link);
}

/** Uses an index of its own, and includes the submodules that this clone has. Returns the files' original paths. */
async function checkOut(git: Git, commit: string, root: string): Promise<string[]> {
  const copy = root + git.folder;
  mkdirSync(copy, { recursive: true });
  const env = { GIT_INDEX_FILE: path.join(root, `index-${commit}`), GIT_LFS_SKIP_SMUDGE: "1" };
  await git.bytes(["-c", "core.splitIndex=false", "read-tree", commit], "", env);
  await git.bytes(["checkout-index", "--all", `--prefix=${copy}/`], "", env);
  const files: string[][] = [];
  for (const record of await git.records(["ls-tree", "-r", "-z", commit])) {
    const [, mode, id = "", name = ""] = /^(\d+) \w+ (\w+)\t(.*)$/s.exec(record) ?? [];
    const file = path.join(git.folder, name);
    const hasCommit = mode === modes.submodule && isCheckout(file) && (await git.nested(file).commitOf(id));
    files.push(hasCommit === id ? await checkOut(git.nested(file), id, root) : [file]);
  }
  return files.flat();
}

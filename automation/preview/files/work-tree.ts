import * as path from "node:path";
import { diskTree, type TreeEntry, fileMode, type FileTree, linkEntry, modes } from "./file-tree";
import { isInside } from "../../../core/base/paths";
import { checkoutOf, type Git, GitError, isCheckout } from "./git";
import { tryLstat } from "../../../core/system/try-read";

/**
 * The work tree as `git add --all` would commit it: with untracked files, without ignored ones, and with line endings
 * converted. That makes it comparable with a revision.
 */
export function workTree(top: Git): FileTree {
  const disk = diskTree(top.signal);
  return {
    ...disk,
    list: async (found) => {
      const { real } = found;
      const listing = isInside(real, top.folder) ? await listed(gitFor(top, real), real) : undefined;
      return listing === undefined || listing.size === 0 ? disk.list(found) : listing;
    },
  };
}

/** Whether git tracks or would add a path, or anything below it. */
export async function isVersioned(top: Git, file: string): Promise<boolean> {
  const git = gitFor(top, path.dirname(file));
  return (await git.bytes([...listFiles, "--", pathspec(git, file)])).length > 0;
}

/** Whether git's ignore rules match a path, which need not exist. */
export async function isIgnoredByGit(top: Git, file: string): Promise<boolean> {
  // This command refuses literal pathspecs. It also fails if the path is not ignored, or is outside the repository.
  return top.bytes(["--no-literal-pathspecs", "check-ignore", "--quiet", "--", file]).then(
    () => true,
    (error: unknown) => {
      if (error instanceof GitError) return false;
      throw error;
    },
  );
}

const listFiles = ["ls-files", "-z", "--cached", "--others", "--exclude-standard"];

/** Selects the innermost repository that contains a path. */
function gitFor(top: Git, file: string): Git {
  const checkout = checkoutOf(file) ?? top.folder;
  return checkout === top.folder || !isInside(checkout, top.folder) ? top : top.nested(checkout);
}

function pathspec(git: Git, file: string): string {
  return path.relative(git.folder, file) || ".";
}

/** Lists a path. Ids come from the index, so only modified and untracked files are read. */
async function listed(git: Git, root: string): Promise<Map<string, TreeEntry>> {
  const records = await git.records([...listFiles, "--modified", "--stage", "-v", "--", pathspec(git, root)]);
  const listing = new Map<string, TreeEntry>();
  const changed = new Set<string>();
  for (const record of records) {
    const [, tag = "?", mode = "", id = "", name = record.slice(2)] =
      /^([^?]) (\d+) (\w+) \d\t(.*)$/s.exec(record) ?? [];
    const file = path.resolve(git.folder, name);
    // H is a file that matches the index, unless it is listed again as C. S is outside a sparse checkout.
    const matches = tag === "H" || (tag.toUpperCase() === "S" && tryLstat(file) === undefined);
    if (mode === modes.submodule ? !isCheckout(file) : matches)
      listing.set(path.relative(root, file), { mode, id });
    else changed.add(file);
  }
  for (const file of changed) listing.delete(path.relative(root, file));
  for (const [file, entry] of await entriesOnDisk(git, [...changed]))
    listing.set(path.relative(root, file), entry);
  return listing;
}

async function entriesOnDisk(git: Git, files: readonly string[]): Promise<Map<string, TreeEntry>> {
  const entries = new Map<string, TreeEntry>();
  const regular: [file: string, mode: string][] = [];
  let algorithm: string | undefined;
  for (const file of files) {
    const stat = tryLstat(file);
    if (stat?.isFile() === true) regular.push([file, fileMode(stat.mode)]);
    else if (stat?.isSymbolicLink() === true) {
      algorithm ??= await git.text(["rev-parse", "--show-object-format"]);
      entries.set(file, await linkEntry(file, algorithm));
    } else if (isCheckout(file)) {
      for (const [name, entry] of await listed(git.nested(file), file))
        entries.set(path.join(file, name), entry);
    }
  }
  if (regular.length === 0) return entries;
  const input = regular.map(([file]) => `${quoted(path.relative(git.folder, file))}\n`).join("");
  const ids = (await git.text(["hash-object", "--stdin-paths"], input)).split("\n");
  for (const [i, [file, mode]] of regular.entries()) entries.set(file, { mode, id: ids[i] ?? "" });
  return entries;
}

/** Quotes a path for `--stdin-paths`, which has no `-z`. */
function quoted(file: string): string {
  return `"${file.replace(/["\\]/g, "\\$&").replaceAll("\n", "\\n")}"`;
}

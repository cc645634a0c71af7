// A comparison of two configs does not run the stack's Pulumi program, so it must notice if the program has changed.
import { lstatSync, readFileSync, readlinkSync, realpathSync } from "node:fs";
import * as path from "node:path";
import { isDeepStrictEqual } from "node:util";
import { stackKey, stackOf } from "../../core/config/load";
import { isMapping, valueAt } from "../../core/config/problems/document-part";
import { ConfigError } from "../../core/config/problems/problem";
import { projectNames } from "../../core/config/stack/project-config";
import { readSource } from "../../core/config/yaml/source";
import type { Base } from "./base";
import { type FileTree, type Listing, UnreadableError } from "./files/file-tree";
import { Git } from "./files/git";
import { workTree } from "./files/work-tree";
import { shownPath, type Side } from "./side";
import { foldersAbove, ownProject } from "./stack-source";

/**
 * Lists the files of a stack's program that differ between the two sides. Returns none if the config has no project.
 * @param named the paths that the config names, relative to the checkout
 */
export async function changedProgram(
  base: Base,
  named: ReadonlySet<string>,
  signal: AbortSignal,
): Promise<string[]> {
  const { before, after, kind } = base;
  if (stackOf(after.file) === undefined) return [];
  const settings = async (): Promise<string[]> =>
    before === undefined || isDeepStrictEqual(await otherSettings(before), await otherSettings(after))
      ? []
      : [`other keys of ${shownPath(after, after.file)}`];
  if (kind === "file") {
    // An earlier copy of the config has no program of its own, unless it is in another project.
    const [was, is] = [before ?? after, after].map(({ file }) => ownProject(file, true));
    if (is === undefined) return [];
    return was === undefined || was === is ? settings() : [`possibly all of ${path.dirname(was)}`];
  }

  const [top, earlierTop] = [realpathSync(after.top), realpathSync((before ?? after).top)];
  const sides = [
    { top, file: after.file, tree: workTree(new Git(top, signal)) },
    {
      top: earlierTop,
      file: (before ?? after).file,
      tree: base.revision ?? workTree(new Git(earlierTop, signal).nested(earlierTop)),
    },
  ] as const;
  const projects = new Set((await Promise.all(sides.map(projectOf))).flat());
  if (projects.size === 0) return [];
  const [now, old] = [await listing(sides[0]), await listing(sides[1])];
  const all = [...new Set([...now.keys(), ...old.keys()])].sort();
  const configs = sides.map((side) => path.relative(side.top, side.file));
  const changed = all.filter((name) => now.get(name)?.id !== old.get(name)?.id && !configs.includes(name));
  const files = changed.length === 0 ? new Set() : programFiles(top, all, [...projects], named);
  return [
    ...changed
      .filter((name) => files.has(name))
      .map((name) => shownPath({ ...after, top }, path.join(top, name))),
    ...(await settings()),
  ];
}

/**
 * Selects the files that a program may read, and errs on the side of too many:
 * - everything in its project's folder, except what the config names, which is compared as part of the cluster;
 * - every file, folder or package of the checkout whose name is a string in one of those files, and so on;
 * - the files next to each `package.json` above any of them, such as a workspace's lockfile.
 * @param all the files of both sides. These and the other paths are relative to `top`.
 */
function programFiles(
  top: string,
  all: readonly string[],
  projects: readonly string[],
  named: ReadonlySet<string>,
): Set<string> {
  const byName = new Map<string, Set<string>>();
  const packages = new Map<string, string>();
  for (const file of all) {
    // A stack's config belongs to its own stack, unless the program names that very file.
    const names = stackOf(file) === undefined ? [...foldersAbove(file), withoutExtension(file)] : [file];
    for (const name of names) byName.set(name, (byName.get(name) ?? new Set<string>()).add(file));
    const own = isManifest(file)
      ? /"name"\s*:\s*"([^"]+)"/.exec(textOf(path.join(top, file)))?.[1]
      : undefined;
    if (own !== undefined) packages.set(own, path.dirname(file));
  }
  const aroundProject = new Set(projects.flatMap(foldersAbove));
  const isNamed = (file: string): boolean =>
    foldersAbove(file).some((name) => named.has(name) && !aroundProject.has(name));
  const found = new Set(
    projects.flatMap((folder) => [...(byName.get(folder) ?? [])]).filter((file) => !isNamed(file)),
  );

  // The loop also visits the files that it adds.
  for (const file of found) {
    for (const text of stringsIn(path.join(top, file))) {
      // A path is relative to the file, or to the folder in which the program runs.
      const targets = [path.dirname(file), ...projects].map(
        (from) => path.relative(top, path.resolve(top, from, text)) || ".",
      );
      const inPackage = packages.get(/^(?:@[^/]+\/)?[^/]+/.exec(text)?.[0] ?? "");
      // TypeScript imports `sizes.ts` as `sizes.js`.
      for (const name of [...targets, ...targets.map(withoutExtension), inPackage ?? ""]) {
        for (const one of byName.get(name) ?? []) found.add(one);
        byName.delete(name);
      }
    }
  }
  const above = new Set([...found].flatMap(foldersAbove));
  const roots = new Set(all.filter(isManifest).map((file) => path.dirname(file)));
  const isPackaging = (file: string): boolean =>
    roots.has(path.dirname(file)) &&
    above.has(path.dirname(file)) &&
    stackOf(file) === undefined &&
    !isNamed(file);
  return new Set([...found, ...all.filter(isPackaging)]);
}

/** Returns the strings in a file that could be paths, without a prefix such as `file:`. A pattern counts as its folder. */
function stringsIn(file: string): Set<string> {
  // Read the arguments of `path.join(__dirname, "..", "sizes")` as one path.
  const text = textOf(file).replace(/\.\.["'],\s*["']/g, "../");
  // YAML needs no quotes, as in `main: ../app`.
  const pattern = /\.ya?ml$/.test(file) ? /[^\s"',[\]]+/g : /(?<=["'`])[^\s"'`]+(?=["'`])/g;
  return new Set(
    (text.match(pattern) ?? [])
      .map((one) => one.replace(/^\w+:|^(?:\$\{[^}]*\})?\/|[^/]*[$*].*/g, ""))
      .filter(Boolean),
  );
}

/** Returns a link's target as a quoted string, and nothing for a binary or missing file. */
function textOf(file: string): string {
  try {
    const stat = lstatSync(file);
    if (stat.isSymbolicLink()) return JSON.stringify(readlinkSync(file));
    const bytes = stat.isFile() ? readFileSync(file) : undefined;
    return bytes === undefined || bytes.includes(0) ? "" : bytes.toString();
  } catch {
    // A file that was deleted counts as changed already.
    return "";
  }
}

function isManifest(file: string): boolean {
  return path.basename(file) === "package.json";
}

function withoutExtension(file: string): string {
  return file.slice(0, file.length - path.extname(file).length);
}

interface Checkout {
  readonly top: string;
  readonly file: string;
  readonly tree: FileTree;
}

/** Returns the folder of the nearest project above the config, relative to the checkout, if there is one. */
async function projectOf({ top, file, tree }: Checkout): Promise<string[]> {
  const folder = (await tree.find(path.dirname(file)))?.real ?? path.dirname(file);
  for (const above of foldersAbove(path.relative(top, folder) || "."))
    for (const name of projectNames)
      if ((await tree.find(path.join(top, above, name))) !== undefined) return [above];
  return [];
}

async function listing({ top, tree }: Checkout): Promise<Listing> {
  const found = await tree.find(top);
  return found === undefined ? new Map() : tree.list(found);
}

/** Returns what a stack's config gives its program besides the cluster. */
async function otherSettings({ tree, file }: Side): Promise<unknown> {
  try {
    const found = await tree.find(file);
    const { value } = readSource(found === undefined ? "" : await tree.read(found), file);
    const config = valueAt(value, ["config"]);
    return [{ ...(isMapping(config) && config), [stackKey]: undefined }, valueAt(value, ["environment"])];
  } catch (error) {
    if (error instanceof ConfigError || error instanceof UnreadableError) return undefined;
    throw error;
  }
}

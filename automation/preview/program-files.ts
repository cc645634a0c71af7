// A comparison of two configs does not run the stack's Pulumi program, so it must notice if the program has changed.
import { realpathSync } from "node:fs";
import * as path from "node:path";
import { isDeepStrictEqual } from "node:util";
import { stackKey, stackOfFile } from "../../core/config/files/load";
import { isMapping, stringsOf, valueAt } from "../../core/base/json";
import { ConfigError } from "../../core/validation/problem";
import { projectNames } from "../../core/config/stack/project-config";
import { readSource } from "../../core/config/yaml/source";
import type { Base } from "./base";
import { type FileTree, type Listing, UnreadableError } from "./files/file-tree";
import { Git } from "./files/git";
import { workTree } from "./files/work-tree";
import { programFiles } from "./program-reach";
import { shownPath, type ConfigSide } from "./side";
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
  const stack = stackOfFile(after.file);
  if (stack === undefined) return [];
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

  const top = realpathSync(after.top);
  const earlierTop = realpathSync((before ?? after).top);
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
  const now = await listing(sides[0]);
  const old = await listing(sides[1]);
  const all = [...new Set([...now.keys(), ...old.keys()])].sort();
  const configs = sides.map((side) => path.relative(side.top, side.file));
  const changed = all.filter((name) => now.get(name)?.id !== old.get(name)?.id && !configs.includes(name));
  const texts = stringsOf(await otherSettings(after)).filter((text) => text !== "");
  const given = [stack, ...texts];
  const files =
    changed.length === 0
      ? new Set()
      : programFiles({ top, all, projects: [...projects], named, settings: given });
  return [
    ...changed
      .filter((name) => files.has(name))
      .map((name) => shownPath({ ...after, top }, path.join(top, name))),
    ...(await settings()),
  ];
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
async function otherSettings({ tree, file }: ConfigSide): Promise<unknown> {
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

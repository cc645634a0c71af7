// Docker has no flag that leaves files out of a context, and the user's .dockerignore is not ours to change.
import { constants } from "node:fs";
import { chmod, cp, lstat, mkdir, readFile, realpath, writeFile } from "node:fs/promises";
import * as path from "node:path";
import { docker } from "../../engine/docker";
import { type PathFilter, filesBelow } from "../../system/files-below";
import { isRunOutput } from "../../system/run-output";
import { guardedFolder } from "../../system/temp-folders";
import { contextRules } from "../sources/build-context";
import { openFolders } from "./context";

export interface BuildFiles {
  readonly context: string;
  readonly dockerfile: string;
}

/**
 * Calls `build` with a context and a Dockerfile that give the user's image, but without the output of our runs.
 * @param env the variables of the build's docker client, which choose its builder
 */
export async function withoutRuns(
  given: BuildFiles,
  env: Readonly<Record<string, string>>,
  build: (files: BuildFiles) => Promise<void>,
): Promise<void> {
  const { isSkipped, text } = await contextRules(given.context, given.dockerfile);
  const runs: string[] = [];
  await filesBelow(given.context, (relative, isFolder) => {
    if (relative === ".git" || isSkipped(relative)) return false;
    const isOurs = isRunOutput(path.join(given.context, relative), isFolder);
    if (isOurs) runs.push(relative);
    return !isOurs;
  });
  if (runs.length === 0) return build(given);
  using folder = guardedFolder("build");
  // TMPDIR may be inside the project.
  const own = path.relative(await realpath(given.context), await realpath(folder.path));
  if (!own.startsWith("../")) runs.push(own);
  try {
    const files = (await usesBuildKit(env))
      ? await withIgnoreList(given, folder.path, [text, ...runs.map(literalPattern)])
      : await copied(given, folder.path, (relative) => relative === own || isSkipped(relative));
    await build(files);
  } finally {
    // A copy of a read-only folder could not be emptied.
    await openFolders(folder.path, 0o700);
  }
}

/** The builder depends on the client's version, its plugins and its settings. Only BuildKit's help has this flag. */
async function usesBuildKit(env: Readonly<Record<string, string>>): Promise<boolean> {
  return (await docker(["build", "--help"], { env, ignoreError: /^/ })).includes("--progress");
}

/** BuildKit prefers a list next to the Dockerfile, so only the Dockerfile has to be copied. */
async function withIgnoreList(
  given: BuildFiles,
  folder: string,
  lines: readonly string[],
): Promise<BuildFiles> {
  const dockerfile = path.join(folder, path.basename(given.dockerfile));
  await writeFile(dockerfile, await readFile(given.dockerfile));
  await writeFile(`${dockerfile}.dockerignore`, `${lines.join("\n")}\n`);
  return { context: given.context, dockerfile };
}

/** The slash keeps a leading `#` or `!` from having a meaning. */
function literalPattern(relative: string): string {
  return `/${relative.replaceAll(/[*?+^|(){}[\]\\]/g, "\\$&")}`;
}

/** The legacy builder reads only the context's own list. The copy includes that list, so Docker still applies it. */
async function copied(
  given: BuildFiles,
  folder: string,
  isSkipped: (relative: string) => boolean,
): Promise<BuildFiles> {
  const [source, recipe] = await Promise.all([realpath(given.context), realpath(given.dockerfile)]);
  const context = path.join(folder, "context");
  // Docker needs the Dockerfile and the list even if the list names them.
  const isNeeded = (name: string): boolean =>
    name === ".dockerignore" || `${recipe}/`.startsWith(path.join(source, name, "/"));
  const counts: PathFilter = (name, isFolder) =>
    isNeeded(name) || !(isSkipped(name) || isRunOutput(path.join(source, name), isFolder));
  // A folder gets its mode after its files, because it may be read-only.
  for (const name of ["", ...(await filesBelow(source, counts, true))].reverse()) {
    const from = path.join(source, name);
    const to = path.join(context, name);
    const stat = await lstat(from);
    if (stat.isDirectory()) {
      await mkdir(to, { recursive: true });
      await chmod(to, stat.mode);
    } else {
      // The list may be a link that leads out of the context.
      const links = name === ".dockerignore" ? { dereference: true } : { verbatimSymlinks: true };
      await cp(from, to, { ...links, preserveTimestamps: true, mode: constants.COPYFILE_FICLONE });
    }
  }
  const isInContext = recipe.startsWith(`${source}/`);
  return { context, dockerfile: isInContext ? path.join(context, path.relative(source, recipe)) : recipe };
}

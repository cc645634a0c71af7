import { accessSync, constants } from "node:fs";
import { readFile } from "node:fs/promises";
import * as path from "node:path";
import { looseText } from "../../base/decode";
import { type PathFilter, filesBelow } from "../../system/files-below";
import { isRunOutput } from "../../system/run-output";
import { ignoreRules } from "../docker-ignore";

/** Leaves out what changes with every commit or run, and so does not count as a change to a folder. */
export function ownFilesOf(folder: string): PathFilter {
  const top = path.join(folder, "./");
  return (relative, isFolder) => relative !== ".git" && !isRunOutput(top + relative, isFolder);
}

/** Lists the files of a build context, whatever its .dockerignore says. */
export function allFiles(context: string, _dockerfile?: string, withFolders = false): Promise<string[]> {
  return filesBelow(context, ownFilesOf(context), withFolders);
}

/** Lists the files of a build context that can reach the image. */
export async function unignoredFiles(
  context: string,
  dockerfile: string,
  withFolders = false,
): Promise<string[]> {
  const { isIgnored, isSkipped } = await contextRules(context, dockerfile);
  const isOwn = ownFilesOf(context);
  const counts: PathFilter = (relative, isFolder) => !isSkipped(relative) && isOwn(relative, isFolder);
  return (await filesBelow(context, counts, withFolders)).filter((name) => !isIgnored(name));
}

/** What every builder leaves out of a context. */
interface ContextRules {
  readonly isIgnored: (relative: string) => boolean;
  /** Whether nothing at or below a path can reach the image. */
  readonly isSkipped: (relative: string) => boolean;
  /** The list that BuildKit reads. */
  readonly text: string;
}

export async function contextRules(context: string, dockerfile: string): Promise<ContextRules> {
  // BuildKit prefers the Dockerfile's own list, which the legacy builder does not know.
  const [general = "", text = general] = await Promise.all(
    [path.join(context, ".dockerignore"), `${dockerfile}.dockerignore`].map((file) =>
      readFile(file).then(looseText, () => undefined),
    ),
  );
  const lists = [general, text].map(ignoreRules);
  const isIgnored = (relative: string): boolean => lists.every((list) => list.ignores(relative));
  const isSkipped = (relative: string): boolean =>
    lists.every((list) => list.ignoresAllIn(relative)) ||
    (isIgnored(relative) && !isReadable(path.join(context, relative)));
  return { isIgnored, isSkipped, text };
}

function isReadable(file: string): boolean {
  try {
    accessSync(file, constants.R_OK);
    return true;
  } catch (error) {
    // A link without a target can still be copied.
    return (error as NodeJS.ErrnoException).code !== "EACCES";
  }
}

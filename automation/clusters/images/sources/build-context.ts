import { accessSync, constants } from "node:fs";
import { readFile } from "node:fs/promises";
import * as path from "node:path";
import { filesBelow } from "../content-hash";
import { ignoreRules } from "../docker-ignore";

/** These change with every commit or run, so they do not count as a change to the context. */
export const neverInImages = [".git", ".mesos-matrix"];

/** Lists the files of a build context, whatever its .dockerignore says. */
export function allFiles(context: string, _dockerfile?: string, withFolders = false): Promise<string[]> {
  return filesBelow(context, (relative) => !neverInImages.includes(relative), withFolders);
}

/** Lists the files of a build context that can reach the image. */
export async function unignoredFiles(
  context: string,
  dockerfile: string,
  withFolders = false,
): Promise<string[]> {
  // BuildKit prefers the Dockerfile's own list, which the legacy builder does not know.
  const [general = "", own] = await Promise.all(
    [path.join(context, ".dockerignore"), `${dockerfile}.dockerignore`].map((file) =>
      readFile(file, "utf8").catch(() => undefined),
    ),
  );
  const lists = [general, own ?? general].map(ignoreRules);
  const isIgnored = (relative: string): boolean => lists.every((list) => list.ignores(relative));
  const isSkipped = (relative: string): boolean =>
    lists.every((list) => list.ignoresAllIn(relative)) ||
    (isIgnored(relative) && !isReadable(path.join(context, relative)));
  const names = await filesBelow(
    context,
    (relative) => !neverInImages.includes(relative) && !isSkipped(relative),
    withFolders,
  );
  return names.filter((name) => !isIgnored(name));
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

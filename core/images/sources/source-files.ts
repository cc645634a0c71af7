import { createHash } from "node:crypto";
import { realpath, stat } from "node:fs/promises";
import * as path from "node:path";
import type { MountSpec } from "../../model/spec/spec";
import { contentHash, filesIn } from "../content-hash";
import { allFiles, unignoredFiles } from "./build-context";
import { isError } from "../../base/errors";
import type { AnyImageSource } from "../../config/images/image-source";
import { filesBelow } from "../../system/files-below";

/**
 * Hashes the user's files that an image is made from. Unlike the image's id, the hash is the same on every machine.
 * @param isContainer whether the image is for one of the user's containers, for which ignored files do not count
 * @returns undefined if the files cannot be read, which the build then reports
 */
export async function sourceHash(source: AnyImageSource, isContainer: boolean): Promise<string | undefined> {
  try {
    return await contentHash(await sourceFiles(source, isContainer));
  } catch (error) {
    if (isError(error) && "syscall" in error) return undefined;
    throw error;
  }
}

/** Hashes the files and folders that are copied into a container's image. */
export async function copiesHash(copies: readonly MountSpec[]): Promise<string> {
  const lists = copies.map(async ({ source, target }) => {
    const real = await realpath(source);
    const names = (await stat(real)).isDirectory() ? await allFiles(real) : [""];
    return names.map((name) => ({ name: path.join(target, name), file: path.join(real, name) }));
  });
  return contentHash((await Promise.all(lists)).flat());
}

async function sourceFiles(
  { file = "", folder, context, dockerfile = "Dockerfile", inline }: AnyImageSource,
  isContainer: boolean,
): Promise<{ name: string; file: string }[]> {
  if (folder !== undefined) return filesIn(folder, await filesBelow(folder));
  if (context === undefined) return [{ name: "archive", file: await realpath(file) }];
  const recipe = path.join(context, dockerfile);
  const names = await (isContainer ? unignoredFiles(context, recipe) : allFiles(context));
  if (inline !== undefined) return filesIn(context, names);
  return [...filesIn(context, names), { name: dockerfile, file: await realpath(recipe) }];
}

/**
 * Removes this machine's folders from an image's source. An absolute path becomes relative if it is below the working
 * directory, and is hashed otherwise.
 */
export function withoutMachinePaths(key: string, value: unknown): unknown {
  if (!["file", "context", "folder", "key"].includes(key) || typeof value !== "string") return value;
  const relative = path.relative(".", value);
  const isOutside = path.isAbsolute(value) && relative.split(path.sep)[0] === "..";
  return isOutside ? `#${createHash("sha256").update(value).digest("hex").slice(0, 12)}` : relative || ".";
}

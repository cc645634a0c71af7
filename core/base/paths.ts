import { posix } from "node:path";

/** Whether a path is the folder itself or lies below it. Both must be normalised. */
export function isInside(file: string, folder: string): boolean {
  return `${file}/`.startsWith(folder.endsWith("/") ? folder : `${folder}/`);
}

/** Returns the part of a glob pattern before its first wildcard: the file or folder that holds all its matches. */
export function fixedPart(pattern: string): string {
  return posix.normalize(pattern).replace(/\/[^/]*[*?[{(].*|\/$/, "");
}

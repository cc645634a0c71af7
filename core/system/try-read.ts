// For files that another process may remove at any moment, or that another user may own.
import {
  closeSync,
  constants,
  type Dirent,
  existsSync,
  fstatSync,
  lstatSync,
  openSync,
  readdirSync,
  readFileSync,
  readSync,
  realpathSync,
  type Stats,
} from "node:fs";
import * as path from "node:path";
import { orUndefined } from "../base/errors";
import { parseJson } from "../base/json";

/** Returns undefined if the file is missing or unreadable. */
export function tryReadText(file: string): string | undefined {
  return orUndefined(() => readFileSync(file, "utf8"));
}

/** Returns undefined if the file is missing, unreadable or not JSON. */
export function tryReadJson(file: string): unknown {
  return parseJson(tryReadText(file) ?? "");
}

/** Reads the beginning of a file. Returns no bytes if it is missing or unreadable. */
export function tryReadStart(file: string, length: number): Buffer {
  const buffer = Buffer.alloc(length);
  const read = orUndefined(() => {
    const descriptor = openSync(file, constants.O_RDONLY | constants.O_NONBLOCK);
    using _ = { [Symbol.dispose]: () => closeSync(descriptor) };
    return readSync(descriptor, buffer);
  });
  return buffer.subarray(0, read ?? 0);
}

/** Lists a folder's entries. A folder that is missing or unreadable counts as empty. */
export function tryReadFolder(folder: string): Dirent[] {
  return orUndefined(() => readdirSync(folder, { withFileTypes: true })) ?? [];
}

/** Inspects a path without following a final link. Returns undefined if it is missing or inaccessible. */
export function tryLstat(file: string): Stats | undefined {
  return orUndefined(() => lstatSync(file));
}

/** Resolves a path's links. Returns a missing or inaccessible path unchanged. */
export function realPath(file: string): string {
  return orUndefined(() => realpathSync(file)) ?? file;
}

/** Lists a folder in alphabetical order. Unlike `tryReadFolder`, it throws if the folder exists but cannot be read. */
export function namesIn(folder: string): string[] {
  return existsSync(folder) ? readdirSync(folder).sort() : [];
}

/** Like `namesIn`, but returns whole paths. */
export function entryPaths(folder: string): string[] {
  return namesIn(folder).map((name) => path.join(folder, name));
}

/** How many bytes are read from the end of a log file to find its last lines. */
const window = 64 * 1024;

/** The last lines of a file, or none if it is unreadable. Invalid UTF-8 becomes replacement characters. */
export function tail(file: string, lines: number, bytes: number = window): string[] {
  const text = orUndefined(() => {
    const fd = openSync(file, "r");
    try {
      const { size } = fstatSync(fd);
      const start = Math.max(0, size - bytes);
      const buffer = Buffer.alloc(size - start);
      const read = readSync(fd, buffer, 0, buffer.length, start);
      const text = buffer.subarray(0, read).toString("utf8");
      // Drop the first line, which may be incomplete. Of a single line, drop the first word: it may be the end of a secret.
      return start === 0 ? text : text.replace(/^[^\n]*\n(?!$)|^\S*/, "");
    } finally {
      closeSync(fd);
    }
  });
  if (text === undefined || text === "") return [];
  return text.replace(/\n$/, "").split("\n").slice(-lines);
}

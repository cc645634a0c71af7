import { closeSync, fstatSync, openSync, readSync } from "node:fs";
import * as path from "node:path";
import { orUndefined } from "../../../core/base/errors";
import { tryReadFolder } from "../../../core/system/try-read";

/** How many bytes are read from the end of a log file to find its last lines. */
const window = 64 * 1024;
/** The maximum number of files to list, because a test may create any number of files. */
const maxFiles = 500;

/** Lists the regular files under the folder, sorted and with forward slashes. Links are not followed. */
export function regularFilesIn(folder: string): string[] {
  const found: string[] = [];
  const open = [""];
  while (open.length > 0 && found.length < maxFiles) {
    const at = open.shift() ?? "";
    const entries = tryReadFolder(path.join(folder, at));
    for (const entry of entries) {
      const name = at === "" ? entry.name : `${at}/${entry.name}`;
      if (entry.isDirectory()) open.push(name);
      else if (entry.isFile()) found.push(name);
    }
  }
  return found.sort().slice(0, maxFiles);
}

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

import { closeSync, constants, lstatSync, openSync, readSync } from "node:fs";
import { errorMessage } from "../../../core/base/errors";
import type { UnreadFile } from "../../report/run-report";
import { shownText } from "./junit-text";
import { plural } from "../../../core/base/text";

const mebibyte = 1024 * 1024;

/** Limits on the JUnit files that are read, because a test may leave any amount of data in its folder. */
const maxFiles = 20_000;
const maxBytes = 32 * mebibyte;
const maxTotalBytes = 256 * mebibyte;

const maxNamed = 20;
const longestReason = 300;

/** The reason for a folder in which the glob could match files. */
export const unreadableFolder = "is a folder that cannot be read, and may contain JUnit files";

/**
 * Returns a function that reads one file after another, within the limits for one cell. It throws an error whose
 * message continues a sentence that begins with the file's name.
 */
export function limitedReader(): (file: string) => Buffer {
  let files = 0;
  let bytes = 0;
  return (file) => {
    if (++files > maxFiles) throw new Error(`is past the limit of ${maxFiles} files`);
    const stat = orUnreadable(() => lstatSync(file));
    // A test in a container could otherwise make us read any file of this machine.
    if (stat.isSymbolicLink()) throw new Error("is a symbolic link, which is not followed");
    if (!stat.isFile()) throw new Error("is not a regular file");
    if (stat.size > maxBytes) throw new Error(`is larger than ${maxBytes / mebibyte} MiB`);
    if (bytes + stat.size > maxTotalBytes)
      throw new Error(`is past the limit of ${maxTotalBytes / mebibyte} MiB for all files together`);
    bytes += stat.size;
    return orUnreadable(() => firstBytes(file, stat.size));
  };
}

/** Shortens a list of unread files for a report. The last entry says how many were left out. */
export function reportedFiles(unread: readonly UnreadFile[]): UnreadFile[] {
  const more = unread.length - maxNamed;
  const rest = `; ${more} more ${plural(more, "file was", "files were")} not read either`;
  return unread.slice(0, maxNamed).map(({ file, reason }, index) => ({
    file,
    reason: shownText(reason, longestReason) + (more > 0 && index === maxNamed - 1 ? rest : ""),
  }));
}

/** A daemon of the test may still be appending to the file, or may have replaced it with a link or a pipe. */
function firstBytes(file: string, size: number): Buffer {
  const descriptor = openSync(file, constants.O_RDONLY | constants.O_NOFOLLOW | constants.O_NONBLOCK);
  try {
    const buffer = Buffer.alloc(size);
    return buffer.subarray(0, readSync(descriptor, buffer));
  } finally {
    closeSync(descriptor);
  }
}

function orUnreadable<Result>(access: () => Result): Result {
  try {
    return access();
  } catch (error) {
    // Node's message ends with the system call and the path.
    throw new Error(`cannot be read (${errorMessage(error).split(", ")[0]})`, { cause: error });
  }
}

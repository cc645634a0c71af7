import { randomUUID } from "node:crypto";
import {
  appendFileSync,
  closeSync,
  constants,
  fchmodSync,
  fstatSync,
  ftruncateSync,
  openSync,
  readSync,
  unlinkSync,
} from "node:fs";
import { orUndefined } from "../base/errors";

/** Node keeps a string of a megabyte outside the heap. With such blocks, garbage piled up to twice the file's size. */
const blockSize = 64 * 1024;
/** A longer line is passed on in pieces. The longest message in a record is shorter. */
export const largestBlock = 128 * 1024 * 1024;

/** A test may have left a link or a pipe in place of a file. */
const safely = constants.O_NOFOLLOW | constants.O_NONBLOCK;

/**
 * Passes a file through a function, in blocks of whole lines, and rewrites it if any block changes. It stays the same
 * file, so a process that appends to it can go on doing so. Only one that is read-only, or has another name too, is replaced.
 * @param isWhole whether the function needs the whole file at once
 */
export function rewriteFile(file: string, change: (block: Buffer) => Buffer, isWhole = false): void {
  const descriptors: number[] = [];
  const open = (name: string, flags: number | string): number => {
    const descriptor = openSync(name, flags, 0o600);
    descriptors.push(descriptor);
    return descriptor;
  };
  try {
    const source = open(file, constants.O_RDONLY | safely);
    const stat = fstatSync(source);
    if (!stat.isFile()) return;
    let draft: number | undefined;
    let unchanged = 0;
    for (const block of blocksOf(source, isWhole ? Math.min(stat.size + 1, largestBlock) : blockSize)) {
      const changed = change(block);
      if (draft === undefined && changed.equals(block)) {
        unchanged += block.length;
        continue;
      }
      if (draft === undefined) {
        const name = `${file}.${randomUUID().slice(0, 8)}`;
        draft = open(name, "wx+");
        // Without a name, the draft cannot be left behind.
        unlinkSync(name);
      }
      appendFileSync(draft, changed);
    }
    if (draft === undefined) return;
    const appending = constants.O_WRONLY | constants.O_APPEND | safely;
    let target = stat.nlink > 1 ? undefined : orUndefined(() => open(file, appending));
    if (target === undefined) {
      unlinkSync(file);
      target = open(file, "ax");
      fchmodSync(target, stat.mode & 0o777);
      for (const block of blocksOf(source, blockSize)) appendFileSync(target, block);
    }
    ftruncateSync(target, unchanged);
    for (const block of blocksOf(draft, blockSize)) appendFileSync(target, block);
  } finally {
    for (const descriptor of descriptors) closeSync(descriptor);
  }
}

function* blocksOf(descriptor: number, size: number): Generator<Buffer> {
  let at = 0;
  let wanted = size;
  for (;;) {
    const buffer = Buffer.allocUnsafe(wanted);
    const read = readSync(descriptor, buffer, 0, wanted, at);
    if (read === 0) return;
    const end = read < wanted || wanted >= largestBlock ? read : buffer.lastIndexOf(10) + 1;
    if (end > 0) yield buffer.subarray(0, end);
    at += end;
    wanted = end > 0 ? size : wanted * 4;
  }
}

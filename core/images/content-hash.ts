import { createHash, type Hash } from "node:crypto";
import {
  closeSync,
  createReadStream,
  lstatSync,
  openSync,
  readlinkSync,
  readSync,
  type Stats,
} from "node:fs";
import * as path from "node:path";
import { setImmediate } from "node:timers/promises";

export interface HashedFile {
  readonly name: string;
  readonly file: string;
  /** The file's `lstat`, if the caller has it already. */
  readonly stat?: Stats;
}

/** Pairs the names that `filesBelow` returned with their paths. */
export function filesIn(folder: string, names: readonly string[]): HashedFile[] {
  const top = path.join(folder, "./");
  return names.map((name) => ({ name, file: top + name }));
}

/**
 * Computes a 12-digit hash of an image's files and other inputs. It covers file names, executable bits,
 * contents and link targets.
 */
export async function contentHash(files: readonly HashedFile[], ...rest: readonly string[]): Promise<string> {
  const hash = createHash("sha256").update(JSON.stringify(rest));
  const buffer = Buffer.allocUnsafe(256 * 1024);
  let paused = performance.now();
  // An asynchronous call costs several times as much as reading a small file, so the calls here are synchronous.
  for (const { name, file, stat = lstatSync(file) } of files) {
    const link = stat.isSymbolicLink();
    hash.update(
      JSON.stringify([name, link, (stat.mode & 0o111) !== 0, link ? readlinkSync(file) : stat.size]),
    );
    if (link) continue;
    if (stat.isFile() && stat.size < buffer.length) addSmallFile(hash, file, buffer);
    else for await (const chunk of createReadStream(file)) hash.update(chunk as Buffer);
    if (performance.now() - paused < longestTurn) continue;
    await setImmediate();
    paused = performance.now();
  }
  return hash.digest("hex").slice(0, 12);
}

/** How many milliseconds hashing may keep timers and signals waiting. */
const longestTurn = 20;

function addSmallFile(hash: Hash, file: string, buffer: Buffer): void {
  const descriptor = openSync(file, "r");
  try {
    for (let length; (length = readSync(descriptor, buffer)) > 0;) hash.update(buffer.subarray(0, length));
  } finally {
    closeSync(descriptor);
  }
}

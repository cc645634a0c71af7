// Users remove clusters to make room, so a removal must not need any. Freeing a reserve would not do: a growing log
// takes the room at once, and Docker, as root, fills a disk beyond the point at which other users may write.
import { createHash, randomBytes } from "node:crypto";
import { closeSync, existsSync, lstatSync, mkdirSync, openSync, rmSync, writeFileSync } from "node:fs";
import * as path from "node:path";
import { locksFolder } from "./paths";
import { isError } from "../base/errors";

/** Enough for the few copies of its state that Pulumi writes while it destroys a stack. */
const neededBytes = 4 * 1024 * 1024;

/** A folder that is in memory on Linux, and so has room when the disks are full. */
export const spareRoot = existsSync("/dev/shm") ? "/dev/shm" : "/tmp";

export function isDiskFull(error: unknown): boolean {
  return isError(error) && ["ENOSPC", "EDQUOT"].includes((error as NodeJS.ErrnoException).code ?? "");
}

/** Runs a write that a removal can do without. Returns undefined if the disk is full. */
export function unlessDiskFull<T>(write: () => T): T | undefined {
  try {
    return write();
  } catch (error) {
    if (!isDiskFull(error)) throw error;
    return undefined;
  }
}

/** Tries to write to a folder, because its free space says nothing about quotas and inodes. */
export function isNearlyFull(folder: string): boolean {
  const file = path.join(folder, `.mesos-matrix-room-${randomBytes(4).toString("hex")}`);
  try {
    const descriptor = openSync(file, "wx");
    using _ = { [Symbol.dispose]: () => closeSync(descriptor) };
    rmSync(file);
    writeFileSync(descriptor, Buffer.alloc(neededBytes));
    return false;
  } catch (error) {
    return isDiskFull(error);
  }
}

/** The folder for holds that do not fit into `locksFolder`. Undefined if it is missing, or another user has created it. */
export function spareLocksFolder({ create = false } = {}): string | undefined {
  const user = process.getuid?.();
  const hash = createHash("sha256")
    .update(`${String(user)} ${locksFolder()}`)
    .digest("hex");
  const folder = path.join(spareRoot, `mesos-matrix-locks-${hash.slice(0, 12)}`);
  try {
    if (create) mkdirSync(folder, { recursive: true, mode: 0o700 });
    const stat = lstatSync(folder, { throwIfNoEntry: false });
    return stat?.isDirectory() === true && stat.uid === user ? folder : undefined;
  } catch {
    return undefined;
  }
}

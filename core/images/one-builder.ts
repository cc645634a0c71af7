import { createHash } from "node:crypto";
import * as path from "node:path";
import { setTimeout as pause } from "node:timers/promises";
import type { WorkOptions } from "../engine/docker";
import { LockedError, takeLock, type Lock } from "../system/lock-file";
import { stateDir } from "../system/paths";
import { livenessOf } from "../system/process-name";
import { lastingAddress, selectedMachine } from "../system/machine-selection";

/** Milliseconds between attempts to take a lock. */
const retryDelay = 300;

/**
 * Lets only one process at a time build an image. The others wait, and then find it already built.
 * @param make builds the image; it must first check whether another process has already done so
 */
export async function withBuildLock<T>(
  reference: string,
  options: WorkOptions,
  make: () => Promise<T>,
): Promise<T> {
  const lock = await waitForLock(reference, options);
  try {
    return await make();
  } finally {
    lock?.release();
  }
}

export function buildLocks(): string {
  return path.join(stateDir(), "builds");
}

/**
 * Waits for the build lock. Returns undefined if we cannot tell whether the lock's holder is alive. Two processes may
 * then build the same image, which is harmless.
 */
async function waitForLock(
  reference: string,
  { onProgress, signal }: WorkOptions,
): Promise<Lock | undefined> {
  const machine = selectedMachine();
  // Several machines build the same image at once.
  const key = machine === undefined ? reference : `${reference} ${lastingAddress(machine)}`;
  const name = createHash("sha256").update(key).digest("hex").slice(0, 16);
  const file = path.join(buildLocks(), `${name}.lock`);
  for (let reported = false; ; reported = true) {
    signal?.throwIfAborted();
    try {
      return takeLock(file, `builds ${reference}`);
    } catch (error) {
      if (!(error instanceof LockedError)) throw error;
      if (livenessOf(error.holder.process) !== "lives") return undefined;
      // Print nothing if another cell of this run holds the lock, because the user already sees that cell's progress.
      if (!reported && error.holder.pid !== process.pid)
        onProgress(`waiting for process ${error.holder.pid}, which builds ${reference}`);
    }
    await pause(retryDelay, undefined, { signal });
  }
}

import { createHash } from "node:crypto";
import * as path from "node:path";
import { setTimeout as pause } from "node:timers/promises";
import type { WorkOptions } from "../../engine/docker-stream";
import { LockedError, takeLock, type Lock } from "../system/lock-file";
import { stateDir } from "../system/paths";
import { lifeOf } from "../system/process-name";

/** Milliseconds between two looks at a lock. */
const rest = 300;

/**
 * Lets one process at a time build an image: the others wait, and find it when their turn comes.
 * @param make looks first whether the image is there by now
 */
export async function oneBuilder<T>(
  reference: string,
  options: WorkOptions,
  make: () => Promise<T>,
): Promise<T> {
  const lock = await turn(reference, options);
  try {
    return await make();
  } finally {
    lock?.release();
  }
}

/** Undefined: whoever holds it cannot be seen from here, and may be gone. Two may build; they build the same. */
async function turn(reference: string, { say, signal }: WorkOptions): Promise<Lock | undefined> {
  const name = createHash("sha256").update(reference).digest("hex").slice(0, 16);
  const file = path.join(stateDir(), "builds", `${name}.lock`);
  for (let told = false; ; told = true) {
    signal?.throwIfAborted();
    try {
      return takeLock(file, `builds ${reference}`);
    } catch (error) {
      if (!(error instanceof LockedError)) throw error;
      if (lifeOf(error.holder.process) !== "lives") return undefined;
      // Where another cell of this run builds it, the user sees that progress.
      if (!told && error.holder.pid !== process.pid)
        say(`waiting for process ${error.holder.pid}, which builds ${reference}`);
    }
    await pause(rest, undefined, { signal });
  }
}

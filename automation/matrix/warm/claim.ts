import { setTimeout as pause } from "node:timers/promises";
import { lockAndTakeDown } from "../../cluster/down";
import { changeWarm, readWarm, tryClaim, type ClaimWork } from "../../inventory/warm-record";
import type { Lock } from "../../system/lock-file";
import { livenessOf } from "../../system/process-name";

/**
 * Takes the exclusive lock on a warm cluster, waiting while another process resets or removes the cluster.
 * @returns undefined if a test is using the cluster
 */
export async function claimWhenIdle(
  name: string,
  work: ClaimWork,
  { signal, onWait }: { readonly signal: AbortSignal; readonly onWait: () => void },
): Promise<Lock | undefined> {
  for (let waited = false; ; waited = true) {
    const claim = tryClaim(name, work);
    if ("release" in claim) return claim;
    // Give up if a test holds the lock. Also give up if the lock is held from another machine, because we
    // cannot tell whether that process is still alive.
    if (claim.work === "test" || livenessOf(claim.process) === "elsewhere") return undefined;
    if (!waited) onWait();
    await pause(50, undefined, { signal });
  }
}

/**
 * Removes a warm cluster. The caller must hold the cluster's lock.
 * @returns descriptions of what could not be removed
 */
export async function removeClaimed(name: string): Promise<string[]> {
  // Do nothing if another process removed the cluster, or handed it over to the user, before the caller locked it.
  if (readWarm(name) === undefined) return [];
  // Mark the cluster as busy first, so that it counts as dirty if the removal fails halfway.
  changeWarm(name, { state: "resetting" });
  return lockAndTakeDown(name, () => undefined);
}

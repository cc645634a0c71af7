import { existsSync } from "node:fs";
import { namesNoEngine, requireRemovableHere, selectedEngine } from "../../../core/inventory/own-engine";
import type { StackOfCluster } from "../../../core/inventory/find-stack";
import { PreconditionError } from "../../../core/base/errors";
import { withSharedLogins } from "../../../core/engine/ssh/link";
import { unlessDiskFull } from "../../../core/system/full-disk";
import { changeRecord } from "../../../core/inventory/cluster-record";
import { holdCluster, removeStaleHolds } from "../../../core/inventory/holds/hold";
import { changeWarm } from "../../../core/inventory/warm-record";
import { removeStackFolder, stackFolder } from "../../../core/pulumi/stack-folder";
import { isPulumiFailure } from "../../../core/pulumi/failure";
import { forgetCluster, takeDown, type DownOptions, type OnProgress } from "./take-down";

export interface RemoveOptions extends DownOptions {
  readonly onProgress?: OnProgress;
}

/**
 * Removes a cluster with all of its files. Every removal goes through this function. The caller, or the process that it
 * works for, may already hold the cluster.
 * @returns descriptions of what could not be removed, which is everything if another process holds the cluster or it
 * is on another Docker engine
 */
export async function removeCluster(name: string, options: RemoveOptions = {}): Promise<readonly string[]> {
  try {
    using _hold = holdCluster(name, "removal", { nested: true });
    return await removeHeld(name, options);
  } catch (error) {
    if (error instanceof PreconditionError || isPulumiFailure(error))
      return [`all of ${name}: ${error.message}`];
    throw error;
  }
}

/**
 * Deletes the record and the stack of a local cluster whose engine is out of reach. Its containers, if any, stay. The
 * caller must hold the cluster for its removal.
 */
export async function giveUpCluster(name: string, found: StackOfCluster): Promise<void> {
  await forgetCluster(name, found);
  removeStaleHolds(name);
}

async function removeHeld(
  name: string,
  { onProgress = () => undefined, ...options }: RemoveOptions,
): Promise<readonly string[]> {
  await requireRemovableHere(name);
  // Record where the cluster was found, so that an interrupted removal can be finished after its last object is gone.
  if (namesNoEngine(name)) {
    const engine = await selectedEngine();
    unlessDiskFull(() => changeRecord(name, { engine }));
  }
  // Mark a warm cluster as busy first, so that it counts as dirty if the removal fails halfway.
  unlessDiskFull(() => changeWarm(name, { state: "resetting" }));
  const isKnownHere = existsSync(stackFolder(name));
  try {
    return await withSharedLogins(() => takeDown(name, onProgress, options));
  } finally {
    // A removal that fails on a colleague's machine must not leave what looks like the remains of a cluster.
    if (!isKnownHere) removeStackFolder(name);
    removeStaleHolds(name);
  }
}

import { removeCluster } from "../removal/remove-cluster";
import { readWarm } from "../../../core/records/warm-record";

/**
 * Removes a warm cluster that the caller holds.
 * @returns descriptions of what could not be removed
 */
export async function removeWarm(name: string): Promise<readonly string[]> {
  // Do nothing if another process removed the cluster, or handed it over to the user, before the caller held it.
  return readWarm(name) === undefined ? [] : removeCluster(name);
}

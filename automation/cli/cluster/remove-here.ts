import { addAbortListener } from "node:events";
import { expectedFailure, failureMessage } from "../../../engine/failure";
import { removeCluster } from "../../clusters/removal/remove";
import type { DownJob } from "../../worker/protocol";
import type { Interruption } from "../interruption";
import { rest, warn, working } from "../messages";

/**
 * Removes a cluster directly, if Pulumi is not needed for the removal. This runs in the current process, because
 * starting a worker would make the removal 20% slower.
 * @returns descriptions of what could not be removed, or undefined if Ctrl-C killed one of our docker clients and
 * a worker must take over
 */
export async function removeHere(
  job: DownJob,
  interruption: Interruption,
): Promise<readonly string[] | undefined> {
  // Exit on a second Ctrl-C. If the Docker engine hangs, the user has no other way to stop the removal.
  const onGiveUp = addAbortListener(interruption.giveUp, () => {
    rest();
    warn(`the removal was stopped\nto remove the rest: mesos-matrix down ${job.name}`);
    interruption.close();
    process.kill(process.pid, "SIGINT");
  });
  try {
    const left = await removeCluster(job.name, { ...job, onProgress: working });
    return left.length > 0 && interruption.signal.aborted ? undefined : left;
  } catch (error) {
    if (interruption.signal.aborted) return undefined;
    if (expectedFailure(error) === undefined) throw error;
    return [`all of ${job.name}: ${failureMessage(error)}`];
  } finally {
    onGiveUp[Symbol.dispose]();
  }
}

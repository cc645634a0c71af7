// The entry point of a warm cluster's background process (see caretaker.ts). It exits when the cluster is
// gone.
import * as os from "node:os";
import * as path from "node:path";
import { setTimeout as pause } from "node:timers/promises";
import { failureMessage } from "../../../engine/failure";
import { readRecord } from "../../inventory/cluster-record";
import { ClusterHeldError, holdCluster, holdersOf } from "../../inventory/hold";
import { readWarm } from "../../inventory/warm-record";
import { LockedError, takeLock, type Lock } from "../../system/lock-file";
import { warmFolder } from "../../system/paths";
import { caretakerLock } from "./caretaker";
import { saveFailure } from "./failures";
import { dueMaintenance } from "./policy";
import { removeWarm } from "./remove-warm";
import { resetCluster } from "./reset";

const pollMilliseconds = 250;

/**
 * This background process gives up after this many failures, for example if Docker is not running. The next
 * run or `gc` then handles the cluster.
 */
const maxFailures = 12;

async function main(name: string): Promise<void> {
  // Leave the project's folder, so that this process does not keep it from being unmounted.
  process.chdir("/");
  const own = freeLock(caretakerLock(name));
  if (own === undefined) return;
  try {
    for (let failures = 0; readWarm(name) !== undefined && failures < maxFailures;) {
      await runDueMaintenance(name).catch(() => pause(pollMilliseconds * 2 ** ++failures));
      await pause(pollMilliseconds);
    }
  } finally {
    own.release();
  }
}

function pendingMaintenance(name: string): ReturnType<typeof dueMaintenance> {
  const record = readWarm(name);
  const due = record && dueMaintenance(record, new Date());
  return record !== undefined && due === "removal"
    ? dueMaintenance(record, new Date(), readRecord(name)?.extended)
    : due;
}

async function runDueMaintenance(name: string): Promise<void> {
  const chore = pendingMaintenance(name);
  if (chore === undefined || holdersOf(name).length > 0) return;
  const slot = freeSlot();
  if (slot === undefined) return;
  try {
    using _hold = holdCluster(name, chore, { work: "its caretaker" });
    // Check again that the reset or removal is still due, because a run may have used the cluster before this
    // process held it.
    if (pendingMaintenance(name) !== chore) return;
    if (chore === "reset") {
      await resetCluster(name, { onProgress: () => undefined, inAdvance: true });
      return;
    }
    const left = await removeWarm(name);
    if (left.length > 0) throw new Error(`could not remove ${left.join(", ")}`);
  } catch (error) {
    if (error instanceof ClusterHeldError) return;
    const record = readWarm(name);
    if (record !== undefined && chore === "reset")
      saveFailure(record, `the reset of ${name} failed: ${failureMessage(error)}`);
    throw error;
  } finally {
    slot.release();
  }
}

/**
 * Acquires a free job slot by taking its lock file. There is one slot per CPU, shared by the background
 * processes of all warm clusters, so that a large matrix does not overload the machine.
 */
function freeSlot(): Lock | undefined {
  for (let n = 1; n <= os.availableParallelism(); n++) {
    const slot = freeLock(path.join(warmFolder(), `${n}.slot`));
    if (slot !== undefined) return slot;
  }
  return undefined;
}

function freeLock(file: string): Lock | undefined {
  try {
    return takeLock(file, "caretaker");
  } catch (error) {
    if (error instanceof LockedError) return undefined;
    throw error;
  }
}

void main(process.argv[2] ?? "");

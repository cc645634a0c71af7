// The entry point of a warm cluster's background process (see caretaker.ts). It exits when the cluster is
// gone.
import { setTimeout as pause } from "node:timers/promises";
import { readRecord } from "../../../core/records/cluster-record";
import { ClusterHeldError, holdCluster, holdersOf } from "../../../core/records/holds/hold";
import { readWarm } from "../../../core/records/warm-record";
import { freeLock } from "../../../core/system/lock-file";
import { caretakerLock, wakeSignal } from "./caretaker";
import { saveFailure } from "./failures";
import { dueMaintenance, secondsUntilCheck } from "./policy";
import { removeWarm } from "./remove-warm";
import { resetCluster } from "./reset";
import { caretakerSlot } from "./slots";
import { onMachineOf } from "../../../core/hosts/machines/of-cluster";

const retryMilliseconds = 250;

/**
 * This background process gives up after this many failures, for example if Docker is not running. The next
 * run or `gc` then handles the cluster.
 */
const maxFailures = 12;

async function main(name: string): Promise<void> {
  // Leave the project's folder, so that this process does not keep it from being unmounted.
  process.chdir("/");
  const own = freeLock(caretakerLock(name), "caretaker");
  if (own === undefined) return;
  let woken = new AbortController();
  process.on(wakeSignal, () => woken.abort());
  try {
    for (let failures = 0; readWarm(name) !== undefined && failures < maxFailures;) {
      await runDueMaintenance(name).catch(() => pause(retryMilliseconds * 2 ** ++failures));
      woken = new AbortController();
      const record = readWarm(name);
      const seconds = record === undefined ? 0 : secondsUntilCheck(record, new Date());
      await pause(seconds * 1000, undefined, { signal: woken.signal }).catch(() => undefined);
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
  const slot = caretakerSlot(readWarm(name)?.machine);
  if (slot === undefined) return;
  try {
    using _hold = holdCluster(name, chore, { work: "in the background" });
    // Check again that the reset or removal is still due, because a run may have used the cluster before this
    // process held it.
    if (pendingMaintenance(name) !== chore) return;
    await onMachineOf(name, () => maintain(name, chore));
  } catch (error) {
    if (error instanceof ClusterHeldError) return;
    const record = readWarm(name);
    if (record !== undefined && chore === "reset") saveFailure(record, name, error);
    throw error;
  } finally {
    slot.release();
  }
}

async function maintain(name: string, chore: "reset" | "removal"): Promise<void> {
  if (chore === "reset") {
    await resetCluster(name, { onProgress: () => undefined, signsAtOnce: true });
    return;
  }
  const left = await removeWarm(name);
  if (left.length > 0) throw new Error(`could not remove ${left.join(", ")}`);
}

void main(process.argv[2] ?? "");

// Cleans up after a process that died while it had a temporary cluster (see guardCluster in lend.ts).
import "../../../core/system/patches";
import { waitFor } from "../../../core/base/wait";
import { removeCluster } from "../../clusters/removal/remove-cluster";
import { readRecord } from "../../../core/records/cluster-record";
import { readWarm } from "../../../core/records/warm-record";
import { ensureCaretaker } from "../../clusters/warm/caretaker";
import { endLeftoverProcesses, workerOf } from "../../../core/system/leftover-processes";

/**
 * How many seconds a worker that was still creating the cluster gets to stop. Containers can be found by their
 * labels, but cloud machines only in the state that Pulumi saves when it stops.
 */
const stopSeconds = { containers: 5, machines: 300 };

/** How long a failed removal is retried. After that, the cluster is left to `gc`. */
const retrySeconds = 120;

async function main(name: string): Promise<void> {
  const grace = readRecord(name)?.target === "gcp" ? stopSeconds.machines : stopSeconds.containers;
  await until(() => Promise.resolve(workerOf(name) === undefined), grace);
  if (workerOf(name) !== undefined) endLeftoverProcesses(name);
  const warm = readWarm(name);
  // A warm cluster's caretaker resets or removes it, but may have been killed along with the borrower.
  if (warm !== undefined) ensureCaretaker(warm);
  else if (readRecord(name)?.kept !== true) await until(() => isRemoved(name), retrySeconds);
}

async function isRemoved(name: string): Promise<boolean> {
  const left = await removeCluster(name).catch(() => [name]);
  return left.length === 0;
}

async function until(isDone: () => Promise<boolean>, timeoutSeconds: number): Promise<void> {
  await waitFor(async () => ({ state: (await isDone()) ? "ready" : "waiting", value: undefined }), {
    timeoutSeconds,
    pauseMilliseconds: 500,
  });
}

const [name] = process.argv.slice(2);
if (name !== undefined) void main(name);

import { advise } from "../../../core/base/advice";
import type { Run } from "../run-context";
import { delegateRemoval } from "../../worker/delegate-removal";
import { hostTag } from "../../../core/model/identity";
import { readRecord } from "../../../core/records/cluster-record";
import type { PoolMachine } from "../machines/machine";
import type { RemoveOptions } from "../../clusters/removal/remove-cluster";

/** Pulumi itself would wait for a frozen engine forever. */
const removalSeconds = 300;

/**
 * Removes a cluster that has outlived its cells. A worker does this, so that the first Ctrl-C cannot disturb the removal,
 * and the second ends it at once.
 * @returns descriptions of what could not be removed
 */
export async function removeInWorker(
  { options, note }: Run,
  name: string,
  how: RemoveOptions = {},
): Promise<readonly string[]> {
  const { giveUp } = options;
  const remedy = `remove it with: ${advise("down", { name, kind: "temporary" })}`;
  if (giveUp.aborted) return [`all of ${name} (${remedy})`];
  const ifDied = (end: string): string => `all of ${name} (${end}; ${remedy})`;
  const inTime = AbortSignal.any([giveUp, AbortSignal.timeout(removalSeconds * 1000)]);
  return (await delegateRemoval(name, how, { giveUp: inTime, working: note }, ifDied)).left;
}

/** Deletes what this machine stores about a cluster, and notes it on the machines that may still have it. */
export async function abandon(
  run: Pick<Run, "note">,
  cluster: string,
  machines: readonly PoolMachine[],
): Promise<void> {
  noteAbandoned(cluster, machines);
  // Most runs never need the removal's modules in this process.
  const { abandonLostCluster } = await import("../../clusters/removal/remove-cluster.js");
  for (const text of await abandonLostCluster(cluster)) run.note(`could not be removed: ${text}`);
}

export function noteAbandoned(cluster: string, machines: readonly PoolMachine[]): void {
  const record = readRecord(cluster);
  if (record === undefined) return;
  for (const { abandoned } of machines) abandoned.set(cluster, hostTag(cluster, record.ownership.id));
}

import { errorMessage } from "../../../core/base/errors";
import { list } from "../../../core/base/text";
import { gcCommandFor } from "../../../core/hosts/machines/connect";
import { removeVolumes } from "../../../core/images/copies/volumes";
import { labelledClusters } from "../../../core/inventory/labelled-clusters";
import { judgeOwned } from "../../../core/lifetime/garbage";
import { leftCopies } from "../../../core/lifetime/left-copies";
import type { RemoteMachine } from "../../../core/system/machine-selection";

/**
 * Removes the files that killed runs have sent to the selected machine, and names their clusters. Removing a cluster
 * takes its stack, which may be another user's, so that is left to `gc`.
 */
export async function noteLeftovers(machine: RemoteMachine, note: (text: string) => void): Promise<void> {
  const [copies, clusters] = await Promise.all([leftCopies(), labelledClusters()]);
  const abandoned = clusters.filter(
    (one) => one.owner !== undefined && judgeOwned(one, new Date())?.remove === true,
  );
  if (abandoned.length > 0)
    note(
      `earlier runs have left ${list(abandoned.map(({ name }) => name))} on ${machine.name}${gcAdvice(machine)}`,
    );
  await removeVolumes(copies.flatMap(({ name, remove }) => (remove ? name : []))).catch((error: unknown) =>
    note(unremoved(machine, error)),
  );
}

export function unremoved(machine: RemoteMachine, error: unknown): string {
  return `${machine.name} may still have files that a run has sent: ${errorMessage(error).split("\n")[0] ?? ""}${gcAdvice(machine)}`;
}

function gcAdvice(machine: RemoteMachine): string {
  return `\nto remove them, run: ${gcCommandFor(machine)}`;
}

import { lacksKey } from "../../ssh/link";
import { advise } from "../../base/advice";
import { HostError, PreconditionError } from "../../base/errors";
import { lastingAddress, onMachine, selectedMachine } from "../../system/machine-selection";
import { recordedMachine } from "../../inventory/own-engine";
import { localHost } from "../../model/logical-names";

/** Thrown if the machine on which a run has left a cluster does not answer. */
export class UnreachableMachineError extends PreconditionError {}

/**
 * Runs `work` with a cluster's engine selected, if a run has left that cluster on another machine.
 * @throws UnreachableMachineError
 */
export async function onMachineOf<T>(cluster: string, work: () => Promise<T>): Promise<T> {
  const machine = recordedMachine(cluster);
  const selected = selectedMachine();
  if (
    machine === undefined ||
    (selected !== undefined && lastingAddress(selected) === lastingAddress(machine))
  )
    return work();
  const { reconnect } = await import("./connect.js");
  await using connection = await reconnect(machine).catch((error: unknown) => {
    if (!(error instanceof HostError)) throw error;
    const giveUp = `if that machine is gone for good: ${advise("down", { name: cluster, kind: "lasting" }, "--forget-host", localHost)}`;
    throw new UnreachableMachineError(
      `${cluster} is on ${error.message}${lacksKey(error) ? "" : `\n${giveUp}`}`,
      { cause: error },
    );
  });
  return await onMachine(connection.machine, work);
}

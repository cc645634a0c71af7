import { clientAddress } from "../../../core/engine/docker-address";
import { holdWhenIdle, ignoreHeld } from "../../../core/records/holds/hold";
import { allWarm, type WarmRecord } from "../../../core/records/warm-record";
import { removeWarm } from "../../clusters/warm/remove-warm";
import type { Interruption } from "../../terminal/interruption";
import { print, rest, info, warn, working } from "../messages";
import { count } from "../../../core/base/text";
import { onMachineOf, UnreachableMachineError } from "../../../core/hosts/machines/of-cluster";
import { groupBy } from "../../../core/base/collections";

interface Outcome {
  readonly cluster: string;
  readonly removed: boolean;
  /** Whether the cluster was left running because a run is using it. */
  readonly inUse: boolean;
}

/** `mesos-matrix down --warm`: removes the user's warm clusters on this engine and on the machines of `runOn`, except those that a run is using. */
export async function downWarmCommand(
  options: { readonly json?: boolean },
  { signal }: Interruption,
): Promise<number> {
  const engine = await clientAddress();
  const all = allWarm().filter((warm) => warm.engine === engine || warm.machine !== undefined);
  const remove = async (cluster: string): Promise<Outcome> => {
    const onWait = (): void => working(`waiting for the reset of ${cluster}`);
    using hold = await holdWhenIdle(cluster, "removal", { signal, onWait }).catch(ignoreHeld);
    if (hold === undefined) {
      info(`${cluster} stays, because a run is using it`);
      return { cluster, removed: false, inUse: true };
    }
    const left = await removeWarm(cluster);
    if (left.length > 0) warn(`could not be removed: ${left.join(", ")}`);
    else info(`${cluster} is removed`);
    return { cluster, removed: left.length === 0, inUse: false };
  };
  // One login serves all clusters of a machine.
  const removeAll = (records: readonly [WarmRecord, ...WarmRecord[]]): Promise<Outcome[]> => {
    const names = records.map(({ name }) => name).sort();
    return onMachineOf(records[0].name, () => Promise.all(names.map(remove))).catch((error: unknown) => {
      if (!(error instanceof UnreachableMachineError)) throw error;
      warn(`could not be removed: ${error.message}`);
      return names.map((cluster) => ({ cluster, removed: false, inUse: false }));
    });
  };
  if (all.length === 0) info("there are no warm clusters; nothing to remove");
  else working(`removing ${count(all.length, "warm cluster")}`);
  const outcomes = (
    await Promise.all([...groupBy(all, (warm) => warm.engine).values()].map(removeAll)).finally(rest)
  ).flat();
  if (options.json === true) print(`${JSON.stringify(outcomes, null, 2)}\n`);
  return outcomes.every(({ removed, inUse }) => removed || inUse) ? 0 : 1;
}

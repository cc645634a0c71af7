import { clientAddress } from "../../../core/engine/docker-address";
import { holdWhenIdle, ignoreHeld } from "../../../core/inventory/holds/hold";
import { allWarm } from "../../../core/inventory/warm-record";
import { removeWarm } from "../../clusters/warm/remove-warm";
import type { Interruption } from "../../terminal/interruption";
import { print, rest, say, warn, working } from "../messages";
import { count } from "../../../core/base/text";

interface Outcome {
  readonly cluster: string;
  readonly removed: boolean;
  /** Whether the cluster was left running because a run is using it. */
  readonly inUse: boolean;
}

/** `mesos-matrix down --warm`: removes the user's warm clusters on this engine, except those that a run is using. */
export async function downWarmCommand(
  options: { readonly json?: boolean },
  { signal }: Interruption,
): Promise<number> {
  const engine = await clientAddress();
  const names = allWarm().flatMap((warm) => (warm.engine === engine ? [warm.name] : []));
  const remove = async (cluster: string): Promise<Outcome> => {
    const onWait = (): void => working(`waiting for the reset of ${cluster}`);
    using hold = await holdWhenIdle(cluster, "removal", { signal, onWait }).catch(ignoreHeld);
    if (hold === undefined) {
      say(`${cluster} stays, because a run is using it`);
      return { cluster, removed: false, inUse: true };
    }
    const left = await removeWarm(cluster);
    if (left.length > 0) warn(`could not be removed: ${left.join(", ")}`);
    else say(`${cluster} is removed`);
    return { cluster, removed: left.length === 0, inUse: false };
  };
  if (names.length === 0) say("there are no warm clusters; nothing to remove");
  else working(`removing ${count(names.length, "warm cluster")}`);
  const outcomes = await Promise.all(names.sort().map(remove)).finally(rest);
  if (options.json === true) print(`${JSON.stringify(outcomes, null, 2)}\n`);
  return outcomes.every(({ removed, inUse }) => removed || inUse) ? 0 : 1;
}

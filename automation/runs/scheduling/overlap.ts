import { agentSetting, usesDocker, wantsDockerProxy } from "../../../core/model/spec/nodes";
import { writableMounts } from "../../../core/config/containers/shared-folders";
import type { CellSpec, ClusterSpec } from "../../../core/model/spec/spec";
import type { LookAhead } from "../run-options";
import type { Overlap } from "./next-step";

/**
 * Decides which work on a cell's cluster may happen while other cells have their turn.
 * @param areAllReady whether every cell of the run has a warm cluster that needs no reset
 */
export function overlapOf(
  { cluster, drill }: Pick<CellSpec, "cluster" | "drill">,
  lookAhead: LookAhead,
  areAllReady = false,
): Overlap {
  // We cannot see whether other hosts have room. They may also be billed, and their clusters share the hosts' ports.
  if (lookAhead === "never" || cluster.target.kind !== "local" || sharesWithOthers(cluster)) return "none";
  // A user's container that an app needs starts with the cluster, and would run while the cell waits.
  if (cluster.apps.length > 0 && cluster.containers !== undefined) return "removal";
  // With no cluster to wait for, starting a cell ahead would only cost another worker and a second check.
  if (areAllReady && lookAhead === "auto") return "removal";
  // A drill's claims have time limits. If its cluster had waited, it would also begin during the last cell's removal.
  return drill === undefined ? "ahead" : "removal";
}

/** Whether a local cluster can change something that the next cell's cluster would use too. */
function sharesWithOthers(spec: ClusterSpec): boolean {
  return (
    writableMounts(spec).length > 0 ||
    spec.agents.some(
      (group) =>
        // An agent that starts kills the other agents' tasks below its cgroups_root.
        agentSetting(spec, group, "cgroups_root") !== undefined ||
        // Without a proxy, it sees all containers of the engine, and its tasks take this machine's ports.
        (usesDocker(spec, group) && !wantsDockerProxy(spec, group)),
    )
  );
}

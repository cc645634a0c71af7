import { endSparedProcesses } from "../../core/system/leftover-processes";
import type { PreparedRun } from "./prepare-run";

/**
 * Ends the daemons that the tests of finished cells left behind, unless another cell has taken over the cluster.
 * @param judged clusters whose tests are over, but whose results are not yet recorded
 */
export function endFinishedDaemons(
  { record, shared }: Pick<PreparedRun, "record" | "shared">,
  ...judged: string[]
): void {
  endSparedProcesses([...record.finishedClusters().filter((name) => !shared.isTaken(name)), ...judged]);
}

import { endSparedProcesses } from "../../../core/system/leftover-processes";
import { preparedEngines, type PreparedRun } from "./prepare-run";

/**
 * Ends the daemons that the tests of finished cells left behind, unless another cell has taken over the cluster.
 * @param judged clusters whose tests are over, but whose results are not yet recorded
 */
export function endFinishedDaemons(
  run: Pick<PreparedRun, "record" | "local" | "remote">,
  ...judged: string[]
): void {
  const isTaken = (name: string): boolean => preparedEngines(run).some(({ shared }) => shared.isTaken(name));
  endSparedProcesses([...run.record.finishedClusters().filter((name) => !isTaken(name)), ...judged]);
}

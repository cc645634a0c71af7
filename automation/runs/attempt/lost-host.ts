import { advise } from "../../../core/base/advice";
import { list, withRemedy } from "../../../core/base/text";
import type { SshHostSpec, SshTarget } from "../../../core/model/spec/spec";
import { listedHosts } from "../../../core/hosts/hosts-of-stack";
import { recordedHosts } from "../../../core/records/host-record";
import type { PreparedCluster } from "../../../core/model/cluster-change";
import { canHold } from "./cell-hosts";
import { removeCluster } from "../../clusters/removal/remove-cluster";
import type { CellOutcome } from "../../worker/protocol";
import { leftAfter } from "../cell/cleanup";
import type { LostAttempt } from "../scheduling/schedule";
import type { Attempt } from "./context";
import { markLostHosts, noteLoss, poolOf } from "./usable-hosts";

/**
 * Checks whether a host of `cluster.target` stopped answering under a cell. If so, it removes the cluster from the other
 * hosts, and gives up the rest. If the cell cannot do without one of the user's hosts, the outcome and the stack stay as
 * they are, so that `down` can finish the removal when that host is back.
 * @returns the lost host if the cell must run again, or else the outcome that counts
 */
export async function lostHostOf(
  attempt: Attempt,
  { spec }: PreparedCluster,
  outcome: CellOutcome,
): Promise<CellOutcome | LostAttempt> {
  const { run, cell, signal } = attempt;
  const { target } = cell.cluster;
  if (target.kind !== "ssh" || spec.target.kind !== "ssh") return outcome;
  if (signal.aborted) {
    // The removal of the pool, which follows an interruption, takes its clusters along.
    const goesWithPool = poolOf(attempt) !== undefined && run.options.signal.aborted;
    return goesWithPool ? { ...outcome, left: [] } : outcome;
  }
  const { engineStop, up } = outcome.facts;
  const wasCutShort = engineStop !== undefined || up.kind === "precondition";
  if (!wasCutShort && outcome.left.length === 0) return outcome;
  const lost = await markLostHosts(attempt, spec.target.hosts);
  const [first] = lost;
  if (first === undefined) return afterRestart(outcome, spec.target.hosts);
  if (!(await canGoOn(attempt, target))) return outcome;

  for (const host of lost) noteLoss(attempt, host);
  const left = await removeFromOthers(attempt, spec.name, lost);
  if (wasCutShort && left.length === 0) return { lostMachine: first.name };
  return { ...outcome, kept: false, left, engineStop: undefined };
}

/** All hosts answer, so an engine that stopped under the cell has restarted. We can no longer tell which one. */
function afterRestart(outcome: CellOutcome, hosts: readonly SshHostSpec[]): CellOutcome | LostAttempt {
  const canRunAgain = outcome.facts.engineStop !== undefined && outcome.left.length === 0 && !outcome.kept;
  return canRunAgain ? { lostMachine: hosts.map(({ name }) => name).join(" or ") } : outcome;
}

async function canGoOn(attempt: Attempt, target: SshTarget): Promise<boolean> {
  if (poolOf(attempt) !== undefined) return true;
  const all = await listedHosts(target);
  const others = all.filter((host) => !attempt.run.targetHosts.isLost(host));
  return canHold(attempt.cell.cluster, others, all);
}

/** @returns descriptions of what could not be removed from the hosts that answer */
async function removeFromOthers(
  attempt: Attempt,
  cluster: string,
  lost: readonly SshHostSpec[],
): Promise<readonly string[]> {
  const recorded = recordedHosts(cluster).map(({ key }) => key);
  const forget = recorded.filter((key) => lost.some(({ name }) => name === key));
  const left = await removeCluster(cluster, { forget }).catch((error: unknown) => [
    leftAfter(error, cluster, undefined),
  ]);
  if (poolOf(attempt) === undefined && forget.length > 0 && left.length === 0)
    attempt.run.note(
      withRemedy(
        `${list(forget)} may still have containers of ${attempt.displayName}`,
        `to remove them when it is back: ${advise("down", cluster, "--without-state", "--file", "MATRIX_FILE")}`,
      ),
    );
  return left;
}

import type { ClusterSpec } from "../../../core/model/spec/spec";
import type { ClusterChange, ClusterPlanner, Deployed } from "../../../core/model/cluster-change";
import type { Ownership, PlanInputs } from "../../../core/model/inputs";
import { planChange } from "../../../core/change/change";
import type { PlannedCopy } from "../../../core/images/copies/cluster-copy";
import { readRecord } from "../../../core/records/cluster-record";
import { readDeployed } from "../../../core/inventory/deployed";
import { after as later } from "../../../core/model/identity";
import { newOwnership } from "../../../core/lifetime/ownership";
import type { Checkout } from "../../clusters/warm/warm-clusters";
import type { Phase } from "../../worker/protocol";
import { type Attempt, reportProgress } from "./context";

export interface AttemptCluster {
  readonly change: ClusterChange;
  /** Set for a warm or shared cluster, which the attempt must give back. */
  readonly checkout: Checkout | undefined;
  /** Set for a cluster on the hosts of `cluster.target`. The attempt must dispose of it once the cluster is removed. */
  readonly stay?: AsyncDisposable;
}

/**
 * Checks out a warm or shared cluster, or plans one for this cell alone. This happens just before the cell starts, so
 * that its subnet and ports are not reserved for the whole run.
 */
export async function planOrCheckOut(
  attempt: Attempt,
  images: PlanInputs["images"],
): Promise<AttemptCluster> {
  const { run, cell, about, signal } = attempt;
  const onProgress = (text: string): void => attempt.onProgress({ kind: "progress", phase: "create", text });
  const keyLogs = run.images.keyLogs.get(attempt.source);
  const options = { images, keyLogs, onProgress, signal, refusesHeldPorts: true };
  const plan = async (spec: ClusterSpec, ownership: Ownership, deployed?: Deployed): Promise<ClusterChange> =>
    planChange(spec, { ...options, deployed, ownership, copies: await copiesFor(attempt, spec) });
  const planAs = (name: string, ownership: Ownership, deployed?: Deployed): Promise<ClusterChange> =>
    plan({ ...cell.cluster, name }, ownership, deployed);

  const checkout = await checkOut(attempt, planAs);
  if (checkout !== undefined) return { change: checkout.change, checkout };
  // A cell's name is unique to its run, so any existing cluster of that name is from an earlier attempt.
  const deployed = readRecord(about.name) === undefined ? undefined : await readDeployed(about.name);
  const planOwn = (spec: ClusterSpec): Promise<ClusterChange> =>
    plan({ ...spec, name: about.name }, ownershipOf(attempt), deployed);
  const { target } = cell.cluster;
  if (target.kind !== "ssh") return { change: await planOwn(cell.cluster), checkout };
  const { planSpanningCell } = await import("./spanning-cell.js");
  return { ...(await planSpanningCell(attempt, target, planOwn, deployed?.plan)), checkout };
}

/** Plans the copies of a cell's files on another machine, which its worker then makes. */
export async function copiesFor(
  { run, source }: Attempt,
  spec: ClusterSpec,
): Promise<PlannedCopy[] | undefined> {
  const sent = run.images.sent?.get(source);
  return sent && (await import("../../../core/images/copies/cluster-copy.js")).planCopies(spec, sent);
}

/** Returns undefined if the cell gets a cluster of its own. */
function checkOut(attempt: Attempt, planAs: ClusterPlanner): Promise<Checkout | undefined> {
  const { run, cell, about, source, signal } = attempt;
  const progress = {
    signal,
    onProgress: (phase: Phase, text: string) => reportProgress(attempt, phase, text),
  };
  if (run.warm !== undefined) return run.warm.checkOut(cell, planAs, progress);
  return run.shared.checkOut({ name: about.name, family: run.families.get(source) }, planAs, progress);
}

function ownershipOf({ run, cell, turn }: Attempt): Ownership {
  const testSeconds = run.test.timeout;
  const ownership = newOwnership(cell.cluster, {
    kind: "process",
    run: run.id,
    cell: cell.displayName,
    testSeconds,
  });
  if (!turn.isAhead || ownership.expires === undefined) return ownership;
  // The expiry is a label, which cannot be changed once the wait is over. The cells before this one may need all of
  // their attempts.
  const longestWait = (run.options.retries + 1) * (cell.cluster.readyTimeout + testSeconds);
  return { ...ownership, expires: later(new Date(ownership.expires), longestWait) };
}

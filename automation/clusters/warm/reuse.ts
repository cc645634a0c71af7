import type { ClusterChange, ClusterPlanner, PreparedCluster } from "../../../core/model/cluster-change";
import { same } from "../../../core/base/same";
import type { Ownership } from "../../../core/model/inputs";
import { keepUnedited } from "../../../core/update/keep/keep-unedited";
import type { UpProgress } from "../update/prove-again";
import { readRecord } from "../../../core/records/cluster-record";
import { localPlan } from "../../../core/inventory/deployed";
import { readWarm } from "../../../core/records/warm-record";
import { isPrecondition } from "../../../core/connection/failure";
import { resetCluster, type LastTest } from "./reset";
import { signatureOf } from "./signature";
import { hasCurrentContents } from "./uploads";
import { isBusy } from "../../../core/records/record-kinds";

/**
 * Checks whether a cell can reuse a warm cluster. It plans the cell under that cluster's name, and returns
 * undefined if the new plan differs from the cluster's existing plan.
 * @param seconds the longest time for which the cell may need the cluster
 */
export async function matchingChange(
  name: string,
  planAs: ClusterPlanner,
  seconds: number,
): Promise<ClusterChange | undefined> {
  const ownership = readRecord(name)?.ownership;
  if (ownership === undefined || !outlasts(ownership, seconds)) return undefined;
  try {
    const change = await planAs(name, ownership);
    const existing = localPlan(name);
    if (existing === undefined) return undefined;
    // A test does not notice how ZooKeeper is tuned, and other settings may give the same cluster.
    const servers = {
      ...existing,
      containers: existing.containers.filter(({ role }) => role === "zookeeper"),
    };
    const plan = { ...keepUnedited(servers, change.after.plan), settings: existing.settings };
    return same(plan, existing) ? { ...change, after: { ...change.after, plan } } : undefined;
  } catch (error) {
    // Treat a precondition error as a mismatch, such as a change to the configured subnet. A real problem is not
    // hidden, because the error occurs again when the new cluster is planned.
    if (isPrecondition(error)) return undefined;
    throw error;
  }
}

/**
 * Verifies that a warm cluster is clean and ready, resetting it first if necessary. The caller must hold it, and
 * then call `startApps`.
 * @returns the key of the leading master
 * @throws Error with the reason why the cluster cannot be used
 */
export async function readyForTest(cluster: PreparedCluster, progress: UpProgress): Promise<string> {
  const { plan } = cluster;
  const onProgress = (line: string): void => progress.onProgress("ready", line);
  const record = readWarm(plan.cluster);
  if (record === undefined || isBusy(record.state)) throw new Error("its last test or reset did not finish");
  if (!(await hasCurrentContents(cluster))) throw new Error("its secrets or files have changed");
  const now = record.state === "ready" ? await signatureOf(plan) : undefined;
  if (now !== undefined && now.signature === record.signature) return now.leader;
  onProgress(`resetting ${plan.cluster}`);
  return resetCluster(plan.cluster, { onProgress, signal: progress.signal });
}

/**
 * Resets a cluster that this process has planned and still holds.
 * @param seconds the longest time for which the next cell may need the cluster
 * @returns the key of the leading master, or undefined if the cluster is out of date
 * @throws Error if the reset fails
 */
export async function resetIfCurrent(
  cluster: PreparedCluster,
  seconds: number,
  progress: UpProgress,
  last?: LastTest,
): Promise<string | undefined> {
  const { plan, ownership } = cluster;
  const { signal, onProgress } = progress;
  // The plan differs if the cluster lost its subnet while it was created.
  if (!outlasts(ownership, seconds) || !same(plan, localPlan(plan.cluster))) return undefined;
  if (!(await hasCurrentContents(cluster))) return undefined;
  const report = (line: string): void => onProgress("ready", line);
  report("");
  report(`resetting ${plan.cluster}`);
  return resetCluster(plan.cluster, { onProgress: report, signal, signsAtOnce: true, last });
}

/** A cluster must not expire during a test, because `gc` on any machine that shares the engine could then remove it. */
function outlasts({ expires }: Ownership, seconds: number): boolean {
  return expires !== undefined && Date.parse(expires) > Date.now() + seconds * 1000;
}

// The consent to one update of a stack. It is a code in the stack's config, where it can stay, because it fits no other update.
import { createHash } from "node:crypto";
import { deletesData } from "../../mesos/dangers";
import type { ClusterChange } from "../../model/cluster-change";
import type { ClusterPlan } from "../../model/plan";

/** The cluster whose data is at stake. */
export interface DataHolder {
  readonly holder: Pick<ClusterPlan, "cluster" | "labels">;
  /** How many of its updates have finished. */
  readonly updates: number;
}

/**
 * Returns the value that `mesos-matrix:confirm` must have for a change, or undefined if the change may go ahead.
 * @param given the present value, which has a code for each cluster
 */
export function missingConsent(
  { dangers, diff }: Pick<ClusterChange, "dangers" | "diff">,
  { holder: { cluster, labels }, updates }: DataHolder,
  given?: string,
): string | undefined {
  const ids = dangers.map(({ id }) => id).filter(deletesData);
  if (ids.length === 0) return undefined;
  const losses = diff.changes
    .flatMap((change) => change.losses)
    .filter(({ danger }) => danger !== undefined && ids.includes(danger))
    // Only the master can name an agent's volumes, and it may forget a stopped agent between preview and update.
    .map(({ what, node, volume }) => JSON.stringify([what, node, what !== "persistent-volumes" && volume]));
  return missingCode(
    cluster,
    [Object.entries(labels).sort(), updates, ids, [...new Set(losses)].sort()],
    given,
  );
}

/** Does the same for any loss of a cluster or pool. @param facts tell this loss from every other */
export function missingCode(cluster: string, facts: unknown, given = ""): string | undefined {
  const code = `${cluster}.${createHash("sha256").update(JSON.stringify(facts)).digest("hex").slice(0, 8)}`;
  const codes = given.split(/[\s,]+/).filter(Boolean);
  if (codes.includes(code)) return undefined;
  return [...codes.filter((one) => /^[\w-]+\.\w{8}$/.test(one) && !one.startsWith(`${cluster}.`)), code].join(
    ",",
  );
}

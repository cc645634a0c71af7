import type { ClusterSpec } from "../../config/spec";
import type { Ownership } from "../../plan/inputs";
import { LABEL } from "../../plan/labels";
import type { ClusterPlan } from "../../plan/types";
import { readRecord } from "./cluster-record";
import { labelledClusters } from "./engine-labels";
import { newRunId } from "../system/names";
import { onEngines } from "./all-engines";
import { clusterExpiry } from "./expiry";

/**
 * Who owns the cluster of that name, as it was decided when it was made; undefined: there is none. The labels on this
 * machine's engine and on its hosts' tell it. A host that does not answer may hold all of it, so what was written down
 * here counts then.
 * @param deployed its plan, which tells it if a colleague made the cluster on hosts that this machine does not know
 */
export async function findCluster(name: string, deployed?: ClusterPlan): Promise<Ownership | undefined> {
  const { found, unreachable } = await onEngines(name, ({ engine }) => labelledClusters(engine));
  const seen = found.flat().find((cluster) => cluster.name === name);
  if (seen !== undefined) {
    const { run, cell, owner, plannedExpiry } = seen;
    return { run, cell, owner, expires: plannedExpiry };
  }
  if (deployed?.hosts.some(({ kind }) => kind === "ssh") === true && readRecord(name) === undefined) {
    const {
      [LABEL.run]: run = "",
      [LABEL.cell]: cell = name,
      [LABEL.owner]: owner,
      [LABEL.expires]: expires,
    } = deployed.labels;
    return { run, cell, owner, expires };
  }
  if (unreachable.length === 0) return undefined;
  return readRecord(name)?.ownership ?? { run: newRunId(), cell: name, expires: undefined };
}

/** Who will own a cluster of `up` that `findCluster` does not find. */
export function newOwnership(spec: ClusterSpec): Ownership {
  const run = readRecord(spec.name)?.ownership.run ?? newRunId();
  return { run, cell: spec.name, expires: clusterExpiry(spec, new Date()) };
}

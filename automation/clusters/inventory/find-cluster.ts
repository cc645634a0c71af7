import type { Ownership } from "../../../plan/inputs";
import { LABEL } from "../../../plan/labels";
import type { ClusterPlan } from "../../../plan/types";
import { readRecord } from "./cluster-record";
import { labelledClusters } from "./engine-labels";
import { newRunId } from "../../system/names";
import { onEngines } from "./all-engines";

/**
 * Finds the cluster's owner from the Docker labels on the local engine and on the cluster's hosts. Returns
 * undefined if no engine has any of its objects. If a host is unreachable, the local record is used instead.
 * @param deployed the deployed plan. It identifies the owner if a colleague created the cluster on hosts that
 * are not recorded on this machine.
 */
export async function findOwnership(name: string, deployed?: ClusterPlan): Promise<Ownership | undefined> {
  const { found, unreachable } = await onEngines(name, ({ engine }) => labelledClusters(engine));
  const seen = found.flat().find((cluster) => cluster.name === name);
  if (seen !== undefined) {
    const { run, cell, owner, plannedExpiry } = seen;
    return { run, cell, owner, expires: plannedExpiry };
  }
  if (deployed?.hosts.some(({ kind }) => kind === "ssh") === true && readRecord(name) === undefined)
    return ownershipIn(deployed);
  if (unreachable.length === 0) return undefined;
  return readRecord(name)?.ownership ?? { run: newRunId(), cell: name, expires: undefined };
}

/** Reads the owner from a plan's labels. */
export function ownershipIn({ cluster, labels }: ClusterPlan): Ownership {
  const { [LABEL.run]: run = "", [LABEL.cell]: cell = cluster } = labels;
  return { run, cell, owner: labels[LABEL.owner], expires: labels[LABEL.expires] };
}

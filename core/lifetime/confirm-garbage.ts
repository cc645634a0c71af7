import { unseenText } from "../inventory/unseen-stack";
import { identityOf } from "../model/identity";
import { backendAt, defaultBackend, isPrivate, pointerTo } from "../pulumi/backend-choice";
import type { Unknown } from "../pulumi/failure";
import { readRecord } from "../records/cluster-record";
import { findCluster, hasSilentHost, stackOf } from "../inventory/find-cluster";
import type { StackOfCluster } from "../inventory/find-stack";
import { type Decision, judgeConfirmed } from "./garbage";
import { type KnownCluster, knownOf } from "../inventory/known-clusters";
import { hasCluster } from "../pulumi/state";

export interface Confirmed extends Decision {
  readonly kind: "judged";
  readonly found: StackOfCluster;
}

/**
 * Judges a cluster by its stack and its hosts too, where a colleague may have extended or removed it.
 * @param listed what this machine alone knows of it
 */
export async function confirmGarbage(listed: KnownCluster): Promise<Confirmed | Unknown> {
  const record = readRecord(listed.name);
  // A run creates no stack in the backend of the user's login, so its remains can be removed while that is away.
  const isOfRun = record === undefined && (listed.stack || listed.owner !== undefined);
  const cluster = await findCluster(listed.name, {
    backend: isOfRun ? pointerTo(defaultBackend()) : record?.backend,
    inPrograms: listed.owner === undefined && listed.warm === undefined,
  });
  if (cluster.kind === "unknown") return cluster;
  const found = cluster.kind === "found" ? cluster : undefined;
  const now = new Date();
  const facts = {
    isOfStack: cluster.stored.ownIds.identities.includes(identityOf(listed)),
    isShared: !isPrivate(backendAt(cluster.stored.backend)),
    found: found && {
      isOfProgram: found.isOfProgram,
      isStateLost: found.unseen !== undefined,
      hasResources: hasCluster(found),
      hasSilentHost: hasSilentHost(found, now),
      seen: found.own && { ...knownOf(found), containers: found.own.containers },
    },
  };
  const decision = judgeConfirmed(listed, facts, now);
  if ("kind" in decision) return decision;
  // Even a test's cluster stays, because its stack may only be hidden from this login.
  if (decision.remove && facts.isOfStack && found?.unseen?.isInService === true)
    return { kind: "unknown", why: unseenText(listed.name, found.unseen) };
  return { kind: "judged", found: stackOf(cluster), ...decision };
}

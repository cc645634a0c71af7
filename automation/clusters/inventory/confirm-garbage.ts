import { identityOf } from "../../../plan/identity";
import { backendAt, defaultBackend, localBackend, pointerTo } from "../pulumi/backend-choice";
import type { Unknown } from "../pulumi/read-stack";
import { readRecord } from "./cluster-record";
import { findCluster, hasSilentHost } from "./find-cluster";
import { type Decision, judgeGarbage } from "./garbage";
import { type KnownCluster, knownOf } from "./known-clusters";
import { withoutStateCommand } from "./sighting";

export interface Confirmed extends Decision {
  readonly kind: "judged";
  /** Where the removal finds the stack. */
  readonly backend: string;
}

/**
 * Judges a cluster by its stack and its hosts too, where a colleague may have extended or removed it.
 * @param listed what this machine alone knows of it
 */
export async function confirmGarbage(listed: KnownCluster): Promise<Confirmed | Unknown> {
  const { name, worker, warm } = listed;
  const record = readRecord(name);
  // A run creates no stack in the backend of the user's login, so its remains can be removed while that is away.
  const isOfRun = record === undefined && (listed.stack || listed.owner !== undefined);
  const cluster = await findCluster(name, {
    backend: isOfRun ? pointerTo(defaultBackend()) : record?.backend,
  });
  if (cluster.kind === "unknown") return cluster;
  const judged = {
    kind: "judged" as const,
    backend: cluster.stored.backend,
    ...judgeGarbage(listed, new Date()),
  };
  if (!cluster.stored.proof.identities.includes(identityOf(listed))) return judged;
  if (cluster.kind === "absent") {
    const why = `it was removed elsewhere; \`mesos-matrix down ${name}\` removes its record`;
    return judged.remove ? judged : { ...judged, why };
  }
  if (cluster.isOfProgram && listed.target === "gcp")
    return { ...judged, remove: false, why: "only `pulumi destroy` can delete its machines" };
  if (cluster.isStateLost && listed.target === "gcp") {
    const why = `its stack was not found; pass its --backend, or run \`${withoutStateCommand(name, false)}\``;
    return { kind: "unknown", why };
  }
  const isShared = backendAt(judged.backend) !== localBackend() && listed.owner === undefined;
  if (judged.remove && isShared && cluster.own === undefined && hasSilentHost(cluster)) {
    const why = `no host answers, and a colleague may have extended it; to remove it: mesos-matrix down ${name}`;
    return { kind: "unknown", why };
  }
  const seen = { ...knownOf(cluster), stack: listed.stack, worker, warm };
  return cluster.own === undefined ? judged : { ...judged, ...judgeGarbage(seen, new Date()) };
}

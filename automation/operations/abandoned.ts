import { advise } from "../../core/base/advice";
import type { ClusterSpec } from "../../core/model/spec/spec";
import { PreconditionError } from "../../core/base/errors";
import type { Deployed } from "../../core/model/cluster-change";
import { identityOf } from "../../core/model/identity";
import { readRecord } from "../../core/records/cluster-record";
import { readDeployed } from "../../core/inventory/deployed";
import { holdCluster } from "../../core/records/holds/hold";
import { inventory, type KnownCluster } from "../../core/inventory/known-clusters";
import { requireRemovableHere } from "../../core/inventory/own-engine";
import { livenessOf } from "../../core/system/process-name";
import type { Caller } from "./caller";

/**
 * Reads what is deployed, after removing a temporary cluster whose command has died. `up` cannot take such a cluster
 * over: its owner and expiry are in labels, which never change, so `gc` would still remove it.
 * @param isToStay whether the user asks for a cluster that outlives this command
 * @throws PreconditionError if a temporary cluster is in the way, and cannot be removed
 */
export async function deployedUnlessAbandoned(
  spec: ClusterSpec,
  isToStay: boolean,
  caller: Caller,
): Promise<Deployed | undefined> {
  const { name, target } = spec;
  // Reading what is deployed logs in to the machines.
  if (target.kind === "gcp") await (await import("./ssh-access.js")).applySshFrom(spec, target, caller);
  const deployed = await readDeployed(name, "cli", { needsEveryBackend: target.kind === "gcp" });
  const owner = (deployed?.ownership ?? readRecord(name)?.ownership)?.owner;
  if (owner === undefined || process.env.MESOS_MATRIX_CLUSTER === name) return deployed;
  const cluster = await known(name);
  if (cluster === undefined) return deployed;
  if (isAbandoned(cluster)) {
    await removeAbandoned(name, caller);
    return readDeployed(name);
  }
  if (isToStay && deployed?.ownership !== undefined) checkMayStay(cluster, owner, caller);
  return deployed;
}

/** Refuses a temporary cluster that its command may still remove, and warns of one that expires. */
function checkMayStay(cluster: KnownCluster, owner: string, caller: Caller): void {
  const { name } = cluster;
  if (!cluster.kept && !cluster.extended && livenessOf(owner) === "elsewhere") {
    throw new PreconditionError(
      `${name} is the temporary cluster of a command on another machine, or from before a reboot\nchoose another name, or first run: ${advise("down", { name, kind: "temporary" })}`,
    );
  }
  if (cluster.expires !== undefined)
    caller.onProgress(
      `${name} was created as a temporary cluster, and still expires\nto keep it longer: ${advise("extend", name, "--ttl", "48h")}`,
    );
}

async function removeAbandoned(name: string, caller: Caller): Promise<void> {
  using _hold = holdCluster(name, "removal", { work: "up" });
  // Look again, because another command may have extended or replaced the cluster before this one held it.
  const cluster = await known(name);
  if (cluster === undefined || !isAbandoned(cluster)) return;
  await requireRemovableHere(name);
  caller.onProgress(`${name} was left by a command that died; replacing it`);
  // An unchanged `up` spends most of its time loading modules, and does not need this one.
  const { delegateRemoval } = await import("../worker/delegate-removal.js");
  const { left } = await delegateRemoval(name, { identity: identityOf(cluster) }, caller).finally(
    caller.rest,
  );
  if (left.length === 0) return;
  caller.warn(`could not be removed: ${left.join(", ")}`);
  throw new PreconditionError(
    `${name} could not be replaced\nfirst run: ${advise("down", { name, kind: "temporary" })}`,
  );
}

function isAbandoned(cluster: KnownCluster): boolean {
  return (
    cluster.owner !== undefined && !cluster.kept && !cluster.extended && livenessOf(cluster.owner) === "dead"
  );
}

async function known(name: string): Promise<KnownCluster | undefined> {
  return (await inventory()).find((cluster) => cluster.name === name);
}

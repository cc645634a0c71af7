import { advise } from "../base/advice";
import { LABEL } from "../model/labels";
import { docker } from "../engine/docker";
import { PreconditionError } from "../base/errors";
import { onHosts } from "../inventory/all-engines";
import { recordedHosts } from "../records/host-record";
import { extendedExpiry } from "../model/identity";
import { holdCluster } from "../records/holds/hold";
import { findCluster, usable } from "../inventory/find-cluster";
import { inventory, type KnownCluster, knownOf } from "../inventory/known-clusters";
import { changeRecord, readRecord } from "../records/cluster-record";
import { localPlan } from "../inventory/deployed";
import { isPool } from "../records/record-kinds";

/**
 * Records a new expiry as a lease, which is an empty volume with the cluster's labels. A volume is used
 * because changing a container's labels would mean replacing the container. The volume is visible to every
 * machine that uses the engine, and is removed with the cluster.
 */
async function addLease(
  { name, id, run }: Pick<KnownCluster, "name" | "id" | "run">,
  lease: "kept" | "extended",
  expires: string | undefined,
  engine?: string,
): Promise<void> {
  const labels = {
    [LABEL.cluster]: name,
    [LABEL.run]: run,
    ...(id === undefined ? {} : { [LABEL.id]: id }),
    [LABEL.lease]: lease,
    ...(expires === undefined ? {} : { [LABEL.expires]: expires }),
  };
  const words = Object.entries(labels).flatMap(([key, value]) => ["--label", `${key}=${value}`]);
  const suffix = lease === "kept" ? lease : `until-${(expires ?? "").replace(/\D/g, "")}`;
  await docker(["volume", "create", ...words, `${name}-${suffix}`], { engine });
}

/**
 * Marks a cluster as deliberately left running by a run. The user is then responsible for removing it.
 * @param testEnv the test's variables from the matrix file, so that the user can continue testing by hand
 */
export async function keepCluster(name: string, testEnv: Readonly<Record<string, string>>): Promise<void> {
  changeRecord(name, { kept: true, testEnv });
  const record = readRecord(name);
  if (record?.target === "local") await addLease({ ...record.ownership, name }, "kept", undefined);
}

/**
 * Extends the cluster's lifetime until at least the requested time, `wished`.
 * @returns the new expiry, or undefined if the cluster never expires
 * @throws PreconditionError if there is no such cluster, its machines expire earlier, or one of its hosts does not answer.
 * In the last case, this machine and the other hosts have recorded the extension.
 */
export async function extendCluster(name: string, wished: string): Promise<string | undefined> {
  using _hold = holdCluster(name, "extension");
  const cluster = await extensible(name);
  const end = machinesExpiry(name);
  if (end !== undefined && wished > end) {
    throw new PreconditionError(
      `Google deletes the machines of ${name} at ${end}, and this cannot be changed\nchoose an earlier time, or create a cluster with a longer target.ttl`,
    );
  }
  // Also extend the lifetime of the cloud machines that host the cluster. Otherwise, the machines would be deleted
  // when their run ends, and the cluster would be lost with them.
  const machines = readRecord(name)?.hostsFrom;
  if (machines !== undefined && readRecord(machines) !== undefined) await extendCluster(machines, wished);
  const expires = extendedExpiry(cluster.expires, wished);
  if (expires === undefined) return end;
  changeRecord(name, { extended: expires });
  // A colleague's `gc` sees only the lease.
  const hosts = cluster.pool ? [] : recordedHosts(name);
  const { unreachable } = await onHosts(
    hosts,
    ({ engine }) => addLease(cluster, "extended", expires, engine),
    cluster.target === "local",
  );
  const silent = unreachable.filter(({ host }) => isInPlan(name, host.key));
  if (silent.length === 0) return expires;
  throw new PreconditionError(
    [
      `the extension of ${name} did not reach every host, so a colleague's gc may still remove it`,
      ...silent.map(({ why }) => why.split("\n")[0]),
      "repeat the command when they answer",
    ].join("\n"),
  );
}

async function extensible(name: string): Promise<KnownCluster> {
  const answer = await findCluster(name);
  // A longer life harms no cluster, so this works for every one that `ls` shows, such as a CI job's.
  const isOfOthers = answer.kind === "absent" && answer.record === undefined;
  const listed = isOfOthers ? (await inventory()).find((one) => one.name === name && one.here) : undefined;
  if (listed !== undefined) return listed;
  const found = await usable(answer);
  if (found.own === undefined && found.record === undefined) {
    const reasons = found.unreachable.map(({ why }) => why);
    throw new PreconditionError(
      [`no engine shows when ${name} expires`, ...reasons, `see ${advise("status", name)}`].join("\n"),
    );
  }
  return knownOf(found);
}

/**
 * Returns the earliest time at which Google will delete one of the cluster's machines, as an ISO timestamp.
 * Returns undefined if the machines do not expire.
 */
function machinesExpiry(name: string): string | undefined {
  const stack = readRecord(name)?.hostsFrom ?? name;
  const record = readRecord(stack);
  if (isPool(record)) return record?.ownership.expires;
  return recordedHosts(stack)
    .filter(({ key }) => isInPlan(stack, key))
    .flatMap(({ until = "never" }) => (until === "never" ? [] : until))
    .sort()[0];
}

/** The local record also lists hosts that the cluster no longer uses. */
function isInPlan(cluster: string, host: string): boolean {
  return localPlan(cluster)?.hosts.some(({ key }) => key === host) === true;
}

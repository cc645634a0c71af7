import { nameRule } from "../../../core/validation/name";
import { containerStates } from "../../../core/engine/container-state";
import { unseenText } from "../../../core/inventory/unseen-stack";
import { identityOf } from "../../../core/model/identity";
import type { ReadinessNode } from "../../../core/model/plan";
import { hasFinished } from "../../../core/observation/judge-user";
import { localBackend, pointerTo, shortName } from "../../../core/pulumi/backend-choice";
import { searchedBackends } from "../../../core/pulumi/locate-stack";
import { listStacks } from "../../../core/pulumi/stack-state";
import { onEngines } from "../../../core/inventory/all-engines";
import { readRecord } from "../../../core/records/cluster-record";
import { findCluster, type FoundCluster } from "../../../core/inventory/find-cluster";
import { inventory, type KnownCluster, knownOf } from "../../../core/inventory/known-clusters";
import { programClusterNames } from "../../../core/records/program-record";
import { inBatches } from "../../../core/base/collections";
import { localPlan } from "../../../core/inventory/deployed";

export interface Listed extends Omit<KnownCluster, "running"> {
  /** Undefined if a host did not answer. */
  readonly running: number | undefined;
  /** Set if the cluster's stack could not be read, so that this is only what the record says. */
  readonly unconfirmed?: true;
}

/** Lists the clusters of the local engine, of this machine's records and of the user's backends, sorted by name. */
export async function listClusters(): Promise<{ readonly clusters: Listed[]; readonly problems: string[] }> {
  const known = await inventory();
  const problems: string[] = [];
  const backends = new Map<string, string>();
  for (const url of (await searchedBackends()).toReversed()) {
    const stacks = typeof url === "string" ? await listStacks(url) : url;
    if ("why" in stacks) problems.push(stacks.why);
    else if (typeof url === "string") for (const { name } of stacks) backends.set(shortName(name), url);
  }
  const ofPrograms = programClusterNames();
  const describe = async (name: string): Promise<Listed[]> => {
    const local = known.filter((one) => one.name === name);
    const visible = local.filter(({ here, pool, worker }) => here || pool || worker !== undefined);
    // Asking would take a login for each, and `status` does that.
    if (local[0]?.machine !== undefined && local[0].otherEngine !== undefined)
      return local.map((one) => ({
        ...one,
        containers: localPlan(name)?.containers.length ?? 0,
        running: undefined,
      }));
    if (nameRule(name) !== undefined || local[0]?.otherEngine !== undefined) return visible;
    const backend = readRecord(name)?.backend ?? pointerTo(backends.get(name) ?? localBackend());
    const cluster = await findCluster(name, { backend, inPrograms: ofPrograms.includes(name) });
    const unseen = cluster.kind === "found" && cluster.unseen && unseenText(name, cluster.unseen);
    const problem = cluster.kind === "unknown" ? cluster.why : unseen;
    if (typeof problem === "string") problems.push(problem);
    if (cluster.kind === "unknown" || (typeof problem === "string" && local.length > 0)) {
      return local.map((one) => ({ ...one, running: one.here ? one.running : undefined, unconfirmed: true }));
    }
    // Omit a cluster whose containers were removed by hand, and a stack whose cluster is listed under its own name.
    if (cluster.kind === "absent" || (cluster.own?.name !== name && cluster.unreachable.length === 0))
      return visible;
    const own = await listed(cluster);
    return [own, ...visible.filter((one) => one.here && identityOf(one) !== identityOf(own))];
  };
  const names = [...new Set([...known.map(({ name }) => name), ...backends.keys(), ...ofPrograms])].sort();
  // Each look-up may start Pulumi, and log in to the cluster's hosts.
  const clusters = await inBatches(names, async (some) => (await Promise.all(some.map(describe))).flat());
  return { clusters, problems };
}

async function listed(cluster: FoundCluster): Promise<Listed> {
  if (cluster.unreachable.length > 0) return { ...knownOf(cluster), running: undefined };
  return withoutFinishedJobs(knownOf(cluster), cluster.stored.plan?.readiness.nodes ?? []);
}

/** Leaves a migration that has finished out of the count, so that the cluster does not look partly down. */
async function withoutFinishedJobs(cluster: KnownCluster, nodes: readonly ReadinessNode[]): Promise<Listed> {
  const { name, running, containers } = cluster;
  if (running === containers) return cluster;
  const jobs = nodes.filter(({ user }) => user !== undefined);
  if (jobs.length === 0) return cluster;
  const names = jobs.map(({ container }) => container);
  const { found } = await onEngines(name, ({ engine }) => containerStates(names, { engine }));
  const finished = jobs.filter((job) =>
    found.some((states) => hasFinished({ node: job, container: states.get(job.container) })),
  );
  return { ...cluster, containers: containers - finished.length };
}

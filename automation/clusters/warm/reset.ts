import { runsOnPodman } from "../../../core/engine/podman";
import { copyRole, LABEL } from "../../../core/model/labels";
import type { ClusterPlan, ContainerPlan } from "../../../core/model/plan";
import { proveReady } from "../../../core/readiness/prove";
import { detachOthers } from "../removal/attached";
import { deleteDrillJournal, intendedFaults } from "../../../core/records/fault-log";
import { localPlan } from "../../../core/inventory/deployed";
import { listObjects, removeLeftovers, type ClusterObject } from "../../../core/inventory/engine-labels";
import { holdCluster } from "../../../core/records/holds/hold";
import { changeWarm, readWarm, type WarmRecord } from "../../../core/records/warm-record";
import { endLeftoverProcesses } from "../../../core/system/leftover-processes";
import { buildFrom, readBlueprint, type Blueprint } from "./blueprint";
import { emptyZookeeper, soleZookeeper } from "./empty-zookeeper";
import { awaitSignature, mountedFiles, signatureFrom } from "./signature";
import { turnToReset } from "./slots";
import { findStandby, startStandby } from "./standby-recorders";
import { readSecretVariables, uploadArchives } from "./uploads";

/** The facts about a cluster's last test that let a reset save work. */
export interface LastTest {
  /** The id of the recorder's image, if the test was recorded. */
  readonly recorder: string | undefined;
  readonly isZookeeperUntouched: boolean;
}

export interface ResetOptions {
  /** By default, this is read from the cluster's warm record. */
  readonly last?: LastTest | undefined;
  readonly onProgress: (line: string) => void;
  readonly signal?: AbortSignal;
  /** Takes the signature as soon as the cluster is ready, which gives a leftover scheduler less time to show itself. */
  readonly signsAtOnce?: true;
}

/**
 * Resets a warm cluster to a clean state by removing its tasks, containers and volumes, as `down` does, and
 * creating them again. The network and the stack are kept, and so are a ZooKeeper that can be emptied and an idle
 * recorder. The apps are left to `startApps`. The caller may already hold the cluster.
 * @returns the key of the leading master
 * @throws if any step fails; the cluster then stays in the state `resetting`, and is never used again
 */
export async function resetCluster(name: string, options: ResetOptions): Promise<string> {
  using _hold = holdCluster(name, "reset", { nested: true });
  const record = readWarm(name);
  const { last = lastTestOf(record) } = options;
  changeWarm(name, { state: "resetting" });
  const plan = localPlan(name);
  if (plan === undefined) throw new Error("its plan is missing");
  const mounted = mountedFiles(plan);
  const blueprint = readBlueprint(name);
  await replaceContainers(plan, blueprint, last, options);
  const { recorder: image } = last;
  const networks = standbyNetworks(plan, blueprint, record !== undefined);
  // Mesos is starting meanwhile.
  if (image !== undefined)
    await Promise.all(networks.map((network) => startStandby({ cluster: name, image, network })));
  // The next test starts the user's containers, so that it sees all that a scheduler among them does.
  const nodes = plan.readiness.nodes.filter(({ user }) => user === undefined);
  const proof = await proveReady({ ...plan.readiness, nodes }, options);
  if (!("ready" in proof)) throw new Error(proof.message);
  // Mesos answers only two requests for its metrics per second, so another observation would take half a second.
  const isCurrent = options.signsAtOnce === true && plan.apps.length === 0 && plan.readiness.task !== true;
  const known = isCurrent ? await signatureFrom(proof.seen, plan, mounted) : undefined;
  const { signature, leader, frameworks } = known ?? (await awaitSignature(plan, options.signal, mounted));
  // Check for extra frameworks. A reset keeps the cluster's addresses, so a scheduler that outlived its test can
  // subscribe to the new master. The blueprint also counts the frameworks among the apps, but only Marathon runs now.
  if (frameworks > (plan.apps.length > 0 ? 1 : blueprint.frameworks))
    throw new Error("a framework of an earlier test subscribed again\nmake the test stop its scheduler");
  changeWarm(name, { state: "ready", signature });
  return leader;
}

async function replaceContainers(
  plan: ClusterPlan,
  blueprint: Blueprint,
  last: LastTest,
  options: ResetOptions,
): Promise<void> {
  const name = plan.cluster;
  const [files, secrets] = await Promise.all([uploadArchives(plan), readSecretVariables(plan)]);

  endLeftoverProcesses(name);
  using _turn = await turnToReset(options.signal);
  const spared = await removeUsed(plan, last, options);
  // Discard the journal of injected faults that a killed drill may have left behind. The faults ended with the
  // old containers, so they must not be rolled back in the new ones.
  deleteDrillJournal(name);

  options.signal?.throwIfAborted();
  const containers = plan.containers.filter((one) => !spared.includes(one.name));
  const volumes = blueprint.volumes.filter(({ Name }) => !spared.includes(Name));
  await buildFrom({ ...blueprint, volumes }, { ...plan, containers }, files, secrets);
}

/** Removes all that may hold something of the last test, and returns the names of the other containers and volumes. */
async function removeUsed(
  plan: ClusterPlan,
  last: LastTest,
  { onProgress, signal }: ResetOptions,
): Promise<string[]> {
  const { cluster } = plan;
  const removeExcept = async (spared: string[], listed: readonly ClusterObject[]): Promise<string[]> => {
    // On another machine, these stand for the user's mounted folders.
    const copies = listed.filter(({ labels }) => labels[LABEL.role] === copyRole);
    const left = await removeLeftovers(cluster, undefined, {
      keepNetwork: true,
      spared: [...spared, ...copies.map(({ name }) => name)],
      listed,
    });
    if (left.length > 0) throw new Error(`could not remove ${left.join(", ")}`);
    if (copies.length > 0) {
      const { restoreCopies } = await import("../../../core/images/copies/cluster-copy.js");
      await restoreCopies(copies, { onProgress, signal, registry: undefined });
    }
    return spared;
  };
  const objects = await listObjects(cluster);
  await detachOthers(cluster, false, onProgress, objects);
  const standby = last.recorder && (await findStandby({ cluster, image: last.recorder, network: "host" }));
  const recorders = standby === undefined ? [] : [standby];
  const server = zookeeperToEmpty(plan, last, intendedFaults(cluster));
  if (server === undefined) return removeExcept(recorders, objects);
  const ofServer = objects.filter(({ labels }) => labels[LABEL.role] === server.role).map(({ name }) => name);
  const spared = await removeExcept([...recorders, ...ofServer], objects);
  return (await emptyZookeeper(plan, server)) ? spared : removeExcept(recorders, await listObjects(cluster));
}

/** Returns the server that a reset may empty instead of replacing it. A drill may also have run since the test. */
function zookeeperToEmpty(
  plan: ClusterPlan,
  last: LastTest,
  faults: readonly { readonly nodes: readonly string[] }[],
): ContainerPlan | undefined {
  const server = last.isZookeeperUntouched ? soleZookeeper(plan) : undefined;
  return faults.some(({ nodes }) => nodes.includes(server?.key ?? "")) ? undefined : server;
}

/** Decides in which network namespaces recorders wait for the next test. */
function standbyNetworks({ containers }: ClusterPlan, blueprint: Blueprint, isWarm: boolean): string[] {
  // Podman cannot remove a master while another container shares its network.
  if (Object.values(blueprint.containers).some(({ HostConfig }) => runsOnPodman(HostConfig))) return [];
  const masters = containers.filter(({ role }) => role === "master").map(({ name }) => `container:${name}`);
  // A master's recorder is replaced with it, so a sweep would save no CPU time. Several would take too much memory.
  return isWarm && masters.length === 1 ? ["host", ...masters] : ["host"];
}

/** A cluster that is reset while it is `ready` was changed when no test was being watched. */
function lastTestOf(record: WarmRecord | undefined): LastTest {
  const isZookeeperUntouched = record?.state === "used" && record.zookeeperUntouched === record.lastUsed;
  return { recorder: record?.recorder, isZookeeperUntouched };
}

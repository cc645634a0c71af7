// A removal, from top to bottom: hold the cluster, find it, gather the facts, let `planRemoval` decide, and take its steps.
import { existsSync } from "node:fs";
import { programCluster } from "../../../core/inventory/advised-cluster";
import { PreconditionError, refuseWith } from "../../../core/base/errors";
import { killUntrackedProcesses } from "../../../core/change/forgotten-processes";
import { expectedFailure, failureMessage } from "../../../core/connection/failure";
import { removeNodes } from "../../../core/engine/orphans";
import { withSharedLogins } from "../../../core/ssh/link";
import { closeBridges, openBridges } from "../../../core/hosts/provider-connections";
import { onHosts } from "../../../core/inventory/all-engines";
import { changeRecord, readRecord, recordStack } from "../../../core/records/cluster-record";
import { restoreRefusal } from "../../../core/inventory/damaged-state";
import { lastUpdateFailed } from "../../../core/inventory/deployed";
import { leftoversOf, removeLeftovers } from "../../../core/inventory/engine-labels";
import {
  findCluster,
  isOnAnotherMachine,
  requireChangeable,
  stackOf,
} from "../../../core/inventory/find-cluster";
import { useStackOf, hasMachines, type StackOfCluster, useStack } from "../../../core/inventory/find-stack";
import { type Hold, holdCluster, holdWhenIdle, removeStaleHolds } from "../../../core/records/holds/hold";
import { removeRecordedHosts, recordedHosts } from "../../../core/records/host-record";
import { removeUnusedLoginFiles } from "../../../core/records/login-files";
import { namesNoEngine, requireRemovableHere, selectedEngine } from "../../../core/inventory/own-engine";
import { deleteProgramPlan } from "../../../core/records/program-record";
import { changeWarm, deleteWarm, readWarm } from "../../../core/records/warm-record";
import { localHost } from "../../../core/model/logical-names";
import { hostTag, identityOf } from "../../../core/model/identity";
import { backendOf, defaultBackend, isPrivate, pointerTo } from "../../../core/pulumi/backend-choice";
import { isPulumiFailure, isRefusal, requireKnown } from "../../../core/pulumi/failure";
import {
  pulumiCommandLine,
  removeStackFolder,
  stackFolder,
  stackNames,
} from "../../../core/pulumi/stack-folder";
import { clearLocks, type LockFacts } from "../../../core/pulumi/stack-lock";
import {
  claimStack,
  destroyStack,
  migrateState,
  type KnownStack,
  lacksRoom,
  removeStack,
  restoreState,
} from "../../../core/pulumi/stack-state";
import { stopUserContainers } from "../../../core/readiness/stop-user-containers";
import { unlessDiskFull } from "../../../core/system/full-disk";
import { endLeftoverProcesses, workerOf } from "../../../core/system/leftover-processes";
import { releaseAll } from "../../../core/system/reservation";
import { attachedTo, detachOthers } from "./attached";
import { removeEverywhere, undoHostSetup, unreachableText } from "./clean-hosts";
import { deleteMachines } from "./deleted-machines";
import { dropHosts } from "./drop-hosts";
import {
  hostsToClean,
  stackHasAnother,
  knownLeftovers,
  guardRefusal,
  hasStack,
  localHostRefusal,
  ownerRefusal,
  planRemoval,
  idsForLabels,
  idsToRemove,
  remainingSetup,
  type RemovalFacts,
  type RemovalPlan,
  type RemovalRequest,
  type RemovalStep,
  type StackFacts,
  stackRefusal,
} from "./plan-removal";
import { type ConnectedMachine, onMachine } from "../../../core/system/machine-selection";
import { onMachineOf, UnreachableMachineError } from "../../../core/hosts/machines/of-cluster";
import { lookFor, type Namesake, noneIfPool } from "../../../core/inventory/labelled-clusters";
import { namesakeText, withoutStateCommand } from "../../../core/inventory/namesakes";

export interface RemoveOptions extends Pick<RemovalRequest, "identity" | "isTemporary" | "forget"> {
  /** Whether to also remove the user's containers that are attached to the cluster's network. */
  readonly removeAttached?: boolean | undefined;
  /** The stack, if the caller has read it while holding the cluster. Default: the one in the recorded backend. */
  readonly found?: StackOfCluster | undefined;
}

interface Listeners {
  /** Reports unexpected events during teardown. */
  readonly onProgress?: (text: string) => void;
  readonly onNamesakes?: (others: readonly Namesake[]) => void;
}

export interface Removal {
  /** Descriptions of what could not be removed. */
  readonly left: readonly string[];
  /** The clusters of other stacks that have the same name, and stay. */
  readonly others?: readonly Namesake[];
}

export interface DownOptions {
  readonly signal: AbortSignal;
  readonly onProgress: (text: string) => void;
  /** The keys of hosts that will not come back. `local` stands for a local cluster's engine. */
  readonly forgetHosts?: readonly string[] | undefined;
  readonly removeAttached?: boolean | undefined;
}

export interface DownOutcome extends Pick<Removal, "left"> {
  readonly existed: boolean;
  /** Set if the cluster was out of reach, so that it was only forgotten. */
  readonly forgotten?: true;
  /** A message about anything that was left in place on purpose. */
  readonly note?: string | undefined;
}

/**
 * Removes the cluster that a user has named. It is no error if there is none. This process only refuses early.
 * @param inWorker runs `removeCluster` in another process, where Ctrl-C cannot interrupt Pulumi
 * @throws PreconditionError if the removal is refused
 */
export function down(
  name: string,
  options: DownOptions,
  inWorker: (options: RemoveOptions) => Promise<Removal>,
): Promise<DownOutcome> {
  const remove = (): Promise<DownOutcome> => downOnEngine(name, options, inWorker);
  return onMachineOf(name, remove).catch((error: unknown) => {
    // The cluster is then out of the selected engine's reach, and is given up.
    if (error instanceof UnreachableMachineError && options.forgetHosts?.includes(localHost) === true)
      return remove();
    throw error;
  });
}

async function downOnEngine(
  name: string,
  options: DownOptions,
  inWorker: (options: RemoveOptions) => Promise<Removal>,
): Promise<DownOutcome> {
  using _hold = await holdForUser(name, options);
  const { signal, forgetHosts: keys = [] } = options;
  const isLocal = (readRecord(name)?.target ?? "local") === "local";
  const forget = keys.filter((key) => key !== localHost || !isLocal);
  const forgetsLocalHost = forget.length === 0 && keys.length > 0;
  if (!forgetsLocalHost) await requireRemovableHere(name);
  else if (!(await isInReach(name))) return await forgetLocalHost(name, signal);
  // The removal logs in to the hosts anyway.
  const cluster = requireKnown(await findCluster(name, { skipHosts: true }));
  const existed = cluster.kind === "found";
  if (forgetsLocalHost && existed && isOnAnotherMachine(cluster)) return await forgetLocalHost(name, signal);

  const request = { found: stackOf(cluster), forget };
  const facts = await gatherStackFacts(name, request);
  const lock = await releaseDeadLocks(name, request);
  refuseWith(ownerRefusal(name, cluster, programCluster(name)));
  if (existed) requireChangeable(cluster);
  refuseRemoval(name, stackRefusal(facts, lock));

  if (existed) options.onProgress(`removing ${name}`);
  const removal = await inWorker({ ...request, removeAttached: options.removeAttached });
  const others = removal.others ?? cluster.others;
  const note = others.length === 0 ? undefined : `${namesakeText(name, others)}, and stays`;
  return { existed, left: removal.left, note };
}

/** `--forget-host local` gives up a local cluster that is out of reach. */
async function forgetLocalHost(name: string, signal: AbortSignal): Promise<DownOutcome> {
  signal.throwIfAborted();
  const found = requireKnown(await useStackOf(name, { backend: readRecord(name)?.backend }));
  refuseWith(localHostRefusal(name, found));
  await deleteStackAndRecord(name, found);
  removeStaleHolds(name);
  const note = `only the record and the stack of ${name} were deleted\nif its containers still exist, run on their engine: ${withoutStateCommand(name, false)}`;
  return { existed: true, forgotten: true, left: [], note };
}

/**
 * Removes a cluster with all of its files. The caller, or the process that it works for, may already hold the cluster.
 * @returns descriptions of what could not be removed, which is everything if the removal is refused
 */
export async function removeCluster(
  name: string,
  options: RemoveOptions & Listeners = {},
): Promise<readonly string[]> {
  try {
    using _hold = holdCluster(name, "removal", { nested: true });
    using _tidy = tidyAfterwards(name);
    return await withSharedLogins(async () => {
      const request = await beginRemoval(name, options);
      const facts = await gatherStackFacts(name, request);
      const lock = await releaseDeadLocks(name, request);
      const plan = planRemoval(await gatherRemovalFacts(facts, lock));
      if ("refusal" in plan) throw new PreconditionError(plan.refusal);
      if (!stackHasAnother(plan)) options.onNamesakes?.(plan.seen.others);
      return takeSteps(plan, options);
    });
  } catch (error) {
    if (!(error instanceof PreconditionError || isPulumiFailure(error))) throw error;
    return [`all of ${name}: ${error.message}`];
  }
}

/**
 * Deletes a cluster's stack and everything that this machine stores about it, but none of its objects.
 * @throws PreconditionError if the stack is locked or has protected resources
 */
export async function deleteStackAndRecord(name: string, found: StackOfCluster): Promise<void> {
  await requireUnguarded(name, found);
  if (hasStack(found)) await removeStack({ name, state: found.state ?? {} }, found.copy !== undefined);
  deleteLocalRecords(name);
}

/** @throws PreconditionError if the stack has protected resources, or a lock that `releaseDeadLocks` cannot release */
export async function requireUnguarded(name: string, found: StackOfCluster): Promise<void> {
  const pulumi = (args: string): string => pulumiCommandLine(name, args, found.program);
  refuseRemoval(name, guardRefusal({ found, pulumi }, await releaseDeadLocks(name, { found })));
}

function refuseRemoval(name: string, reason: string | undefined): void {
  refuseWith(reason && `${name} was not removed: ${reason}`);
}

/**
 * Holds a cluster for a user's command, which waits for a warm cluster's reset.
 * @throws PreconditionError if another process works on the cluster
 */
export async function holdForUser(name: string, { signal, onProgress }: DownOptions): Promise<Hold> {
  const onWait = (): void => onProgress(`waiting for the reset of ${name}`);
  const hold =
    readWarm(name) === undefined
      ? holdCluster(name, "removal")
      : await holdWhenIdle(name, "removal", { signal, onWait });
  // We cannot see the hold of a worker that has another state folder.
  const worker = workerOf(name);
  if (worker === undefined) return hold;
  hold.release();
  throw new PreconditionError(
    `${name} is in use by process ${worker}\nstop it first (kill ${worker}), then run this again`,
  );
}

/** A removal that fails on a colleague's machine must not leave what looks like the remains of a cluster. */
function tidyAfterwards(name: string): Disposable {
  const isKnownHere = existsSync(stackFolder(name));
  return {
    [Symbol.dispose]() {
      if (!isKnownHere) removeStackFolder(name);
      removeStaleHolds(name);
    },
  };
}

/** Whether the selected engine is the cluster's own, and answers. */
async function isInReach(name: string): Promise<boolean> {
  try {
    await requireRemovableHere(name);
    await leftoversOf(name);
    return true;
  } catch (error) {
    if (expectedFailure(error) === undefined) throw error;
    return false;
  }
}

/** Marks a cluster as being removed, selects its stack, and ends the processes that a dead command has left on it. */
async function beginRemoval(name: string, options: RemoveOptions): Promise<RemovalRequest> {
  await requireRemovableHere(name);
  // Record where the cluster was found, so that an interrupted removal can be finished after its last object is gone.
  if (namesNoEngine(name)) {
    const engine = await selectedEngine();
    unlessDiskFull(() => changeRecord(name, { engine }));
  }
  // Mark a warm cluster as busy first, so that it counts as dirty if the removal fails halfway.
  unlessDiskFull(() => changeWarm(name, { state: "resetting" }));
  const backend = readRecord(name)?.backend ?? pointerTo(defaultBackend());
  const found = options.found
    ? await useStack(name, options.found)
    : requireKnown(await useStackOf(name, { backend, toCreate: true }));
  const { identity, isTemporary, forget = [] } = options;
  const request = { found, identity, isTemporary, forget };
  if (!stackHasAnother(request) || found.stored.ownIds.identities.length === 0) endLeftoverProcesses(name);
  return request;
}

/** Releases the stack's locks that our dead processes have left, and returns what still locks it. */
async function releaseDeadLocks(name: string, request: RemovalRequest): Promise<LockFacts> {
  return stackHasAnother(request) ? "free" : clearLocks(name, request.found.program, () => lacksRoom(name));
}

export async function gatherStackFacts(name: string, request: RemovalRequest): Promise<StackFacts> {
  const { found } = request;
  const { cluster, record, stored, program } = found;
  const hosts = recordedHosts(cluster);
  const isRemote = hosts.length > 0 || stored.plan?.hosts[0]?.kind === "ssh" || record?.target === "ssh";
  const place = hasMachines(name, found) ? "machines" : isRemote ? "hosts" : "local";
  const isTemporary =
    request.isTemporary === true || (record?.ownership.owner ?? readWarm(name)) !== undefined;
  return {
    ...request,
    name,
    place,
    isTemporary,
    recordedHosts: hosts,
    restoreRefusal: stackHasAnother(request) ? undefined : await restoreRefusal(found, request.forget),
    // A local cell needs no room anyway.
    isDiskFull: (isRemote || !isTemporary) && lacksRoom(name),
    pulumi: (args) => pulumiCommandLine(name, args, program),
  };
}

async function gatherRemovalFacts(facts: StackFacts, lock: LockFacts): Promise<RemovalFacts> {
  const { cluster } = facts.found;
  // This also reads the keys that only the state has, which the removal by label needs after the destroy.
  const seen = await lookFor(cluster, idsToRemove(facts), hostsToClean(facts), true);
  return {
    ...facts,
    lock,
    isPrivate: isPrivate(backendOf(facts.name)),
    lastUpdateFailed: lastUpdateFailed(cluster),
    seen,
    hasAttached: !facts.isTemporary && (await attachedTo(cluster, seen.local)).length > 0,
  };
}

/** A removal in progress. */
interface Work extends RemovalPlan {
  readonly cluster: string;
  readonly stack: KnownStack;
  readonly removeAttached: boolean;
  readonly onProgress: (text: string) => void;
  /** Descriptions of what could not be removed. A step that sets any ends the removal. */
  left: readonly string[];
  /** Set once a destroy has succeeded: `stack` if it also removed the stack. */
  destroyed?: "resources" | "stack";
}

async function takeSteps(
  plan: RemovalPlan,
  { removeAttached = false, onProgress = () => undefined }: RemoveOptions & Listeners,
): Promise<readonly string[]> {
  const { name, found } = plan;
  const stack = { name, state: found.state ?? {} };
  const work: Work = { ...plan, cluster: found.cluster, stack, removeAttached, onProgress, left: [] };
  for (const step of plan.steps) {
    await steps[step](work);
    if (work.left.length > 0) break;
  }
  return work.left;
}

const steps: Readonly<Record<RemovalStep, (work: Work) => unknown>> = {
  "restore-state": ({ stack }) => restoreState(stack),
  "claim-stack": ({ stack }) => claimStack(stack),
  // Pulumi deletes volumes by their names, so it must stay away from the engines on which another stack has those.
  "drop-hosts": ({ stack, hosts }) => dropHosts(stack, [...hosts.gone, ...hosts.shared]),
  "forget-hosts": ({ cluster, forget }) => removeRecordedHosts(cluster, forget),
  "stop-user-containers": ({ hosts, userNodes }) =>
    onHosts(hosts.own, ({ engine }) => stopUserContainers(userNodes, engine), true),
  "detach-others": ({ cluster, removeAttached, onProgress, seen }) =>
    detachOthers(cluster, removeAttached, onProgress, seen.local),
  "kill-untracked-processes": ({ cluster }) => killUntrackedProcesses(cluster),
  "remove-unrecorded": ({ unrecorded }) => removeNodes(unrecorded, undefined),
  async "delete-machines"(work) {
    await migrateState(work.stack);
    work.left = await deleteMachines(work.stack, work.onProgress);
  },
  async destroy(work) {
    await migrateState(work.stack);
    await destroyResources(work).catch((error: unknown) => {
      if (isRefusal(error)) throw error;
      work.left = work.seen.unreachable.map(unreachableText);
      if (work.left.length > 0) return;
      const next = `fix that and run this again, or remove it by label: ${withoutStateCommand(work.name, false)}`;
      throw new PreconditionError(`${failureMessage(error)}\n${next}`, { cause: error });
    });
  },
  /** Only a wrong passphrase, or a lock that may be held, ends the removal. */
  async "try-destroy"(work) {
    try {
      await migrateState(work.stack);
      await destroyResources(work);
    } catch (error) {
      if (isRefusal(error)) throw error;
      // The destroy may have failed before it got to the lock.
      if (work.lock === "unseen") await claimStack(work.stack);
      work.onProgress("the stack's state is not clean; removing by label");
    }
  },
  /** Pulumi reports success even for an interrupted destroy, and does not know leases or a killed update's containers. */
  async "remove-by-label"(work) {
    const listed = knownLeftovers(work, work.destroyed !== undefined);
    work.left = await removeLeftovers(work.cluster, undefined, { ownIds: idsForLabels(work), listed }).catch(
      (error: unknown) => noneIfPool(work.name, error),
    );
  },
  async "remove-from-hosts"(work) {
    work.left = (await removeEverywhere(work.cluster, idsForLabels(work), work.hosts.own, true)).left;
    const { id, hosts } = remainingSetup(work, work.destroyed !== undefined);
    if (work.left.length === 0) await undoHostSetup(hostTag(work.cluster, id), hosts, work.onProgress);
  },
  "record-no-stack": ({ name, found: { record } }) => record && recordStack(name, record.ownership, false),
  async "remove-stack"({ stack, found, destroyed }) {
    if (destroyed !== "stack") await removeStack(stack, found.copy !== undefined && destroyed === undefined);
  },
  "release-other-name": ({ cluster }) => releaseClusterName(cluster),
  "delete-local-records": ({ name }) => deleteLocalRecords(name),
  async "abandon-pool-clusters"(work) {
    work.left = await abandonPoolClusters(work.name);
  },
  /** Removes the objects of one identity, and nothing that belongs to the stack. */
  async "remove-namesake"(work) {
    const { name, ownIds } = work;
    work.left = await removeLeftovers(name, undefined, { ownIds });
    const recorded = readRecord(name)?.ownership;
    if (work.left.length === 0 && recorded !== undefined && ownIds.identities.includes(identityOf(recorded)))
      removeStackFolder(name);
  },
};

async function destroyResources(work: Work): Promise<void> {
  const { stack, cluster, hosts, place, excluded } = work;
  openBridges(cluster, hosts.own);
  await using _bridges = { [Symbol.asyncDispose]: () => closeBridges(cluster, hosts.own) };
  const urns = excluded.map(({ urn }) => urn);
  work.destroyed = (await destroyStack(stack, place === "local", urns)) ? "stack" : "resources";
}

/** Deletes everything that this machine stores about a cluster. */
export function deleteLocalRecords(name: string): void {
  releaseClusterName(name);
  removeStackFolder(name);
  deleteWarm(name);
}

function releaseClusterName(name: string): void {
  removeRecordedHosts(name);
  deleteProgramPlan(name);
  releaseAll(name);
  removeUnusedLoginFiles();
}

/** Deletes the stacks and records of the clusters that ran on a deleted machine pool. */
async function abandonPoolClusters(pool: string): Promise<string[]> {
  const left: string[] = [];
  for (const name of stackNames().filter((one) => readRecord(one)?.hostsFrom === pool))
    left.push(...(await abandonLostCluster(name)));
  return left;
}

/**
 * Deletes the stack and the record of a cluster whose machine is gone.
 * @returns a description of what could not be deleted
 */
export async function abandonLostCluster(name: string): Promise<string[]> {
  endLeftoverProcesses(name);
  const found = await useStackOf(name, { backend: readRecord(name)?.backend });
  if (found.kind !== "read") return [];
  try {
    if (found.record === undefined) deleteLocalRecords(name);
    else await deleteStackAndRecord(name, found);
    removeStaleHolds(name);
    return [];
  } catch (error) {
    return [`the stack ${name} (${failureMessage(error)})`];
  }
}

/** Removes a run's abandoned clusters from a machine that has come back. Returns whether nothing is left. */
export async function removeAbandonedClusters(
  names: readonly string[],
  machine: ConnectedMachine,
): Promise<boolean> {
  const left = await onMachine(machine, () => Promise.all(names.map((name) => removeLeftovers(name))));
  return left.flat().length === 0;
}

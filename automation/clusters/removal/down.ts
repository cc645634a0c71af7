import type { Stack } from "@pulumi/pulumi/automation";
import { hostTag, identityOf, type Proof } from "../../../plan/identity";
import { closeBridges, openBridges } from "../hosts/provider-connections";
import { isPool, readRecord } from "../inventory/cluster-record";
import { onEngines } from "../inventory/all-engines";
import { stopUserContainers } from "../../../readiness/stop-user-containers";
import { lastUpdateFailed } from "../inventory/deployed";
import { forgetHosts as forgetRecord, recordedHosts } from "../inventory/host-record";
import { removeUnusedLoginFiles } from "../inventory/login-files";
import { forgetWarm } from "../inventory/warm-record";
import { forgetProgramPlan } from "../inventory/program-record";
import { dropHosts, forgetHosts, removeEverywhere } from "./removal";
import { backendFolder, isAbsent, isKnown, lockFolder } from "../pulumi/backend";
import { isWrongPassphrase } from "../pulumi/failure";
import { followMovedHelpers } from "../pulumi/moved-helpers";
import { hasLock, lockHolder, lockRemedy, releaseDeadLocks } from "../pulumi/stack-lock";
import { detachOthers } from "./attached";
import { killForgottenProcesses } from "./forgotten-processes";
import { releaseSubnet } from "../checks/subnet";
import { forgetStack, removeStackFolder, stackNames } from "../pulumi/stack-folder";
import { endLeftoverProcesses } from "../../system/leftover-processes";
import { type Leftover, removeLeftovers } from "../inventory/engine-labels";
import { findStackOf, type StackOfCluster } from "../inventory/find-stack";
import { lookFor, type Namesake } from "../inventory/sighting";
import { backendOf, defaultBackend, pointerTo } from "../pulumi/backend-choice";
import { restoreState } from "../pulumi/restore-state";
import type { Destroyed } from "./destroy-stack";
import { undoHostSetup } from "./host-setup";
import { isNearlyFull } from "../../system/full-disk";
import { stateDir } from "../../system/paths";

/** Reports unexpected events during teardown. */
export type OnProgress = (text: string) => void;

export interface DownOptions {
  /** The keys of hosts that no longer exist, so the removal should skip them. */
  readonly forget?: readonly string[];
  /** Whether to also remove the user's containers that are attached to the cluster's network. */
  readonly removeAttached?: boolean | undefined;
  /** The backend in which `findCluster` found the stack. Default: the recorded one, or else that of new clusters. */
  readonly backend?: string | undefined;
  /**
   * The `identityOf` the cluster to remove. If the stack of that name has another one, the stack stays, and the objects
   * are removed by their labels.
   */
  readonly identity?: string | undefined;
  /** Receives the clusters of other stacks that have the same name, and stay. */
  readonly onNamesakes?: (others: readonly Namesake[]) => void;
}

/**
 * Removes a cluster. Stops any processes that are still working on it, destroys its stack, removes any resources
 * that still have its identity, and finally deletes its record. Removal by label is needed because Pulumi reports
 * success even for an interrupted destroy. A purely local cluster is removed directly through Docker, which is
 * five times faster than Pulumi. Only `removeCluster` may call this.
 * @param known the stack, if the caller has already opened it
 * @returns descriptions of what could not be removed
 */
export async function takeDown(
  name: string,
  onProgress: OnProgress,
  known?: Stack,
  options: DownOptions = {},
): Promise<string[]> {
  const { identity, backend = readRecord(name)?.backend ?? pointerTo(defaultBackend()) } = options;
  const found = await findStackOf(name, { backend, toCreate: true });
  if (found.kind === "unknown") return [`all of ${name}: ${found.why}`];
  const { identities } = found.stored.proof;
  const isOfStack = identity === undefined || identities.includes(identity);
  if (!isOfStack && identities.length > 0) return removeNamesake(name, identity);

  endLeftoverProcesses(name);
  const holder = lockHolder(name);
  if (holder !== undefined) return [`all of ${name}, which process ${holder} is using`];
  releaseDeadLocks(name);
  const stack = needsPulumi(name, found) ? (known ?? (await openedStack(name))) : undefined;
  if (stack !== undefined && found.isCopy) await restoreState(stack, found.state ?? {});
  if (options.forget !== undefined && options.forget.length > 0)
    await forgetHosts(found.cluster, options.forget, stack);
  const proof = isOfStack ? found.stored.proof : { identities: [identity] };
  const removal = { ...options, name: found.cluster, found, proof, stack, onProgress };
  const left = await (hasMachines(name, found) ? deleteMachines(removal) : removeContainers(removal));
  if (left.length > 0) return left;
  if (found.cluster !== name) forgetLocally(found.cluster);
  await forgetCluster(name, stack);
  if (isPool(found.record)) await forgetGuests(name);
  return [];
}

function needsPulumi(name: string, found: StackOfCluster): boolean {
  if (found.state === undefined) return false;
  const folder = backendFolder(backendOf(name));
  // Pulumi names the holder of a lock, and only Pulumi can delete machines.
  if (folder === undefined || hasLock(name) || hasMachines(name, found)) return true;
  return !(found.record !== undefined && onlyContainers(name)) && ![folder, stateDir()].some(isNearlyFull);
}

/** Removes a cluster from the local engine, and its record, while the stack of that name has another cluster. */
async function removeNamesake(name: string, identity: string): Promise<string[]> {
  const left = await removeLeftovers(name, undefined, { proof: { identities: [identity] } });
  const recorded = readRecord(name)?.ownership;
  if (left.length === 0 && recorded !== undefined && identityOf(recorded) === identity)
    removeStackFolder(name);
  return left;
}

interface Removal extends DownOptions {
  readonly name: string;
  readonly found: StackOfCluster;
  readonly proof: Proof;
  /** Undefined if there is none, or Pulumi is not needed. */
  readonly stack: Stack | undefined;
  readonly onProgress: OnProgress;
}

/** A cloud network or service account may exist before the first machine is recorded, so the target counts too. */
export function hasMachines(
  name: string,
  { record, state }: Pick<StackOfCluster, "record" | "state">,
): boolean {
  return (
    record?.target === "gcp" ||
    recordedHosts(name).some(({ made }) => made === true) ||
    (state?.resources ?? []).some(({ type }) => type.startsWith("gcp:"))
  );
}

/** Deletes a stack's machines, and with them everything on them. */
async function deleteMachines({ name, found, stack, proof, onProgress }: Removal): Promise<string[]> {
  const { holder, failure } = await destroy(stack, onProgress, true);
  if (holder !== undefined) return [lockedText(stack?.name ?? name, holder)];
  if (stack !== undefined && failure !== undefined) {
    if (isWrongPassphrase(failure)) return [`all of ${name}: ${failure}`];
    return [await (await import("../hosts/gcp/leftovers.js")).gcpLeftoversMessage(name, stack, failure)];
  }
  if (found.isCopy)
    return [
      `any machine of ${name} that is newer than the last intact copy of its damaged state\n  delete what has the label mesos-matrix-cluster=${name} in Google Cloud, then run this again`,
    ];
  return removeLeftovers(name, undefined, { proof });
}

async function removeContainers(removal: Removal): Promise<string[]> {
  const { name, found, proof, stack, onProgress } = removal;
  const hosts = recordedHosts(name);
  // This also reads the keys that only the state has, which the removal by label needs after the destroy.
  const { own, others, unreachable, local } = await lookFor(name, proof, hosts, true);
  removal.onNamesakes?.(others);
  const isSharedHere = others.some(({ host }) => host === undefined);
  const shared = hosts.filter(({ ip }) => others.some(({ host }) => host?.ip === ip));
  // Pulumi deletes volumes by their names, so it must stay away from the engines on which another stack has those.
  if (stack !== undefined && shared.length > 0) await dropHosts(stack, shared);
  if (stack !== undefined) openBridges(name, hosts);
  await using _bridges = { [Symbol.asyncDispose]: () => closeBridges(name, hosts) };
  if (own !== undefined && others.length === 0) await quiesce(removal, local);
  // The containers that proved a cluster without an id to be ours will be gone before its volumes are.
  const proven = others.length + unreachable.length === 0 ? { identities: proof.identities } : proof;
  if (stack === undefined && hosts.length === 0)
    return await removeLeftovers(name, undefined, { proof: proven, listed: local });
  const { holder, failure } = await destroy(
    isSharedHere && hosts.length === 0 ? undefined : stack,
    onProgress,
    false,
  );
  if (holder !== undefined) return [lockedText(stack?.name ?? name, holder)];
  // Another machine cannot take the hosts from the stack of an early release, so it has only Pulumi to reach them.
  const hasUnknownHosts = found.record === undefined && found.stored.plan?.hosts[0]?.kind === "ssh";
  if (failure !== undefined && (hosts.length > 0 ? isWrongPassphrase(failure) : hasUnknownHosts))
    return [`all of ${name}: ${failure}`];
  const left = await removeEverywhere(name, proven);
  if (left.length > 0 || proof.identities.length === 0) return left;
  const id = found.stored.identity?.id ?? own?.id;
  const isUndone = stack !== undefined && failure === undefined && !found.stored.interrupted;
  // Two clusters without an id have the same firewall chain.
  const rest = (isUndone ? shared : hosts).filter(
    ({ ip }) => !others.some((one) => one.host?.ip === ip && one.id === id),
  );
  await undoHostSetup(hostTag(name, id), rest, onProgress);
  return [];
}

/** Stops the user's containers in order, and frees the cluster of whatever would block its removal. */
async function quiesce(
  { name, found, removeAttached = false, onProgress }: Removal,
  local: readonly Leftover[],
): Promise<void> {
  const nodes = found.stored.plan?.readiness.nodes.filter(({ user }) => user !== undefined) ?? [];
  if (nodes.length > 0) await onEngines(name, ({ engine }) => stopUserContainers(nodes, engine));
  await detachOthers(name, removeAttached, onProgress, local);
  if (lastUpdateFailed(name)) await killForgottenProcesses(name);
}

async function destroy(
  stack: Stack | undefined,
  onProgress: OnProgress,
  machines: boolean,
): Promise<Destroyed> {
  if (stack === undefined) return {};
  // If this fails, so does the destroy below, which reports the reason.
  await followMovedHelpers(stack).catch(() => undefined);
  return (await import("./destroy-stack.js")).destroyStack(stack, onProgress, machines);
}

function lockedText(name: string, holder: string): string {
  return `all of ${name}, which ${holder} is using\n${lockRemedy(name)}`;
}

/**
 * Whether the cluster can be removed without Pulumi. The stack must contain only a local cluster, and its state
 * must be in a local folder that we can delete. Other Pulumi backends do not qualify, because they keep their own
 * history and locks.
 */
export function onlyContainers(name: string): boolean {
  return (
    readRecord(name)?.target === "local" && recordedHosts(name).length === 0 && lockFolder(name) !== undefined
  );
}

/** Deletes a cluster's stack, and everything that this machine stores about it. */
export async function forgetCluster(name: string, known: Stack | undefined): Promise<void> {
  // A stack that is not a plain file can be deleted only through Pulumi.
  const stack = known ?? (isKnown(name) === true || isAbsent(name) ? undefined : await openedStack(name));
  forgetLocally(name);
  await forgetStack(name, stack);
  forgetWarm(name);
}

/** Deletes what this machine stores about a cluster outside the folder of its stack. */
export function forgetLocally(name: string): void {
  forgetRecord(name);
  forgetProgramPlan(name);
  releaseSubnet(name);
  removeUnusedLoginFiles();
}

/** Deletes the stacks and records of the clusters that ran on a deleted machine pool. */
async function forgetGuests(pool: string): Promise<void> {
  for (const name of stackNames().filter((guest) => readRecord(guest)?.hostsFrom === pool)) {
    endLeftoverProcesses(name);
    const found = await findStackOf(name, { backend: readRecord(name)?.backend });
    if (found.kind === "read" && found.record !== undefined) await forgetCluster(name, undefined);
  }
}

async function openedStack(name: string): Promise<Stack | undefined> {
  return (await import("../pulumi/stack.js")).findStack(name);
}

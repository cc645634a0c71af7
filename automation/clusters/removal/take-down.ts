import { failureMessage } from "../../../core/engine/failure";
import { removeNodes } from "../../../core/engine/orphans";
import { PreconditionError } from "../../../core/base/errors";
import { planRemoval, type RemovalStep, type StoredFacts } from "../../../core/plan/guards/removal";
import { hostTag, identityOf, type Proof } from "../../../core/plan/identity";
import type { SshHostPlan } from "../../../core/plan/types";
import { stopUserContainers } from "../../../core/readiness/stop-user-containers";
import { endLeftoverProcesses } from "../../../core/system/leftover-processes";
import { releaseSubnet } from "../../../core/checks/subnet";
import { closeBridges, openBridges } from "../../../core/hosts/provider-connections";
import { onHosts } from "../../../core/inventory/all-engines";
import { isPool, readRecord, recordStack } from "../../../core/inventory/cluster-record";
import { lastUpdateFailed } from "../../../core/inventory/deployed";
import { type ClusterObject, removeLeftovers } from "../../../core/inventory/engine-labels";
import { findStackOf, type StackOfCluster, useStack } from "../../../core/inventory/find-stack";
import { forgetHosts as forgetRecord, recordedHosts } from "../../../core/inventory/host-record";
import { removeUnusedLoginFiles } from "../../../core/inventory/login-files";
import { forgetProgramPlan } from "../../../core/inventory/program-record";
import { lookFor, type Namesake, type Sighting, withoutStateCommand } from "../../../core/inventory/sighting";
import { forgetWarm } from "../../../core/inventory/warm-record";
import { defaultBackend, pointerTo } from "../../../core/pulumi/backend-choice";
import { isRefusal } from "../../../core/pulumi/failure";
import {
  claimStack,
  destroyStack,
  followMovedHelpers,
  type KnownStack,
  removeStack,
  restoreState,
} from "../../../core/pulumi/stack-state";
import { removeStackFolder, stackNames } from "../../../core/pulumi/stack-folder";
import { dockerIdsIn } from "../../../core/pulumi/state";
import { attachedTo, detachOthers } from "./attached";
import { deleteMachines } from "./deleted-machines";
import { type RemovalRequest, requireRemovable, storedFacts } from "./facts";
import { killForgottenProcesses } from "../../../core/change/forgotten-processes";
import { undoHostSetup } from "./clean-hosts";
import { dropHosts, hostsCalled, removeEverywhere, unreachableText } from "./drop-hosts";
import { hostId } from "../../../core/plan/logical-names";

/** Reports unexpected events during teardown. */
export type OnProgress = (text: string) => void;

export interface DownOptions extends Omit<RemovalRequest, "request" | "skipsLocks"> {
  /** Whether to also remove the user's containers that are attached to the cluster's network. */
  readonly removeAttached?: boolean | undefined;
  /** The stack, if the caller has read it while holding the cluster. Default: the one in the recorded backend. */
  readonly found?: StackOfCluster | undefined;
  /** Receives the clusters of other stacks that have the same name, and stay. */
  readonly onNamesakes?: (others: readonly Namesake[]) => void;
}

interface Removal extends DownOptions, Pick<StoredFacts, "place" | "lock"> {
  readonly stack: KnownStack;
  readonly found: StackOfCluster;
  readonly steps: readonly RemovalStep[];
  readonly proof: Proof;
  readonly seen: Sighting;
  /** The hosts to clean, those that are gone for good, and those on which another stack has the name too. */
  readonly hosts: Record<"own" | "gone" | "shared", readonly SshHostPlan[]>;
  /** The local containers that Pulumi does not know, and that would keep it from deleting the network or a volume. */
  readonly unrecorded: readonly ClusterObject[];
  readonly onProgress: OnProgress;
  /** Set once a destroy has succeeded: `stack` if it also removed the stack. */
  destroyed?: "resources" | "stack";
}

/** Returns descriptions of what could not be removed, which end the removal. */
type Step = (removal: Removal) => Promise<readonly string[] | undefined>;

/**
 * Removes a cluster by the steps of `planRemoval`. Only `removeCluster` may call this.
 * @returns descriptions of what could not be removed
 * @throws PreconditionError if the removal is refused
 */
export async function takeDown(
  name: string,
  onProgress: OnProgress,
  options: DownOptions = {},
): Promise<readonly string[]> {
  const backend = readRecord(name)?.backend ?? pointerTo(defaultBackend());
  const found = await (options.found
    ? useStack(name, options.found)
    : findStackOf(name, { backend, toCreate: true }));
  if (found.kind === "unknown") throw new PreconditionError(found.why);
  const { cluster, stored, state = {} } = found;
  const { identity, forget = [] } = options;
  const isOfStack = identity === undefined || stored.proof.identities.includes(identity);
  if (isOfStack || stored.proof.identities.length === 0) endLeftoverProcesses(name);
  const facts = await storedFacts(name, found, options);

  const proof = isOfStack ? stored.proof : { identities: [identity] };
  const gone = hostsCalled(cluster, forget);
  const isOnHosts = facts.place === "hosts" && facts.stack.kind !== "another";
  const own = isOnHosts ? hostsInUse(found).filter(({ key }) => !forget.includes(key)) : [];
  // This also reads the keys that only the state has, which the removal by label needs after the destroy.
  const seen = await lookFor(cluster, proof, own, true);
  const shared = own.filter(({ ip }) => seen.others.some(({ host }) => host?.ip === ip));
  const recorded = dockerIdsIn(state);
  const unrecorded = seen.objects.filter(
    (one) => one.kind === "container" && seen.local.includes(one) && !recorded.includes(one.id),
  );
  const plan = planRemoval({
    ...facts,
    hasObjects: seen.own !== undefined,
    hasLocalNamesake: seen.others.some(({ host }) => host === undefined),
    needsPreparing:
      gone.length + shared.length + unrecorded.length + userNodes(found).length > 0 ||
      (facts.place !== "machines" && lastUpdateFailed(cluster)) ||
      (!facts.isTemporary && (await attachedTo(cluster, seen.local)).length > 0),
  });
  if ("refusal" in plan) throw new PreconditionError(plan.refusal);

  if (facts.stack.kind !== "another") options.onNamesakes?.(seen.others);
  const hosts = { own, gone, shared };
  const removal = {
    ...options,
    ...facts,
    ...plan,
    stack: { name, state },
    found,
    proof,
    seen,
    hosts,
    unrecorded,
    onProgress,
  };
  for (const step of plan.steps) {
    const left = (await steps[step](removal)) ?? [];
    if (left.length > 0) return left;
  }
  return [];
}

/** A colleague's update may have cleared a host that is still in this machine's record, and that may be gone by now. */
function hostsInUse({ cluster, stored: { hosts, doubts } }: StackOfCluster): SshHostPlan[] {
  return recordedHosts(cluster).filter(
    (host) => doubts.length > 0 || hosts?.includes(hostId(host)) !== false,
  );
}

const steps: Readonly<Record<RemovalStep, Step>> = {
  "restore-state": ({ stack }) => restoreState(stack).then(() => undefined),
  claim: ({ stack }) => claimStack(stack).then(() => undefined),
  prepare,
  destroy,
  "try-destroy": (removal) =>
    destroy(removal).catch(async (error: unknown) => {
      if (isRefusal(error)) throw error;
      // The destroy may have failed before it got to the lock.
      if (removal.lock === "unseen") await claimStack(removal.stack);
      removal.onProgress("the stack's state is not clean; removing by label");
      return undefined;
    }),
  "remove-by-label": removeByLabel,
  async "remove-stack"({ stack, found, destroyed }) {
    // If this process is killed next, the stack's absence from Pulumi Cloud must not look like a problem with the login.
    if (found.record !== undefined && found.inPulumi !== undefined)
      recordStack(stack.name, found.record.ownership, false);
    if (destroyed !== "stack") await removeStack(stack, found.copy !== undefined && destroyed === undefined);
    return undefined;
  },
  async "forget-here"({ stack: { name }, found }) {
    if (found.cluster !== name) forgetLocally(found.cluster);
    forgetHere(name);
    return isPool(found.record) ? forgetGuests(name) : undefined;
  },
  async "remove-namesake"({ stack: { name }, proof }) {
    const left = await removeLeftovers(name, undefined, { proof });
    const recorded = readRecord(name)?.ownership;
    if (left.length === 0 && recorded !== undefined && proof.identities.includes(identityOf(recorded)))
      removeStackFolder(name);
    return left;
  },
};

/** Stops the user's containers in order, and frees the cluster of whatever would block its removal. */
async function prepare(removal: Removal): Promise<undefined> {
  const { stack, found, hosts, seen, removeAttached = false, onProgress } = removal;
  const { cluster } = found;
  const usesPulumi = usesDestroy(removal);
  // Pulumi deletes volumes by their names, so it must stay away from the engines on which another stack has those.
  if (usesPulumi) await dropHosts(stack, [...hosts.gone, ...hosts.shared]);
  if (hosts.gone.length > 0) forgetRecord(cluster, removal.forget);
  if (seen.own === undefined || seen.others.length > 0) return;
  const nodes = userNodes(found);
  if (nodes.length > 0) await onHosts(hosts.own, ({ engine }) => stopUserContainers(nodes, engine), true);
  await detachOthers(cluster, removeAttached, onProgress, seen.local);
  if (lastUpdateFailed(cluster)) await killForgottenProcesses(cluster);
  if (usesPulumi) await removeNodes(removal.unrecorded, undefined);
}

function usesDestroy(removal: Removal): boolean {
  return removal.steps.some((step) => step.endsWith("destroy"));
}

function userNodes({ stored }: StackOfCluster): Parameters<typeof stopUserContainers>[0] {
  return stored.plan?.readiness.nodes.filter(({ user }) => user !== undefined) ?? [];
}

async function destroy(removal: Removal): Promise<readonly string[] | undefined> {
  const { stack, found, place, hosts, seen, onProgress } = removal;
  await followMovedHelpers(stack);
  if (place === "machines") return deleteMachines(stack, onProgress);
  openBridges(found.cluster, hosts.own);
  await using _bridges = { [Symbol.asyncDispose]: () => closeBridges(found.cluster, hosts.own) };
  try {
    removal.destroyed = (await destroyStack(stack, place === "local")) ? "stack" : "resources";
    return undefined;
  } catch (error) {
    if (isRefusal(error) || removal.steps.includes("try-destroy")) throw error;
    if (seen.unreachable.length > 0) return seen.unreachable.map(unreachableText);
    const next = `fix that and run this again, or remove it by label: ${withoutStateCommand(stack.name, false)}`;
    throw new PreconditionError(`${failureMessage(error)}\n${next}`, { cause: error });
  }
}

/** Pulumi reports success even for an interrupted destroy, and does not know leases or a killed update's containers. */
async function removeByLabel(removal: Removal): Promise<readonly string[]> {
  const { found, proof, hosts, seen, destroyed, onProgress } = removal;
  const { cluster, stored } = found;
  // The containers that proved a cluster without an id to be ours will be gone before its volumes are.
  const proven =
    seen.others.length + seen.unreachable.length === 0 ? { identities: proof.identities } : proof;
  if (hosts.own.length === 0) {
    // Whatever the listing lacks is found and removed afterwards, one by one.
    const isUntouched = !usesDestroy(removal);
    const listed = isUntouched ? seen.local : destroyed && removal.place === "local" ? [] : undefined;
    return removeLeftovers(cluster, undefined, { proof: proven, listed });
  }
  const left = await removeEverywhere(cluster, proven, hosts.own);
  if (left.length > 0 || proof.identities.length === 0) return left;
  const id = stored.identity?.id ?? seen.own?.id;
  // Two clusters without an id have the same firewall chain.
  const rest = (destroyed !== undefined && !stored.interrupted ? hosts.shared : hosts.own).filter(
    ({ ip }) => !seen.others.some((one) => one.host?.ip === ip && one.id === id),
  );
  await undoHostSetup(hostTag(cluster, id), rest, onProgress);
  return [];
}

/**
 * Deletes a cluster's stack and everything that this machine stores about it, but none of its objects.
 * @throws PreconditionError if the stack is locked or has protected resources
 */
export async function forgetCluster(name: string, found: StackOfCluster): Promise<void> {
  await requireRemovable(name, found, { request: "forget" });
  if (found.state !== undefined && found.unseen === undefined)
    await removeStack({ name, state: found.state }, found.copy !== undefined);
  forgetHere(name);
}

/** Deletes everything that this machine stores about a cluster. */
export function forgetHere(name: string): void {
  forgetLocally(name);
  removeStackFolder(name);
  forgetWarm(name);
}

function forgetLocally(name: string): void {
  forgetRecord(name);
  forgetProgramPlan(name);
  releaseSubnet(name);
  removeUnusedLoginFiles();
}

/** Deletes the stacks and records of the clusters that ran on a deleted machine pool. */
async function forgetGuests(pool: string): Promise<string[]> {
  const left: string[] = [];
  for (const name of stackNames().filter((guest) => readRecord(guest)?.hostsFrom === pool)) {
    endLeftoverProcesses(name);
    const found = await findStackOf(name, { backend: readRecord(name)?.backend });
    if (found.kind === "read" && found.record !== undefined)
      await forgetCluster(name, found).catch((error: unknown) =>
        left.push(`the stack ${name} (${failureMessage(error)})`),
      );
  }
  return left;
}

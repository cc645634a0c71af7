// Decides whether and how a cluster is removed, from the facts that remove-cluster.ts has gathered. Pure.
import { advise, type ProgramCluster } from "../../../core/base/advice";
import type { ClusterObject } from "../../../core/inventory/engine-labels";
import type { AbsentCluster, FoundCluster } from "../../../core/inventory/find-cluster";
import type { StackOfCluster } from "../../../core/inventory/find-stack";
import type { FoundObjects } from "../../../core/inventory/labelled-clusters";
import type { LockFacts } from "../../../core/pulumi/stack-lock";
import { unseenText, waysToStack } from "../../../core/inventory/unseen-stack";
import type { OwnIds } from "../../../core/model/identity";
import { hostId, localHost } from "../../../core/model/logical-names";
import type { ReadinessNode, SshHostPlan } from "../../../core/model/plan";
import { dockerUrnsIn, guardsIn, guardText, hasCluster } from "../../../core/pulumi/state";
import { isPool } from "../../../core/records/record-kinds";
import { namesakeText, withoutStateCommand } from "../../../core/inventory/namesakes";

export interface RemovalRequest {
  readonly found: StackOfCluster;
  /**
   * The `identityOf` the cluster to remove. If the stack of that name has another one, the stack stays, and the objects
   * are removed by their labels.
   */
  readonly identity?: string | undefined;
  /** Whether it is a test's cluster, or one that has just failed to start. */
  readonly isTemporary?: boolean | undefined;
  /** The keys of hosts that no longer exist, so the removal should skip them. */
  readonly forget?: readonly string[];
}

/** What this machine's files and the stack's backend say about a cluster. No engine is queried for these. */
export interface StackFacts extends RemovalRequest {
  readonly name: string;
  readonly place: "local" | "hosts" | "machines";
  readonly recordedHosts: readonly SshHostPlan[];
  readonly isDiskFull: boolean;
  /** Set if a damaged state has no copy that may replace it. */
  readonly restoreRefusal: string | undefined;
  /** How to run Pulumi on the stack, for a remedy. */
  readonly pulumi: (args: string) => string;
}

export interface RemovalFacts extends StackFacts {
  readonly lock: LockFacts;
  /** Whether the stack is in our private backend, where the hold on the cluster keeps every other command away from it. */
  readonly isPrivate: boolean;
  readonly lastUpdateFailed: boolean;
  /** The Docker objects with the cluster's name. */
  readonly seen: FoundObjects;
  /** Whether the user has attached containers of their own to the network of a lasting cluster. */
  readonly hasAttached: boolean;
}

/** Volumes are deleted by the two kinds of destroy, `remove-by-label`, `remove-from-hosts` and `remove-namesake`. */
export type RemovalStep =
  | "restore-state"
  | "claim-stack"
  | "drop-hosts"
  | "forget-hosts"
  | "stop-user-containers"
  | "detach-others"
  | "kill-untracked-processes"
  | "remove-unrecorded"
  | "delete-machines"
  | "destroy"
  | "try-destroy"
  | "remove-by-label"
  | "remove-from-hosts"
  | "record-no-stack"
  | "remove-stack"
  | "release-other-name"
  | "delete-local-records"
  | "abandon-pool-clusters"
  | "remove-namesake";

/** The hosts and containers that a removal affects, and the ids that show them to be ours. */
interface Scope {
  readonly ownIds: OwnIds;
  /** The hosts to clean, those that are gone for good, and those on which another stack has the name too. */
  readonly hosts: Record<"own" | "gone" | "shared", readonly SshHostPlan[]>;
  readonly userNodes: readonly ReadinessNode[];
  /** The local containers that Pulumi does not know, and that would keep it from deleting the network or a volume. */
  readonly unrecorded: readonly ClusterObject[];
  /** The network and volumes that a destroy leaves to `remove-by-label`. */
  readonly excluded: readonly (ClusterObject & { readonly urn: string })[];
}

export interface RemovalPlan extends RemovalFacts, Scope {
  readonly steps: readonly RemovalStep[];
}

/** Returns the steps of a removal, or the reason why nothing of the cluster may be stopped or removed. */
export function planRemoval(facts: RemovalFacts): RemovalPlan | { readonly refusal: string } {
  const refusal = unknownHostRefusal(facts) ?? stackRefusal(facts, facts.lock) ?? unseenStackRefusal(facts);
  if (refusal !== undefined) return { refusal };
  const scope = scopeOf(facts);
  return { ...facts, ...scope, steps: stepsOf(facts, scope) };
}

/**
 * Refuses `down` if only the name suggests that the cluster is the user's.
 * @param advised how to run Pulumi on its stack, if it is a program's
 */
export function ownerRefusal(
  name: string,
  named: FoundCluster | AbsentCluster,
  advised: ProgramCluster | undefined,
): string | undefined {
  const ifLost = `if its state is lost: ${withoutStateCommand(name, false)}`;
  if (named.kind === "absent") {
    if (named.others.length === 0 || named.record !== undefined) return undefined;
    return `nothing changed: ${namesakeText(name, named.others)}\nremove it with that stack's --backend, or with ${advise("down", { name, kind: "program" })}\nin Pulumi Cloud, ${waysToStack.service}\n${ifLost}`;
  }
  if (!named.isOfProgram) return undefined;
  if (named.unseen !== undefined) return `nothing changed: ${unseenText(name, named.unseen)}`;
  const destroy = advise("down", { name, kind: "program", ...advised, stack: named.program?.stack });
  return `nothing changed: ${name} belongs to the stack of a Pulumi program\nremove it with ${destroy}\n${ifLost}`;
}

/** Refuses `--forget-host local` if the stack may only be hidden, or the cluster is not a local one. */
export function localHostRefusal(
  name: string,
  { unseen, record, stored }: StackOfCluster,
): string | undefined {
  if (unseen?.isInService === true) return unseenText(name, unseen);
  if (record !== undefined || stored.plan?.network !== undefined) return undefined;
  return `${name} has no host ${localHost}\nrun this again without --forget-host`;
}

/** Refuses to forget a host that the cluster does not have. */
function unknownHostRefusal({ found, forget = [], recordedHosts }: StackFacts): string | undefined {
  const known = recordedHosts.map(({ key }) => key);
  const unknown = forget.filter((key) => !known.includes(key));
  if (unknown.length === 0) return undefined;
  return `${found.cluster} has no host ${unknown.join(", ")}\nits hosts are ${known.join(", ") || "none"}`;
}

/** Refuses to remove either the objects or the stack, if the stack is locked or has protected or retained resources. */
export function guardRefusal(
  { found, pulumi }: Pick<StackFacts, "found" | "pulumi">,
  lock: LockFacts,
): string | undefined {
  if (typeof lock === "object") return lock.refusal;
  const guards = hasStack(found) ? guardsIn(found.state?.resources) : [];
  return guards.length > 0 ? guardText(guards, pulumi) : undefined;
}

/** Refuses to remove the objects together with their stack, if the stack does not allow it. */
export function stackRefusal(facts: StackFacts, lock: LockFacts): string | undefined {
  const { name, found, place, isTemporary, pulumi } = facts;
  if (stackHasAnother(facts)) return undefined;
  const guarded = guardRefusal(facts, lock);
  if (guarded !== undefined) return guarded;
  if (hasStack(found)) {
    if (found.program !== undefined && (place === "machines" || lock === "unseen"))
      return `it belongs to the stack of a Pulumi program\nto remove it, run:\n  ${pulumi("destroy")}`;
    return mayGoByLabel(facts, lock) && (isTemporary || facts.isDiskFull) ? undefined : facts.restoreRefusal;
  }
  const { unseen, record } = found;
  if (place !== "machines") return undefined;
  if (unseen?.isInService === true) return unseenText(name, unseen);
  if (record === undefined || record.backend !== undefined) return undefined;
  return `its stack was not found, and only that can delete its machines\npass its --backend, or run: ${advise("down", name, "--without-state")}`;
}

/** Refuses if the cluster still has objects, but its stack cannot be seen. */
function unseenStackRefusal(facts: RemovalFacts): string | undefined {
  const { unseen } = facts.found;
  if (unseen === undefined || facts.seen.own === undefined || stackHasAnother(facts)) return undefined;
  // A test's stack in a folder is really gone, but in Pulumi Cloud it may only be hidden from this login.
  return facts.isTemporary && !unseen.isInService ? undefined : unseenText(facts.name, unseen);
}

function scopeOf(facts: RemovalFacts): Scope {
  const { found, seen, forget = [] } = facts;
  const own = hostsToClean(facts);
  const recorded = dockerUrnsIn(found.state);
  const local = seen.objects.filter((one) => seen.local.includes(one));
  return {
    ownIds: idsToRemove(facts),
    hosts: {
      own,
      gone: facts.recordedHosts.filter(({ key }) => forget.includes(key)),
      shared: own.filter(({ ip }) => seen.others.some(({ host }) => host?.ip === ip)),
    },
    userNodes: found.stored.plan?.readiness.nodes.filter(({ user }) => user !== undefined) ?? [],
    unrecorded: local.filter(({ kind, id }) => kind === "container" && !recorded.has(id)),
    excluded: local.flatMap((one) => {
      const urn = recorded.get(one.id);
      return one.kind !== "container" && urn !== undefined && sparesWait(facts) ? [{ ...one, urn }] : [];
    }),
  };
}

/**
 * The Docker provider waits two seconds before it deletes a network or a volume, which doubles the time of a removal. A shared
 * stack accepts that, so that Pulumi's lock covers the whole removal.
 */
function sparesWait({ place, isPrivate }: RemovalFacts): boolean {
  return place === "local" && isPrivate;
}

/**
 * Pulumi destroys a lasting cluster if that is possible at all, and whatever remains is removed by its labels. A temporary
 * local cluster is removed by its labels alone.
 */
function stepsOf(facts: RemovalFacts, scope: Scope): RemovalStep[] {
  const { name, found, place, seen } = facts;
  if (stackHasAnother(facts)) return ["remove-namesake"];
  const ownsStack = hasStack(found) && found.program === undefined;
  const lastSteps: RemovalStep[] = [
    scope.hosts.own.length === 0 ? "remove-by-label" : "remove-from-hosts",
    // If this process is killed next, the stack's absence from Pulumi Cloud must not look like a problem with the login.
    ...when(ownsStack && found.record !== undefined && found.inPulumi !== undefined, "record-no-stack"),
    ...when(ownsStack, "remove-stack"),
    ...when(found.cluster !== name, "release-other-name"),
    "delete-local-records",
    ...when(isPool(found.record), "abandon-pool-clusters"),
  ];
  if (!ownsStack || skipsPulumi(facts)) return [...preparation(facts, scope, false), ...lastSteps];

  const restore = when(found.copy !== undefined, "restore-state");
  // Pulumi deletes volumes by their names, so it would take those of another stack that has the name here.
  if (place === "local" && seen.others.some(({ host }) => host === undefined))
    return [...restore, "claim-stack", ...preparation(facts, scope, false), ...lastSteps];
  const { hosts, unrecorded, userNodes } = scope;
  const needsPreparation =
    hosts.gone.length + hosts.shared.length + unrecorded.length + userNodes.length > 0 ||
    (place !== "machines" && facts.lastUpdateFailed) ||
    facts.hasAttached;
  // Nothing may be stopped before Pulumi has accepted the lock and the passphrase.
  const prepare = when(needsPreparation, "claim-stack", ...preparation(facts, scope, true));
  const destroy = place === "machines" ? "delete-machines" : facts.isTemporary ? "try-destroy" : "destroy";
  return [...restore, ...prepare, destroy, ...lastSteps];
}

/** Stops the user's containers in order, and frees the cluster of whatever would block its removal. */
function preparation(
  { seen, lastUpdateFailed }: RemovalFacts,
  { hosts, userNodes }: Scope,
  usesPulumi: boolean,
): RemovalStep[] {
  const forHosts = [...when(usesPulumi, "drop-hosts"), ...when(hosts.gone.length > 0, "forget-hosts")];
  // The other steps find containers by the cluster's name.
  if (seen.own === undefined || seen.others.length > 0) return forHosts;
  return [
    ...forHosts,
    ...when(userNodes.length > 0, "stop-user-containers"),
    "detach-others",
    ...when(lastUpdateFailed, "kill-untracked-processes"),
    ...when(usesPulumi, "remove-unrecorded"),
  ];
}

function when(condition: boolean, ...steps: RemovalStep[]): RemovalStep[] {
  return condition ? steps : [];
}

function skipsPulumi(facts: RemovalFacts): boolean {
  const { found, place, seen, isTemporary = false, isDiskFull } = facts;
  const isPlain = place === "local" && found.record !== undefined;
  const isDisposable = isTemporary && (isPlain || found.copy !== undefined);
  return (
    mayGoByLabel(facts, facts.lock) && (isDiskFull || isDisposable || (isPlain && seen.own === undefined))
  );
}

/** Only Pulumi can delete machines, or tell whether a lock that we cannot see is held. */
function mayGoByLabel({ place }: StackFacts, lock: LockFacts): boolean {
  return lock === "free" && place !== "machines";
}

export function hasStack({ state, unseen }: StackOfCluster): boolean {
  return state !== undefined && unseen === undefined;
}

/** Whether the stack has another cluster than the one to remove. */
export function stackHasAnother({ found, identity }: RemovalRequest): boolean {
  const { identities } = found.stored.ownIds;
  return (
    identity !== undefined && !identities.includes(identity) && (identities.length > 0 || hasCluster(found))
  );
}

/** The ids by which the objects to remove are recognised. */
export function idsToRemove({ found: { stored }, identity }: RemovalRequest): OwnIds {
  const isOfStack = identity === undefined || stored.ownIds.identities.includes(identity);
  return isOfStack ? stored.ownIds : { identities: [identity] };
}

/** A colleague's update may have cleared a host that is still in this machine's record, and that may be gone by now. */
export function hostsToClean(facts: StackFacts): SshHostPlan[] {
  if (facts.place !== "hosts" || stackHasAnother(facts)) return [];
  const { hosts, doubts } = facts.found.stored;
  return facts.recordedHosts
    .filter((host) => doubts.length > 0 || hosts?.includes(hostId(host)) !== false)
    .filter(({ key }) => facts.forget?.includes(key) !== true);
}

/**
 * A cluster without an id is recognised by its containers, which are removed before its volumes. So match by identity
 * alone, if no other stack can have the name.
 */
export function idsForLabels({ ownIds, seen }: RemovalPlan): OwnIds {
  return seen.others.length + seen.unreachable.length === 0 ? { identities: ownIds.identities } : ownIds;
}

/**
 * Returns the local objects to remove by label, if that needs no new query. Whatever the list lacks is found and removed
 * afterwards, one by one.
 * @param isDestroyed whether Pulumi's destroy has succeeded
 */
export function knownLeftovers(
  { steps, seen, place, excluded }: RemovalPlan,
  isDestroyed: boolean,
): readonly ClusterObject[] | undefined {
  if (isDestroyed) return place === "local" ? excluded : undefined;
  return steps.includes("try-destroy") || steps.includes("delete-machines") ? undefined : seen.local;
}

/**
 * Returns the cluster's id, and the hosts that still have its firewall rules after its objects are gone.
 * @param isDestroyed whether Pulumi's destroy has succeeded
 */
export function remainingSetup(
  { found: { stored }, ownIds, hosts, seen }: RemovalPlan,
  isDestroyed: boolean,
): { readonly id: string | undefined; readonly hosts: readonly SshHostPlan[] } {
  const id = stored.identity?.id ?? seen.own?.id;
  if (ownIds.identities.length === 0) return { id, hosts: [] };
  const untouched = isDestroyed && !stored.interrupted ? hosts.shared : hosts.own;
  // Two clusters without an id have the same firewall chain.
  const sharesChain = ({ ip }: SshHostPlan): boolean =>
    seen.others.some((one) => one.host?.ip === ip && one.id === id);
  return { id, hosts: untouched.filter((host) => !sharesChain(host)) };
}

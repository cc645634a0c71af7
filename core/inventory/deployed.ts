// Views of what is deployed: of `findCluster` for the CLI, and of the running stack for a Pulumi program.
import type { Stack } from "@pulumi/pulumi/automation";
import { migrate } from "../../legacy/data/migrate";
import { oldMachines } from "../../legacy/data/old-machines";
import { advise } from "../base/advice";
import { programCluster } from "./advised-cluster";
import { HostError, PreconditionError } from "../base/errors";
import { type StoredForComponent, withReplacements } from "./applied-plan";
import { same } from "../base/same";
import type { Deployed, Snapshot } from "../model/cluster-change";
import { generatedType } from "../plan/generated";
import { unseenText } from "./unseen-stack";
import { onlyOn, sshHostsOf } from "../model/host-moves";
import { ownershipIn, unlabelled, withIdentity } from "../model/identity";
import type { Lifetime } from "../model/inputs";
import {
  clusterType,
  hostId,
  isSameHost,
  localHost,
  logicalName,
  ownerOf,
  resourceName,
} from "../model/logical-names";
import type { DeclaredData } from "../model/losses";
import type { ClusterPlan } from "../model/plan";
import { defaultBackend, pointerTo } from "../pulumi/backend-choice";
import type { OwnResource } from "../pulumi/program-state";
import { requireKnown } from "../pulumi/failure";
import { privateState } from "../pulumi/stack-state";
import { hostsWithResources, type StackState } from "../pulumi/state";
import { recordedPlan } from "../records/cluster-record";
import { findCluster, type FoundCluster, requireChangeable, stackOf, usable } from "./find-cluster";
import { type FindOptions, useStackOf, type StackOfCluster } from "./find-stack";
import { requireRestorable } from "./damaged-state";
import { located, noteStoredHosts } from "../records/host-record";
import { instancesOf } from "./stored-machines";
import { snapshotIn } from "./remains";
import { snapshotInState } from "./stack-remains";
import { isReadable, reconcile, type Stored, untrackedApps } from "./reconcile";
import { storedIdentity, type StoredIdentity } from "./stored-identity";
import {
  deployedApps,
  inheritedApps,
  lifetimeIn,
  plansIn,
  storedFor,
  type Updates,
  updatesIn,
} from "./stored-plans";
import { undeclaredData } from "./undeclared-data";
import { readWarm } from "../records/warm-record";
import { requireFreeName } from "./name-reservation";
import { isPool } from "../records/record-kinds";

/**
 * Selects which Pulumi stack to read:
 * - `cli`: the stack that the CLI manages for the cluster, together with the cluster's local record.
 * - `program`: the stack of the running Pulumi program, which may hold several clusters.
 * - A `Stack` object: that stack of a Pulumi project.
 */
type Source = "cli" | "program" | Stack;

/**
 * Reads what is deployed for the cluster. Returns undefined if the cluster is in neither the stack's state
 * nor a local record.
 * @throws PreconditionError if that cannot be found out, or the cluster must not be changed from here
 */
export async function readDeployed(
  name: string,
  source: Source = "cli",
  options: FindOptions = {},
): Promise<Deployed | undefined> {
  if (source === "cli") return (await readWithStack(name, options))?.deployed;
  const stored = source === "program" ? await inProgram(name) : await inStack(name, source);
  const { plan, doubts } = stored;
  return plan === undefined && doubts.length === 0
    ? undefined
    : { ...stored, ownership: plan && ownershipIn(plan) };
}

/** Like `readDeployed` for the CLI, but also returns the stack, which a caller that holds the cluster need not read again. */
export async function readWithStack(
  name: string,
  options: FindOptions = {},
): Promise<{ readonly deployed: Deployed; readonly stack: StackOfCluster } | undefined> {
  const cluster = requireKnown(await findCluster(name, { toCreate: true, ...options, inPrograms: false }));
  await requireRestorable(cluster);
  const isOwn = cluster.kind === "found" && !cluster.isOfProgram;
  if (isOwn) requireChangeable(cluster, { toCreate: true });
  const local = { kind: "local", key: localHost } as const;
  const taken = cluster.others.map(({ host }) => host ?? local);
  if (!isOwn && cluster.kind === "found") taken.push(...(cluster.stored.plan?.hosts ?? []));
  await requireFreeName(cluster.cluster, isOwn ? cluster.stored.ownIds : { identities: [] }, taken);
  return isOwn ? { deployed: deployedOf(cluster), stack: stackOf(cluster) } : undefined;
}

/** A cluster keeps the ownership that its objects have. It has none once they are all gone. */
function deployedOf({ stored, own, unreachable, record }: FoundCluster): Deployed {
  const planned = record?.ownership ?? (stored.plan && ownershipIn(stored.plan));
  const inPlan = stored.plan && unlabelled(stored.plan);
  // If a host does not answer, assume that the cluster is still there.
  if (own === undefined)
    return {
      ...stored,
      ownership: unreachable.length > 0 ? planned && { ...planned, ...inPlan } : undefined,
    };
  const { run, cell, owner, plannedExpiry: expires } = own;
  return { ...stored, ownership: withIdentity({ run, cell, owner, expires, ...inPlan }, own) };
}

async function inStack(name: string, stack: Stack): Promise<Stored> {
  const state = await exported(stack);
  noteStoredHosts(name, state.resources ?? []);
  const stored = reconcile(state, undefined);
  return { ...stored, ...storedIdentity(state.resources ?? [], name, stored.plan?.labels) };
}

/** Reads a cluster's resources in the stack of a Pulumi project. */
export async function readSnapshotIn(stack: Stack, name: string): Promise<Snapshot | undefined> {
  return snapshotInState(await exported(stack), name);
}

/** Reads the plans of all clusters in a stack. */
export async function storedPlans(stack: Stack): Promise<ClusterPlan[]> {
  const { resources = [] } = await exported(stack);
  const plans = plansIn(resources)
    .map(({ plan }) => plan)
    .filter(isReadable);
  for (const { cluster } of plans) noteStoredHosts(cluster, resources);
  return plans;
}

/** Reads the plan that the running program's stack has for the cluster component with this resource name. */
export async function readPlanOf(component: string): Promise<ClusterPlan | undefined> {
  const resources = await ownState();
  const found = resources.find(({ type, urn }) => type === clusterType && resourceName(urn) === component);
  const plan = found && storedFor(resources, found.urn, component).applied?.plan;
  if (plan === undefined || !isReadable(plan)) return undefined;
  noteStoredHosts(plan.cluster, resources);
  return plan;
}

/** Reads the volumes and machines that the running program has left out, by cluster or pool. */
export async function readUndeclared(declared: DeclaredData): Promise<Map<string, OwnResource[]>> {
  return undeclaredData(await ownState(), declared);
}

/** Reads how the running program's stack knows a cluster, even one that has no plan yet. */
export async function readIdentity(name: string, plan: ClusterPlan | undefined): Promise<StoredIdentity> {
  return storedIdentity(await ownState(), name, plan?.labels);
}

/**
 * Reads what the running program's stack has of a cluster that `readDeployed` does not find. Either the cluster's first
 * update failed, or a failed update by release 8f4ca927 dropped its plan.
 */
export async function readSnapshot(name: string): Promise<Snapshot | undefined> {
  return snapshotIn(await ownState(), name);
}

/** Reads a cluster's apps as the running program's stack has deployed them. */
export async function readApps(name: string): Promise<ClusterPlan["apps"]> {
  return deployedApps(await ownState(), name);
}

/** Reads the Google Cloud machines of a pool in the running program's stack. */
export async function readMachines(name: string): Promise<OwnResource[]> {
  return instancesOf(name, await ownState());
}

/** Reads the keys, certificates and passwords that the running program's stack has generated for a cluster. */
export async function readGenerated(name: string): Promise<Readonly<Record<string, string>>> {
  const { values } =
    (await ownState()).find(({ type, urn }) => type === generatedType && ownerOf(urn) === name)?.outputs ??
    {};
  return typeof values === "string" ? (JSON.parse(values) as Record<string, string>) : {};
}

/**
 * Reads the running program's stack now, for all later calls. Pulumi returns the state as it is at that moment, so this
 * must come before it changes a cluster's inputs, and drops the outputs in which earlier releases stored the plan.
 */
export async function rememberState(): Promise<void> {
  await ownState();
}

/** Whether the running program's stack has a resource. */
export async function isInState(urn: string): Promise<boolean> {
  return (await ownState()).some((resource) => resource.urn === urn);
}

/** Returns the plan that a component of the running program has stored, whichever release wrote it. */
export async function readStoredFor(urn: string, name: string): Promise<StoredForComponent> {
  return storedFor(await ownState(), urn, name);
}

/** Reads the lifetime that the running program's last update has given to a cluster. */
export async function readLifetime(name: string): Promise<Lifetime | undefined> {
  return lifetimeIn(await ownState(), name);
}

/** Reads how far the running program's earlier updates of a cluster got. */
export async function readUpdates(name: string): Promise<Updates> {
  return updatesIn(await ownState(), name);
}

/**
 * Reads a cluster's stack again, while the caller holds the cluster.
 * @returns undefined unless the stack and the cluster's record still have the same plans as `before`
 * @throws PreconditionError if the stack cannot be read
 */
export async function unchangedStack(
  name: string,
  before: Deployed | undefined,
): Promise<StackOfCluster | undefined> {
  const backend = before?.backend ?? pointerTo(defaultBackend());
  const now = requireKnown(await useStackOf(name, { toCreate: true, backend }));
  const { applied, attempted } = now.stored;
  return same(applied, before?.applied) && same(attempted, before?.attempted) ? now : undefined;
}

/** Whether the CLI began an update of the cluster that did not finish. */
export function lastUpdateFailed(name: string): boolean {
  return recordedPlan(name)?.applied === false;
}

/** Returns the newest plan of a cluster that the CLI created, reading only local files. */
export function localPlan(name: string): ClusterPlan | undefined {
  return reconcile(privateState(name), recordedPlan(name)).plan;
}

/**
 * Returns the newest plan of a cluster, as its stack has it now.
 * @throws PreconditionError if there is no such cluster, or `toUpgrade` is set and a Pulumi program owns the cluster
 */
export async function deployedPlan(name: string, { toUpgrade = false } = {}): Promise<ClusterPlan> {
  const answer = await findCluster(name);
  // A fault must not be planned or judged by an old plan. No colleague changes the cluster of a test, though.
  if (answer.kind === "unknown" && (answer.cached?.own?.owner ?? readWarm(name)) === undefined)
    throw new PreconditionError(answer.why);
  if (answer.kind === "found" && answer.unseen?.isInService === true)
    throw new PreconditionError(unseenText(name, answer.unseen));
  const cluster = await usable(answer);
  if (!toUpgrade || !cluster.isOfProgram) return planOf(cluster);
  throw new PreconditionError(
    `${name} belongs to a Pulumi program, whose stack only Pulumi changes\nchange the version in the stack's config, and run ${advise("up", programCluster(name))}`,
  );
}

/**
 * Like `deployedPlan`, but uses this machine's copy of the plan if the stack cannot be read.
 * @throws PreconditionError if there is no such cluster
 */
export async function visiblePlan(name: string): Promise<ClusterPlan> {
  return planOf(await usable(await findCluster(name)));
}

/** Like `visiblePlan`, but also lists the apps whose first deployment never succeeded, as far as the stack shows. */
export async function visibleDeployment(name: string): Promise<VisibleDeployment> {
  const cluster = await usable(await findCluster(name));
  const plan = planOf(cluster);
  return {
    plan,
    unreachable: cluster.unreachable.filter(({ host }) =>
      sshHostsOf(plan).some((one) => isSameHost(one, host)),
    ),
    undeployed: cluster.state && untrackedApps(plan, cluster.state.resources ?? []).untrackedApps,
  };
}

export interface VisibleDeployment {
  readonly plan: ClusterPlan;
  readonly undeployed?: ClusterPlan["apps"] | undefined;
  /** The plan's hosts that do not answer. */
  readonly unreachable?: FoundCluster["unreachable"];
}

/**
 * Returns the part of a cluster that can be reached.
 * @throws HostError if there is none
 */
export function reachablePart({ plan, unreachable = [] }: VisibleDeployment): ClusterPlan {
  const part = onlyOn(plan, (one) => unreachable.every(({ host }) => !isSameHost(host, one)));
  if (part.hosts.length === 0) throw new HostError(unreachable.map(({ why }) => why).join("\n"));
  return part;
}

/** Returns the newest plan, without the hosts that the user has declared gone, or that an update has not got to. */
export function remainingPlan({ plan, hosts }: Pick<Deployed, "plan" | "hosts">): ClusterPlan | undefined {
  return plan && onlyOn(located(plan), (host) => hosts?.includes(hostId(host)) !== false);
}

export function locatedPlan({ stored: { plan } }: FoundCluster): ClusterPlan | undefined {
  return plan && located(plan);
}

function planOf(cluster: FoundCluster): ClusterPlan {
  const { name, record } = cluster;
  const plan = locatedPlan(cluster);
  if (plan !== undefined) return plan;
  throw new PreconditionError(
    isPool(record)
      ? `${name} is a set of machines, not a cluster\nsee ${advise("ls")} for the clusters on it`
      : `${name} never became ready, so its stack has no outputs\nsee ${advise("logs", name)}, or remove it with ${advise("down", cluster.isOfProgram ? programCluster(name) : { name, kind: "lasting" })}`,
  );
}

async function inProgram(name: string): Promise<Stored> {
  const resources = await ownState();
  noteStoredHosts(name, resources);
  return storedInProgram(resources, name);
}

/** A program sees only its resources' outputs, so the containers' ids show which have changed since the plan was stored. */
function storedInProgram(resources: readonly OwnResource[], name: string): Stored {
  const stored = plansIn(resources).find(({ plan }) => plan.cluster === name);
  const snapshot = snapshotIn(resources, name);
  const plan = stored && isReadable(stored.plan) ? migrate(withReplacements(stored, snapshot)) : undefined;
  const containers = plan?.containers.filter((one) => snapshot?.containers.has(logicalName(plan, one))) ?? [];
  return {
    ...untrackedApps(plan, resources),
    ...inheritedApps(resources, name),
    ...hostsWithResources(name, resources),
    ...oldMachines(name, resources),
    plan,
    applied: plan && { ...plan, containers, apps: deployedApps(resources, name) },
    attempted: undefined,
    unknown: [],
    doubts: [],
    interrupted: false,
  };
}

/** Loads Pulumi's SDK only inside a program, because that is slow. */
async function ownState(): Promise<OwnResource[]> {
  return (await import("../pulumi/program-state.js")).ownState();
}

async function exported(stack: Stack): Promise<StackState> {
  return ((await stack.exportStack()).deployment ?? {}) as StackState;
}

// This is the only module that reads what is deployed. It uses two sources. The stack's state has the last
// plan that Pulumi finished applying, and the local record has the last plan that the CLI tried to apply. The
// state takes precedence, unless the record shows that its plan was never applied.
import type { Stack } from "@pulumi/pulumi/automation";
import { PreconditionError } from "../../../engine/precondition";
import { withReplacements } from "../../../plan/applied-plan";
import { same } from "../../../plan/changes/same";
import type { Deployed } from "../../../plan/cluster-change";
import { generatedType } from "../../../plan/generated";
import type { Ownership } from "../../../plan/inputs";
import { COMMAND, logicalName, ownerOf, typeAndName } from "../../../plan/logical-names";
import type { Remains } from "../../../plan/recovered-plan";
import type { ClusterPlan, ReadinessNode } from "../../../plan/types";
import { isKnown, readStateFile } from "../pulumi/backend";
import { encryptedState } from "../pulumi/encrypted-state";
import type { StackState, StateResource } from "../pulumi/state";
import { isPool, readRecord, type RecordedPlan, recordedPlan } from "./cluster-record";
import { labelledClusters } from "./engine-labels";
import { findOwnership, ownershipIn } from "./find-cluster";
import { located } from "./host-addresses";
import { noteStoredHosts } from "./host-record";
import { findProgramCluster, programPlan } from "./program-record";
import { remainsIn } from "./remains";
import { checkState, withRecreated } from "./state-check";
import {
  deployedApps,
  plansIn,
  storedFor,
  type StoredForComponent,
  type Updates,
  updatesIn,
} from "./stored-plans";

/**
 * Selects which Pulumi stack to read:
 * - `cli`: the stack that the CLI manages for the cluster, together with the cluster's local record.
 * - `program`: the stack of the running Pulumi program, which may hold several clusters.
 * - A `Stack` object: that stack of a Pulumi project.
 */
export type Source = "cli" | "program" | Stack;

/** The plan schema version that this release can read. */
const knownSchema = 1;

/**
 * Reads what is deployed for the cluster. Returns undefined if the cluster is in neither the stack's state
 * nor a local record.
 */
export async function readDeployed(name: string, source: Source = "cli"): Promise<Deployed | undefined> {
  const stored = await readStores(name, source);
  const { plan, doubts } = stored;
  const ownership = source === "cli" ? await findOwnership(name, plan) : ownershipOf(plan);
  const isNew = plan === undefined && ownership === undefined && doubts.length === 0;
  return isNew ? undefined : { ...stored, ownership };
}

/**
 * Reads what the running program's stack has of a cluster that `readDeployed` does not find. Either the cluster's first
 * update failed, or a failed update by release 8f4ca927 dropped its plan.
 */
export async function readRemains(name: string): Promise<Remains | undefined> {
  const { ownState } = await import("../pulumi/program-state.js");
  return remainsIn(await ownState(), name);
}

/** Reads the keys, certificates and passwords that the running program's stack has generated for a cluster. */
export async function readGenerated(name: string): Promise<Readonly<Record<string, string>>> {
  const { ownState } = await import("../pulumi/program-state.js");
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
  const { ownState } = await import("../pulumi/program-state.js");
  await ownState();
}

/** Returns the plan that a component of the running program has stored, whichever release wrote it. */
export async function readStoredFor(urn: string, name: string): Promise<StoredForComponent> {
  const { ownState } = await import("../pulumi/program-state.js");
  return storedFor(await ownState(), urn, name);
}

/** Reads how far the running program's earlier updates of a cluster got. */
export async function readUpdates(name: string): Promise<Updates> {
  const { ownState } = await import("../pulumi/program-state.js");
  return updatesIn(await ownState(), name);
}

/**
 * Whether the Pulumi stack and the cluster's local record still hold the same plans as `before`. Call this
 * while holding the cluster's lock.
 */
export async function isStillDeployed(name: string, before: Deployed | undefined): Promise<boolean> {
  const now = await readStores(name, "cli");
  return same(now.applied, before?.applied) && same(now.attempted, before?.attempted);
}

/** Whether the CLI began an update of the cluster that did not finish. */
export function lastUpdateFailed(name: string): boolean {
  return recordedPlan(name)?.applied === false;
}

/** Returns the newest plan of a cluster that the CLI created, reading only local files. */
export function localPlan(name: string): ClusterPlan | undefined {
  return reconcile(readStateFile(name), recordedPlan(name)).plan;
}

/** Lists the nodes of a cluster that the CLI or a program on this machine created, reading only local files. */
export function knownNodes(name: string): readonly ReadinessNode[] {
  return (readRecord(name) === undefined ? programPlan(name) : localPlan(name))?.readiness.nodes ?? [];
}

/**
 * Returns a cluster's newest plan, for use by read-only commands. Starts Pulumi only if no local file has the
 * plan.
 * @throws PreconditionError if there is no such cluster
 */
export async function deployedPlan(name: string): Promise<ClusterPlan> {
  if (isPool(readRecord(name))) {
    throw new PreconditionError(
      `${name} is a set of machines, not a cluster\nsee mesos-matrix ls for the clusters on it`,
    );
  }
  withHosts(name, readStateFile(name));
  const plan = localPlan(name) ?? reconcile(withHosts(name, await stateOfCli(name)), undefined).plan;
  if (plan !== undefined) return located(plan);
  const known = (await labelledClusters()).map((cluster) => cluster.name);
  if (known.includes(name)) {
    throw new PreconditionError(
      `${name} never became ready, so its stack has no outputs\nsee mesos-matrix logs ${name}, or remove it with mesos-matrix down ${name}`,
    );
  }
  throw new PreconditionError(
    known.length === 0
      ? `there is no cluster ${name}, nor any other, on this machine`
      : `there is no cluster ${name} on this machine; there ${known.length === 1 ? "is" : "are"} ${known.join(", ")}`,
  );
}

/**
 * Like `deployedPlan`, but also finds a cluster of the user's own Pulumi program. Only for commands that change nothing.
 * @throws PreconditionError if there is no such cluster
 */
export async function visiblePlan(name: string): Promise<ClusterPlan> {
  try {
    return await deployedPlan(name);
  } catch (error) {
    const found = error instanceof PreconditionError ? await findProgramCluster(name) : undefined;
    if (found === undefined) throw error;
    return located(found.plan);
  }
}

/** Returns the resources in a stack's state, for callers that do not need the plan. */
export async function resourcesOf(stack: Stack): Promise<readonly StateResource[]> {
  return (await exported(stack)).resources ?? [];
}

/** Reads the resources of a cluster that is about to be removed. This needs no passphrase, and leaves secrets encrypted. */
export async function readResources(name: string, stack: Stack): Promise<readonly StateResource[]> {
  const state = readStateFile(name) ?? ((await encryptedState(stack)).deployment as StackState | undefined);
  return withHosts(name, state)?.resources ?? [];
}

type Stored = Omit<Deployed, "ownership">;

/** Merges the stack's state with the local record. */
export function reconcile(state: StackState | undefined, record: RecordedPlan | undefined): Stored {
  const stored = planIn(state?.resources ?? []);
  const found = typeof stored === "object" ? withRecreated(stored, state ?? {}) : stored;
  const recorded = record && withRecreated(record.plan, state ?? {});
  const checked = checkState(state ?? {}, found);
  const inState = typeof found === "object" ? found : undefined;
  // Records from earlier releases do not say whether the update finished. In that case, assume that it finished if
  // the record and the stack's state contain the same plan.
  const reachedState = record !== undefined && (record.applied ?? same(recorded, inState));
  const attempted = reachedState ? undefined : recorded;
  const isAhead = attempted !== undefined && inState !== undefined && checked.doubts.length === 0;
  const plan = attempted ?? inState ?? recorded;
  return {
    ...checked,
    ...untrackedApps(plan, state?.resources ?? []),
    plan,
    attempted,
    doubts: isAhead
      ? ["the stack lacks the last change: an `up` did not finish, or a test upgraded the cluster"]
      : checked.doubts,
  };
}

async function readStores(name: string, source: Source): Promise<Stored> {
  if (source === "program") return inProgram(name);
  if (source !== "cli") return reconcile(withHosts(name, await exported(source)), undefined);
  try {
    return reconcile(withHosts(name, await stateOfCli(name)), recordedPlan(name));
  } catch {
    // Do not throw here, because the subsequent update or preview will also fail and will report Pulumi's own
    // error.
    return { ...reconcile(undefined, recordedPlan(name)), doubts: ["the stack's state cannot be read"] };
  }
}

/**
 * Reads what is deployed from inside a Pulumi program. A program sees only its resources' outputs, so it tells
 * from the containers' ids which of them have changed since the plan was stored.
 */
async function inProgram(name: string): Promise<Stored> {
  const { ownState } = await import("../pulumi/program-state.js");
  const resources = await ownState();
  noteStoredHosts(name, resources);
  const stored = plansIn(resources).find(({ plan }) => plan.cluster === name);
  const remains = remainsIn(resources, name);
  const plan = stored && isReadable(stored.plan) ? withReplacements(stored, remains) : undefined;
  const containers = plan?.containers.filter((one) => remains?.containers.has(logicalName(plan, one))) ?? [];
  return {
    ...untrackedApps(plan, resources),
    plan,
    applied: plan && { ...plan, containers, apps: deployedApps(resources, name) },
    attempted: undefined,
    unknown: [],
    doubts: [],
    interrupted: false,
  };
}

/** Returns a state after noting its hosts, of which this machine has no record if another one created the cluster. */
function withHosts(name: string, state: StackState | undefined): StackState | undefined {
  if (state !== undefined) noteStoredHosts(name, state.resources ?? []);
  return state;
}

async function stateOfCli(name: string): Promise<StackState | undefined> {
  if (isKnown(name) === false) return undefined;
  const state = readStateFile(name);
  if (state !== undefined) return state;
  const stack = await (await import("../pulumi/stack.js")).findStack(name);
  return stack === undefined ? undefined : exported(stack);
}

async function exported(stack: Stack): Promise<StackState> {
  return ((await stack.exportStack()).deployment ?? {}) as StackState;
}

/** Extracts the plan from the state of a stack with one cluster. It is stored once the cluster is ready. */
function planIn(resources: readonly StateResource[]): ClusterPlan | "unreadable" | undefined {
  const plan = plansIn(resources)[0]?.plan;
  return plan === undefined || isReadable(plan) ? plan : "unreadable";
}

function isReadable({ schema }: ClusterPlan): boolean {
  return (schema as number) === knownSchema;
}

function untrackedApps(
  plan: ClusterPlan | undefined,
  resources: readonly Pick<StateResource, "urn">[],
): Pick<Deployed, "untrackedApps"> {
  const own = resources.filter(({ urn }) => (ownerOf(urn) ?? plan?.cluster) === plan?.cluster);
  const names = new Set(own.map(({ urn }) => typeAndName(urn)[1]));
  const apps = (plan?.apps ?? []).filter(({ key }) => !names.has(COMMAND.app(key)));
  return apps.length === 0 ? {} : { untrackedApps: apps };
}

function ownershipOf(plan: ClusterPlan | undefined): Ownership | undefined {
  return plan === undefined ? undefined : ownershipIn(plan);
}

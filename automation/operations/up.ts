// Creates or updates a named cluster, in two steps. Between them, the caller decides about the change's dangers.
import type { ClusterSpec } from "../../core/model/spec/spec";
import type { TestLibmesos } from "../../core/model/test-libmesos";
import type { ClusterChange, PreparedCluster, UpOutcome } from "../../core/model/cluster-change";
import { engineFacts } from "../../core/checks/engine-review";
import { planChange } from "../../core/change/change";
import { acceptedLosses } from "../../core/change/danger-text";
import { deletionsOf } from "../../core/update/losses/deletions";
import { prepareLibmesos } from "../../core/checks/libmesos";
import type { StageOptions } from "../clusters/update/in-stages";
import { proveAgain } from "../clusters/update/prove-again";
import { changeRecord } from "../../core/records/cluster-record";
import { unchangedStack, localPlan } from "../../core/inventory/deployed";
import { originOf, requireOwnProject } from "../../core/inventory/origin";
import type { Ownership } from "../../core/model/inputs";
import { same } from "../../core/base/same";
import { clusterNotes, ttlNotes } from "../../core/change/notes";
import { PreconditionError } from "../../core/base/errors";
import { guardCluster } from "../../core/hosts/restore-firewalls";
import { installPlugins } from "../../core/pulumi/plugins";
import { requireEndpoints } from "../clusters/access/connect";
import { requireNeverWarm } from "../clusters/warm/blueprint";
import { newOwnership } from "../../core/lifetime/ownership";
import { updatedOwnership } from "../../core/lifetime/planned-expiry";
import { after } from "../../core/model/identity";
import { extendCluster } from "../../core/lifetime/lease";
import { holdCluster, requireHoldable } from "../../core/records/holds/hold";
import { located } from "../../core/records/host-record";
import type { UpJob } from "../worker/protocol";
import { startWorker, withSignalForwarding } from "../worker/spawn";
import { deployedUnlessAbandoned } from "./abandoned";
import type { Endpoints } from "../clusters/access/endpoints";
import type { Caller } from "./caller";
import type { GivenCluster } from "../../core/records/record-kinds";
import { concurrentChangeText } from "../../core/pulumi/stack-lock";

export interface UpRequest {
  /** Where the spec came from, so that `upgrade` can read it again. Undefined for a script's settings. */
  readonly given: GivenCluster | undefined;
  /** The lifetime in seconds, which overrides the spec's `ttl`, and extends an existing cluster. */
  readonly ttl?: number | undefined;
  readonly refreshImages?: boolean | undefined;
  readonly fixedPorts?: boolean | undefined;
  readonly isUpgrade?: boolean | undefined;
  /** Whether a new cluster stays if it does not become ready, and after its test. */
  readonly keep?: boolean | undefined;
  /** Whether the caller runs a test on the cluster next. */
  readonly hasTest?: boolean;
}

export interface PlannedUp {
  readonly spec: ClusterSpec;
  readonly request: UpRequest;
  readonly change: ClusterChange;
  /** Whether the cluster stays if it does not become ready, and after its test. */
  readonly keep: boolean;
  /** Whether the cluster ends with this process. */
  readonly isTemporary: boolean;
  readonly libmesos: TestLibmesos | undefined;
}

export interface AppliedUp {
  readonly up: UpOutcome;
  readonly prepared: PreparedCluster;
  /** Whether this call created the cluster. */
  readonly isFresh: boolean;
}

/** @throws PreconditionError if a prerequisite is missing, or the cluster is in use */
export async function planUp(written: ClusterSpec, request: UpRequest, caller: Caller): Promise<PlannedUp> {
  const { signal, onProgress, working } = caller;
  const { ttl, hasTest = false } = request;
  const spec = { ...written, ttl: ttl ?? written.ttl };
  requireNeverWarm(spec.name);
  requireHoldable(spec.name, "update");
  working(`looking for the images of ${spec.name}`);
  // Query the Docker engine first, so that a hung engine is detected quickly by this call's short timeout. The
  // result is cached for the planning step.
  if (spec.target.kind === "local") await engineFacts();
  const here = { image: undefined, env: process.env };
  const libmesos = hasTest ? await prepareLibmesos(spec, here, { onProgress, signal }) : undefined;
  const isToStay = !hasTest || request.keep === true;
  const deployed = await deployedUnlessAbandoned(spec, isToStay, caller);
  const existing = deployed?.ownership;
  if (existing !== undefined) await requireOwnProject(spec, existing.origin);
  // Never remove a cluster that existed before this command.
  const keep = existing !== undefined || request.keep === true;
  const isTemporary = !keep && !isToStay;
  const change = await planChange(spec, {
    deployed,
    ownership:
      existing === undefined
        ? await firstOwnership(spec, request, isTemporary)
        : await updatedOwnership(spec, existing),
    refresh: request.refreshImages === true,
    fixedPorts: request.fixedPorts,
    inStages: request.isUpgrade === true,
    onReview: (review) => clusterNotes(spec, review, !isTemporary).forEach(onProgress),
    onProgress,
    signal,
  });
  return { spec, request, change, keep, isTemporary, libmesos };
}

async function firstOwnership(
  spec: ClusterSpec,
  { given }: UpRequest,
  isTemporary: boolean,
): Promise<Ownership> {
  if (isTemporary) return newOwnership(spec, { kind: "process" });
  const file = given?.file ?? spec.nameFrom;
  return { ...newOwnership(spec), ...(file === undefined ? {} : { origin: await originOf(file) }) };
}

/** Applies the change, whatever its dangers, and waits until the cluster is ready. It deletes nothing beyond its losses. */
export async function applyUp(planned: PlannedUp, caller: Caller): Promise<AppliedUp> {
  const { signal, onProgress, working } = caller;
  const { spec, request, keep } = planned;
  const guarded = acceptLosses(planned.change, caller);
  const change = guarded(planned.change);
  const existing = change.before?.ownership;
  await installPlugins([spec.target.kind], { onProgress, signal });
  const refreshesApps = request.refreshImages;
  working(existing === undefined ? `starting ${spec.name}` : `updating ${spec.name}`);
  const skip = needsNoUpdate(change);
  const isFresh = existing === undefined && !skip;
  // As in a cell, a new cluster's own containers start with the test.
  const deferred = isFresh && request.hasTest === true ? { startsContainers: true as const } : {};
  const apply: StageOptions["apply"] = (one, found) =>
    bringUp(
      { kind: "up", change: guarded(one), found, keepFailed: keep, refreshesApps, ...deferred },
      caller,
    );
  const up = skip
    ? await checkReady(change, caller)
    : await (request.isUpgrade === true ? upgrade(change, apply, caller) : apply(change));
  const prepared = (up.kind === "ready" ? up.moved : undefined) ?? change.after;
  const applied = { up, prepared, isFresh };
  await recordRequest(planned, applied, caller);
  return applied;
}

function needsNoUpdate({ unchanged, after: { spec, plan } }: ClusterChange): boolean {
  // No plan shows what an update does to hosts: it drops old ranges of `sshFrom`, and renews their firewalls and logins.
  if (!unchanged || spec.target.kind !== "local") return false;
  // Even if nothing changed, the worker must update a record that a colleague's change has outdated.
  const recorded = localPlan(spec.name);
  return recorded === undefined || same(recorded, plan);
}

/** Prints a change's losses, and returns a function that keeps the change, or a stage of it, from deleting more. */
function acceptLosses(change: ClusterChange, { onProgress }: Caller): (one: ClusterChange) => ClusterChange {
  const losses = acceptedLosses(change);
  if (losses !== undefined) onProgress(losses);
  const accepted = deletionsOf(change);
  return (one) => ({ ...one, after: { ...one.after, accepted } });
}

/** Finds the endpoints of a cluster that has just become ready. */
export function readyEndpoints({ plan }: PreparedCluster, leader: string | undefined): Promise<Endpoints> {
  return requireEndpoints(located(plan), { leader, noLeader: () => lostLeader(plan.cluster) });
}

export function lostLeader(name: string): Error {
  return new PreconditionError(`${name} lost its leading master right after it became ready\nrun this again`);
}

/** Stores the parts of the request that outlast it: the cluster's file, and an existing cluster's new lifetime. */
async function recordRequest(
  { spec, request, change }: PlannedUp,
  { up, prepared }: AppliedUp,
  { onProgress }: Caller,
): Promise<void> {
  // Commands such as `upgrade` read the recorded file, so it must be the one that the cluster's plan came from.
  if (up.kind === "ready" || (up.kind !== "locked" && same(localPlan(spec.name), prepared.plan)))
    changeRecord(spec.name, { given: request.given });
  if (up.kind !== "ready" || change.before?.ownership === undefined) return;
  // An upgrade only repeats the `--ttl` with which the cluster was last started.
  if (request.ttl === undefined || request.isUpgrade === true) {
    ttlNotes(change).forEach(onProgress);
    return;
  }
  const expires = await extendCluster(spec.name, after(new Date(), request.ttl));
  if (expires !== undefined) onProgress(`${spec.name} lives until ${expires}`);
}

/** Checks whether an existing cluster is ready. Used if there are no changes to apply. */
async function checkReady(change: ClusterChange, { signal, working, rest }: Caller): Promise<UpOutcome> {
  try {
    // No update runs that would restore the rule, or add it to a cluster of an earlier release.
    await guardCluster(change.after.plan);
    return await proveAgain(change, { signal, onProgress: (_phase, text) => working(text) });
  } finally {
    rest();
  }
}

/** Applies an upgrade, one node at a time if it replaces containers. */
async function upgrade(
  change: ClusterChange,
  apply: StageOptions["apply"],
  { signal, onProgress }: Caller,
): Promise<UpOutcome> {
  const { applyInStages, findStages } = await import("../clusters/update/in-stages.js");
  const stages = await findStages(change, signal);
  if (stages.length === 0) return apply(change);
  const { name, masters } = change.after.spec;
  // Each stage's worker holds the cluster too, but only until that stage ends.
  using _hold = holdCluster(name, "update");
  if ((await unchangedStack(name, change.before)) === undefined)
    return { kind: "locked", message: concurrentChangeText(name) };
  return await applyInStages(change, stages, {
    to: masters.commit ?? masters.version,
    apply,
    onStep: onProgress,
    signal,
  });
}

async function bringUp(job: UpJob, caller: Caller): Promise<UpOutcome> {
  const { warn, working, rest } = caller;
  const worker = startWorker(job, ({ text, warning }) => {
    if (text !== "") (warning === true ? warn : working)(text);
  });
  const end = await withSignalForwarding(worker, caller);
  rest();
  return "answer" in end
    ? end.answer
    : { kind: "error", message: `the worker process ended unexpectedly (${end.died})` };
}

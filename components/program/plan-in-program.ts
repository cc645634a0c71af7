// Calls `planChange` from a Pulumi program, which reads its own stack. It refuses to delete stored data, and warns of other dangers.
import * as pulumi from "@pulumi/pulumi";
import { forThisShell } from "../../core/system/invocation";
import { warningOfDrift } from "./warn-of-drift";
import { refuseWith } from "../../core/base/errors";
import { type ChangeOptions, planChange } from "../../core/change/change";
import { changeSummary } from "../../core/change/danger-text";
import { downNodesOf } from "../../core/change/drift";
import type { ClusterSpec } from "../../core/model/spec/spec";
import { openPortsOf } from "../../core/hosts/open-ports";
import { readDeclarations } from "../../core/inventory/declarations";
import {
  readApps,
  readDeployed,
  readIdentity,
  readLifetime,
  readSnapshot,
} from "../../core/inventory/deployed";
import { newIdentity } from "../../core/lifetime/ownership";
import { ownershipInStack, updatedOwnership, wasCollected } from "../../core/lifetime/planned-expiry";
import { recordProgramPlan, recordProgramRegistry } from "../../core/records/program-record";
import type { ClusterChange, Deployed, Snapshot } from "../../core/model/cluster-change";
import { crowdingNotes } from "../../core/placement/crowding";
import { ownershipIn } from "../../core/model/identity";
import type { Ownership } from "../../core/model/inputs";
import { recovered, recoveryRefusal } from "./plan-recovery";
import { billingNotes, buildNotes, ttlNotes } from "../../core/change/notes";
import { failingNodes } from "../../core/checks/stopped-nodes";
import { refuseDeadAgent } from "../../core/pulumi/environment";
import { resourceArgs, type ResourceArgs } from "../cluster-args";
import { ownStack } from "../../core/pulumi/program-state";
import { requireConsent, requireConsentToRenaming } from "./consent";
import { isObserved, noteChange } from "./preview-notes";
import { programUpdate } from "./update-steps";
import { noteLine } from "../../core/model/spec/rule";
import { refreshVariable } from "../../core/model/update-variables";
import { recordOwnPlace } from "./own-place";

/** The ownership labels of a new cluster in a Pulumi program. An existing one keeps its own. */
interface ProgramOwner {
  /** Defaults to `stack-<name of the cluster>`. */
  readonly run?: string | undefined;
  /** Defaults to the name of the cluster. */
  readonly cell?: string | undefined;
  /** The ISO time after which `mesos-matrix gc` may remove the cluster. By default it never expires. */
  readonly expires?: string | undefined;
}

/**
 * Plans one of a program's clusters, logs the changes, and warns of their dangers.
 * @param component the cluster's component and its resource name. Its labels and its machines' URNs stay as they are,
 * even if `prepareCluster` has planned them.
 * @throws PreconditionError if the change cannot begin, or deletes stored data without consent
 */
export async function planInProgram(
  spec: ClusterSpec,
  configured: ProgramOwner,
  component?: { readonly name: string; readonly cluster: pulumi.Resource },
): Promise<ResourceArgs> {
  const { run = `stack-${spec.name}`, cell = spec.name, expires } = configured;
  const labels = { ...newIdentity(ownStack()), run, cell, expires };
  const { change, down, update } = await inTurn(async () => {
    if (spec.target.kind === "gcp") {
      await refuseDeadAgent();
      await (
        await import("./ssh-access.js")
      ).applySshFromInProgram(spec.name, spec.target, component?.cluster, info);
    }
    const deployed = await readDeployed(spec.name, "program");
    const ownership = await ownerInStack(spec, labels, deployed, component !== undefined);
    const change = await planFromStack(spec, ownership, deployed);
    await reportChange(change, component?.name);
    if (!pulumi.runtime.isDryRun()) await recordOnThisMachine(spec, deployed);
    const down = await downNodesOf(change);
    const options = { onProgress: info, refreshesApps: wantsRefresh() };
    return { change, down, update: await programUpdate(change, down, options) };
  });
  noteChange(change);

  const { ownProvider, atRoot, ...declarations } = await readDeclarations(change.after.plan);
  const parent = atRoot ? undefined : component?.cluster;
  const args = await resourceArgs(change.after, { adoptUnprefixed: declarations.adoptUnprefixed, parent });
  // A program that declares the nodes itself has no resource that begins its update.
  if (component === undefined && !pulumi.runtime.isDryRun())
    await (await import("../../core/change/retire.js")).stopSurplusNodes(change, { onProgress: info });
  return {
    ...args,
    ...declarations,
    acceptsProvider: !ownProvider,
    ...warningOfDrift(change, down, update),
  };
}

/** Prefers the labels that the cluster has to those in the stack's config. */
async function ownerInStack(
  spec: ClusterSpec,
  configured: Ownership,
  deployed: Deployed | undefined,
  hasComponent: boolean,
): Promise<Ownership> {
  const labels = (await readSnapshot(spec.name))?.labels;
  if (labels === undefined) return ownershipInStack(spec, undefined, configured);
  const { run, cell, expires } = ownershipIn({ cluster: spec.name, labels });
  const kept = { ...configured, run: run || configured.run, cell };
  const lifetime = (await readLifetime(spec.name)) ?? deployed?.plan?.lifetime;
  const existing = (await wasCollected(spec)) ? undefined : { ...kept, expires, lifetime };
  // The `expires` of `prepareCluster` applies even to a cluster that was created without one.
  return existing === undefined || hasComponent
    ? ownershipInStack(spec, existing, kept)
    : updatedOwnership(spec, existing, kept.expires);
}

async function planFromStack(
  spec: ClusterSpec,
  ownership: Ownership,
  deployed: Deployed | undefined,
): Promise<ClusterChange> {
  const snapshot = await readSnapshot(spec.name);
  const options = {
    deployed,
    snapshot,
    isOfProgram: true,
    // A program cannot tell whether Pulumi refreshes the stack, but `mesos-matrix preview` always does.
    skipsRefresh: !isObserved(),
    ownership,
    stored: await readIdentity(spec.name, deployed?.plan),
    refresh: wantsRefresh(),
    onProgress: info,
    signal: undefined,
  };
  const planned = await planChange(spec, {
    ...options,
    onReview: ({ warnings }) => warnings.forEach((note) => void warn(noteLine(note))),
  });
  return snapshot === undefined || deployed !== undefined
    ? planned
    : planFromSnapshot(planned, snapshot, options);
}

/** Plans a seemingly new cluster again, because the stack already has some of its resources. */
async function planFromSnapshot(
  asNew: ClusterChange,
  snapshot: Snapshot,
  options: ChangeOptions,
): Promise<ClusterChange> {
  const { spec, plan } = asNew.after;
  const deployed = recovered({ ...plan, apps: await readApps(spec.name) }, snapshot);
  if (deployed === undefined) return asNew;
  const change = await planChange(spec, { ...options, deployed, images: plan.images });
  if (recoveryRefusal(change, snapshot, new Set()) !== undefined) {
    // The failed update may have left containers that only a replacement can repair.
    const before = deployed.plan ?? plan;
    const failing = await failingNodes(before, new Set(before.containers.map(({ key }) => key)));
    refuseWith(recoveryRefusal(change, snapshot, failing));
  }
  info(`the stack has no plan of ${spec.name}, so it was rebuilt from the containers`);
  return change;
}

async function reportChange(change: ClusterChange, component: string | undefined): Promise<void> {
  const { spec, plan } = change.after;
  [...buildNotes(spec), ...billingNotes(spec)].forEach(info);
  const { lines: open } = openPortsOf(plan);
  if (open.length > 0) info(open.join("\n"));
  const summary = changeSummary(change);
  if (summary !== undefined) await pulumi.log.info(summary);
  await requireConsent(change, change.before?.plan ?? plan);
  if (component !== undefined) await requireConsentToRenaming(change, component);
  ttlNotes(change).forEach(info);
  for (const note of crowdingNotes(plan)) await warn(note);
}

async function recordOnThisMachine(
  { name, registry }: ClusterSpec,
  deployed: Deployed | undefined,
): Promise<void> {
  await recordOwnPlace(name, ownStack());
  if (deployed?.plan !== undefined) recordProgramPlan(deployed.plan);
  recordProgramRegistry(name, registry?.address);
}

function wantsRefresh(): boolean {
  return (process.env[refreshVariable] ?? "") !== "";
}

function warn(text: string): Promise<void> {
  return pulumi.log.warn(forThisShell(text));
}

function info(line: string): void {
  void pulumi.log.info(forThisShell(line));
}

let last: Promise<unknown> = Promise.resolve();

/**
 * Plans clusters one at a time, so that later clusters reuse the images of earlier ones and their logs do not
 * interleave.
 */
function inTurn<Result>(work: () => Promise<Result>): Promise<Result> {
  const result = last.then(work);
  last = result.catch(() => undefined);
  return result;
}

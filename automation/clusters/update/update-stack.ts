// Runs Pulumi for `bringUp`.
import { existsSync, rmSync, writeFileSync } from "node:fs";
import * as path from "node:path";
import type { EngineEvent, Stack } from "@pulumi/pulumi/automation";
import { PreconditionError } from "../../../core/base/errors";
import type { ClusterChange } from "../../../core/model/cluster-change";
import { sshHostsOf } from "../../../core/model/host-moves";
import { located, recordedHosts } from "../../../core/records/host-record";
import { abortOnUncaughtError } from "./lost-program";
import { claimStack, exportState, migrateState, restoreState } from "../../../core/pulumi/stack-state";
import { withoutDeadAgent } from "../../../core/pulumi/environment";
import { errorText, openStack, skipOutputs } from "../../../core/pulumi/stack";
import { stackFolder } from "../../../core/pulumi/stack-folder";
import { dockerIdsIn, type StackState } from "../../../core/pulumi/state";
import { dropDeletedMachines } from "../removal/deleted-machines";
import { removeOrphanedContainers } from "../../../core/change/forgotten-processes";
import { requireSafeMoves } from "../../../core/change/leaving-hosts";
import { clusterProgram } from "./program";
import { type UpProgress } from "./prove-again";
import { unreachableHostLines } from "./up-failure";
import { progressOf } from "./up-progress";
import type { StackOfCluster } from "../../../core/inventory/find-stack";
import { repeatGuards, requireGuardsKept } from "./guarded";
import { docker } from "../../../core/engine/docker";
import { removeNodes } from "../../../core/engine/orphans";
import { orphansAmong } from "../../../core/pulumi/state-recovery";
import { endLeftoverPlugins } from "../../../core/system/leftover-processes";
import { onEngines } from "../../../core/inventory/all-engines";
import { requireRestorable } from "../../../core/inventory/damaged-state";
import { listObjects } from "../../../core/inventory/engine-labels";
import {
  cellStartsVariable,
  deletableVariable,
  newClusterVariable,
  reportVariable,
} from "../../../core/model/update-variables";

export interface ClusterStack {
  readonly stack: Stack;
  /** Undefined if the stack is new. */
  readonly state: StackState | undefined;
  /** The leading master at the last readiness check, once an update has succeeded. */
  readonly leader: () => string | undefined;
  /** Runs before the program declares anything, when Pulumi has taken the lock and checked the passphrase. */
  first?: () => Promise<void>;
}

/** The most containers that a small cluster has. */
const smallCluster = 20;

/** The path of the file in which the readiness check records why the cluster is not ready. */
export function reportFile(name: string): string {
  return path.join(stackFolder(name), "readiness.json");
}

export async function open(
  { before, after: prepared }: ClusterChange,
  state: StackState | undefined,
  { startsContainers }: UpProgress,
): Promise<ClusterStack> {
  const { spec, plan } = prepared;
  rmSync(reportFile(spec.name), { force: true });
  const isNew = state === undefined;
  let leader: string | undefined;
  const program = async (): Promise<Record<string, unknown>> => {
    await opened.first?.();
    repeatGuards(state);
    const outputs = await clusterProgram(prepared, {
      isNew,
      keepsRetirement: before?.keepsRetirement,
      onNotReady: (failure) => writeFileSync(reportFile(spec.name), JSON.stringify(failure)),
    });
    return { ...outputs, leader: outputs.leader.apply((key) => (leader = key)) };
  };
  // Check the ssh agent only for remote clusters, because it may take seconds to respond.
  const needsSsh = spec.target.kind !== "local" || recordedHosts(spec.name).length > 0;
  const { stack } = await openStack(
    spec.name,
    program,
    {
      ...(needsSsh ? await withoutDeadAgent() : {}),
      [reportVariable]: reportFile(spec.name),
      ...(prepared.accepted && { [deletableVariable]: JSON.stringify(prepared.accepted.apps) }),
      [cellStartsVariable]: String(startsContainers === true),
      ...(isNew ? { [newClusterVariable]: "true" } : {}),
      // Turn off Pulumi's checkpoints, which save the whole state twice per resource as protection against a
      // crash. A new local cluster does not need them, because `down` finds its resources by label.
      ...(isNew && spec.target.kind === "local" ? { PULUMI_SKIP_CHECKPOINTS: "true" } : {}),
      // Let Pulumi and its plugins collect garbage less often. With a small cluster, that costs only a few MiB.
      ...(plan.containers.length <= smallCluster ? { GOGC: process.env.GOGC ?? "400" } : {}),
    },
    { state },
  );
  skipOutputs(stack);
  const opened: ClusterStack = { stack, state, leader: () => leader };
  return opened;
}

/**
 * Runs `pulumi up`.
 * @param errors receives the errors that Pulumi reports
 * @returns the leading master at the last readiness check
 */
export async function update(
  { stack, state, leader }: ClusterStack,
  { before, after, needsRefresh }: ClusterChange,
  errors: string[],
  { signal, onProgress }: UpProgress,
): Promise<string | undefined> {
  const { spec, plan } = after;
  // Check the signal here, because Pulumi ignores a signal that is already aborted.
  signal.throwIfAborted();
  const existed = state !== undefined;
  const silent = existed && spec.target.kind === "gcp" ? await unreachableHostLines(located(plan)) : [];
  if (existed && silent.length > 0) {
    const deleted = await dropDeletedMachines({ name: spec.name, state });
    const hosts = sshHostsOf(before?.applied).flatMap(({ key, ip }) => (deleted.includes(key) ? [] : ip));
    if (before !== undefined && deleted.length > 0) requireSafeMoves({ ...before, hosts }, plan, undefined);
    for (const key of deleted)
      onProgress("create", `Google has deleted ${key}; creating it again, without its data`);
    signal.throwIfAborted();
  }
  const follow = progressOf(plan.containers.length, (phase, text) => {
    // Hide the readiness check's output once the check has written its report, so that the failure reason is
    // not shown twice.
    if (phase !== "ready" || !existsSync(reportFile(spec.name))) onProgress(phase, text);
  });
  const onEvent = (event: EngineEvent): void => {
    follow(event);
    const text = errorText(event);
    // Ignore "update canceled", which is only a consequence of an earlier error.
    if (text !== undefined && text !== "update canceled") errors.push(text);
  };
  // Raise Pulumi's default of four operations per processor, because container operations mostly wait for the
  // engine. Keep the default for remote hosts, because sshd accepts only a few new connections at once.
  const parallel = spec.target.kind === "local" ? { parallel: 64 } : {};
  const up = async (refresh: boolean): Promise<string | undefined> => {
    const options = { suppressOutputs: true, showSecrets: false, refresh, ...parallel, onEvent };
    await abortOnUncaughtError(signal, (signal) => stack.up({ ...options, signal }));
    return leader();
  };
  try {
    return await up(existed && needsRefresh);
  } catch (error) {
    if (!(await removeOrphanedContainers(located(plan), errors))) throw error;
    errors.length = 0;
    return up(true);
  }
}

/**
 * Updates an existing stack. `begin` may record, stop and remove things, because it runs only once Pulumi has accepted
 * the lock and the passphrase.
 */
export async function updateExisting(
  opened: ClusterStack,
  found: StackOfCluster,
  change: ClusterChange,
  {
    begin,
    errors,
    ...progress
  }: UpProgress & { readonly begin: () => Promise<void>; readonly errors: string[] },
): Promise<void> {
  const { stack, state = {} } = opened;
  const { before, after, needsRefresh } = change;
  const isDoubtful = before !== undefined && (before.doubts.length > 0 || before.attempted !== undefined);
  // A refresh, and the repair of cloud machines, come before the program, and must not come before `begin`.
  const beginsOutside = isDoubtful || needsRefresh || after.spec.target.kind === "gcp";
  if (isDoubtful) await recoverStack(found, change, (line) => progress.onProgress("create", line));
  // No colleague changes the cluster of a test, and checking a passphrase takes a second.
  else if (beginsOutside && after.ownership.owner === undefined)
    await claimStack({ name: after.spec.name, state });
  await requireGuardsKept(stack, state, { refresh: needsRefresh, signal: progress.signal });
  await migrateState({ name: after.spec.name, state });

  let begun = beginsOutside ? begin() : undefined;
  await begun;
  opened.first = () =>
    (begun ??= begin()).catch(() => {
      throw new PreconditionError("the update could not begin");
    });
  // If `begin` fails, its own error replaces Pulumi's.
  await update(opened, change, errors, progress).finally(() => begun);
}

/**
 * Lets an update continue where an interrupted one stopped. It restores a damaged state, claims the stack, and removes the
 * containers and networks that Pulumi created but did not record.
 */
async function recoverStack(
  found: StackOfCluster,
  { after: { spec, plan }, ownIds }: ClusterChange,
  onProgress: (line: string) => void,
): Promise<void> {
  const stack = { name: spec.name, state: found.state ?? {} };
  if (found.copy !== undefined) {
    await requireRestorable(found);
    onProgress(`the state of ${plan.cluster} is damaged; restoring its last intact copy`);
    await restoreState(stack);
  }
  // List the objects before taking the lock, so that those of an update that starts afterwards are not among them.
  const earlier = await onEngines(plan.cluster, ({ engine }) => listObjects(plan.cluster, engine));
  const candidates = new Set(earlier.found.flat().map(({ id }) => id));
  // An update that still runs on another machine looks just the same, so this fails on its lock.
  // Pulumi's warning about a pending creation may be the only trace of a cloud machine.
  await claimStack(stack, spec.target.kind !== "gcp");
  endLeftoverPlugins(plan.cluster);
  const recorded = dockerIdsIn((await exportState(spec.name)).deployment);
  await onEngines(plan.cluster, async ({ engine }) => {
    const seen = await listObjects(plan.cluster, engine);
    const orphans = orphansAmong(seen, ownIds, recorded).filter(({ id }) => candidates.has(id));
    await removeNodes(
      orphans.filter(({ kind }) => kind === "container"),
      engine,
    );
    for (const { id, kind } of orphans)
      if (kind === "network") await docker(["network", "rm", id], { engine });
    for (const { name } of orphans) onProgress(`removed ${name}, which an interrupted update had left`);
  });
}

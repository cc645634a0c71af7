import { existsSync, rmSync } from "node:fs";
import * as path from "node:path";
import type { EngineEvent, Stack } from "@pulumi/pulumi/automation";
import { isPrecondition, PreconditionError } from "../../../engine/precondition";
import { withSharedLogins } from "../../../engine/ssh/link";
import type { ClusterChange } from "../../../plan/cluster-change";
import { contentsOf } from "../../../plan/contents";
import type { PreparedCluster } from "../../../plan/prepared-cluster";
import { rollOut } from "../../../readiness/rollout";
import { cellStartsVariable, newClusterVariable, reportVariable } from "../../../readiness/variables";
import { refusalOfUpdate } from "../hosts/gcp/refusals";
import { updateSshRule } from "../hosts/gcp/ssh-access";
import { openBridgesForRefresh } from "../hosts/provider-connections";
import { restoreFirewalls } from "../hosts/restore-firewalls";
import { changeRecord, recordCluster } from "../inventory/cluster-record";
import { unchangedStack } from "../inventory/deployed";
import { holdCluster, type Hold } from "../inventory/holds/hold";
import { located } from "../inventory/host-addresses";
import { recordedHosts } from "../inventory/host-record";
import { requireOwnEngine, selectedEngine } from "../inventory/own-engine";
import { isKnown } from "../pulumi/backend";
import { abortOnUncaughtError } from "../pulumi/lost-program";
import { followMovedHelpers } from "../pulumi/moved-helpers";
import { withoutDeadAgent } from "../pulumi/ssh-agent";
import { errorText, openStack, skipOutputs } from "../pulumi/stack";
import { stackFolder } from "../pulumi/stack-folder";
import { readContents } from "../../system/secrets";
import { concurrentChangeText, type UpOutcome } from "../pulumi/up-outcome";
import { removeAbandonedApps } from "./apps";
import { readyToChange } from "./before-change";
import { forgetDeletedMachines } from "../removal/deleted-machines";
import { removeOrphanedContainers } from "../removal/forgotten-processes";
import { declareCluster, machinesOf } from "./program";
import { notReady, proveAgain, readyWithApps, type Progress } from "./prove-again";
import { inOtherSubnet, lostSubnet } from "./subnet-race";
import { failure, unreachableHostsOutcome, unreachableHostLines } from "./up-failure";
import { progressOf } from "./up-progress";
import type { HostPlan } from "../../../plan/types";
import type { StackOfCluster } from "../inventory/find-stack";
import { reserveName, hasUniqueName, releaseName } from "../inventory/name-reservation";
import { planDigest } from "../inventory/reconcile";
import { recoverStack } from "./recover";

/** The result of `bringUp`. The stack is undefined if it was never opened. */
export interface BringUpResult {
  readonly up: UpOutcome;
  readonly stack: Stack | undefined;
}

export interface BringUpOptions extends Progress {
  /** Called with the change that is applied instead, if another network has taken a new cluster's subnet. */
  readonly onReplanned?: (change: ClusterChange) => void;
}

interface AttemptOptions extends Progress {
  /** Whether to plan the cluster again if its subnet is taken. */
  readonly mayMove: boolean;
}

/** One attempt ends with a result, or with the change to try next. */
type AttemptEnd = BringUpResult | { readonly instead: ClusterChange };

interface ClusterStack {
  readonly stack: Stack;
  readonly existed: boolean;
  /** The leading master at the last readiness check, once an update has succeeded. */
  readonly leader: () => string | undefined;
}

/** The most containers that a small cluster has. */
const smallCluster = 20;

/** How often a new cluster moves to another subnet before we report the engine's refusal. */
const maxMoves = 3;

/** Holds the cluster, applies a change to its stack, and waits until the cluster is ready. */
export async function bringUp(change: ClusterChange, options: BringUpOptions): Promise<BringUpResult> {
  let next = change;
  for (let moves = 0; ; moves++) {
    const mayMove = change.before === undefined && moves < maxMoves;
    const end = await withSharedLogins(() => holdAndApply(next, { ...options, mayMove }));
    if ("up" in end) return end;
    next = end.instead;
    options.onReplanned?.(next);
  }
}

async function holdAndApply(change: ClusterChange, options: AttemptOptions): Promise<AttemptEnd> {
  const { name } = change.after.spec;
  let hold: Hold | undefined;
  let found: StackOfCluster | undefined;
  let reserved: readonly HostPlan[] = [];
  try {
    hold = holdCluster(name, "update", { nested: true });
    found = await unchangedStack(name, change.before);
    if (found === undefined) throw new PreconditionError(concurrentChangeText(name));
    if (found.record !== undefined) await requireOwnEngine(name);
    if (!hasUniqueName(change.after)) reserved = await reserveName(change);
  } catch (error) {
    hold?.release();
    if (!(error instanceof PreconditionError)) throw error;
    return { up: { kind: "locked", message: error.message }, stack: undefined };
  }
  try {
    return await applyChange(change, found, options);
  } finally {
    // If the engine has stopped, the reservation stays until the next update or removal.
    await releaseName(name, reserved).catch(() => undefined);
    hold.release();
  }
}

async function applyChange(
  change: ClusterChange,
  found: StackOfCluster,
  options: AttemptOptions,
): Promise<AttemptEnd> {
  const { before, after } = change;
  const { spec, plan } = after;
  const { signal } = options;
  const onProgress = (line: string): void => options.onProgress("ready", line);
  const errors: string[] = [];
  let stack: Stack | undefined;
  try {
    // Read the files and secrets now to fail early. Inside the Pulumi program, the error would include a stack trace.
    readContents(contentsOf(spec));
    const engine = await selectedEngine();
    // Record a new cluster before its stack exists. If this process is killed, the record tells `gc` whose stack it is.
    if (before === undefined) recordCluster(after, engine);
    else await openBridgesForRefresh(spec.name, recordedHosts(spec.name), plan.hosts);
    const opened = await open(after, options);
    stack = opened.stack;
    if (before !== undefined && (before.doubts.length > 0 || before.attempted !== undefined))
      await recoverStack(stack, found, change, (line) => options.onProgress("create", line));
    if (opened.existed) {
      await restoreFirewalls(plan, before?.applied, onProgress);
      await readyToChange(change, { signal, onProgress });
      await followMovedHelpers(stack);
    }
    recordCluster(after, engine, planDigest(found.state));
    const leader = await update(opened, change, errors, options);
    // Retry removing the apps that were deleted from the config, in case Marathon was down before the update.
    await removeAbandonedApps(change, onProgress);
    // If an earlier update was interrupted, roll out the plan to the nodes that it changed. Pulumi misses those
    // nodes, because it only compares against the last fully applied plan.
    if (before?.applied !== undefined && before.attempted !== undefined) {
      const stuck = await rollOut(located(plan).readiness, { signal, onProgress });
      if (stuck !== undefined) return { up: notReady(stuck, spec.name), stack };
    }
    changeRecord(spec.name, { applied: true });
    // Check an existing cluster's readiness here, because Pulumi skips its readiness check if nothing
    // changed.
    if (opened.existed) return { up: await proveAgain(after, options), stack };
    return { up: await readyWithApps(after, leader, options), stack };
  } catch (error) {
    if (options.mayMove && lostSubnet(errors)) return replanned(change, stack, options);
    return { up: await outcomeOfError(error, errors, after), stack };
  }
}

/** Finds the most specific reason for a failed update. `errors` are those that Pulumi has reported. */
async function outcomeOfError(
  error: unknown,
  errors: readonly string[],
  { spec, plan }: PreparedCluster,
): Promise<UpOutcome> {
  const refusal = isPrecondition(error) ? undefined : refusalOfUpdate(spec.target, errors);
  if (refusal !== undefined) return { kind: "precondition", message: refusal };
  const away = await unreachableHostsOutcome(spec, located(plan), error);
  return away ?? failure(error, spec.name, errors, reportFile(spec.name));
}

async function replanned(
  change: ClusterChange,
  stack: Stack | undefined,
  { signal, onProgress }: Progress,
): Promise<AttemptEnd> {
  try {
    const instead = await inOtherSubnet(change, { signal, say: (text) => onProgress("create", text) });
    return { instead };
  } catch (error) {
    const { name } = change.after.spec;
    return { up: failure(error, name, [], reportFile(name)), stack };
  }
}

/** The path of the file in which the readiness check records why the cluster is not ready. */
function reportFile(name: string): string {
  return path.join(stackFolder(name), "readiness.json");
}

async function open(prepared: PreparedCluster, { startsContainers }: Progress): Promise<ClusterStack> {
  const { spec, plan } = prepared;
  rmSync(reportFile(spec.name), { force: true });
  const isNew = isKnown(spec.name) === false;
  let leader: string | undefined;
  const program = async (): Promise<Record<string, unknown>> => {
    const outputs = await declareCluster(prepared, isNew);
    return { ...outputs, leader: outputs.leader.apply((key) => (leader = key)) };
  };
  // Check the ssh agent only for remote clusters, because it may take seconds to respond.
  const needsSsh = spec.target.kind !== "local" || recordedHosts(spec.name).length > 0;
  const opened = await openStack(spec.name, program, {
    ...(needsSsh ? await withoutDeadAgent() : {}),
    [reportVariable]: reportFile(spec.name),
    [cellStartsVariable]: String(startsContainers === true),
    ...(isNew ? { [newClusterVariable]: plan.network?.name ?? "" } : {}),
    // Turn off Pulumi's checkpoints, which save the whole state twice per resource as protection against a
    // crash. A new local cluster does not need them, because `down` finds its resources by label.
    ...(isNew && spec.target.kind === "local" ? { PULUMI_SKIP_CHECKPOINTS: "true" } : {}),
    // Let Pulumi and its plugins collect garbage less often. With a small cluster, that costs only a few MiB.
    ...(plan.containers.length <= smallCluster ? { GOGC: process.env.GOGC ?? "400" } : {}),
  });
  skipOutputs(opened.stack);
  return { ...opened, leader: () => leader };
}

/**
 * Runs `pulumi up`.
 * @param errors receives the errors that Pulumi reports
 * @returns the leading master at the last readiness check
 */
async function update(
  { stack, existed, leader }: ClusterStack,
  { after, needsRefresh }: ClusterChange,
  errors: string[],
  { signal, onProgress }: Progress,
): Promise<string | undefined> {
  const { spec, plan } = after;
  // Check the signal here, because Pulumi ignores a signal that is already aborted.
  signal.throwIfAborted();
  const silent = existed && spec.target.kind === "gcp" ? await unreachableHostLines(located(plan)) : [];
  if (silent.length > 0) {
    const deleted = await forgetDeletedMachines(spec.name, stack, signal);
    for (const key of deleted)
      onProgress("create", `Google has deleted ${key}; creating it again, without its data`);
    signal.throwIfAborted();
    if (deleted.length < silent.length) await updateSshRule(stack, () => machinesOf(after), signal);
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

import { isPrecondition } from "../../../core/connection/failure";
import { PreconditionError, refuseWith } from "../../../core/base/errors";
import { withSharedLogins } from "../../../core/ssh/link";
import type { ClusterChange, PreparedCluster, UpOutcome } from "../../../core/model/cluster-change";
import { contentsOf } from "../../../core/plan/contents";
import { refusalOfUpdate } from "../../../core/gcp/refusals";
import { openBridgesForRefresh } from "../../../core/hosts/provider-connections";
import { removeFormerGuard } from "../../../core/hosts/restore-firewalls";
import { changeRecord, readRecord, recordCluster, recordStack } from "../../../core/records/cluster-record";
import { readDeployed, unchangedStack } from "../../../core/inventory/deployed";
import { holdCluster, type Hold } from "../../../core/records/holds/hold";
import { located, noteNewAddresses, recordedHosts } from "../../../core/records/host-record";
import { requireOwnEngine, selectedEngine } from "../../../core/inventory/own-engine";
import { isPulumiFailure } from "../../../core/pulumi/failure";
import { removeStackFolder } from "../../../core/pulumi/stack-folder";
import { readContents } from "../../../core/system/secrets";
import { concurrentChangeText } from "../../../core/pulumi/stack-lock";
import { beginUpdate, repairCluster, settleNodes } from "../../../core/change/apply";
import { notReady, proveAgain, stepOptions, type UpProgress } from "./prove-again";
import { failure, unreachableHostsOutcome } from "./up-failure";
import type { HostPlan } from "../../../core/model/plan";
import { fromRecord, type StackOfCluster, useStack } from "../../../core/inventory/find-stack";
import { hasUniqueName, releaseName } from "../../../core/inventory/name-reservation";
import { snapshotInState } from "../../../core/inventory/stack-remains";
import { deletionRefusal } from "../../../core/update/losses/deletions";
import { planDigest } from "../../../core/inventory/reconcile";
import { open, reportFile, update, updateExisting } from "./update-stack";
import { isSameHost } from "../../../core/model/logical-names";
import { hostsInState } from "../../../core/ssh/stored-login";
import type { StackState } from "../../../core/pulumi/state";
import type { WorkOptions } from "../../../core/engine/docker";
import { hasFixedPorts } from "../../../core/placement/fixed-ports";
import { avoidSubnet } from "../../../core/checks/subnet";

export interface BringUpOptions extends UpProgress {
  /** Called with the change that is applied instead, if another network has taken a new cluster's subnet. */
  readonly onReplanned?: (change: ClusterChange) => void;
  /** The stack, if the caller has just read it while holding the cluster. */
  readonly found?: StackOfCluster | undefined;
}

interface AttemptOptions extends BringUpOptions {
  /** Whether to plan the cluster again if its subnet is taken. */
  readonly mayMove: boolean;
}

/** One attempt ends with a result, or with the change to try next. */
type AttemptEnd = UpOutcome | { readonly instead: ClusterChange };

/** How often a new cluster moves to another subnet before we report the engine's refusal. */
const maxMoves = 3;

/** Holds the cluster, applies a change to its stack, and waits until the cluster is ready. */
export async function bringUp(change: ClusterChange, options: BringUpOptions): Promise<UpOutcome> {
  let next = change;
  for (let moves = 0; ; moves++) {
    const mayMove = change.before === undefined && moves < maxMoves;
    const end = await withSharedLogins(() => holdAndApply(next, { ...options, mayMove }));
    if ("kind" in end) return end;
    next = end.instead;
    options.onReplanned?.(next);
  }
}

async function holdAndApply(change: ClusterChange, options: AttemptOptions): Promise<AttemptEnd> {
  const { name } = change.after.spec;
  let hold: Hold | undefined;
  let found: StackOfCluster | undefined;
  try {
    hold = holdCluster(name, "update", { nested: true });
    const isNewCell = change.before === undefined && hasUniqueName(change.after);
    if (options.found !== undefined) found = await useStack(name, options.found);
    else found = isNewCell ? fromRecord(name) : await unchangedStack(name, change.before);
    if (found === undefined) throw new PreconditionError(concurrentChangeText(name));
    if (found.record !== undefined) await requireOwnEngine(name);
    const { plan, accepted } = change.after;
    if (accepted !== undefined)
      refuseWith(deletionRefusal(plan, accepted, snapshotInState(found.state ?? {}, name)));
  } catch (error) {
    hold?.release();
    if (!(error instanceof PreconditionError)) throw error;
    return { kind: "locked", message: error.message };
  }
  try {
    return await applyChange(change, found, options);
  } finally {
    hold.release();
  }
}

async function applyChange(
  change: ClusterChange,
  found: StackOfCluster,
  options: AttemptOptions,
): Promise<AttemptEnd> {
  const { before, after } = change;
  const { spec } = after;
  const { signal } = options;
  const errors: string[] = [];
  const { state } = found;
  let hasBegun = false;
  let reserved: readonly HostPlan[] = [];
  const prepare = async (): Promise<void> => {
    const steps = stepOptions(change, options, "create");
    await repairCluster(change, steps);
    reserved = await beginUpdate(change, steps);
  };
  try {
    // A new cluster has not begun until it has its name.
    if (state === undefined) await prepare();
    hasBegun = state === undefined;
    // Read the files and secrets now to fail early. Inside the Pulumi program, the error would include a stack trace.
    readContents(contentsOf(spec));
    const engine = await selectedEngine();
    if (before !== undefined) await reachHosts(change, state);
    // Record a new cluster before its stack exists. If this process is killed, the record tells `gc` whose stack it is.
    else if (state === undefined) recordCluster(after, engine);
    const opened = await open(change, state, options);
    const record = (): void => {
      recordStack(spec.name, after.ownership);
      recordCluster(after, engine, planDigest(state));
    };
    if (state === undefined) {
      record();
      return await finish(change, options, { leader: await update(opened, change, errors, options) });
    }
    const begin = async (): Promise<void> => {
      hasBegun = true;
      await prepare();
      record();
    };
    await updateExisting(opened, found, change, { ...options, begin, errors });
    return await finish(change, options);
  } catch (error) {
    const refusal = hasBegun || signal.aborted ? undefined : refused(spec.name, error);
    if (refusal !== undefined) return refusal;
    if (options.mayMove && lostSubnet(errors)) return await replanned(change, options);
    return await outcomeOfError(error, errors, after);
  } finally {
    // If the engine has stopped, the reservation stays until the next update or removal.
    await releaseName(spec.name, reserved).catch(() => undefined);
  }
}

/** Leads this process and Pulumi's refresh to the hosts' present addresses, which the stack may not have yet. */
async function reachHosts(change: ClusterChange, state: StackState | undefined): Promise<void> {
  const { cluster, hosts } = change.after.plan;
  // The record may be ahead of the state, whose logins the refresh uses.
  const stored = hostsInState(state?.resources ?? [], cluster);
  const deployed = recordedHosts(cluster).map(
    (host) => stored.find((one) => isSameHost(one, host) && one.ip !== host.ip) ?? host,
  );
  await openBridgesForRefresh(cluster, deployed, hosts);
  noteNewAddresses([change.before?.applied, change.before?.plan], change.after.plan);
}

/** @param created set if the stack is new */
async function finish(
  change: ClusterChange,
  options: UpProgress,
  created?: { readonly leader: string | undefined },
): Promise<UpOutcome> {
  const { before, after } = change;
  if (before?.applied !== undefined) await removeFormerGuard(before.applied, after.plan);
  const stuck = await settleNodes(change, stepOptions(change, options));
  if (stuck !== undefined) return notReady(stuck, after.spec.name);
  changeRecord(after.spec.name, { applied: true });
  return proveAgain(change, options, created);
}

/** Ends an update that has changed nothing, so that the caller leaves the cluster alone too. */
function refused(name: string, error: unknown): UpOutcome | undefined {
  if (!isPrecondition(error) && !isPulumiFailure(error)) return undefined;
  if (readRecord(name) === undefined) removeStackFolder(name);
  return { kind: "locked", message: error.message };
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

async function replanned(change: ClusterChange, { signal, onProgress }: UpProgress): Promise<AttemptEnd> {
  try {
    const instead = await inOtherSubnet(change, { signal, onProgress: (text) => onProgress("create", text) });
    return { instead };
  } catch (error) {
    const { name } = change.after.spec;
    return failure(error, name, [], reportFile(name));
  }
}

// Reservations keep one user's clusters apart. Another user or CI job on the same engine does not see them, and may
// create a network in a cluster's subnet between our planning and Pulumi's creation of the network.

/** Whether the engine refused a network because its subnet is in use. @param errors Pulumi's error messages */
function lostSubnet(errors: readonly string[]): boolean {
  return errors.some((text) =>
    /Pool overlaps with other one|networks have overlapping IPv4|subnet \S+ is already used/.test(text),
  );
}

/**
 * Plans a cluster again after it has lost its subnet, with the same images and owner.
 * @throws PreconditionError if no other subnet is free
 */
async function inOtherSubnet({ after }: ClusterChange, options: WorkOptions): Promise<ClusterChange> {
  const { spec, plan, ownership } = after;
  const subnet = plan.network?.subnet ?? "";
  options.onProgress(`another network has taken ${subnet}; choosing another subnet`);
  avoidSubnet(subnet);
  const { planChange } = await import("../../../core/change/change.js");
  return planChange(spec, {
    ...options,
    deployed: await readDeployed(spec.name),
    ownership,
    images: plan.images,
    fixedPorts: hasFixedPorts(plan),
  });
}

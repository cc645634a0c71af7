// The one list of steps that applies a change, for the CLI, scripts, cells and a Pulumi program alike. Each of them calls
// the functions below in this order:
//
//   repairCluster, beginUpdate, [Pulumi changes the nodes], settleNodes, checkNodes, [Pulumi sends the apps], finishApps
//
// The CLI runs Pulumi to its end after `beginUpdate`. A program is part of Pulumi's run, so it takes each step when the
// resources before it are done (components/program/update-steps.ts).
import { restoreFirewalls } from "../hosts/restore-firewalls";
import { hasUniqueName, releaseName, reserveName } from "../inventory/name-reservation";
import type { ClusterChange } from "../model/cluster-change";
import { sshHostsOf } from "../model/host-moves";
import { hostId } from "../model/logical-names";
import type { HostPlan } from "../model/plan";
import { type NotReady, proveReady, type ReadinessProof } from "../readiness/prove";
import { rollOut } from "../readiness/rollout/rollout";
import { keepHosts, located } from "../records/host-record";
import { deletionsOf } from "../update/losses/deletions";
import { settleAgents } from "./after-change";
import { pullOnHosts, restartOutdatedApps } from "./app-images";
import { awaitApps, awaitServices } from "./app-readiness";
import { keepApps, removeAbandonedApps, sendLostApps } from "./apps";
import { prepareNodes } from "./before-change";
import { killUntrackedProcesses } from "./forgotten-processes";
import { copyImageVolumes } from "./image-volumes";
import { restoreImages } from "./restore-images";
import { stopSurplusNodes } from "./retire";
import type { RetryOptions } from "./step";

export interface UpdateOptions extends RetryOptions {
  readonly signal: AbortSignal;
  /** Whether to pull the apps' images again, and restart the apps that run an older one. */
  readonly refreshesApps?: boolean | undefined;
  /** Whether to undo what was changed in Marathon. A program does not, as Pulumi leaves other resources' drift alone. */
  readonly restoresApps?: boolean;
  /** Set if the caller starts the user's containers itself. */
  readonly startsContainers?: boolean | undefined;
}

/**
 * Puts back what the hosts have lost without Pulumi noticing. No node changes, so a program may do this before it knows
 * whether Pulumi updates the cluster at all.
 */
export async function repairCluster(change: ClusterChange, { onProgress }: UpdateOptions): Promise<void> {
  const { before, after } = change;
  if (before === undefined) return;
  const { plan } = after;
  if (before.hosts !== undefined) keepHosts(plan.cluster, [...before.hosts, ...sshHostsOf(plan).map(hostId)]);
  await restoreFirewalls(plan, before.applied, onProgress);
  await restoreImages(change, onProgress);
  await killUntrackedProcesses(plan.cluster);
}

/**
 * Takes the steps that must come before Pulumi changes anything.
 * @returns the hosts on which the caller must call `releaseName`
 * @throws PreconditionError if the change cannot begin
 */
export async function beginUpdate(change: ClusterChange, options: UpdateOptions): Promise<HostPlan[]> {
  const { before, after } = change;
  const reserved = hasUniqueName(after) ? [] : await reserveName(change);
  try {
    if (options.refreshesApps === true) await pullOnHosts(after, options);
    if (before === undefined) return reserved;
    await prepareNodes(change, options);
    await copyImageVolumes(change, options);
    await stopSurplusNodes(change, options);
    return reserved;
  } catch (error) {
    await releaseName(after.plan.cluster, reserved).catch(() => undefined);
    throw error;
  }
}

/**
 * Finishes what Pulumi has no resource for. After this, the plan counts as applied.
 * @returns the reason if a node does not come back
 */
export async function settleNodes(
  change: ClusterChange,
  options: UpdateOptions,
): Promise<NotReady | undefined> {
  if (change.before?.applied === undefined) return undefined;
  if (options.isRetry) {
    // Pulumi compares only with the stored plan, so it misses what an unfinished update has changed or stopped.
    const end =
      (await rollOut(located(change.after.plan).readiness, options)) ?? (await checkNodes(change, options));
    if (!("ready" in end)) return end;
  }
  await settleAgents(change, startingContainers(options));
  return undefined;
}

/** Starts the user's containers, and waits until the nodes are ready. Pulumi skips its own check if no node has changed. */
export function checkNodes({ after }: ClusterChange, options: UpdateOptions): Promise<ReadinessProof> {
  return proveReady(located(after.plan).readiness, startingContainers(options));
}

/**
 * Waits until the apps are healthy and can be reached.
 * @returns the message for the user if they are not
 */
export async function finishApps(change: ClusterChange, options: UpdateOptions): Promise<string | undefined> {
  const { isRetry, onProgress, refreshesApps = false, restoresApps = false } = options;
  const plan = located(change.after.plan);
  if (change.before === undefined) return awaitServices(plan, options);
  // Marathon may have been down when the update began.
  await removeAbandonedApps(change, onProgress);
  let problem: string | undefined;
  if (restoresApps) problem = await keepApps(change.after, onProgress);
  else if (isRetry)
    problem = await sendLostApps({ ...change.after, accepted: deletionsOf(change) }, onProgress);
  if (refreshesApps) problem ??= await restartOutdatedApps(change, options);
  // No resource changes while Marathon replaces the tasks that an update has ended, and only `keepApps` has waited for that.
  return (
    problem ??
    (restoresApps ? awaitServices(plan, options) : awaitApps({ plan }, { ...options, working: onProgress }))
  );
}

/** A readiness check fails on a container of the user's that an interrupted update has stopped, unless it may start that. */
function startingContainers(options: UpdateOptions): Parameters<typeof proveReady>[1] {
  return { ...options, starts: options.startsContainers === true ? "before-apps" : "all" };
}

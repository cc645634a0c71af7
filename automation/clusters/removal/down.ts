import type { Stack } from "@pulumi/pulumi/automation";
import { filesOf } from "../../../engine/ssh/stored-login";
import { closeBridges, openBridges } from "../hosts/provider-connections";
import { isPool, readRecord } from "../inventory/cluster-record";
import { onEngines } from "../inventory/all-engines";
import { stopUserContainers } from "../../../readiness/stop-user-containers";
import { knownNodes, lastUpdateFailed, readResources } from "../inventory/deployed";
import { forgetHosts as forgetRecord, recordedHosts } from "../inventory/host-record";
import { removeUnusedLoginFiles } from "../inventory/login-files";
import { forgetWarm } from "../inventory/warm-record";
import { forgetProgramPlan } from "../inventory/program-record";
import { forgetHosts, removeEverywhere } from "./removal";
import { lockFolder, project } from "../pulumi/backend";
import { isWrongPassphrase } from "../pulumi/failure";
import { followMovedHelpers } from "../pulumi/moved-helpers";
import { lockHolder } from "../pulumi/stack-lock";
import { detachOthers } from "./attached";
import { killForgottenProcesses } from "./forgotten-processes";
import { releaseSubnet } from "../checks/subnet";
import { forgetStack, stackNames } from "../pulumi/stack-folder";
import { endLeftoverProcesses } from "../../system/leftover-processes";

/** Reports unexpected events during teardown. */
export type OnProgress = (text: string) => void;

export interface DownOptions {
  /** The keys of hosts that no longer exist, so the removal should skip them. */
  readonly forget?: readonly string[];
  /** Whether to also remove the user's containers that are attached to the cluster's network. */
  readonly removeAttached?: boolean | undefined;
}

/**
 * Removes a cluster. Stops any processes that are still working on it, destroys its stack, removes any resources
 * that still have its label, and finally deletes its record. Removal by label is needed because Pulumi reports
 * success even for an interrupted destroy. A purely local cluster is removed directly through Docker, which is
 * five times faster than Pulumi. Only `removeCluster` may call this.
 * @param known the stack, if the caller has already opened it
 * @returns descriptions of what could not be removed
 */
export async function takeDown(
  name: string,
  onProgress: OnProgress,
  known?: Stack,
  { forget = [], removeAttached = false }: DownOptions = {},
): Promise<string[]> {
  endLeftoverProcesses(name);
  const holder = lockHolder(name);
  if (holder !== undefined) return [`all of ${name}, which process ${holder} is using`];
  const stack = onlyContainers(name) ? undefined : (known ?? (await readableStack(name)));
  // Another machine may have created the cluster, so that only its state knows of its hosts.
  const resources = stack === undefined ? [] : await readResources(name, stack).catch(() => []);
  if (forget.length > 0) await forgetHosts(name, forget, stack);
  const hosts = recordedHosts(name);
  const pool = isPool(readRecord(name));
  // Check the target as well as the recorded hosts, because a cloud network or service account may exist before
  // the first machine is recorded.
  const machines =
    readRecord(name)?.target === "gcp" ||
    hosts.some(({ made }) => made === true) ||
    resources.some(({ type }) => type.startsWith("gcp:"));
  // Read the keys that only the state has now, because the removal by label needs them after the destroy.
  await Promise.allSettled(hosts.filter(({ login }) => !machines && login.stored !== undefined).map(filesOf));
  if (stack !== undefined && !machines) openBridges(name, hosts);
  await using _bridges = { [Symbol.asyncDispose]: () => closeBridges(name, hosts) };
  if (!machines) {
    const nodes = knownNodes(name).filter(({ user }) => user !== undefined);
    if (nodes.length > 0) await onEngines(name, ({ engine }) => stopUserContainers(nodes, engine));
    await detachOthers(name, removeAttached, onProgress);
    if (lastUpdateFailed(name)) await killForgottenProcesses(name);
  }
  // If this fails, so does the destroy below, which reports the reason.
  if (stack !== undefined) await followMovedHelpers(stack).catch(() => undefined);
  const { holder: other, failure } =
    stack === undefined
      ? {}
      : await (await import("./destroy-stack.js")).destroyStack(stack, onProgress, machines);
  if (other !== undefined)
    return [
      `all of ${name}, which ${other} is using\n  wait until it finishes, or if that process has died, run: pulumi cancel organization/${project}/${name}`,
    ];
  // Removal by label would leave the hosts' firewall rules, and delete the only state that can undo them.
  if (hosts.length > 0 && failure !== undefined && isWrongPassphrase(failure))
    return [`all of ${name}: ${failure}`];
  if (machines && stack !== undefined && failure !== undefined)
    return [await (await import("../hosts/gcp/leftovers.js")).gcpLeftoversMessage(name, stack, failure)];
  // Only the local record is left to delete, because deleting the machines also deleted everything on them.
  if (machines) forgetRecord(name);
  const onHosts = recordedHosts(name).length > 0;
  const left = await removeEverywhere(name);
  if (onHosts && stack !== undefined && failure !== undefined && left.length === 0) {
    // Retry the destroy now that all containers are gone, because a stuck container may have blocked the
    // cleanup of its host.
    await stack
      .destroy({ suppressOutputs: true, showSecrets: false, continueOnError: true, refresh: true })
      .catch(() => onProgress("the firewalls of its hosts may still have its rules"));
  }
  if (left.length === 0) await forgetCluster(name, stack);
  if (pool && left.length === 0) await forgetGuests(name);
  return left;
}

/**
 * Whether the cluster can be removed without Pulumi. The stack must contain only a local cluster, and its state
 * must be in a local folder that we can delete. Other Pulumi backends do not qualify, because they keep their own
 * history and locks.
 */
export function onlyContainers(name: string): boolean {
  return (
    readRecord(name)?.target === "local" && recordedHosts(name).length === 0 && lockFolder(name) !== undefined
  );
}

/** Deletes everything that this machine stores about a cluster. */
export async function forgetCluster(name: string, known: Stack | undefined): Promise<void> {
  forgetRecord(name);
  forgetProgramPlan(name);
  releaseSubnet(name);
  // A stack in another kind of backend can be deleted only through Pulumi.
  const stack = known ?? (lockFolder(name) === undefined ? await readableStack(name) : undefined);
  removeUnusedLoginFiles();
  await forgetStack(name, stack);
  forgetWarm(name);
}

/** Deletes the local records of the clusters that ran on a deleted machine pool. */
async function forgetGuests(pool: string): Promise<void> {
  for (const name of stackNames().filter((guest) => readRecord(guest)?.hostsFrom === pool)) {
    endLeftoverProcesses(name);
    await forgetCluster(name, await readableStack(name));
  }
}

/** Opens a stack. Returns undefined if it does not exist or Pulumi cannot open it. */
async function readableStack(name: string): Promise<Stack | undefined> {
  const { findStack } = await import("../pulumi/stack.js");
  return findStack(name).catch(() => undefined);
}

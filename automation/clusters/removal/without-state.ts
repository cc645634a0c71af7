import type { ClusterSpec } from "../../../core/config/spec";
import { withOpenedLinks } from "../../../core/engine/hosts";
import { hostTag, identityOf } from "../../../core/plan/identity";
import type { SshHostPlan } from "../../../core/plan/types";
import { poolHosts } from "../../../core/hosts/hosts-of-stack";
import { logIn } from "../../../core/hosts/log-in";
import { readRecord } from "../../../core/inventory/cluster-record";
import type { FoundCluster } from "../../../core/inventory/find-cluster";
import { recordedHosts } from "../../../core/inventory/host-record";
import { lookFor } from "../../../core/inventory/sighting";
import { removeStack } from "../../../core/pulumi/stack-state";
import { detachOthers } from "./attached";
import { type DownOptions, forgetHere, type OnProgress } from "./take-down";
import { requireRemovable } from "./facts";
import { undoHostSetup } from "./clean-hosts";
import { removeEverywhere } from "./drop-hosts";
import type { Identity } from "../../../core/plan/inputs";
import { findStackOf, hasCluster } from "../../../core/inventory/find-stack";

/**
 * Removes whatever has a cluster's name, without changing any stack. The caller must hold the cluster.
 * @param spec names the cluster's hosts. By default they are the recorded ones, or else it is the local engine.
 */
export async function removeWithoutState(
  name: string,
  spec: ClusterSpec | undefined,
  onProgress: OnProgress,
  { forget = [], removeAttached = false }: DownOptions,
): Promise<{ readonly existed: boolean; readonly left: string[]; readonly note?: string }> {
  const all = spec === undefined ? recordedHosts(name) : await hostsOf(spec, forget, onProgress);
  const hosts = all.filter(({ key }) => !forget.includes(key));
  const here = all.length === 0 && forget.length === 0;
  const stack = await findStackOf(name, { inPrograms: true });
  const proof = stack.kind === "read" && hasCluster(stack) ? stack.stored.proof : { identities: [] };
  const { own, others } = await lookFor(name, proof, hosts, here);
  // The user's own cluster has not lost its state. It is the other one that is in its way, for example on a new host.
  if (own !== undefined && others.length > 0) {
    const shared = hosts.filter((host) => others.some((one) => one.host === host));
    const left = await removeEverywhere(name, { identities: others.map(identityOf) }, shared, here);
    await undoSetups(name, others, shared, left, onProgress);
    return { existed: true, left, note: `only the other stack's ${name} was removed; your own stays` };
  }
  // A first update has a lock long before its state shows what is its own.
  if (stack.kind === "read")
    await requireRemovable(name, { ...stack, state: own && stack.state }, { request: "without-state" });
  if (here) await detachOthers(name, removeAttached, onProgress);
  const left = await removeEverywhere(name, undefined, hosts, here);
  const owners = [own, ...others, readRecord(name)?.ownership].filter((one) => one !== undefined);
  await undoSetups(name, owners, hosts, left, onProgress);
  // A damaged state without a usable copy would keep the name from being used again.
  if (
    left.length === 0 &&
    stack.kind === "read" &&
    stack.copy !== undefined &&
    stack.stored.applied === undefined
  )
    await removeStack({ name, state: {} }, true);
  if (left.length === 0) forgetHere(name);
  return { existed: own !== undefined || others.length > 0, left };
}

/**
 * Removes a cluster's objects and firewall rules from a host that its stack no longer has.
 * @returns descriptions of what could not be removed
 */
export async function cleanFormerHost(
  { cluster, stored }: FoundCluster,
  host: SshHostPlan,
  warn: OnProgress,
): Promise<string[]> {
  const left = await removeEverywhere(cluster, stored.proof, [host], false);
  await undoSetups(cluster, [stored.identity ?? {}], [host], left, warn);
  return left;
}

/** Only the labels name a firewall chain, so it is removed from each host that has lost them, even if others have not. */
async function undoSetups(
  name: string,
  owners: readonly Identity[],
  hosts: readonly SshHostPlan[],
  left: readonly string[],
  warn: OnProgress,
): Promise<void> {
  const unfinished = left.map((text) => / on host ([^\s:]+)/.exec(text)?.[1]);
  const cleared = hosts.filter(({ key }) => !unfinished.includes(key));
  for (const id of new Set(owners.map((one) => one.id)))
    await undoHostSetup(hostTag(name, id), cleared, warn);
}

async function hostsOf(
  spec: ClusterSpec,
  skipped: readonly string[],
  say: OnProgress,
): Promise<SshHostPlan[]> {
  const { target } = spec;
  if (target.kind !== "ssh") return [];
  const hosts = target.hostsFrom === undefined ? target.hosts : await poolHosts(target.hostsFrom);
  return withOpenedLinks(
    hosts
      .filter(({ name }) => !skipped.includes(name))
      .map((host) => logIn(host, spec, { say, signal: undefined })),
    (links) => Promise.resolve(links.map(({ host }) => ({ ...host, kind: "ssh", ip: host.login.address }))),
  );
}

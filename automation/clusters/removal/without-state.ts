// `mesos-matrix down --without-state`, for a cluster whose stack is lost.
import type { ClusterSpec } from "../../../core/model/spec/spec";
import { withOpenedLinks } from "../../../core/connection/host-links";
import { hostTag, identityOf } from "../../../core/model/identity";
import type { SshHostPlan } from "../../../core/model/plan";
import { listedHosts } from "../../../core/hosts/hosts-of-stack";
import { logIn } from "../../../core/hosts/log-in";
import { readRecord } from "../../../core/records/cluster-record";
import { hasMachines, useStackOf } from "../../../core/inventory/find-stack";
import { lookFor } from "../../../core/inventory/labelled-clusters";
import { recordedHosts } from "../../../core/records/host-record";
import { removeStack } from "../../../core/pulumi/stack-state";
import { detachOthers } from "./attached";
import { removeEverywhere, undoHostSetup } from "./clean-hosts";
import {
  type DownOptions,
  type DownOutcome,
  deleteLocalRecords,
  holdForUser,
  requireUnguarded,
} from "./remove-cluster";
import { hasCluster } from "../../../core/pulumi/state";

/**
 * Removes whatever has a cluster's name, without changing any stack.
 * @param spec names the cluster's hosts. By default they are the recorded ones, or else it is the local engine.
 * @throws PreconditionError if the removal is refused
 */
export async function downWithoutState(
  name: string,
  spec: ClusterSpec | undefined,
  options: DownOptions,
): Promise<DownOutcome> {
  using _hold = await holdForUser(name, options);
  const { onProgress, forgetHosts = [], removeAttached = false } = options;
  const record = readRecord(name);
  const recorded = recordedHosts(name);
  const note = `only its stack can delete the machines of ${name}\ndelete what has the label mesos-matrix-cluster=${name} in Google Cloud`;
  const machines = hasMachines(name, { record, state: undefined }) && ({ forgotten: true, note } as const);
  const skipped = [...forgetHosts, ...recorded.filter(({ made }) => made === true).map(({ key }) => key)];
  onProgress(`removing ${name}`);
  const all = spec === undefined ? recorded : await hostsOf(spec, skipped, onProgress);
  const hosts = all.filter(({ key }) => !skipped.includes(key));
  const here = all.length === 0 && skipped.length === 0;
  const answer = await useStackOf(name, { inPrograms: true });
  const stack = answer.kind === "read" ? answer : undefined;
  const ownIds = stack !== undefined && hasCluster(stack) ? stack.stored.ownIds : { identities: [] };
  const { own, others } = await lookFor(name, ownIds, hosts, here);

  // The user's own cluster has not lost its state. It is the other one that is in its way, for example on a new host.
  if (own !== undefined && others.length > 0) {
    const shared = hosts.filter((host) => others.some((one) => one.host === host));
    const { left, cleared } = await removeEverywhere(
      name,
      { identities: others.map(identityOf) },
      shared,
      here,
    );
    for (const id of new Set(others.map((one) => one.id)))
      await undoHostSetup(hostTag(name, id), cleared, onProgress);
    return {
      existed: true,
      left,
      note: `only the other stack's ${name} was removed; your own stays`,
      ...machines,
    };
  }
  // A first update has a lock long before its state shows what is its own.
  const found = stack && { ...stack, state: own && stack.state };
  if (found !== undefined) await requireUnguarded(name, found);

  if (here) await detachOthers(name, removeAttached, onProgress);
  const { left, cleared } = await removeEverywhere(name, undefined, hosts, here);
  const owners = [own, ...others, record?.ownership].filter((one) => one !== undefined);
  // Only the labels name a firewall chain, so it is removed from each host that has lost them, even if others have not.
  for (const id of new Set(owners.map((one) => one.id)))
    await undoHostSetup(hostTag(name, id), cleared, onProgress);
  if (left.length === 0) {
    // A damaged state without a usable copy would keep the name from being used again.
    if (stack?.copy !== undefined && stack.stored.applied === undefined)
      await removeStack({ name, state: {} }, true);
    deleteLocalRecords(name);
  }
  return { existed: own !== undefined || others.length > 0, left, ...machines };
}

async function hostsOf(
  spec: ClusterSpec,
  skipped: readonly string[],
  onProgress: DownOptions["onProgress"],
): Promise<SshHostPlan[]> {
  const { target } = spec;
  if (target.kind !== "ssh") return [];
  const hosts = await listedHosts(target);
  return withOpenedLinks(
    hosts
      .filter(({ name }) => !skipped.includes(name))
      .map((host) => logIn(host, spec, { onProgress, signal: undefined })),
    (links) => Promise.resolve(links.map(({ host }) => ({ ...host, kind: "ssh", ip: host.login.address }))),
  );
}

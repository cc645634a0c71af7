import type { ClusterSpec } from "../../../config/spec";
import { withOpenedLinks } from "../../../engine/hosts";
import { hostTag } from "../../../plan/identity";
import type { SshHostPlan } from "../../../plan/types";
import { poolHosts } from "../hosts/hosts-of-stack";
import { logIn } from "../hosts/log-in";
import { readRecord } from "../inventory/cluster-record";
import { recordedHosts } from "../inventory/host-record";
import { lookFor } from "../inventory/sighting";
import { forgetWarm } from "../inventory/warm-record";
import { removeStackFolder } from "../pulumi/stack-folder";
import { detachOthers } from "./attached";
import { type DownOptions, forgetLocally, type OnProgress } from "./down";
import { undoHostSetup } from "./host-setup";
// eslint-disable-next-line no-restricted-imports -- the one removal that has no stack
import { removeEverywhere } from "./removal";

/**
 * Removes whatever has a cluster's name, without reading or changing any stack. The caller must hold the cluster.
 * @param spec names the cluster's hosts. By default they are the recorded ones, or else it is the local engine.
 */
export async function removeWithoutState(
  name: string,
  spec: ClusterSpec | undefined,
  onProgress: OnProgress,
  { forget = [], removeAttached = false }: DownOptions,
): Promise<{ readonly existed: boolean; readonly left: string[] }> {
  const all = spec === undefined ? recordedHosts(name) : await hostsOf(spec, forget, onProgress);
  const hosts = all.filter(({ key }) => !forget.includes(key));
  const here = all.length === 0 && forget.length === 0;
  const recorded = readRecord(name)?.ownership;
  const { others: clusters } = await lookFor(name, { identities: [] }, hosts, here);
  const owners = [...clusters, ...(recorded === undefined ? [] : [recorded])];
  if (here) await detachOthers(name, removeAttached, onProgress);
  const left = await removeEverywhere(name, undefined, hosts, here);
  // Only the labels name the firewall chain, so remove it now on every host that has lost them.
  const cleared = hosts.filter(({ key }) => !left.some((text) => text.includes(`on host ${key}`)));
  for (const id of new Set(owners.map((one) => one.id)))
    await undoHostSetup(hostTag(name, id), cleared, onProgress);
  if (left.length === 0) {
    forgetLocally(name);
    removeStackFolder(name);
    forgetWarm(name);
  }
  return { existed: clusters.length > 0, left };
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

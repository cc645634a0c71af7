import * as pulumi from "@pulumi/pulumi";
import { leaderProxyOf } from "../core/model/node-settings";
import type { ClusterPlan } from "../core/model/plan";
import { certifiedNames } from "../core/update/keep/own-choices";
import { type KeyedNode, urlsOf, withRole } from "./nodes/mesos-node";

/**
 * Returns the URL of the leader's proxy or of the only master, and otherwise that of the master that led at the last
 * readiness check. An update knows it once the cluster is ready, and a preview if its container stays.
 */
export function leaderUrlOf(
  plan: ClusterPlan,
  masters: readonly KeyedNode[],
  proxy: KeyedNode | undefined,
  leader: pulumi.Output<string>,
): pulumi.Output<string> {
  const only = masters.length === 1 ? masters[0] : undefined;
  const lasting = (usesProxy(plan) ? proxy : only)?.node;
  if (lasting === undefined) return leader.apply((key) => pulumi.output(urlsOf(masters)[key] ?? ""));
  return (pulumi.runtime.isDryRun() ? lasting.container.id : leader).apply(() => lasting.url);
}

/** A proxy that has moved to another host may be missing from the certificates of the masters that have stayed. */
function usesProxy(plan: ClusterPlan): boolean {
  const proxy = leaderProxyOf(plan);
  if (plan.proxiesLeaderUrl !== true || proxy === undefined) return false;
  const host = proxy.network === "host" ? proxy.address : "127.0.0.1";
  return withRole(plan, "master").every((master) => certifiedNames(master)?.includes(host) ?? true);
}

import { hasDigest } from "../../core/model/short-diff";
import { same } from "../../core/base/same";
import { LABEL } from "../../core/model/labels";
import { kindOf, ownerOf, scopedName, typeAndName } from "../../core/model/logical-names";
import type { ClusterPlan, ReadinessPlan } from "../../core/model/plan";
import type { OwnResource } from "../../core/pulumi/program-state";
import { isOurs } from "../../core/inventory/resource-history";

/**
 * Whether the cluster's machines or the command that removes its keys have no parent, as after `prepareCluster`. They
 * must stay there: under a new URN, the old command would be deleted, and remove the keys of a running cluster.
 */
export function hasPartsAtRoot(state: readonly OwnResource[], cluster: string): boolean {
  const endings = [
    `::command:local:Command::${scopedName(cluster, "keys")}`,
    `::mesos:cluster:GcpHosts::${cluster}-hosts`,
  ];
  return state.some(({ urn }) => endings.some((ending) => urn.endsWith(ending)));
}

/**
 * Whether this cluster may adopt the resources that release 0.2.0 created without a name prefix. Only one cluster can
 * adopt them, and that cluster must have existed before this update.
 */
export function adoptsUnprefixed(state: readonly OwnResource[], cluster: string): boolean {
  const owners = state
    .filter(({ urn }) => isOurs(urn) && ownerOf(urn) === undefined)
    .flatMap((one) => clusterOf(one) ?? []);
  return owners.length === 0 || owners.includes(cluster);
}

/**
 * Whether the cluster already exists and uses a Docker provider that it created itself. Such a cluster must keep
 * that provider, because Pulumi replaces every resource whose provider changes.
 */
export function hasOwnProvider(state: readonly OwnResource[], cluster: string): boolean {
  return state.some(({ urn, type }) => {
    if (type !== "pulumi:providers:docker" || !isOurs(urn) || typeAndName(urn)[1] !== "engine") return false;
    const owner = ownerOf(urn);
    return owner === undefined ? adoptsUnprefixed(state, cluster) : owner === cluster;
  });
}

/** Whether an earlier release has set up the cluster's hosts, with remote commands. */
export function hasRemoteCommands(state: readonly OwnResource[], cluster: string): boolean {
  return state.some(
    ({ urn }) => urn.includes(":SshHost$command:remote:Command::") && (ownerOf(urn) ?? cluster) === cluster,
  );
}

/** Whether the readiness check can have a digest without running again only for that. */
export function allowsShortDiff(state: readonly OwnResource[], { cluster, readiness }: ClusterPlan): boolean {
  const check = state.find(
    ({ urn }) =>
      isOurs(urn) && (ownerOf(urn) ?? cluster) === cluster && kindOf(...typeAndName(urn)) === "readiness",
  );
  if (check === undefined || hasDigest(check)) return true;
  const stdin = check.outputs?.stdin;
  return typeof stdin === "string" && !same((JSON.parse(stdin) as ReadinessPlan).nodes, readiness.nodes);
}

/**
 * Determines from a resource's labels which cluster it belongs to. Command resources have no labels, so their
 * standard input is searched for a cluster or container name instead.
 */
function clusterOf({ outputs: { labels, stdin } = {} }: OwnResource): string | undefined {
  if (Array.isArray(labels))
    return (labels as { label: string; value: string }[]).find(({ label }) => label === LABEL.cluster)?.value;
  if (typeof labels === "object") return (labels as Record<string, string> | null)?.["mesos-matrix-cluster"];
  if (typeof stdin !== "string") return undefined;
  const [, cluster, ofContainer] =
    /"cluster": ?"([^"]+)"|"container": ?"([^"]+)-(?:zookeeper|marathon)-1"/.exec(stdin) ?? [];
  return cluster ?? ofContainer;
}

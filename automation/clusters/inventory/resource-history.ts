import { hasDigest } from "../../../components/short-diff";
import { protectedError } from "../../../engine/retire";
import { hostsInState, knownFiles, type LoginFiles } from "../../../engine/ssh/stored-login";
import { same } from "../../../plan/changes/same";
import { LABEL } from "../../../plan/labels";
import { addressOf } from "../../../plan/hosts/moves";
import { hostOfResource, kindOf, ownerOf, scopedName, typeAndName } from "../../../plan/logical-names";
import type { ClusterPlan, HostLogin, ReadinessPlan, RetirementPlan } from "../../../plan/types";
import { ownState, type OwnResource } from "../pulumi/program-state";

/** Finds out how earlier updates of the current stack declared a cluster's resources. */
export async function resourceHistory(
  cluster: string,
): Promise<{ readonly adoptUnprefixed: boolean; readonly ownProvider: boolean; readonly atRoot: boolean }> {
  const state = await ownState();
  return {
    adoptUnprefixed: adoptsUnprefixed(state, cluster),
    ownProvider: hasOwnProvider(state, cluster),
    atRoot: hasPartsAtRoot(state, cluster),
  };
}

/**
 * Whether the cluster's machines or the command that removes its keys have no parent, as after `prepareCluster`. They
 * must stay there: under a new URN, the old command would be deleted, and remove the keys of a running cluster.
 */
function hasPartsAtRoot(state: readonly OwnResource[], cluster: string): boolean {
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

/** Whether the readiness check can have a digest without running again only for that. */
export async function allowsShortDiff({ cluster, readiness }: ClusterPlan): Promise<boolean> {
  const check = (await ownState()).find(
    ({ urn }) =>
      isOurs(urn) && (ownerOf(urn) ?? cluster) === cluster && kindOf(...typeAndName(urn)) === "readiness",
  );
  if (check === undefined || hasDigest(check)) return true;
  const stdin = check.outputs?.stdin;
  return typeof stdin === "string" && !same((JSON.parse(stdin) as ReadinessPlan).nodes, readiness.nodes);
}

/** Whether an earlier release has set up the cluster's hosts, with remote commands. */
export async function hasRemoteCommands(cluster: string): Promise<boolean> {
  return (await ownState()).some(
    ({ urn }) => urn.includes(":SshHost$command:remote:Command::") && (ownerOf(urn) ?? cluster) === cluster,
  );
}

/**
 * Pulumi refuses a deletion by the `protect` in the state, not that in the program, and only after the nodes have stopped.
 * The stored retirement commands tell whether the cluster was protected (components/retirement.ts).
 * @throws PreconditionError if the plan drops a container of such a cluster
 */
export async function refuseProtectedRemoval(plan: ClusterPlan): Promise<void> {
  const leaving = protectedRemovals(await ownState(), plan);
  if (leaving.length > 0) throw protectedError(plan.cluster, leaving);
}

export function protectedRemovals(state: readonly OwnResource[], plan: ClusterPlan): string[] {
  const { cluster, containers } = plan;
  return state
    .filter(
      ({ urn, outputs }) =>
        ownerOf(urn) === cluster &&
        kindOf(...typeAndName(urn)) === "retirement" &&
        outputs?.create === "refuse",
    )
    .flatMap(({ urn, outputs }) =>
      (JSON.parse(String(outputs?.stdin)) as RetirementPlan).containers.filter((stored) =>
        containers.every((one) => one.name !== stored || addressOf(plan, one) !== hostOfResource(urn)),
      ),
    );
}

/** Returns the key and known hosts that an earlier update stored for a login, if any. */
export async function earlierFiles(login: HostLogin): Promise<LoginFiles | undefined> {
  if (login.stored !== undefined) hostsInState(await ownState(), login.stored.cluster);
  return knownFiles(login);
}

/** Counts the resources of a type that the current stack already has for a cluster or host pool. */
export async function existingCount(owner: string, type: string): Promise<number> {
  const state = await ownState();
  return state.filter((one) => one.type === type && isOurs(one.urn) && (ownerOf(one.urn) ?? owner) === owner)
    .length;
}

function isOurs(urn: string): boolean {
  return /mesos:cluster:\w+\$/.test(urn);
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

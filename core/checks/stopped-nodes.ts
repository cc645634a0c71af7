import { advisedCluster } from "../inventory/advised-cluster";
import { advise } from "../base/advice";
import { type HostLinks, withHosts } from "../connection/host-links";
import { PreconditionError } from "../base/errors";
import { hostIdOf } from "../model/host-moves";
import type { ClusterPlan, ReadinessNode, ReadinessPlan } from "../model/plan";
import type { NodeObservation } from "../observation/observation";
import { observe, observeContainers } from "../observation/observe";
import { hasFinished } from "../observation/judge-user";
import type { VisibleDeployment } from "../inventory/deployed";
import { hostId } from "../model/logical-names";
import { plural } from "../base/text";
import { waitUntil } from "../base/wait";
import { silentHostRemedies } from "../model/host-remedies";
import { located } from "../records/host-record";
import { HostError } from "../ssh/link";

/** A node that is down and will not restart automatically. */
export interface DownNode {
  readonly node: ReadinessNode;
  readonly state: "stopped" | "paused" | "missing";
}

/** Lists the nodes that are down, in plan order. A node that the engine is restarting does not count. */
export function findDownNodes(seen: readonly NodeObservation[]): DownNode[] {
  return seen.flatMap((one): DownNode[] => {
    const { node, container } = one;
    if (container === undefined) return [{ node, state: "missing" }];
    if (container.status === "running" || container.status === "restarting") return [];
    if (hasFinished(one) || node.user?.isTest === true) return [];
    return [{ node, state: container.status === "paused" ? "paused" : "stopped" }];
  });
}

/** Lists the nodes that are down now. */
export async function downNodes(plan: ReadinessPlan, links: HostLinks): Promise<DownNode[]> {
  return findDownNodes(await observeContainers(plan, links));
}

/**
 * Builds the lines that report stopped or missing nodes, with the command that restores them. Empty if no
 * node is down.
 */
export function downLines(cluster: string, down: readonly DownNode[]): string[] {
  const keys = (missing: boolean): string[] =>
    down.filter(({ state }) => (state === "missing") === missing).map(({ node }) => node.key);
  const stopped = keys(false);
  const missing = keys(true);
  const lines: string[] = [];
  if (stopped.length === 1)
    lines.push(`${stopped.join()} is down`, `start it with: ${advise("start", cluster, stopped.join())}`);
  if (stopped.length > 1)
    lines.push(`${stopped.join(", ")} are down`, `start them with: ${advise("start", cluster)}`);
  if (missing.length === 0) return lines;
  const containers = `the ${plural(missing.length, "container")} of ${missing.join(", ")}`;
  return [
    ...lines,
    `${containers} ${plural(missing.length, "was", "were")} removed`,
    recreateRemedy(cluster),
  ];
}

/** Says how to recreate a cluster's containers. */
export function recreateRemedy(name: string): string {
  const cluster = advisedCluster(name);
  if (cluster.kind === "program") return `run ${advise("up", cluster, "--refresh")}`;
  return cluster.kind === "lasting"
    ? `run ${advise("up")} again with the file or options of ${name}`
    : `run its test again; to remove this cluster: ${advise("down", cluster)}`;
}

/** Checks which of the cluster's nodes are down now, and builds the lines that report them. */
export async function downLinesNow(cluster: string, plan: ReadinessPlan): Promise<string[]> {
  return downLines(cluster, await withHosts(plan.hosts, (links) => downNodes(plan, links)));
}

/** Builds the error for a command that needs a leading master when there is none. */
export async function withoutLeader({ cluster, readiness }: ClusterPlan): Promise<PreconditionError> {
  const down = await downLinesNow(cluster, readiness);
  const first = `${cluster} has no leading master now`;
  return new PreconditionError(
    down.length === 0 ? `${first}\nsee ${advise("logs", cluster)}` : [first, ...down].join("\n"),
  );
}

/** Names the hosts that do not answer, and the nodes on them. */
export function deadHostLines({ plan, unreachable = [] }: VisibleDeployment): string[] {
  return unreachable.flatMap(({ host, why, lacksKey }) => {
    const keys = plan.readiness.nodes
      .filter((node) => hostIdOf(plan, node) === hostId(host))
      .map(({ key }) => key);
    return [
      why,
      ...(keys.length === 0 ? [] : [`  it has ${keys.join(", ")}`]),
      ...(lacksKey ? [] : silentHostRemedies(plan.cluster, host)).map((line) => `  ${line}`),
    ];
  });
}

/**
 * How many seconds to wait for a node to respond. This allows for an in-place upgrade, during which an agent is
 * down for about 7 seconds.
 */
const timeoutSeconds = 15;
const pauseMilliseconds = 500;

/**
 * Returns the keys of the nodes that do not respond. The caller recreates these nodes, because they have no
 * state worth keeping and their old settings may be the cause of the failure.
 */
export async function failingNodes(
  plan: ClusterPlan,
  keys: ReadonlySet<string>,
): Promise<ReadonlySet<string>> {
  if (keys.size === 0) return keys;
  const { readiness } = located(plan);
  const nodes = readiness.nodes.filter(({ key }) => keys.has(key));
  const hosts = readiness.hosts.filter(({ key }) => nodes.some(({ host }) => host === key));
  try {
    const { value } = await withHosts(hosts, (links) =>
      waitUntil(
        async () => (await observe({ ...readiness, nodes }, links)).filter(({ healthy }) => !healthy),
        (failing) => failing.length === 0,
        { timeoutSeconds, pauseMilliseconds },
      ),
    );
    return new Set(value.map(({ node }) => node.key));
  } catch (error) {
    // Ignore an unreachable host here, because the update reports it later.
    if (error instanceof HostError) return new Set();
    throw error;
  }
}

import { withHosts, type HostLinks } from "../../engine/hosts";
import type { ReadinessPlan, ReadinessNode } from "../../plan/types";
import { judge } from "../../readiness/judge";
import { observe } from "../../readiness/observe";
import { deployedPlan } from "../inventory/deployed";

/** The current leading master, if any. */
export async function leaderNow(plan: ReadinessPlan, links: HostLinks): Promise<ReadinessNode | undefined> {
  const masters = plan.nodes.filter(({ role }) => role === "master");
  return judge(await observe({ ...plan, nodes: masters }, links)).leader;
}

/** The key of a running cluster's leading master. */
export async function leaderOf(name: string): Promise<string | undefined> {
  const { readiness } = await deployedPlan(name);
  return withHosts(readiness.hosts, async (links) => (await leaderNow(readiness, links))?.key);
}

/** Builds the error message for an unknown node name, or for the name `leader` if there is currently no leader. */
export function unknownNode(cluster: string, wanted: string, nodes: readonly string[]): string {
  return wanted === "leader"
    ? `${cluster} has no leading master now\nsee mesos-matrix status ${cluster}`
    : `${cluster} has no node ${wanted}\nwrite leader, or one of ${nodes.join(", ")}`;
}

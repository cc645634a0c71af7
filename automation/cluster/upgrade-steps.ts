import { withHosts } from "../../engine/hosts";
import { dangers } from "../../mesos/dangers";
import { changesBetween } from "../../plan/changes/changes";
import { stepsOf } from "../../plan/changes/steps";
import { changingPrograms } from "../../plan/living-containers";
import type { ClusterPlan } from "../../plan/types";
import { judge } from "../../readiness/judge";
import { observe } from "../../readiness/observe";
import { registryRefusal } from "../../readiness/registry-refusal";
import { stepsOf as orderOf } from "../../readiness/rollout-steps";
import { located } from "../inventory/host-addresses";
import { tasksAtRisk } from "./tasks-at-risk";

/** What an upgrade does, in order, and what stands against it, a sentence each. */
export interface UpgradeSteps {
  readonly steps: readonly string[];
  readonly warnings: readonly string[];
}

/** Looks at the running cluster, and tells how it would become that of the other plan. Nothing is changed. */
export async function upgradeSteps(
  before: ClusterPlan,
  after: ClusterPlan,
  signal: AbortSignal,
): Promise<UpgradeSteps> {
  const { readiness } = located(before);
  const changing = changingPrograms(before, after);
  const next = after.readiness.nodes.filter(({ key }) => changing.has(key));
  const { leader, refusal } = await withHosts(
    readiness.hosts,
    async (links) => {
      const seen = await observe(readiness, links, signal);
      const leader = judge(seen).leader?.key;
      const masters = next.filter(({ role }) => role === "master");
      const observed = seen.find(({ node }) => node.key === leader);
      return { leader, refusal: await registryRefusal(observed, masters, links) };
    },
    signal,
  );
  const masters = after.readiness.nodes.filter(({ role }) => role === "master").length;
  const order = orderOf(
    next.map((node) => ({ node, from: [], to: [] })),
    { masters, leader },
  );
  const { changes, operations } = changesBetween(before, after);
  // Each step waits until the cluster is ready.
  const others = operations.filter(({ kind }) => kind !== "readiness");
  const dangerous = new Set(changes.flatMap((change) => change.dangers));
  const cost = (key: string, role: string): string => {
    if (role === "agent") return "is down for about 7 s, and its tasks keep running";
    return key === leader ? "leads: about 12 s without a leading master" : "is down for a moment";
  };
  return {
    steps: [
      ...stepsOf(after, others, []),
      ...order.flatMap(({ changes: nodes }) =>
        nodes.map(({ node: { key, role } }) => `${key} ${cost(key, role)}`),
      ),
    ],
    warnings: [
      ...(refusal === undefined ? [] : [refusal]),
      ...dangers()
        .filter(({ id }) => dangerous.has(id))
        .map(({ title }) => `${title}: the upgrade wants --yes`),
      ...(await tasksAtRisk(before, after)),
    ],
  };
}

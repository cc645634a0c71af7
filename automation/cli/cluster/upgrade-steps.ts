import { withHosts } from "../../../core/connection/host-links";
import { marathonFailover } from "../../../core/mesos/services/marathon-exit-codes";
import { agentsGoFirst } from "../../../core/mesos/upgrades";
import { mastersVersion } from "../../../core/model/node-settings";
import { stepsOf } from "../../../core/update/changes/steps";
import type { ClusterChange } from "../../../core/model/cluster-change";
import { changingPrograms } from "../../../core/plan/living-containers";
import { logicalName } from "../../../core/model/logical-names";
import { judge } from "../../../core/readiness/judge";
import { observe } from "../../../core/observation/observe";
import { registryRefusal } from "../../../core/readiness/rollout/registry-refusal";
import { rolloutSteps as orderOf } from "../../../core/readiness/rollout/rollout-steps";
import { located } from "../../../core/records/host-record";
import { noteLine } from "../../../core/model/spec/rule";
import { findStages } from "../../clusters/update/in-stages";

/** An upgrade's ordered steps and its warnings. Each entry is one sentence. */
export interface UpgradeSteps {
  readonly steps: readonly string[];
  readonly warnings: readonly string[];
}

/** Inspects the running cluster and lists the steps of the change, without changing anything. */
export async function upgradeSteps(change: ClusterChange, signal: AbortSignal): Promise<UpgradeSteps> {
  const after = change.after.plan;
  const newest = change.before?.plan ?? after;
  const before = change.before?.applied ?? newest;
  const { readiness } = located(newest);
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
    { masters, leader, agentsFirst: agentsGoFirst(mastersVersion(before), mastersVersion(after)) },
  );
  // List no operations if the cluster never became ready. It has no applied plan to compare against, so every
  // container would appear to be new.
  const operations = change.before?.applied === undefined ? [] : change.diff.operations;
  // Do not list readiness checks as separate steps, because every step already waits until the cluster is
  // ready.
  const others = operations.filter(({ kind }) => kind !== "readiness");
  const cost = (key: string, role: string): string => {
    if (role === "agent") return "is down for about 7 s, and its tasks keep running";
    return key === leader ? "is the leader: about 12 s without a leading master" : "is down for a moment";
  };
  const inPlace = order.flatMap(({ changes }) => changes.map(({ node }) => node));
  const stages = await findStages(change, signal);
  const staged = after.containers.filter(({ key }) => stages.some(({ keys }) => keys.includes(key)));
  const replacement = (key: string): string =>
    staged.some((one) => one.key === key && one.role === "agent")
      ? `${key} gets a new container, and its tasks end`
      : `${key} gets a new container, and keeps the registry${key === leader ? "; it is the leader, so there is an election" : ""}`;
  const inPlaceSteps = (keys: readonly string[]): string[] =>
    inPlace.filter(({ key }) => keys.includes(key)).map(({ key, role }) => `${key} ${cost(key, role)}`);
  const stagedNames = staged.map((container) => logicalName(after, container));
  const unstaged = others.filter(({ kind, key }) => kind !== "container" || !stagedNames.includes(key));
  return {
    steps: [
      ...stepsOf(after, unstaged, []),
      ...(stages.length === 0 ? [{ keys: [...changing], replaces: false }] : stages).flatMap(
        ({ keys, replaces }) => (replaces ? keys.map(replacement) : inPlaceSteps(keys)),
      ),
    ],
    warnings: [
      ...(refusal === undefined ? [] : [refusal]),
      ...change.review.refused.map(noteLine),
      ...change.dangers.map(({ title }) => `${title}: the upgrade needs --yes`),
      ...change.tasksAtRisk,
      ...(leader !== undefined &&
      changing.has(leader) &&
      readiness.nodes.some(({ role }) => role === "marathon")
        ? [marathonFailover]
        : []),
    ],
  };
}

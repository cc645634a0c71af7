import { withHosts } from "../../../core/connection/host-links";
import {
  type HeldBack,
  replacedNodes,
  type Stage,
  stagesOf,
  stageText,
} from "../../../core/update/changes/stages";
import type { ClusterChange, UpOutcome } from "../../../core/model/cluster-change";
import { portablePlan } from "../../../core/model/logins";
import { judge } from "../../../core/readiness/judge";
import { observe } from "../../../core/observation/observe";
import { readWithStack } from "../../../core/inventory/deployed";
import type { StackOfCluster } from "../../../core/inventory/find-stack";
import { located } from "../../../core/records/host-record";
import { planChange } from "../../../core/change/change";

export interface StageOptions {
  /** The target's name in messages. */
  readonly to: string;
  /** Applies one stage, and waits until the cluster is ready. */
  readonly apply: (change: ClusterChange, found?: StackOfCluster) => Promise<UpOutcome>;
  readonly onStep: (text: string) => void;
  /** Once this aborts, no further stage begins. */
  readonly signal: AbortSignal;
}

/** Inspects the running cluster, and divides an upgrade that replaces nodes into stages. Empty for any other change. */
export async function findStages(
  { before, after, hasNewContents }: ClusterChange,
  signal: AbortSignal,
): Promise<Stage[]> {
  // A stage cannot hold back the new content of a file, because no plan has the old one.
  if (before?.applied === undefined || hasNewContents === true) return [];
  const from = portablePlan(before.applied);
  const to = portablePlan(after.plan);
  if (stagesOf(from, to).length === 0) return [];
  const { readiness } = located(before.plan ?? before.applied);
  const seen = await withHosts(readiness.hosts, (links) => observe(readiness, links, signal), signal);
  const halfChanged =
    before.attempted === undefined ? [] : replacedNodes(from, portablePlan(before.attempted));
  const down = seen.filter(({ healthy }) => !healthy).map(({ node }) => node);
  return stagesOf(from, to, {
    leader: judge(seen).leader?.key,
    broken: [...halfChanged, ...down].map(({ key }) => key),
  });
}

/**
 * Applies an upgrade stage by stage. Nodes that do not become ready in new containers get their old ones back, and
 * earlier stages stay. Every stage is a complete update, so an interrupted upgrade continues when it is planned again.
 * The caller must hold the cluster.
 */
export async function applyInStages(
  { before, after }: ClusterChange,
  stages: readonly Stage[],
  options: StageOptions,
): Promise<UpOutcome> {
  const { apply, signal } = options;
  const from = before?.applied;
  if (from === undefined) throw new Error("only a cluster that was ready can be upgraded in stages");
  const { spec, ownership, plan } = after;
  return takeStages(stages, options, async (held) => {
    const { deployed, stack } = (await readWithStack(spec.name)) ?? {};
    const given = { deployed, ownership, images: plan.images, heldBack: { from, ...held } };
    return apply(await planChange(spec, { ...given, onProgress: () => undefined, signal }), stack);
  });
}

/** @param applyWith applies the upgrade to all nodes but those that are held back */
async function takeStages(
  stages: readonly Stage[],
  { to, onStep, signal }: Omit<StageOptions, "apply">,
  applyWith: (held: Omit<HeldBack, "from">) => Promise<UpOutcome>,
): Promise<UpOutcome> {
  let up: UpOutcome = { kind: "ready" };
  for (const [i, stage] of stages.entries()) {
    signal.throwIfAborted();
    onStep(stageText(stage, to));
    const later = stages.slice(i + 1).flatMap(({ keys }) => keys);
    up = await applyWith({ keys: later });
    if (up.kind === "ready") continue;
    // The readiness check has already rolled back a change in place.
    if (!stage.replaces || up.kind === "locked" || signal.aborted) return up;
    const names = stage.keys.join(" and ");
    onStep(`rolling back ${names}`);
    const back = await applyWith({ keys: [...stage.keys, ...later], restored: stage.keys });
    const result = back.kind === "ready" ? "so the change was rolled back" : "and could not be rolled back";
    const lines = [
      `upgrade incomplete: ${names} did not become ready with Mesos ${to}, ${result}:`,
      up.message,
    ];
    return {
      kind: up.kind,
      message: [...lines, ...(back.kind === "ready" ? [] : [back.message])].join("\n"),
    };
  }
  return up;
}

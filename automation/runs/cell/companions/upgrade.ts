import { setTimeout as pause } from "node:timers/promises";
import { failureMessage } from "../../../../core/connection/failure";
import { withHosts } from "../../../../core/connection/host-links";
import { replacedNodes } from "../../../../core/update/changes/stages";
import type { ClusterChange } from "../../../../core/model/cluster-change";
import { portablePlan } from "../../../../core/model/logins";
import type { ReadinessPlan } from "../../../../core/model/plan";
import { observe } from "../../../../core/observation/observe";
import type { NotReady } from "../../../../core/readiness/prove";
import { versionMismatch } from "../../../../core/readiness/reported-version";
import { rollOut } from "../../../../core/readiness/rollout/rollout";
import type { StageOptions } from "../../../clusters/update/in-stages";
import { recordCluster } from "../../../../core/records/cluster-record";
import { readDeployed } from "../../../../core/inventory/deployed";
import { located } from "../../../../core/records/host-record";
import type { ClusterUpgrade } from "../../../worker/protocol";
import type { UpgradeOutcome } from "../../../observation/evidence/facts";
import type { Cell } from "../cell";
import type { Companion } from "./companion";
import { meanwhile, type Meanwhile, type MeanwhileContext } from "./meanwhile";
import type { TestStatus } from "./status";

type Outcome = Omit<UpgradeOutcome, "steps">;

/**
 * Upgrades the cell's cluster node by node, beginning a set time after the test starts. If no container is
 * replaced, Pulumi is not involved: the new plan is saved in the cluster's record, and the next `up` updates the stack.
 */
export function upgradeDuringTest(cell: Cell, upgrade: ClusterUpgrade, status: TestStatus): Companion {
  let running: Meanwhile<Outcome> | undefined;
  return {
    onCommand() {
      const steps = { source: "upgrade", out: cell.job.out, onStep: status.show };
      running = meanwhile(steps, (test) => runUpgrade(cell, upgrade, test));
    },
    end: async () => ({ upgrade: await running?.end() }),
  };
}

async function runUpgrade(
  { job: { change }, signal }: Cell,
  upgrade: ClusterUpgrade,
  { testEnded, step, writeMarkerFile }: MeanwhileContext,
): Promise<Outcome> {
  const { to } = upgrade;
  const either = AbortSignal.any([signal, testEnded]);
  let replaced: Pick<UpgradeOutcome, "replaced"> = {};
  try {
    await pause(upgrade.after * 1000, undefined, { signal: either });
    // Import the planner lazily, because the worker needs it only for cells with an upgrade.
    const { planChange } = await import("../../../../core/change/change.js");
    // Do not ask for confirmation of the upgrade's risks, because the test is meant to exercise them.
    const planned = await planChange(upgrade.spec, {
      deployed: await readDeployed(upgrade.spec.name),
      ownership: change.after.ownership,
      images: upgrade.images,
      onProgress: () => undefined,
      signal: either,
    });
    const { after } = planned;
    const { readiness } = located(after.plan);
    const running = planned.before?.applied ?? change.after.plan;
    if (replacedNodes(portablePlan(running), portablePlan(after.plan)).length > 0)
      replaced = { replaced: true };
    const stopped = replaced.replaced
      ? await replaceNodes(planned, { to, onStep: step, signal: either }, signal)
      : await rollOut(readiness, { onProgress: step, signal: either });
    signal.throwIfAborted();
    if (stopped?.byOwnExecutors === true)
      return { to, over: false, failure: stopped.missing?.slice(0, 3).join("\n"), byOwnExecutors: true };
    const failure = stopped?.message ?? (await nodesLeftBehind(readiness, either));
    if (failure !== undefined) return { to, over: false, failure, ...replaced };
    if (!replaced.replaced) recordCluster(after);
    step(`every node is Mesos ${to}`);
    writeMarkerFile("upgraded", to);
    return { to, over: true, failure: undefined, ...replaced };
  } catch (error) {
    return { to, over: false, failure: either.aborted ? undefined : failureMessage(error), ...replaced };
  }
}

/**
 * Replaces the nodes through Pulumi. Returns the failure, if there is one.
 * @param interrupted stops the current stage too, which the end of the test does not
 */
async function replaceNodes(
  change: ClusterChange,
  options: Omit<StageOptions, "apply">,
  interrupted: AbortSignal,
): Promise<(Pick<NotReady, "message"> & Partial<Pick<NotReady, "missing" | "byOwnExecutors">>) | undefined> {
  const { applyInStages, findStages } = await import("../../../clusters/update/in-stages.js");
  const { bringUp } = await import("../../../clusters/update/up.js");
  const progress = { signal: interrupted, startsContainers: true as const, onProgress: () => undefined };
  const apply: StageOptions["apply"] = (one, found) => bringUp(one, { ...progress, found });
  const stages = await findStages(change, options.signal);
  if (stages.length === 0) options.onStep(`all nodes become Mesos ${options.to} in new containers`);
  const up = await (stages.length === 0
    ? apply(change)
    : applyInStages(change, stages, { ...options, apply }));
  return up.kind === "ready" ? undefined : up;
}

/** The rollout skips a container that is not running, and the test may have started it again since. */
async function nodesLeftBehind(plan: ReadinessPlan, signal: AbortSignal): Promise<string | undefined> {
  const seen = await withHosts(plan.hosts, (links) => observe(plan, links, signal), signal);
  const left = seen.flatMap((one) => {
    const other = versionMismatch(one);
    return other === undefined ? [] : [`${one.node.key} still runs ${other}`];
  });
  return left.length === 0 ? undefined : left.join(", ");
}

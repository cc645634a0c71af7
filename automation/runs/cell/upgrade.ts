import { setTimeout as pause } from "node:timers/promises";
import { failureMessage } from "../../../engine/failure";
import { withHosts } from "../../../engine/hosts";
import type { ReadinessPlan } from "../../../plan/types";
import { observe } from "../../../readiness/observe";
import { versionMismatch } from "../../../readiness/reported-version";
import { rollOut } from "../../../readiness/rollout";
import { recordCluster } from "../../clusters/inventory/cluster-record";
import { readDeployed } from "../../clusters/inventory/deployed";
import { located } from "../../clusters/inventory/host-addresses";
import type { CellJob } from "../../worker/protocol";
import type { UpgradeOutcome } from "../../observation/evidence/facts";
import { meanwhile, type Meanwhile } from "./meanwhile";

/**
 * Upgrades the cell's cluster node by node, beginning a set time after the test starts. No container is
 * replaced, so Pulumi is not involved. The new plan is saved in the cluster's record, and the next `up` updates
 * the stack.
 */
export function upgradeDuringTest(
  { change, out, upgrade }: CellJob & Required<Pick<CellJob, "upgrade">>,
  signal: AbortSignal,
  onStep: (text: string) => void,
): Meanwhile<Omit<UpgradeOutcome, "steps">> {
  const to = upgrade.spec.masters.version;
  return meanwhile({ source: "upgrade", out, onStep }, async ({ testEnded, step, writeMarkerFile }) => {
    const either = AbortSignal.any([signal, testEnded]);
    try {
      await pause(upgrade.after * 1000, undefined, { signal: either });
      // Import the planner lazily, because the worker needs it only for cells with an upgrade.
      const { planChange } = await import("../../clusters/change/change.js");
      // Do not ask for confirmation of the upgrade's risks, because the test is meant to exercise them.
      const { after } = await planChange(upgrade.spec, {
        deployed: await readDeployed(upgrade.spec.name),
        ownership: change.after.ownership,
        images: upgrade.images,
        say: () => undefined,
        signal: either,
      });
      const { readiness } = located(after.plan);
      const stopped = await rollOut(readiness, { onProgress: step, signal: either });
      const failure = stopped?.message ?? (await nodesLeftBehind(readiness, either));
      if (failure !== undefined) return { to, over: false, failure };
      recordCluster(after);
      step(`every node is Mesos ${to}`);
      writeMarkerFile("upgraded", to);
      return { to, over: true, failure: undefined };
    } catch (error) {
      return { to, over: false, failure: either.aborted ? undefined : failureMessage(error) };
    }
  });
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

import { advise } from "../../../core/base/advice";
import { buildDrill, type DrillInput } from "../../../core/drills/drill-schema";
import { momentTexts } from "../../drills/moment";
import { drillDoubt, drillProblem } from "../../drills/problem";
import { recordedRegistry } from "../../drills/registry";
import { drillCluster, momentSeconds } from "../../drills/running-cluster";
import { deployedPlan } from "../../../core/inventory/deployed";
import { erasureRefusal } from "../../../core/lifetime/ownership";
import { claimCounts, claimLines, drillSummary } from "../../report/claims";
import type { Interruption } from "../../terminal/interruption";
import { answer, rest, info, warn, working } from "../messages";

export interface DrillCommandOptions extends Omit<DrillInput, "name"> {
  readonly json?: boolean;
  readonly yes?: boolean;
}

/**
 * `mesos-matrix drill NAME DRILL`: injects a fault into a running cluster, undoes it, and checks the
 * recovery. Exits with 5 if a claim failed or could not be checked, or the drill never started, and with 4 if the
 * cluster did not recover.
 */
export async function drillCommand(
  cluster: string,
  name: string,
  options: DrillCommandOptions,
  interruption: Interruption,
): Promise<number> {
  const drill = buildDrill(name, options);
  const plan = await deployedPlan(cluster);
  const refusal = options.yes === true ? undefined : erasureRefusal(plan, drill);
  if (refusal !== undefined) {
    warn(`${refusal}\nto go ahead, pass --yes`);
    return 2;
  }
  const awaited = `waiting until ${momentTexts.task.awaited}`;
  const outcome = await drillCluster(plan, drill, {
    signal: interruption.signal,
    onProgress: info,
    registry: recordedRegistry(cluster),
    onStep: (text) => {
      interruption.cleaning = () => "undoing the drill";
      info(text);
    },
    onWaiting: (text) => working(text === awaited ? `${text} (--when now does not wait)` : text),
  }).finally(rest);
  const { result, missed } = outcome;
  const problem = drillProblem(outcome);
  const doubt = problem === undefined ? drillDoubt(result) : undefined;
  const passed = problem === undefined && doubt === undefined;
  const lines =
    result === undefined
      ? []
      : [`${drillSummary(result)}: ${claimCounts(result)}`, ...claimLines(result), ""];
  const reason = problem?.reason ?? doubt?.text ?? "";
  answer(
    options,
    { cluster, passed, ...(doubt === undefined ? {} : { unverified: true }), reason, drill: result ?? null },
    lines.join("\n"),
  );
  if (missed !== undefined && problem?.of === "framework")
    warn(`${reason}\nstart your framework within ${momentSeconds} s of this command, or add --when now`);
  else if ((missed ?? outcome.ineffective) !== undefined) warn(`${reason}\nsee ${advise("logs", cluster)}`);
  else if (doubt !== undefined)
    warn(
      `the drill is unverified, because a claim could not be checked\nto accept that, pass --waive ${doubt.claims.join(" ")}`,
    );
  return passed ? 0 : problem?.of === "cluster" ? 4 : 5;
}

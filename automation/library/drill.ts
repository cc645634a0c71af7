import { z } from "zod";
import { buildDrill, drillInput, drillSchema } from "../../core/drills/drill-schema";
import type { DrillName, DrillSpec } from "../../core/model/spec/drill-spec";
import { PreconditionError } from "../../core/base/errors";
import { erasureRefusal } from "../../core/lifetime/ownership";
import { ConfigError } from "../../core/validation/problem";
import { checkSchema } from "../../core/validation/schema-check";
import { readSource } from "../../core/config/yaml/source";
import type { ClusterPlan } from "../../core/model/plan";
import { momentTexts } from "../drills/moment";
import { drillDoubt, drillProblem } from "../drills/problem";
import { drillCluster, type SiteOptions } from "../drills/running-cluster";
import type { DrillResult } from "../report/report-types.generated";
import type { DrillOutcome } from "../observation/evidence/facts";
import { longWaits, type ScriptCaller } from "./progress";
import { requirePlain, withoutLines } from "../../core/system/argument-checks";
import type { DrillSettings } from "./matrix-settings.generated";

/** A drill in the same format as `test.drill` in a matrix file. */
export type DrillConfig = DrillName | DrillSettings;

/** The options of a cluster's `drill`. */
export interface DrillOptions {
  /**
   * Whether `agent-lost` may erase an agent's data on a lasting cluster, like `mesos-matrix drill --yes`.
   * @default false
   */
  readonly yes?: boolean;
}

/** Thrown if a drill (a fault injection) was never triggered, or one of its claims failed or could not be checked. */
export class DrillError extends Error {
  override readonly name = "DrillError";

  constructor(
    message: string,
    /** The drill's result, or undefined if the drill never began. */
    readonly result: DrillResult | undefined,
  ) {
    super(message);
  }
}

/**
 * Runs a drill for the library API. The promise rejects if a recovery check fails, so that a test cannot overlook
 * the failure.
 */
export async function drillInProgram(
  plan: ClusterPlan,
  words: DrillConfig,
  { isSilent, yes, ...options }: SiteOptions & Pick<DrillOptions, "yes"> & Pick<ScriptCaller, "isSilent">,
): Promise<DrillResult> {
  const drill = withoutLines("drill", () => checked(words));
  const refusal = yes === true ? undefined : erasureRefusal(plan, drill);
  if (refusal !== undefined)
    throw new PreconditionError(`${refusal}\nto go ahead, pass the option { yes: true }`);
  using waits = longWaits(`drill ${drill.name}`);
  const onWaiting = isSilent ? waits.begin : options.onProgress;
  const forTask = `waiting until ${momentTexts.task.awaited}`;
  const remedy = `start your framework first, or pass { name: "${drill.name}", when: "now" }`;
  const outcome = await drillCluster(plan, drill, {
    ...options,
    onStep: isSilent ? waits.end : options.onProgress,
    onWaiting: (text) => onWaiting(text === forTask ? `${text} (${remedy})` : text),
  });
  return passedDrillResult(outcome);
}

/** @throws DrillError if the drill did not pass */
function passedDrillResult(outcome: DrillOutcome): DrillResult {
  const { result } = outcome;
  const problem = drillProblem(outcome);
  if (problem !== undefined || result === undefined) throw new DrillError(problem?.reason ?? "", result);
  const doubt = drillDoubt(result);
  if (doubt === undefined) return result;
  const waiver = `waive: ${JSON.stringify(doubt.claims)}`;
  throw new DrillError(`${doubt.text}\nto accept that, add ${waiver} to the drill`, result);
}

function checked(words: DrillConfig): DrillSpec {
  requirePlain("drill", words);
  const schema = z.strictObject({ drill: drillSchema });
  const source = readSource(JSON.stringify({ drill: words }, null, 2), "drill");
  const { output, faults } = checkSchema(schema, source, schema);
  const input = drillInput(output?.drill);
  if (input.name !== undefined) return buildDrill(input.name, input);
  const unnamed = { message: "the drill has no name", remedy: 'add name: "leader-dies"' };
  throw new ConfigError(
    source.problems(faults.length > 0 ? faults : [{ path: ["drill"], at: "key", ...unnamed }]),
  );
}

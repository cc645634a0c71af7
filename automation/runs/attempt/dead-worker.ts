import { removeCluster } from "../../clusters/removal/remove-cluster";
import { keepEvidence } from "../../observation/evidence/keep";
import { warningsWith } from "../../report/warnings";
import { endLeftoverProcesses } from "../../../core/system/leftover-processes";
import type { CellJob, CellOutcome, JudgedAttempt } from "../../worker/protocol";
import { leftAfter } from "../cell/cleanup";
import { outcomeOf } from "../cell/judge";
import { findEngineStop } from "../machines/engine-stop";
import { redactFolder } from "../results/redact-results";
import type { Attempt } from "./context";

interface Death {
  /** How the worker ended. */
  readonly died: string;
  /** Whether we killed it, because the user gave up waiting. */
  readonly killed: boolean;
  readonly log: string;
  /** Set if only the removal remained. */
  readonly beforeRemoval: JudgedAttempt | undefined;
}

/** Finishes the job of a worker that has died. The cell gets an error, unless only the removal remained. */
export async function finishForWorker(
  { run: { filter }, timeline }: Attempt,
  { change, out, test, policy }: CellJob,
  { died, killed, log, beforeRemoval }: Death,
): Promise<CellOutcome> {
  const { plan } = change.after;
  const warnings = warningsWith("unfiltered-file", redactFolder(out, filter, test.junit));
  if (killed) {
    endLeftoverProcesses(plan.cluster);
    return { ...outcomeOf({ up: { kind: "ready" }, interrupted: true }, policy), warnings };
  }
  const up = {
    kind: "error" as const,
    message: `the cell's process ended unexpectedly (${died})\nsee ${log}`,
  };
  const engineStop = await findEngineStop(plan);
  const attempt = beforeRemoval ?? {
    ...outcomeOf({ up, engineStop, interrupted: false }, policy),
    evidence: await keepEvidence({ plan, out, engineStop }, up, undefined, filter),
    warnings,
  };
  timeline.progress("destroy", engineStop === undefined ? up.message : "");
  const left = await removeCluster(plan.cluster).catch((error: unknown) => [
    leftAfter(error, plan.cluster, engineStop),
  ]);
  return { ...attempt, kept: false, left, engineStop };
}

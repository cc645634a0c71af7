import { noteLine } from "../../../config/compatibility/review";
import type { RuleNote } from "../../../config/spec";
import { mergeByTime } from "../../observation/evidence/story";
import type { CellResult } from "../../report/run-report";
import { type Warning, warningFields, warningsWith } from "../../report/warnings";
import type { CellOutcome } from "../../worker/protocol";
import type { QueuedMatrixCell } from "../scheduling/queued-cells";
import type { CellTimeline } from "../results/timeline";
import type { Checkout } from "../../clusters/warm/warm-clusters";
import { withCleanup } from "../cell/judge";
import { keptFiles } from "./kept-files";

/** An attempt's outcome, and what was prepared for it before it ended. */
export interface Ended {
  readonly outcome: CellOutcome;
  readonly checkout: Checkout | undefined;
  readonly images: CellResult["images"];
  readonly setup?: CellResult["setup"];
}

/** Returns an attempt's entry in the report. */
export function resultOf(
  attempt: QueuedMatrixCell & { readonly folder: string; readonly timeline: CellTimeline },
  { outcome, checkout, images, setup }: Ended,
): CellResult {
  const { cell, about, folder, timeline } = attempt;
  const { verdict, reason, exitCode, ...marks } = withCleanup(outcome.judged, outcome);
  const { evidence, builds } = outcome;
  const { test, upgrade, drill } = outcome.facts;
  const { project, ...basics } = about;
  const times = timeline.end();
  const files = keptFiles(folder, verdict);
  // Keep the schema's field order, so that reading and rewriting a report does not change it.
  return {
    ...basics,
    images,
    ...(builds.length === 0 ? {} : { builds }),
    ...(project === undefined ? {} : { project }),
    ...(setup === undefined ? {} : { setup }),
    verdict,
    reason,
    exitCode,
    cause: verdict === "interrupted" ? null : (evidence?.cause ?? null),
    kept: outcome.kept,
    ...(checkout && { cluster: checkout.change.after.spec.name }),
    ...(checkout === undefined || checkout.isShared === true
      ? {}
      : { reused: checkout.leader !== undefined }),
    attempts: [],
    ...times,
    events: mergeByTime(times.events, [
      ...(evidence?.story ?? []),
      ...(upgrade?.steps ?? []),
      ...(drill?.steps ?? []),
    ]),
    testTail: files.testTail,
    tests: test?.tests ?? null,
    ...(test === undefined || test.unread.length === 0 ? {} : { unreadJunit: test.unread }),
    ...(drill?.result === undefined ? {} : { drill: drill.result }),
    logs: files.logs,
    evidence: files.evidence,
    ...warningFields([
      ...cell.warnings.map(ruleWarning),
      ...(test?.warnings ?? []),
      ...warningsWith("omitted-steps", cell.omittedSteps),
      ...outcome.warnings,
      ...warningsWith("incomplete-evidence", evidence?.warnings),
    ]),
    ...(test?.contact === undefined ? {} : { contact: test.contact }),
    ...(test === undefined || test.reach.gap !== undefined ? {} : { reached: test.reach.seen }),
    ...marks,
    ...(verdict !== "interrupted" && evidence?.failedTasks && { failedTasks: evidence.failedTasks }),
  };
}

function ruleWarning(note: RuleNote): Warning {
  return { id: note.allowed ? "allowed-rule" : "rule", text: noteLine(note) };
}

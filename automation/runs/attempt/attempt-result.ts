import type { RuleNote } from "../../../core/model/spec/spec";
import type { TestOutcome } from "../../observation/evidence/facts";
import type { CellEvent, CellResult } from "../../report/run-report";
import { noFramework } from "../../report/summary";
import { type Warning, warningFields, warningsWith } from "../../report/warnings";
import type { CellOutcome } from "../../worker/protocol";
import type { CellBasics } from "../results/cell-basics";
import type { Checkout } from "../../clusters/warm/warm-clusters";
import { withCleanup } from "../cell/judge";
import type { Attempt } from "./context";
import * as path from "node:path";
import { noteLine } from "../../../core/model/spec/rule";
import { regularFilesIn } from "../../../core/system/files-below";
import { tail } from "../../../core/system/try-read";
import { mergeByTime } from "../../observation/evidence/evidence";

/** An attempt's outcome, and what was prepared for it before it ended. */
export interface Ended {
  readonly outcome: CellOutcome;
  readonly checkout: Checkout | undefined;
  readonly images: CellResult["images"];
  readonly setup?: CellResult["setup"];
  /** The names of the hosts that the cluster spanned. */
  readonly hosts?: string | undefined;
}

/** Returns an attempt's entry in the report. */
export function resultOf({ run, cell, about, folder, timeline }: Attempt, ended: Ended): CellResult {
  const { outcome } = ended;
  const { verdict, reason, exitCode, ...marks } = withCleanup(outcome.judged, outcome);
  const { test, drill } = outcome.facts;
  const evidence = verdict === "interrupted" ? undefined : outcome.evidence;
  const times = timeline.soFar();
  const files = keptFiles(folder, verdict);
  // Keep the schema's field order, so that reading and rewriting a report does not change it.
  return {
    ...whatWasTested(about, ended),
    verdict,
    reason,
    exitCode,
    cause: evidence?.cause ?? null,
    kept: outcome.kept,
    ...clusterFields(run, ended),
    attempts: [],
    ...times,
    events: mergeByTime(times.events, eventsOf(outcome)),
    testTail: files.testTail,
    ...junitFields(test),
    ...(drill?.result && { drill: drill.result }),
    logs: files.logs,
    evidence: files.evidence,
    ...warningFields(attemptWarnings(cell, outcome)),
    ...(test?.contact && { contact: test.contact }),
    ...(test && test.reach.gap === undefined && { reached: test.reach.seen }),
    ...marks,
    ...(evidence?.failedTasks && { failedTasks: evidence.failedTasks }),
  };
}

function whatWasTested(
  { project, ...basics }: CellBasics,
  { images, setup, outcome: { builds, facts } }: Ended,
): CellBasics & Pick<CellResult, "images" | "builds" | "agents" | "setup"> {
  const { agents = [] } = facts;
  return {
    ...basics,
    images,
    ...(builds.length === 0 ? {} : { builds }),
    ...(agents.length === 0 ? {} : { agents }),
    ...(project === undefined ? {} : { project }),
    ...(setup === undefined ? {} : { setup }),
  };
}

/** Names a warm or shared cluster and the cell's machine, and says whether a warm cluster was reused. */
export function clusterFields(
  { machine }: Attempt["run"],
  { checkout, hosts }: Pick<Ended, "checkout" | "hosts">,
): Pick<CellResult, "cluster" | "reused" | "machine"> {
  const name = machine?.name ?? hosts;
  return {
    ...(checkout && { cluster: checkout.change.after.spec.name }),
    ...(checkout && checkout.isShared !== true && { reused: checkout.leader !== undefined }),
    ...(name !== undefined && { machine: name }),
  };
}

function eventsOf({ evidence, facts: { upgrade, drill } }: CellOutcome): CellEvent[] {
  return [evidence?.story, upgrade?.steps, drill?.steps].flatMap((events) => events ?? []);
}

function junitFields(test: TestOutcome | undefined): Pick<CellResult, "tests" | "unreadJunit"> {
  const { tests = null, unread = [] } = test ?? {};
  return unread.length === 0 ? { tests } : { tests, unreadJunit: unread };
}

function attemptWarnings(
  cell: Attempt["cell"],
  { facts: { test }, warnings, evidence }: CellOutcome,
): Warning[] {
  return [
    ...cell.warnings.map(ruleWarning),
    ...(test?.warnings ?? []),
    ...warningsWith("no-framework", test?.contact === "none" ? noFramework : []),
    ...warningsWith("omitted-steps", cell.omittedSteps),
    ...warnings,
    ...warningsWith("incomplete-evidence", evidence?.warnings),
  ];
}

function ruleWarning(note: RuleNote): Warning {
  return { id: note.allowed ? "allowed-rule" : "rule", text: noteLine(note) };
}

/** How many lines of the test's output, and of each container's log, are included in a report. */
const linesOfTest = 60;
const linesOfLog = 30;

/** Summarises a finished cell's folder for its report. */
function keptFiles(
  folder: string,
  verdict: CellResult["verdict"],
): Pick<CellResult, "testTail" | "logs" | "evidence"> {
  const cell = path.basename(folder);
  const evidence = regularFilesIn(folder).map((file) => `${cell}/${file}`);
  const passed = verdict === "passed";
  const logs = evidence.filter((file) => file.endsWith(".log") && path.posix.basename(file) !== "test.log");
  return {
    testTail: tail(path.join(folder, "test.log"), linesOfTest),
    logs: passed
      ? []
      : logs.map((file) => ({
          file,
          tail: tail(path.join(path.dirname(folder), file), linesOfLog),
        })),
    evidence,
  };
}

// Derives a test's steps and outcome from two runs without a fault. Pure.
import { isDeepStrictEqual } from "node:util";
import type { Step } from "../../../config/drills/drill-spec";
import { stepText } from "../../../config/drills/message-moment";
import { launchedIn, statusIn } from "../../claims/fields";
import { StepReader } from "../../claims/steps";
import { TaskBook } from "../../claims/task-book";
import type { Exchange, Message } from "../../exchange/message";
import type { CellResult } from "../../report/run-report";
import { aboutSweep } from "../../report/summary";
import type { Expectation, Judged } from "../../worker/protocol";
import type { StoredCell } from "../results/differences";
import { isPass } from "../results/verdicts";

/** One run of the test without a fault. */
export interface BaselineRun extends StoredCell {
  readonly exchange: Exchange | undefined;
}

/** What the runs without a fault have shown. `evidence` is the run that shows it best. */
export type Baseline = { readonly evidence: StoredCell } & (
  | { readonly kind: "failed"; readonly judged: Judged }
  | { readonly kind: "incomplete"; readonly why: string; readonly expected: Expectation }
  | {
      readonly kind: "known";
      readonly expected: Expectation;
      /** The steps that both runs took before they shut down. */
      readonly steps: readonly Step[];
      readonly leftOut: readonly string[];
    }
);

/** The steps of one run, by their names. */
interface Taken {
  readonly working: Map<string, Step>;
  readonly shutdown: string[];
  readonly reconciled: string[];
}

/** @param strict whether a run that passed only on a retry counts as failed */
export function baselineOf(runs: readonly BaselineRun[], strict: boolean): Baseline {
  const failed = runs.find(({ cell }) => !isPass(cell) || (strict && cell.verdict === "flaky"));
  if (failed !== undefined)
    return { kind: "failed", judged: verdictAfter(failed.cell), evidence: stored(failed) };
  const seconds = Math.max(...runs.map(({ cell }) => testSeconds(cell)));
  for (const run of runs) {
    const gap = gapIn(run.exchange);
    if (gap === undefined) continue;
    const why = `the record of a run without a fault is incomplete: ${gap}`;
    return { kind: "incomplete", why, expected: { tasks: { unknown: why }, seconds }, evidence: stored(run) };
  }
  const records = runs.map(({ exchange }) => exchange?.messages ?? []);
  const [tally = {}, ...others] = records.map((messages) => {
    const book = new TaskBook();
    for (const message of messages) book.add(message);
    return book.tally();
  });
  const taken = records.map(stepsOf);
  const [first] = taken;
  const steps = [...(first?.working ?? [])].filter(([name]) =>
    taken.every(({ working }) => working.has(name)),
  );
  const swept = new Set(steps.map(([name]) => name));
  const unsteady = new Set(
    taken.flatMap(({ working }) => [...working.keys()]).filter((name) => !swept.has(name)),
  );
  const onlyIn = (part: "shutdown" | "reconciled"): string[] =>
    taken.flatMap((one) => one[part]).filter((name) => !swept.has(name) && !unsteady.has(name));
  const leaves = (names: Iterable<string>, why: string): string[] => {
    const list = [...new Set(names)].sort().join(", ");
    return list === "" ? [] : [`${aboutSweep} what ${why}: ${list}`];
  };
  const tasks = others.every((other) => isDeepStrictEqual(other, tally))
    ? { tally }
    : { unknown: "two runs of the test without a fault did not end with the same tasks" };
  return {
    kind: "known",
    evidence: stored(runs[0]),
    expected: { tasks, seconds },
    // Shards must agree on the order, and that of the messages varies.
    steps: steps.sort(([a], [b]) => (a < b ? -1 : 1)).map(([, step]) => step),
    leftOut: [
      ...leaves(unsteady, "came in only one of two runs without a fault"),
      ...leaves(onlyIn("shutdown"), "came only as the test shut down"),
      ...leaves(onlyIn("reconciled"), "came only in answer to reconciliation"),
    ],
  };
}

/** Returns the verdict of the cells that depend on a baseline which did not pass. */
function verdictAfter({ verdict, reason, exitCode }: CellResult): Judged {
  const remedy = "a drill at a message needs a test that passes without the fault";
  if (verdict === "flaky")
    return { verdict: "failed", reason: `the baseline is flaky: ${reason}\n${remedy}`, exitCode: 5 };
  // Other verdicts are about the cluster or the machine, and would have been the cell's own.
  return {
    verdict,
    reason: verdict === "failed" ? `the baseline failed: ${reason}\n${remedy}` : reason,
    exitCode,
  };
}

function gapIn(exchange: Exchange | undefined): string | undefined {
  return exchange === undefined ? "it is missing" : exchange.gaps.find(({ minor }) => minor !== true)?.text;
}

function testSeconds({ phases, seconds }: CellResult): number {
  return phases.findLast(({ phase }) => phase === "test")?.seconds ?? seconds;
}

function stored(run: BaselineRun | undefined): StoredCell {
  if (run === undefined) throw new Error("a baseline has no run");
  return { cell: run.cell, out: run.out };
}

/**
 * Splits a record's steps at the first KILL or TEARDOWN after the last launch. A test waits for its drill before it
 * shuts down, so a drill that waited for a later step would never begin. An answer to reconciliation is no step
 * either: it has whichever state the task is in at that moment, so two runs may agree by chance.
 */
function stepsOf(messages: readonly Message[]): Taken {
  const lastLaunch = messages.findLastIndex((message) => launchedIn(message).length > 0);
  const end = messages.findIndex(
    ({ kind, type }, i) => i > lastLaunch && kind === "call" && (type === "KILL" || type === "TEARDOWN"),
  );
  const reader = new StepReader();
  const taken: Taken = { working: new Map(), shutdown: [], reconciled: [] };
  for (const [i, message] of messages.entries()) {
    const step = reader.stepOf(message);
    if (step === undefined) continue;
    if (end >= 0 && i >= end) taken.shutdown.push(stepText(step));
    else if (statusIn(message)?.reason === "REASON_RECONCILIATION") taken.reconciled.push(stepText(step));
    else taken.working.set(stepText(step), step);
  }
  return taken;
}

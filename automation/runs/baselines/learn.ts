// Derives a test's steps and outcome from two runs without a fault. Pure.
import { isDeepStrictEqual } from "node:util";
import type { Step } from "../../../config/drills/drill-spec";
import type { BaselineFacts } from "../../observation/claims/baseline-facts";
import type { CellResult } from "../../report/run-report";
import { aboutSweep } from "../../report/summary";
import type { Expectation, Judged } from "../../worker/protocol";
import type { StoredCell } from "../results/differences";
import { isPass } from "../results/verdicts";

/** One run of the test without a fault. */
export interface BaselineRun extends StoredCell {
  /** Undefined if the exchange was not recorded. */
  readonly facts: BaselineFacts | undefined;
}

/** The combined result of the runs without a fault. `evidence` is the run that a dependent cell reports. */
export type Baseline = { readonly evidence: StoredCell } & (
  | { readonly kind: "failed"; readonly judged: Judged }
  | { readonly kind: "incomplete"; readonly why: string; readonly expected: Expectation }
  | {
      readonly kind: "known";
      readonly expected: Expectation;
      /** The steps that both runs took before they shut down. */
      readonly steps: readonly Step[];
      readonly leftOut: readonly string[];
      readonly hasAnswers: boolean;
    }
);

/** @param strict whether a run that passed only on a retry counts as failed */
export function baselineOf(runs: readonly BaselineRun[], strict: boolean): Baseline {
  const failed = runs.find(({ cell }) => !isPass(cell) || (strict && cell.verdict === "flaky"));
  if (failed !== undefined)
    return { kind: "failed", judged: verdictAfter(failed.cell), evidence: stored(failed) };
  const seconds = Math.max(...runs.map(({ cell }) => testSeconds(cell)));
  for (const run of runs) {
    const gap = run.facts === undefined ? "it is missing" : run.facts.gap;
    if (gap === undefined) continue;
    const why = `the record of a run without a fault is incomplete: ${gap}`;
    return { kind: "incomplete", why, expected: { tasks: { unknown: why }, seconds }, evidence: stored(run) };
  }
  const taken = runs.flatMap(({ facts }) => facts ?? []);
  const [tally = {}, ...others] = taken.map((facts) => facts.tally);
  const steps = Object.entries(taken[0]?.working ?? {}).filter(([name]) =>
    taken.every(({ working }) => name in working),
  );
  const swept = new Set(steps.map(([name]) => name));
  const unsteady = new Set(
    taken.flatMap(({ working }) => Object.keys(working)).filter((name) => !swept.has(name)),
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
    hasAnswers: taken.some((facts) => facts.hasAnswers),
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

function testSeconds({ phases, seconds }: CellResult): number {
  return phases.findLast(({ phase }) => phase === "test")?.seconds ?? seconds;
}

function stored(run: BaselineRun | undefined): StoredCell {
  if (run === undefined) throw new Error("a baseline has no run");
  return { cell: run.cell, out: run.out };
}

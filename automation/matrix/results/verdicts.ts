import { noteLine } from "../../../config/compatibility/review";
import type { RuleNote } from "../../../config/spec";
import { drillProblem } from "../../drills/problem";
import type { CellOutcome, DrillOutcome, EngineStop, UpgradeOutcome } from "../../worker/protocol";
import type { CellResult } from "../../report/run-report";
import { badCases, badTests } from "../../report/summary";

/** A cell's verdict, with its reason and exit code. */
export type Judged = Pick<CellResult, "verdict" | "reason" | "exitCode">;

/** Turns a cell's outcome into a verdict. This is the only place where verdicts are decided. */
export function judgeCell(outcome: CellOutcome, testTimeout: number): Judged {
  const judged = judgeWork(outcome, testTimeout);
  if (outcome.left.length === 0) return judged;
  // Always report leftover resources, because the user has to remove them.
  const left = `could not be removed: ${outcome.left.join(", ")}`;
  const reason = judged.reason === "" ? left : `${judged.reason}\n${left}`;
  return judged.verdict === "passed" ? { verdict: "error", reason, exitCode: 1 } : { ...judged, reason };
}

const engineReasons: Readonly<Record<EngineStop["kind"], string>> = {
  stopped: "the Docker engine stopped while the cell ran",
  restarted: "the Docker engine restarted while the cell ran",
  host: "the Docker engine on a host became unreachable while the cell ran",
};

function judgeWork(outcome: CellOutcome, testTimeout: number): Judged {
  const { up, test } = outcome;
  if (outcome.interrupted) return { verdict: "interrupted", reason: "interrupted", exitCode: 130 };
  if (outcome.engineStop !== undefined) return judgeMissing(engineReasons[outcome.engineStop.kind]);
  if (up.kind === "not-ready") return { verdict: "not-ready", reason: up.message, exitCode: 4 };
  if (up.kind !== "ready") {
    const machine = up.kind === "precondition" || up.kind === "locked";
    return { verdict: "error", reason: up.message, exitCode: machine ? 3 : 1 };
  }
  const { upgrade } = outcome;
  if (upgrade?.failure !== undefined)
    return {
      verdict: "not-ready",
      reason: `the upgrade to ${upgrade.to} stopped: ${upgrade.failure}`,
      exitCode: 4,
    };
  // A test that exits with 0 after its timeout has not passed.
  const passed = test?.code === 0 && !test.timedOut;
  if (outcome.drill !== undefined && !drillPassed(outcome.drill))
    return judgeDrill(outcome.drill, passed ? [] : [testFailure(test, testTimeout)]);
  if (passed && upgrade?.over !== false) {
    const reason =
      upgrade === undefined
        ? ""
        : upgrade.steps.length > 1
          ? `also while its cluster changed to ${upgrade.to}`
          : `its cluster ran Mesos ${upgrade.to} from the start`;
    return { verdict: "passed", reason, exitCode: 0 };
  }
  const reason = passed
    ? `the test ended before the upgrade to ${upgrade?.to ?? ""} finished\nkeep it running until the file "upgraded" appears in MESOS_MATRIX_OUT`
    : testFailure(test, testTimeout);
  return {
    verdict: "failed",
    reason: `${reason}${upgrade === undefined ? "" : lastStep(upgrade)}`,
    exitCode: 5,
  };
}

/** Describes which step of the upgrade was in progress. */
function lastStep({ steps }: UpgradeOutcome): string {
  const last = steps.at(-1);
  return last === undefined
    ? "\nthe upgrade had not begun"
    : `\nthe last step of the upgrade: ${last.text} (step ${steps.length})`;
}

/** Whether the cell's drill passed. True if the cell has no drill. */
export function drillPassed(drill: DrillOutcome | undefined): boolean {
  return drill === undefined || (drillProblem(drill) === undefined && drill.cutShort !== true);
}

/**
 * Decides the verdict of a cell that has a drill.
 * @param ofTest why the test failed, if it did
 */
function judgeDrill(drill: DrillOutcome, ofTest: readonly string[]): Judged {
  const problem = drillProblem(drill);
  if (problem?.of === "drill") return { verdict: "error", reason: problem.reason, exitCode: 3 };
  if (problem?.of === "cluster") return { verdict: "not-ready", reason: problem.reason, exitCode: 4 };
  const ofDrill = problem === undefined ? [] : [problem.reason];
  const early = [
    `the test ended before the drill ${drill.name} was over`,
    ...(ofTest.length > 0 ? [] : ['keep it running until the file "drilled" appears in MESOS_MATRIX_OUT']),
  ];
  // Put the likely root cause first. If the drill ran, its failure probably caused the test to fail. If the drill
  // never began, the test's failure is probably the reason.
  const lines = drill.missed === undefined ? [...ofDrill, ...ofTest] : [...ofTest, ...ofDrill];
  return {
    verdict: "failed",
    reason: [...lines, ...(drill.cutShort === true ? early : [])].join("\n"),
    exitCode: 5,
  };
}

/** Returns the verdict for a cell that a compatibility rule refused. With `--strict`, this is a config error. */
export function judgeRefused(refused: readonly RuleNote[], strict: boolean): Judged {
  return { verdict: "refused", reason: refused.map(noteLine).join("\n"), exitCode: strict ? 2 : 0 };
}

/** Returns the verdict for a cell that could not start because this machine lacks a prerequisite. */
export function judgeMissing(reason: string): Judged {
  return { verdict: "error", reason, exitCode: 3 };
}

/** Whether a retry could give a different result. Retrying is pointless if this machine lacks a prerequisite. */
export function mayPassOnRetry({ verdict, exitCode }: Pick<CellResult, "verdict" | "exitCode">): boolean {
  return verdict === "failed" || verdict === "not-ready" || (verdict === "error" && exitCode === 1);
}

/** Whether a cell counts as unsuccessful, so that `--fail-fast` stops at it and `--rerun` selects it. */
export function mayRunAgain({ verdict }: Pick<CellResult, "verdict">): boolean {
  return verdict !== "passed" && verdict !== "flaky" && verdict !== "refused";
}

/**
 * Combines the results of a cell's attempts. The last attempt determines the verdict, except that a cell that
 * passes only on a retry is reported as `flaky`.
 */
export function judgeRetried(results: readonly CellResult[], strict: boolean): CellResult {
  const last = results.at(-1);
  if (last === undefined) throw new Error("a cell without an attempt has no result");
  if (results.length === 1) return last;
  const earlier = results.slice(0, -1);
  const passed = last.verdict === "passed";
  const tries = earlier.map(({ verdict, reason }, i) => `attempt ${i + 1}: ${verdict}: ${reason}`);
  const reason = passed ? `passed on attempt ${results.length}` : `attempt ${results.length}: ${last.reason}`;
  return {
    ...last,
    ...(passed ? { verdict: "flaky" as const, exitCode: strict ? 5 : 0 } : {}),
    reason: [reason, ...tries].join("\n"),
    attempts: earlier.map(({ verdict, reason: why, started, seconds, testTail, contact }) => ({
      verdict,
      reason: why,
      started: started ?? "",
      seconds,
      testTail,
      ...(contact === undefined ? {} : { contact }),
    })),
    started: results[0]?.started ?? null,
    seconds: Math.round(results.reduce((sum, { seconds }) => sum + seconds, 0) * 1000) / 1000,
    phases: results.flatMap(({ phases }) => phases),
    events: results.flatMap(({ events }) => events),
    warnings: [...new Set(results.flatMap(({ warnings }) => warnings))],
  };
}

/**
 * With `--strict`, fails a cell whose test exited with 0 although its JUnit files report failures, as Maven does with
 * `testFailureIgnore`. Otherwise, such a cell only has a warning.
 */
export function judgeCases(cell: CellResult, strict: boolean): CellResult {
  const passed = cell.verdict === "passed" || cell.verdict === "flaky";
  const bad = (cell.tests?.failures ?? 0) + (cell.tests?.errors ?? 0);
  if (!strict || !passed || bad === 0) return cell;
  const reason = [
    `the test exited with code 0, but its JUnit files report ${bad} that did not pass`,
    ...badTests(cell).slice(0, 1),
  ].join("\n");
  return { ...cell, verdict: "failed", reason, exitCode: 5 };
}

/** Whether Mesos saw a framework from a cell's test, in any attempt. */
export function hadFramework(cell: CellResult): boolean {
  return [cell, ...cell.attempts].some(({ contact }) => contact === "framework");
}

/**
 * Marks a cell as possibly untested if it passed without a framework, although the same test had one in another
 * cell or attempt. With `--strict`, such a cell fails. Judging a cell twice changes nothing.
 * @param frameworkSeen whether `hadFramework` is true for any cell of the run
 */
export function judgeContact(cell: CellResult, frameworkSeen: boolean, strict: boolean): CellResult {
  const passed = cell.verdict === "passed" || cell.verdict === "flaky";
  if (!passed || cell.contact !== "none" || !frameworkSeen) return cell;
  const reason = cell.untested ? cell.reason : `${untestedReason}\n${cell.reason}`.trimEnd();
  return { ...cell, ...(strict ? { verdict: "failed", exitCode: 5 } : {}), reason, untested: true };
}

const untestedReason = [
  "may not have been tested",
  "the test exited with code 0, but no framework contacted Mesos",
  "the same test had a framework in another cell or attempt",
  "check test.log for cached or skipped tests",
].join("\n");

/**
 * Returns the exit code of a run or shard. The cells' exit codes take precedence in the order 130, 1, 5, 4, 3, 2.
 * A run in which no cell passed never exits with 0. If the compatibility rules refused every cell, the run ends
 * with a config error. A shard without any cells succeeds.
 * @param total the number of cells across all shards
 */
export function runExitCode(
  cells: readonly Pick<CellResult, "verdict" | "exitCode">[],
  total = cells.length,
): number {
  if (cells.length === 0 && total > 0) return 0;
  const first = [130, 1, 5, 4, 3, 2].find((code) => cells.some((cell) => cell.exitCode === code));
  if (first !== undefined) return first;
  if (cells.some((cell) => cell.verdict === "passed" || cell.verdict === "flaky")) return 0;
  return cells.length > 0 && cells.every((cell) => cell.verdict === "refused") ? 2 : 1;
}

function testFailure(test: CellOutcome["test"], timeout: number): string {
  if (test === undefined) return "the test did not run";
  const [failed = test.message, ...more] = failuresOf(test);
  const others = more.length === 0 ? "" : ` (and ${more.length} more)`;
  const last = failed === "" ? "" : `: ${failed}${others}`;
  if (test.timedOut)
    return `the test timed out after ${timeout} s${last === "" ? "" : `; it printed${last}`}`;
  if (test.signal !== undefined) return `the test was ended by ${test.signal}${last}`;
  return `the test ended with exit code ${test.code ?? "?"}${last}`;
}

/**
 * Describes the failed test cases. For ctest, the failure reasons are taken from the console output, because
 * its JUnit files omit them.
 */
function failuresOf(test: NonNullable<CellOutcome["test"]>): string[] {
  const bad = badCases(test.tests);
  const [first] = bad;
  if (
    first === undefined ||
    test.message === "" ||
    bad.some(({ message, detail }) => message + detail !== "")
  )
    return badTests(test);
  return [test.message.includes(first.name) ? test.message : `${first.name}: ${test.message}`];
}

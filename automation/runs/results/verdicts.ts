// Pure.
import type { CellSpec, MatrixSpec } from "../../../core/model/spec/spec";
import type { CellResult, RunReport } from "../../report/run-report";
import { warningFields, warningsOf } from "../../report/warnings";
import { noteLine } from "../../../core/model/spec/rule";
import { untestedText } from "../../../core/model/spec/untested-values";
import { isPass, type Judged } from "../../report/judged-cell";
import { attemptLabel } from "../../report/reason-labels";

/**
 * Returns the verdict for a cell that a compatibility rule refused. That is a config error if it leaves a value on an
 * axis untested, or with `--strict`.
 */
export function judgeRefused(cell: CellSpec, matrix: Pick<MatrixSpec, "untested">, strict: boolean): Judged {
  const untested = untestedText([cell], matrix);
  const reason = [...cell.refused.map(noteLine), untested ?? []].flat().join("\n");
  return { verdict: "refused", reason, exitCode: strict || untested !== undefined ? 2 : 0 };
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
export function mayRunAgain(cell: Pick<CellResult, "verdict" | "exitCode">): boolean {
  return cell.verdict === "refused" ? cell.exitCode !== 0 : !isPass(cell);
}

/**
 * Combines the results of a cell's attempts. The last attempt determines the verdict, except that a cell that
 * passes only on a retry is reported as `flaky`.
 */
export function combineAttempts(results: readonly CellResult[], strict: boolean): CellResult {
  const last = results.at(-1);
  if (last === undefined) throw new Error("a cell without an attempt has no result");
  if (results.length === 1) return last;
  const earlier = results.slice(0, -1);
  const passed = isPass(last);
  const tries = earlier.map(({ verdict, reason }, i) => `${attemptLabel(i + 1)}${verdict}: ${reason}`);
  const reason = passed
    ? `${last.reason}\npassed on attempt ${results.length}`.trimStart()
    : `${attemptLabel(results.length)}${last.reason}`;
  return {
    ...afterRetries(last, earlier, strict),
    reason: [reason, ...tries].join("\n"),
    attempts: earlier.map(
      ({ verdict, reason: why, started, seconds, testTail, contact, tests, machine }) => ({
        verdict,
        reason: why,
        started: started ?? "",
        seconds,
        testTail,
        ...(contact === undefined ? {} : { contact }),
        ...(tests === null ? {} : { tests }),
        ...(machine === undefined ? {} : { machine }),
      }),
    ),
    started: results[0]?.started ?? null,
    phases: results.flatMap(({ phases }) => phases),
    events: results.flatMap(({ events }) => events),
    ...warningFields(results.flatMap(warningsOf)),
  };
}

/** Gives a cell's last attempt the verdict and the time of all its attempts. */
export function afterRetries<Last extends Judged & Pick<CellResult, "seconds">>(
  last: Last,
  earlier: readonly CellResult[],
  strict: boolean,
): Last {
  if (earlier.length === 0) return last;
  const seconds = Math.round([...earlier, last].reduce((sum, one) => sum + one.seconds, 0) * 1000) / 1000;
  return { ...last, ...(isPass(last) && { verdict: "flaky", exitCode: strict ? 5 : 0 }), seconds };
}

/** Whether a cell's verdict says nothing about its version: its test did not run, or it failed for lack of evidence. */
export function isMoot({
  verdict,
  untested,
  unverified,
}: Pick<CellResult, "verdict" | "untested" | "unverified">): boolean {
  return untested === true || (unverified === true && verdict === "failed");
}

/** Ends the reason of a cell that fails for lack of evidence. */
export function acceptLine(setting = "untested: warn under test"): string {
  return `to accept that, write ${setting}`;
}

/** Whether Mesos saw a framework from a cell's test, in any attempt. */
export function hadFramework(cell: CellResult): boolean {
  return [cell, ...cell.attempts].some(({ contact }) => contact === "framework");
}

/**
 * Judges a cell as untested if it passed without a framework, although the same test had one in another cell or
 * attempt. `judgeAttempt` applies this rule. A run, a merge and a bisection apply it again when a later cell
 * is the first to have a framework. Repeating it changes nothing.
 * @param frameworkSeen whether `hadFramework` is true for any cell of the run
 * @param untested the matrix's `test.untested`
 */
export function judgeContact<Cell extends Judged & Pick<CellResult, "contact">>(
  cell: Cell,
  frameworkSeen: boolean,
  untested?: RunReport["untested"],
): Cell {
  if (!isPass(cell) || cell.contact !== "none" || !frameworkSeen) return cell;
  const reason = cell.untested ? cell.reason : `${untestedReason}\n${cell.reason}`.trimEnd();
  const { unverified: _, ...rest } = cell;
  const marked = { ...(rest as Cell), reason, untested: true };
  if (untested === "warn") return marked;
  return { ...marked, verdict: "failed", reason: `${reason}\n${acceptLine()}`, exitCode: 5 };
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
 * with a config error. A shard succeeds if it has no cells, or only refused ones whose values other cells test.
 * @param total the number of cells across all shards
 */
export function runExitCode(
  cells: readonly Pick<CellResult, "verdict" | "exitCode">[],
  total = cells.length,
): number {
  if (cells.length === 0 && total > 0) return 0;
  const first = [130, 1, 5, 4, 3, 2].find((code) => cells.some((cell) => cell.exitCode === code));
  if (first !== undefined) return first;
  if (cells.some(isPass)) return 0;
  if (cells.length === 0 || cells.some(({ verdict }) => verdict !== "refused")) return 1;
  return cells.length < total ? 0 : 2;
}

import { printable } from "../../../core/base/text";
import { errorMessage } from "../../../core/base/errors";
import type { CellResult, RunReport } from "../../report/run-report";
import { isPass } from "../../report/judged-cell";
import { doubtOf, unknownCause } from "../../report/summary";
import { readRunReport, runFolders } from "../results/run-folder";
import { hadFramework, isMoot, judgeContact } from "../results/verdicts";
import type { VersionStatus } from "./search";

/** The result for one version. */
export interface Tested {
  readonly version: string;
  readonly verdict: CellResult["verdict"];
  /** Set if the cell passed without all the evidence for a pass. */
  readonly unverified?: true;
  readonly reason: string;
  /** The likely cause of the failure, or null if unknown. */
  readonly cause: string | null;
  /** The folder with the cell's logs, or null if there are none. */
  readonly logs: string | null;
  /** The id of the run whose report has the details. Null if the cell never started. */
  readonly run: string | null;
  /** Whether the verdict comes from an earlier run. */
  readonly reused: boolean;
}

/** Reads the earlier results in a runs folder, newest first. Unreadable ones are reported and skipped. */
export function earlierReports(out: string, onProgress: (text: string) => void): RunReport[] {
  return runFolders(out).flatMap((folder) => {
    try {
      return [readRunReport(folder)];
    } catch (error) {
      const [reason = ""] = errorMessage(error).split("\n");
      onProgress(`the results in ${folder} are not used: ${printable(reason)}`);
      return [];
    }
  });
}

/**
 * Finds the newest earlier result for a version. If two results contradict each other, the version counts as
 * flaky.
 * @param prints the cell's fingerprints, one for each tag of the version's commit
 * @param frameworkSeen whether the test had a framework on any version
 */
export function earlierVerdict(
  version: string,
  prints: readonly string[],
  reports: readonly RunReport[],
  frameworkSeen = false,
): Tested | undefined {
  const found = reports.flatMap(({ run, out, cells }) =>
    cells
      .map((cell) => judgeContact(cell, frameworkSeen))
      .filter((cell) => prints.includes(cell.fingerprint) && isReusable(cell))
      .map((cell) => ({ run, out, cell })),
  );
  const [newest] = found;
  if (newest === undefined) return undefined;
  const tested = testedCell(version, newest.cell, newest, true);
  const contradiction = found.find(({ cell }) => passes(cell.verdict) !== passes(newest.cell.verdict));
  if (contradiction === undefined) return tested;
  const reason = `${newest.cell.verdict} in run ${newest.run}, ${contradiction.cell.verdict} in run ${contradiction.run}`;
  return { ...tested, verdict: "flaky", reason };
}

/** Releases up to 0.10.0 passed a cell despite missing evidence or a failed test case, so such a version is tested again. */
function isReusable(cell: CellResult): boolean {
  const { failures = 0, errors = 0 } = cell.tests ?? {};
  const isRefuted = isPass(cell) && failures + errors > 0;
  return isConclusive(cell.verdict) && doubtOf(cell) === undefined && !isRefuted;
}

/** Whether an earlier cell with one of these fingerprints had a framework. */
export function hadFrameworkEarlier(prints: readonly string[], reports: readonly RunReport[]): boolean {
  return reports.some(({ cells }) =>
    cells.some((cell) => prints.includes(cell.fingerprint) && hadFramework(cell)),
  );
}

/** Converts a cell's result to a bisection result. */
export function testedCell(
  version: string,
  cell: CellResult,
  { run, out }: Pick<RunReport, "run" | "out">,
  reused: boolean,
): Tested {
  const { verdict, reason, cause, evidence, name } = cell;
  return {
    version,
    verdict: isMoot(cell) ? "skipped" : verdict,
    ...(cell.unverified === true && !isMoot(cell) ? { unverified: true } : {}),
    reason,
    cause: cause === null || cause.id === unknownCause ? null : cause.text,
    logs: evidence.length > 0 ? `${out}/${name}` : null,
    run,
    reused,
  };
}

/** Whether a verdict tells us anything about the version. `error` and `refused` do not. */
export function isConclusive(verdict: CellResult["verdict"]): boolean {
  return ["passed", "failed", "not-ready", "flaky"].includes(verdict);
}

/** Compares a version's verdict with the verdict of the `good` version. The `good` version always counts as `same`. */
export function versionStatusOf({ verdict }: Tested, good: Tested): VersionStatus {
  if (verdict === "flaky") return "flaky";
  if (!isConclusive(verdict)) return "untestable";
  return passes(verdict) === passes(good.verdict) ? "same" : "changed";
}

function passes(verdict: CellResult["verdict"]): boolean {
  return verdict === "passed";
}

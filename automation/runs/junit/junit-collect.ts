import * as path from "node:path";
import { errorMessage } from "../../../core/base/errors";
import type { CellTests, TestCase, UnreadFile } from "../../report/run-report";
import { noJunit } from "../../report/summary";
import { matchingPaths, unreadableFolders } from "./glob";
import { limitedReader, reportedFiles, unreadableFolder } from "./junit-files";
import { tryLstat } from "../../../core/system/try-read";
import { readJunit } from "./junit-read";

/** The maximum number of test cases in a cell's report. If there are more, passed cases are dropped first. */
const maxCases = 1000;

/** The results in a test's JUnit files, the files whose results are missing, and a warning if there are no files. */
export interface CollectedTests {
  readonly tests: CellTests | undefined;
  readonly unread: readonly UnreadFile[];
  readonly warnings: readonly string[];
}

/**
 * Reads the JUnit files in a cell's folder that match a glob. A file that cannot be read is listed as unread, but the
 * remaining files are still read.
 * @param succeeded whether the test exited with code 0. If not, a failed case stays failed even if a later case with
 * the same name passed, because that may be a different test rather than a rerun.
 */
export function collectTests(folder: string, glob: string, succeeded = true): CollectedTests {
  const read = limitedReader();
  const found = matchingPaths(folder, glob)
    .filter((file) => tryLstat(path.join(folder, file))?.isDirectory() !== true)
    .sort();
  const unread = unreadableFolders(folder, glob).map((file) => ({ file, reason: unreadableFolder }));
  const warnings = found.length + unread.length === 0 ? [`${noJunit} ${glob} below ${folder}`] : [];
  let tests: CellTests | undefined;
  for (const file of found) {
    try {
      const full = path.join(folder, file);
      const written = Math.min(tryLstat(full)?.mtimeMs ?? Infinity, Date.now());
      tests = withFile(tests, readJunit(read(full), succeeded, written));
    } catch (error) {
      unread.push({ file, reason: errorMessage(error) });
    }
  }
  return { tests, unread: reportedFiles(unread), warnings };
}

function withFile(before: CellTests | undefined, cases: readonly TestCase[]): CellTests {
  const count = (wanted: TestCase["outcome"]): number =>
    cases.filter(({ outcome }) => outcome === wanted).length;
  const flaky = (before?.flaky ?? 0) + cases.filter((one) => one.flaky).length;
  const expected = (before?.expectedFailures ?? 0) + cases.filter((one) => one.expectedFailure).length;
  return {
    files: (before?.files ?? 0) + 1,
    total: (before?.total ?? 0) + cases.length,
    failures: (before?.failures ?? 0) + count("failed"),
    errors: (before?.errors ?? 0) + count("error"),
    skipped: (before?.skipped ?? 0) + count("skipped"),
    ...(flaky === 0 ? {} : { flaky }),
    ...(expected === 0 ? {} : { expectedFailures: expected }),
    cases: kept([...(before?.cases ?? []), ...cases]),
  };
}

function kept(cases: readonly TestCase[]): readonly TestCase[] {
  if (cases.length <= maxCases) return cases;
  const ranks = { failed: 0, error: 0, flaky: 1, skipped: 2, passed: 3 };
  const rank = ({ outcome, flaky }: TestCase): number => ranks[flaky ? "flaky" : outcome];
  return cases.toSorted((a, b) => rank(a) - rank(b)).slice(0, maxCases);
}

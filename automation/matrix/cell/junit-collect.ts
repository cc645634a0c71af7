import { lstatSync, readFileSync } from "node:fs";
import * as path from "node:path";
import { errorMessage } from "../../../engine/error-message";
import { redaction } from "../../../engine/redact";
import type { CellTests, TestCase, UnreadFile } from "../../report/run-report";
import { noJunit } from "../../report/summary";
import { matchingPaths } from "./glob";
import { readJunit } from "./junit-read";

/** Limits on the JUnit files that are read, because a test may leave any amount of data in its folder. */
const maxFiles = 1000;
export const maxBytes = 32 * 1024 * 1024;
/** The maximum number of test cases in a cell's report. If there are more, passed cases are dropped first. */
const maxCases = 1000;

/** The results in a test's JUnit files, and warnings about the files. */
export interface CollectedTests {
  readonly tests: CellTests | undefined;
  readonly unread: readonly UnreadFile[];
  readonly warnings: readonly string[];
}

/**
 * Reads the JUnit files in a cell's folder that match a glob. An invalid file causes a warning, but the
 * remaining files are still read.
 * @param secrets strings to redact from the results
 */
export function collectTests(folder: string, glob: string, secrets: readonly string[]): CollectedTests {
  const clean = redaction(secrets);
  const warnings: string[] = [];
  const found = matchingPaths(folder, glob)
    .filter((file) => lstatSync(path.join(folder, file), { throwIfNoEntry: false })?.isFile() === true)
    .sort();
  if (found.length === 0) warnings.push(`${noJunit} ${glob} below ${folder}`);
  if (found.length > maxFiles)
    warnings.push(`test.junit: only ${maxFiles} of ${found.length} files are read`);
  const cases: TestCase[] = [];
  let files = 0;
  for (const file of found.slice(0, maxFiles)) {
    try {
      if (lstatSync(path.join(folder, file)).size > maxBytes)
        throw new Error(`is larger than ${maxBytes} bytes`);
      // Push the cases one by one, because spreading a large suite could exceed the argument limit.
      for (const one of readJunit(readFileSync(path.join(folder, file)), clean)) cases.push(one);
      files++;
    } catch (error) {
      warnings.push(clean(`test.junit: ${file} ${errorMessage(error)}`));
    }
  }
  return { tests: files === 0 ? undefined : summed(files, cases), unread: [], warnings };
}

function summed(files: number, cases: readonly TestCase[]): CellTests {
  const count = (wanted: TestCase["outcome"]): number =>
    cases.filter(({ outcome }) => outcome === wanted).length;
  return {
    files,
    total: cases.length,
    failures: count("failed"),
    errors: count("error"),
    skipped: count("skipped"),
    cases: kept(cases),
  };
}

function kept(cases: readonly TestCase[]): readonly TestCase[] {
  if (cases.length <= maxCases) return cases;
  const rank = ({ outcome }: TestCase): number => (outcome === "passed" ? 1 : 0);
  return cases.toSorted((a, b) => rank(a) - rank(b)).slice(0, maxCases);
}

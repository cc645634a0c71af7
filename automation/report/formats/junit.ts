import { claimCases } from "../claims";
import { joinRemedy } from "../../../core/base/text";
import { markup, type Markup } from "../../../core/base/markup";
import type { CellResult, CellTests, RunReport, TestCase } from "../run-report";
import { explanation } from "../explanation";
import { headline, remarks, sameCommits, standingOf, type Standing } from "../summary";
import { testedLines } from "../tested";
import { oneLine, readable } from "../text";
import { sum } from "../../../core/base/collections";

type Cases = Pick<CellTests, "total" | "cases">;

type Kind = "passed" | "failure" | "error" | "skipped";

/**
 * Maps verdicts to JUnit outcomes. A JUnit failure indicates a problem in the framework, and a JUnit error
 * indicates a problem in the environment. A cell that the compatibility rules reject is reported as skipped. A
 * flaky cell passes, but includes a `flakyFailure` element for Jenkins. An untested or unverified cell is
 * reported as skipped, because CI systems show no message for a test that passed. See also `kindOf`.
 */
const kinds: Readonly<Record<Standing, Kind>> = {
  passed: "passed",
  untested: "skipped",
  unverified: "skipped",
  flaky: "passed",
  failed: "failure",
  "not-ready": "error",
  error: "error",
  interrupted: "error",
  refused: "skipped",
  skipped: "skipped",
};

/** If a flaky or refused cell fails the run, a CI system must not show it as harmless. */
function kindOf(cell: CellResult): Kind {
  if (cell.exitCode === 5) return "failure";
  return cell.verdict === "refused" && cell.exitCode !== 0 ? "error" : kinds[standingOf(cell)];
}

const longestMessage = 500;
const longestLine = 2000;

/**
 * Renders JUnit XML for Jenkins, GitLab and GitHub Actions (Jenkins xunit plugin: junit-10.xsd). The matrix
 * is one suite with a test case per cell. It is followed by a suite for each cell that had a drill or
 * produced JUnit files. A suite's time is the sum of its cells' times.
 */
export function junitReport(report: RunReport): string {
  const { cells } = report;
  const count = (kind: Kind): number => cells.filter((cell) => kindOf(cell) === kind).length;
  const time = sum(cells.map((cell) => cell.seconds)).toFixed(3);
  const matrix = oneLine(report.matrix, longestMessage);
  const isUnexplained = report.exitCode !== 0 && count("failure") + count("error") === 0;
  const ofRun = isUnexplained ? [runCase(report, matrix)] : [];
  const tests = cells.length + ofRun.length;
  const failures = count("failure");
  const errors = count("error") + ofRun.length;
  const inner = cells.flatMap((cell) => {
    const own = casesOf(cell);
    return own === undefined ? [] : [{ cell, tests: own }];
  });
  const all = (own: number, of: (tests: Cases) => number): number =>
    own + sum(inner.map(({ tests: one }) => of(one)));
  const properties = {
    run: report.run,
    summary: headline(report),
    remarks: joinRemedy(remarks(report).join("\n")),
    ...Object.fromEntries(
      cells.flatMap(({ displayName, machine }) =>
        machine === undefined ? [] : [[`machine of ${displayName}`, machine] as const],
      ),
    ),
  };
  return markup`<?xml version="1.0" encoding="UTF-8"?>
<testsuites name="mesos-matrix" tests="${all(tests, ({ cases }) => cases.length)}" failures="${all(failures, (own) => counted(own, "failed"))}" errors="${all(errors, (own) => counted(own, "error"))}" time="${time}">
  <testsuite name="${matrix}" tests="${tests}" failures="${failures}" errors="${errors}" skipped="${count("skipped")}" time="${time}" timestamp="${report.started.slice(0, 19)}">
    <properties>
${Object.entries(properties).map(([name, value]) => markup`      <property name="${name}" value="${oneLine(value, longestMessage)}"/>\n`)}    </properties>
${cells.map((cell) => testCase(cell, matrix))}${ofRun}  </testsuite>
${inner.map(({ cell, tests: own }) => innerSuite(cell, own))}</testsuites>
`.text;
}

/** A run can fail although none of its cells did, as when none could start, or a shard is missing from a merge. */
function runCase(report: RunReport, matrix: string): Markup {
  const message = `the run exited with code ${report.exitCode}: ${headline(report)}`;
  const text = readable(remarks(report).join("\n"), longestLine);
  return markup`    <testcase name="the run" classname="${matrix}" time="0.000"><error type="run" message="${message}">${text}</error></testcase>\n`;
}

/**
 * Lists a cell's test cases: the recovery checks of its drill, followed by the cases from the test's JUnit
 * files.
 */
function casesOf({ tests, drill }: CellResult): Cases | undefined {
  if (drill === undefined) return tests ?? undefined;
  const claims = claimCases(drill);
  return { total: claims.length + (tests?.total ?? 0), cases: [...claims, ...(tests?.cases ?? [])] };
}

/**
 * Renders the suite with a cell's own test cases. Each case includes the cell's name, because cases would
 * otherwise look the same in every cell.
 */
function innerSuite(cell: CellResult, tests: Cases): Markup {
  const name = oneLine(cell.displayName, longestMessage);
  const time = sum(tests.cases.map(({ seconds }) => seconds)).toFixed(3);
  const left = tests.total - tests.cases.length;
  const note =
    left === 0 ? markup`` : markup`    <system-out>${left} more cases are left out here</system-out>\n`;
  return markup`  <testsuite name="${name}" tests="${tests.cases.length}" failures="${counted(tests, "failed")}" errors="${counted(tests, "error")}" skipped="${counted(tests, "skipped")}" time="${time}">
${tests.cases.map((one) => innerCase(one, name))}${note}  </testsuite>
`;
}

function innerCase(one: TestCase, cell: string): Markup {
  const classname = oneLine(one.classname === "" ? one.suite : one.classname, longestMessage);
  const open = markup`    <testcase name="${oneLine(one.name, longestMessage)}" classname="${`[${cell}] ${classname}`}" time="${one.seconds.toFixed(3)}"`;
  const message = oneLine(one.message, longestMessage);
  switch (one.outcome) {
    case "passed":
      return markup`${open}/>\n`;
    case "skipped":
      return markup`${open}><skipped message="${message}"/></testcase>\n`;
    case "failed":
      return markup`${open}><failure message="${message}">${readable(one.detail, longestLine)}</failure></testcase>\n`;
    case "error":
      return markup`${open}><error message="${message}">${readable(one.detail, longestLine)}</error></testcase>\n`;
  }
}

function counted({ cases }: Cases, wanted: TestCase["outcome"]): number {
  return cases.filter(({ outcome }) => outcome === wanted).length;
}

function testCase(cell: CellResult, matrix: string): Markup {
  const content = [...result(cell), ...output(cell)];
  const open = markup`    <testcase name="${oneLine(cell.displayName, longestMessage)}" classname="${matrix}" time="${cell.seconds.toFixed(3)}"`;
  return content.length === 0 ? markup`${open}/>\n` : markup`${open}>\n${content}    </testcase>\n`;
}

function result(cell: CellResult): Markup[] {
  const standing = standingOf(cell);
  const kind = kindOf(cell);
  const message = oneLine(joinRemedy(cell.reason), longestMessage);
  const text = readable(explanation(cell), longestLine);
  if (standing === "flaky" && kind === "passed") {
    // If the test's own tool did the rerun, the cell has no earlier attempt.
    return (cell.attempts.length > 0 ? cell.attempts : [cell]).map(
      ({ verdict, reason }) =>
        markup`      <flakyFailure type="${verdict}" message="${oneLine(joinRemedy(reason), longestMessage)}"><stackTrace>${readable(reason, longestLine)}</stackTrace></flakyFailure>\n`,
    );
  }
  switch (kind) {
    case "passed":
      return [];
    case "failure":
      return [markup`      <failure type="${cell.verdict}" message="${message}">${text}</failure>\n`];
    case "error":
      return [markup`      <error type="${cell.verdict}" message="${message}">${text}</error>\n`];
    case "skipped":
      return [markup`      <skipped type="${standing}" message="${message}"/>\n`];
  }
}

function output(cell: CellResult): Markup[] {
  const images = cell.images
    .filter(({ simulated }) => simulated)
    .map(({ role, reference }) => `${role}: ${reference} is the simulator, not a real Mesos`);
  const warnings = cell.warnings.map((warning) => `warning: ${warning}`);
  const reused = cell.reused === true ? [`reused the warm cluster ${cell.cluster ?? ""}`] : [];
  const lines = [
    ...testedLines(cell),
    ...reused,
    ...images,
    ...sameCommits([cell]),
    ...warnings,
    ...cell.testTail,
  ].map((line) => readable(line, longestLine));
  return lines.length === 0 ? [] : [markup`      <system-out>${lines.join("\n")}</system-out>\n`];
}

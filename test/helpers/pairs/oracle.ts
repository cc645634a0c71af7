// The checks that every configuration must pass. Its expected results follow from the configuration alone.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import * as path from "node:path";
import { isDeepStrictEqual } from "node:util";
import { type CellResult, type RunReport, runReportSchema } from "../../../automation/report/run-report";
import type { Ended } from "../harness";
import { until } from "../until";
import { elements, parseXml } from "../../unit/report/xml";
import { type Configuration, isMatrix } from "./features";
import { drillOf, mastersVersion, upgradeOf } from "./files";
import type { Trial } from "./trial";

const verdicts = { passes: "passed", fails: "failed", flaky: "flaky", interrupted: "interrupted" } as const;

function exitCodeOf({ ending, strict }: Configuration): number {
  return { passes: 0, fails: 5, flaky: strict === "on" ? 5 : 0, interrupted: 130 }[ending];
}

export function assertExitCode({ code, stdout, stderr }: Ended, expected: number | null): void {
  assert.equal(
    code,
    expected,
    `the exit code is ${code}, not ${expected}:\n${stdout}\n${stderr.slice(-3000)}`,
  );
}

/** Checks the report that `run` or `merge` has written, in all its formats, and returns it. */
export function checkReport(trial: Trial, ended: Ended, cells: number): RunReport {
  const { chosen } = trial;
  assertExitCode(ended, exitCodeOf(chosen));
  const page =
    /^report: (.+)$/m.exec(ended.stdout)?.[1] ?? assert.fail(`no report is named in:\n${ended.stdout}`);
  const folder = path.dirname(path.resolve(trial.folder, page));
  const read = (name: string): string => readFileSync(path.join(folder, name), "utf8");
  const report: RunReport = runReportSchema.parse(JSON.parse(read("report.json")));
  const verdict = verdicts[chosen.ending];
  assert.deepEqual(
    [report.exitCode, report.cells.map((cell) => [cell.verdict, cell.untested, cell.unverified])],
    [ended.code, Array.from({ length: cells }, () => [verdict, undefined, undefined])],
    `report.json has the wrong result:\n${ended.stdout}`,
  );
  if (verdict !== "interrupted") for (const cell of report.cells) checkCell(chosen, cell, read);

  const rows = ended.stdout.match(new RegExp(`^\\S+ {2}.+ {2}${verdict} +[\\d.]+ s`, "gm")) ?? [];
  assert.equal(rows.length, cells, `the summary needs a row for each cell:\n${ended.stdout}`);
  const headline = new RegExp(`\\b${verdict === "passed" ? cells : 0} of ${cells} cells? passed`);
  assert.match(ended.stdout, headline);
  for (const name of ["report.md", "report.html", "junit.xml"])
    assert.ok(headline.test(read(name)), `${name} lacks ${String(headline)}`);
  const [suite] = elements(parseXml(read("junit.xml")), "testsuite");
  const isRed = (testCase: Parameters<typeof elements>[0]): boolean =>
    elements(testCase).some(({ name }) => name === "failure" || name === "error");
  assert.deepEqual(
    elements(suite!, "testcase").map(isRed),
    report.cells.map(() => ended.code !== 0),
    `junit.xml disagrees with the exit code ${ended.code}`,
  );
  return report;
}

/** Checks that a cell's report shows each feature at work. */
function checkCell(chosen: Configuration, cell: CellResult, read: (name: string) => string): void {
  const hasFailed = chosen.ending === "fails";
  const upgrade = upgradeOf(chosen);
  const versions = (role: string, upgraded?: true): string[] =>
    (cell.builds ?? [])
      .filter((one) => one.role === role && one.upgraded === upgraded)
      .map(({ version }) => version);
  const facts: Record<string, [actual: unknown, expected: unknown]> = {
    kept: [cell.kept, chosen.keep === "always" || (chosen.keep === "on-failure" && hasFailed)],
    "earlier attempts": [
      cell.attempts.map(({ verdict }) => verdict),
      chosen.ending === "flaky" ? ["failed"] : [],
    ],
    "test cases": [
      cell.tests?.cases.map(({ name, outcome }) => [name, outcome]),
      [["keeps its task", hasFailed ? "failed" : "passed"]],
    ],
    "quotes the test's failure": [cell.reason.includes("failing on purpose"), chosen.ending !== "passes"],
    contact: [cell.contact, "framework"],
    service: [cell.setup?.service, chosen.testRunsIn === "service" ? "sut" : undefined],
    "other containers": [
      (cell.setup?.containers ?? []).filter((name) => name !== "sut"),
      chosen.container === "none" ? [] : [chosen.container],
    ],
    drill: [cell.drill?.name, drillOf(chosen)],
    "failed claims": [cell.drill?.claims.filter(({ outcome }) => outcome === "failed") ?? [], []],
    "masters' builds": [versions("masters"), [mastersVersion(chosen)]],
    "agents' builds": [versions("agents"), [chosen.mesos === "mixed" ? "1.4.3" : chosen.mesos]],
    "upgraded agents' builds": [versions("agents", true), upgrade === undefined ? [] : [upgrade]],
  };
  if (chosen.disturbance === "sweep")
    facts["claim outcome"] = [cell.drill?.claims.find(({ id }) => id === "outcome")?.outcome, "passed"];
  if (hasFailed)
    facts["has the master's log"] = [cell.evidence.some((file) => file.endsWith("master-1.log")), true];
  facts["recorded the launch"] = [read(`${cell.name}/exchange.jsonl`).includes('"type":"ACCEPT"'), true];
  const wrong = Object.entries(facts)
    .filter(([, [actual, expected]]) => !isDeepStrictEqual(actual, expected))
    .map(
      ([name, [actual, expected]]) => `${name}: ${JSON.stringify(actual)}, not ${JSON.stringify(expected)}`,
    );
  assert.ok(wrong.length === 0, [`${cell.displayName}: ${cell.reason}`, ...wrong].join("\n"));
}

/** Searches the reports, the evidence, the state folder and the commands' output for the secrets that the test had. */
export function assertNoSecretWritten(trial: Trial): void {
  const { chosen, printed } = trial;
  const notes = trial.notes();
  const files = trial.texts(".mesos-matrix", "merged", "evidence", "state");
  const everywhere = [...files, ...Object.entries(printed)];
  assert.ok(notes.every(({ password }) => (password !== "") === (chosen.authentication === "on")));
  assert.ok(notes.every(({ key }) => (key !== "") === (chosen.tls === "on")));
  if (isMatrix(chosen))
    assert.ok(
      files.some(([, text]) => text.includes("my secrets: ")),
      "no file has the test's log",
    );

  const searches = [
    ["the declared secret", chosen.secret === "weak" ? [] : [trial.password], everywhere],
    ["the generated password", notes.map(({ password }) => password), everywhere],
    ["the nodes' key", notes.map(({ key }) => key), everywhere],
    ["the task's variable", notes.map(({ token }) => token), everywhere],
  ] as const;
  const leaks = searches.flatMap(([what, values, places]) =>
    places
      .filter(([, text]) => values.some((value) => value !== "" && text.includes(value)))
      .map(([place]) => `${what} is in ${place}`),
  );
  assert.ok(leaks.length === 0, leaks.join("\n"));
}

export async function assertNothingLeft(trial: Trial): Promise<void> {
  let left: string[] = [];
  // A guard or a caretaker exits a moment after its cluster is gone.
  const isClean = async () => (left = await trial.leftovers()).length === 0 || undefined;
  await until("the clean-up", isClean, 30, 1000).catch((error: unknown) => {
    throw left.length === 0 ? error : new Error(`left behind:\n${left.join("\n")}`);
  });
}

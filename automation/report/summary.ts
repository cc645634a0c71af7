// Pure.
import { advise } from "../../core/base/advice";
import { count, list, plural } from "../../core/base/text";
import { groupBy } from "../../core/base/collections";
import { strayTasksText } from "./agents";
import { failedClaims, waivers } from "./claims";
import type { CellResult, RunReport, TestCase, Verdict, Setup } from "./run-report";
import { warningTexts } from "./warnings";
import { testLabels } from "./reason-labels";

/** How a cell is labelled in a report: by its verdict, unless it passed without the evidence that a pass needs. */
export type Standing = Verdict | Doubt;

const doubts = ["untested", "unverified"] as const;
type Doubt = (typeof doubts)[number];

export function standingOf(cell: Pick<CellResult, "verdict" | Doubt>): Standing {
  return (cell.verdict === "failed" ? undefined : doubtOf(cell)) ?? cell.verdict;
}

/** Returns what a cell's test lacked although it exited with 0, even if that made the cell fail. */
export function doubtOf(cell: Pick<CellResult, Doubt>): Doubt | undefined {
  return doubts.find((doubt) => cell[doubt]);
}

/** The symbol for each verdict. It is always shown together with the verdict's name. */
export const marks: Readonly<Record<Standing, string>> = {
  passed: "✓",
  untested: "?",
  unverified: "!",
  flaky: "≈",
  failed: "✗",
  "not-ready": "✗",
  error: "✗",
  refused: "⊘",
  interrupted: "–",
  skipped: "–",
};

/** Summarizes a run, such as `20 of 24 cells passed`. */
export function headline({ cells, total }: RunReport): string {
  if (cells.length === 0 && total > 0)
    return `nothing to do here: none of the run's ${count(total, "cell")} belongs to this part`;
  const passed = cells.filter((cell) => standingOf(cell) === "passed").length;
  const stopped = cells.filter((cell) => cell.verdict === "interrupted").length;
  const rest = stopped === 0 ? "" : `, ${stopped} ${plural(stopped, "was", "were")} interrupted`;
  const doubted = doubts.map((doubt) => {
    const { length } = cells.filter((cell) => standingOf(cell) === doubt);
    return length === 0 ? "" : `, ${length} ${doubt}`;
  });
  return `${passed} of ${count(cells.length, "cell")} passed${doubted.join("")}${rest}`;
}

/** The tone and the symbol of a run's headline. */
export function overall({ exitCode, cells }: RunReport): readonly ["good" | "doubtful" | "bad", string] {
  if (exitCode !== 0) return ["bad", marks.failed];
  const doubt = doubts.find((one) => cells.some((cell) => cell[one]));
  return doubt === undefined ? ["good", marks.passed] : ["doubtful", marks[doubt]];
}

/** Returns the note that follows a cell's duration: its machine, and whether it reused an existing cluster. */
export function clusterMark(cell: Pick<CellResult, "reused" | "machine">): string {
  return onMachineText(cell) + (cell.reused === true ? " (reused)" : "");
}

/** Returns ` on lab1`, or nothing for this machine. It keeps only what a host's name can have, so every format can show it. */
export function onMachineText({ machine }: Pick<CellResult, "machine">): string {
  return machine === undefined ? "" : ` on ${machine.replaceAll(/[^\w.:, -]/g, "?")}`;
}

/** Counts each verdict that occurred, in the order of `marks`. */
export function verdictCounts(cells: readonly CellResult[]): { verdict: Standing; count: number }[] {
  return (Object.keys(marks) as Standing[])
    .map((verdict) => ({ verdict, count: cells.filter((cell) => standingOf(cell) === verdict).length }))
    .filter(({ count }) => count > 0);
}

/** Builds the notes at the top of a report. */
export function remarks(report: RunReport): string[] {
  const { cells } = report;
  return [
    ...simulatorNote(cells),
    ...background(cells),
    ...limitations(report),
    ...unexplained(cells),
    ...withoutFramework(cells),
    ...keptClusters(cells).map(
      (name) => `the cluster ${name} is kept; to remove it: ${advise("down", { name, kind: "temporary" })}`,
    ),
    ...report.warnings,
  ];
}

/** Builds only the notes that can change what the user does, and that the terminal does not show next to a cell. */
export function terminalRemarks(report: RunReport): string[] {
  const { cells } = report;
  return [
    ...simulatorNote(cells),
    ...limitations(report),
    ...unexplained(cells.filter(({ drill }) => drill === undefined || failedClaims(drill).length === 0)),
    ...keptClusters(cells).flatMap(keptClusterLines),
    ...report.warnings,
  ];
}

function simulatorNote(cells: readonly CellResult[]): string[] {
  const { length } = cells.filter((cell) => cell.simulated);
  return length === 0
    ? []
    : [`${length} of ${count(cells.length, "cell")} ran the simulator, not a real Mesos`];
}

/** Describes the parts of a cell that are ours, and not Mesos' own. */
export const partTexts: Readonly<Record<Setup["ownParts"][number], string>> = {
  simulator: "a simulator in place of Mesos",
  executors: "the tool's executors, fetcher and launcher in place of Mesos' own",
  "java-binding": "the tool's Java binding, with the driver of a release",
  "cgroup-view": "the tool's library that presents cgroup v2 to the agents as v1",
  marathon: "a simulator in place of Marathon",
};

function background(cells: readonly CellResult[]): string[] {
  const reused = cells.filter((cell) => cell.reused === true).length;
  const ran = ({ phases, verdict }: CellResult): boolean =>
    phases.some(({ phase }) => phase === (["interrupted", "skipped"].includes(verdict) ? "test" : "ready"));
  const real = cells.some((cell) => cell.simulated) ? 0 : cells.filter(ran).length;
  // A cause may come from one of our parts, so its reader must know of them. The simulator has a note of its own.
  const ours = Object.entries(partTexts).flatMap(([part, text]) => {
    const { length } = cells.filter((cell) => ran(cell) && cell.setup?.ownParts.some((one) => one === part));
    return length === 0 || part === "simulator"
      ? []
      : `${length} of ${count(cells.length, "cell")} ran with ${text}`;
  });
  return [
    ...(real > 0 ? [`${real} of ${count(cells.length, "cell")} ran a real Mesos`] : []),
    ...ours,
    ...(reused > 0 ? [`${reused} of ${count(cells.length, "cell")} reused a warm cluster`] : []),
    ...sameCommits(cells),
  ];
}

/** Builds the notes on what a run's verdicts do not cover. */
function limitations({ cells, total }: RunReport): string[] {
  return [
    ...(cells.length < total
      ? [`not in this report: ${total - cells.length} of the run's ${count(total, "cell")}`]
      : []),
    ...allowed(cells),
    ...strayTasks(cells),
    ...waivers(cells),
    ...new Set(cells.flatMap((cell) => warningTexts(cell, "omitted-steps"))),
    ...strictlyFlaky(cells),
    ...unreadFiles(cells),
    ...withoutJunit(cells),
    ...unrecorded(cells),
  ];
}

/** Covers the cells whose reason does not say this, because they failed anyway or their file allows it. */
function strayTasks(cells: readonly CellResult[]): string[] {
  const texts = cells.flatMap((cell) => {
    const text = strayTasksText(cell.agents);
    return text === undefined || cell.reason.includes(text) ? [] : { cell, text };
  });
  return [...groupBy(texts, ({ text }) => text)].map(
    ([text, group]) => `${named(group.map(({ cell }) => cell))}: ${text}`,
  );
}

function keptClusters(cells: readonly CellResult[]): string[] {
  return cells.filter(({ kept }) => kept).map(({ name, cluster = name }) => cluster);
}

/** How the warnings about a sweep's missing steps begin. */
export const aboutSweep = "the sweep leaves out";

/**
 * Builds a note for each Mesos version that ran with another version's image. This happens if both versions'
 * tags point to the same commit.
 */
export function sameCommits(cells: readonly CellResult[]): string[] {
  const pairs = cells.flatMap(({ images }) => images.flatMap(({ sameCommit }) => sameCommit ?? []));
  return [
    ...new Set(
      pairs.map(({ version, as }) => `Mesos ${version}, the same commit as ${as}, uses the image of ${as}`),
    ),
  ];
}

/** The cause id for a cell whose evidence matches no known cause. */
export const unknownCause = "unknown";

/** The cause id for a framework that got no offer. */
export const noOfferCause = "no-offer";

/** The cause id for a scheduler whose driver has aborted. */
export const abortedDriverCause = "driver-aborted";

/** The warning that is shown if no framework registered with Mesos during a cell's test. */
export const noFramework = "no framework registered with Mesos while the test ran";

function strictlyFlaky(cells: readonly CellResult[]): string[] {
  const flaky = cells.filter(({ verdict, exitCode }) => verdict === "flaky" && exitCode !== 0);
  return flaky.length === 0 ? [] : [`${named(flaky)}: flaky, which --strict counts as a failure`];
}

const maxUnreadFiles = 5;

/** Names the JUnit files whose results are missing, whatever the verdicts of their cells. */
function unreadFiles(cells: readonly CellResult[]): string[] {
  const all = cells.flatMap(({ displayName, unreadJunit = [] }) =>
    unreadJunit.map(({ file, reason }) => `${displayName}: the JUnit file ${file} ${reason}`),
  );
  const more = all.length - maxUnreadFiles;
  return more > 1 ? [...all.slice(0, maxUnreadFiles), `report.json names ${more} more such files`] : all;
}

function named(cells: readonly CellResult[]): string {
  return cells.length > 3
    ? count(cells.length, "cell")
    : cells.map(({ displayName }) => displayName).join(", ");
}

/**
 * Whether a cell needs a warning that no framework registered. A test that cannot find its cluster may still pass,
 * for example by skipping all of its cases.
 */
export function lacksFramework(cell: CellResult): boolean {
  return (
    warningTexts(cell, "no-framework").length > 0 &&
    cell.untested !== true &&
    cell.verdict !== "interrupted" &&
    (cell.cause?.id ?? unknownCause) === unknownCause
  );
}

function withoutFramework(cells: readonly CellResult[]): string[] {
  const idle = cells.filter(lacksFramework);
  if (idle.length === 0) return [];
  const [first = "", ...rest] = noFrameworkNotes(idle, cells);
  return [`${named(idle)}: ${first}`, ...rest];
}

/** Builds the warning for the `idle` cells of a run, followed by any remedies. */
export function noFrameworkNotes(idle: readonly CellResult[], cells: readonly CellResult[]): string[] {
  if (idle.every(foundNoTests))
    return [
      "no test case ran, because the test's tool found none\n  check the paths and filters in test.command, which runs in the folder where you start the run",
    ];
  if (idle.every(lacksScript))
    return [
      "the test did not start\n  check the paths and names in test.command, which runs in the folder where you start the run",
    ];
  const skipped = Math.max(...idle.map(({ tests }) => unrunCases(tests)));
  const some = skipped === 0 ? "" : `, and ${skipped} of its cases ${plural(skipped, "was", "were")} skipped`;
  const { containers = [], service, addressIn = [] } = idle[0]?.setup ?? {};
  const others = containers.filter((name) => name !== service);
  const key =
    others.length === 0
      ? "test.env"
      : `containers.${others.length === 1 ? others.join() : "NAME"}.environment (or in test.env, if the test starts it)`;
  // The address is not the problem if the same test had a framework in another cell, reached its cluster, or never ran.
  if (
    cells.some(({ contact }) => contact === "framework") ||
    idle.every((cell) => cell.reached === true || didNotLoad(cell) || foundNoTests(cell) || didNotStart(cell))
  )
    return [noFramework + some];
  const remedy =
    others.length === 0 && addressIn.length > 0
      ? `test.env has the cluster's address in ${list(addressIn)}; check that your framework reads it there`
      : `check which address your framework gets in ${key}; if it needs a URL, write "http://\${MESOS_MATRIX_MASTER}"`;
  return [
    `${noFramework}${some}\n  ${remedy}`,
    ...(skipped > 0
      ? []
      : ["  if the test is not meant to register one, write framework: false under test:"]),
  ];
}

/** What pytest, unittest, Jest, Vitest, Mocha, Maven, Gradle and ctest print if they find nothing to run. */
const nothingToRun =
  /\bno tests ran\b|^Ran 0 tests\b|\bNo test(?: file)?s (?:found|were (?:executed|found))\b/i;

/** A tool's words count only without JUnit files, because one module of a build may have no tests. */
function foundNoTests({ tests, testTail, unreadJunit = [] }: CellResult): boolean {
  if (tests !== null) return tests.total === 0 && unreadJunit.length === 0;
  return testTail.slice(-8).some((line) => nothingToRun.test(line));
}

/** What Python, Node, npm and make print if their script, module or target is missing. */
function lacksScript({ tests, testTail }: CellResult): boolean {
  const missing = /can't open file|No module named|Cannot find module|Missing script|No rule to make target/;
  return tests === null && testTail.slice(-25).some((line) => missing.test(line));
}

/** A shell exits with 126 or 127 if it cannot run a program. */
function didNotStart({ tests, reason }: CellResult): boolean {
  return tests === null && new RegExp(`^${testLabels.exited} 12[67]\\b`, "m").test(reason);
}

const collectionFailure = "collection failure";

/** How pytest, unittest, Jest and JUnit 4 report a file or class of tests that they could not load. */
function didNotLoad({ tests }: CellResult): boolean {
  const bad = badCases(tests);
  const isLoadError = ({ classname, name, message }: TestCase): boolean =>
    message === collectionFailure ||
    /\b_FailedTest$|^Test suite failed to run$/.test(classname) ||
    name === "initializationError";
  return bad.length > 0 && bad.every(isLoadError);
}

/** The prefix of the warning that is shown if a cell's test produced no JUnit files. */
export const noJunit = "test.junit: no file matches";

function withoutJunit(cells: readonly CellResult[]): string[] {
  const without = cells.filter(
    (cell) => cell.verdict !== "interrupted" && warningTexts(cell, "no-junit").length > 0,
  ).length;
  const orService = cells.some(({ setup }) => setup?.service)
    ? ", or give their absolute path in the service"
    : "";
  return without === 0
    ? []
    : [
        `${noJunit} in ${count(without, "cell")}\n  have the test write its JUnit files into the folder MESOS_MATRIX_OUT${orService}`,
      ];
}

function unrecorded(cells: readonly CellResult[]): string[] {
  const secured = cells.filter((cell) => warningTexts(cell, "encrypted-exchange").length > 0);
  const [why] = secured.flatMap((cell) => warningTexts(cell, "encrypted-exchange"));
  return why === undefined ? [] : [`${named(secured)}: ${why}`];
}

/** Builds one troubleshooting hint that covers all the cells that failed for an unknown reason. */
function unexplained(cells: readonly CellResult[]): string[] {
  const unknown = cells.filter(
    (cell) =>
      cell.cause?.id === unknownCause && cell.difference?.outcome !== "found" && doubtOf(cell) === undefined,
  );
  const [first, second] = unknown;
  if (first === undefined) return [];
  const [which, its] =
    second === undefined ? [first.displayName, "its"] : [`the ${count(unknown.length, "cell")}`, "their"];
  return [`more details on ${which} are in ${its} logs: see test.log and story.txt`];
}

/**
 * Builds the instructions for a cluster that was left running, with one command per line for easy pasting.
 */
export function keptClusterLines(name: string): string[] {
  return [
    `the cluster ${name} is kept`,
    `  addresses: ${advise("env", name)}`,
    `  logs:      ${advise("logs", name)}`,
    `  to remove: ${advise("down", { name, kind: "temporary" })}`,
  ];
}

/** Whether the cell's verdict needs an explanation. */
export function needsReason(cell: Pick<CellResult, "verdict" | Doubt>): boolean {
  return standingOf(cell) !== "passed";
}

/** The heading above the cells that need an explanation. */
export function troubleHeading(cells: readonly CellResult[]): string {
  const standings = new Set(cells.filter(needsReason).map(standingOf));
  const doubted = doubts.filter((doubt) => standings.has(doubt)).length;
  if (doubted === 0) return "What did not pass";
  return standings.size === doubted
    ? "What may not have been tested"
    : "What did not pass, or may not have been tested";
}

/** Summarizes a cell's JUnit results in one line. Undefined if it has none. */
export function testsLine({ tests }: CellResult): string | undefined {
  if (tests === null) return undefined;
  const bad = [
    ...(tests.failures > 0 ? [`${tests.failures} failed`] : []),
    ...(tests.errors > 0 ? [`${tests.errors} with an error`] : []),
    ...(tests.expectedFailures === undefined ? [] : [`${tests.expectedFailures} failed as expected`]),
    ...(unrunCases(tests) > 0 ? [`${unrunCases(tests)} skipped`] : []),
  ];
  const passed = tests.total - tests.failures - tests.errors - tests.skipped;
  const reruns = tests.flaky === undefined ? "" : ` (${tests.flaky} only on a rerun)`;
  return `${count(tests.total, "test case")}: ${[`${passed} passed${reruns}`, ...bad].join(", ")}`;
}

/** Counts the test cases that did not run. Their tools count expected failures as skipped too. */
export function unrunCases(tests: CellResult["tests"] | undefined): number {
  return (tests?.skipped ?? 0) - (tests?.expectedFailures ?? 0);
}

/** Test cases that did not run. */
export function skippedCases(tests: CellResult["tests"]): TestCase[] {
  return (tests?.cases ?? []).filter(
    ({ outcome, expectedFailure }) => outcome === "skipped" && expectedFailure !== true,
  );
}

/** Test cases that failed or ended with an error. */
export function badCases(tests: CellResult["tests"] | undefined): TestCase[] {
  return (tests?.cases ?? []).filter(({ outcome }) => outcome === "failed" || outcome === "error");
}

/** Formats the test cases that did not pass. */
export function badTests({ tests }: { readonly tests: CellResult["tests"] | undefined }): string[] {
  return badCases(tests).map(caseLine);
}

/** Formats a test case as `suite: name: message`. */
export function caseLine({ classname, suite, name, message, detail }: TestCase): string {
  const place = classname === "" ? suite : classname;
  return [
    place === name ? "" : place,
    name,
    message === "" ? (detail.split("\n")[0] ?? "") : message,
    raisedInImport({ message, detail }),
  ]
    .filter((part) => part !== "")
    .join(": ");
}

/** pytest gives every module that it cannot import this message, and the exception only in the lines marked with E. */
function raisedInImport({ message, detail }: Pick<TestCase, "message" | "detail">): string {
  if (message !== collectionFailure) return "";
  const marked = detail.split("\n").flatMap((line) => /^E {3}(\S.*)/.exec(line)?.[1] ?? []);
  const exception = marked.findLast((line) => /^[\w.]+(?::|$)/.test(line));
  return exception ?? marked[0] ?? detail.trim().split("\n").at(-1) ?? "";
}

/** Lists each compatibility rule that was overridden by `allow`, with the number of cells affected. */
function allowed(cells: readonly CellResult[]): string[] {
  const counts = new Map<string, number>();
  for (const text of cells.flatMap((cell) => warningTexts(cell, "allowed-rule"))) {
    counts.set(text, (counts.get(text) ?? 0) + 1);
  }
  return [...counts].map(([text, times]) => `in ${times} of ${count(cells.length, "cell")}, ${text}`);
}

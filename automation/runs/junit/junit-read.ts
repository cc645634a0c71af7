import type { TestCase } from "../../report/run-report";
import { casesOfSuite, failures, flakes, hasFailed, hiddenFailures } from "./junit-suite";
import { shownText } from "./junit-text";
import { parseJunit, type XmlElement } from "./junit-xml";
import { count } from "../../../core/base/text";
import { sum } from "../../../core/base/collections";

const longestName = 300;
const longestMessage = 4000;
const longestDetail = 4000;

type Outcome = TestCase["outcome"];
type Result = Pick<TestCase, "outcome" | "message" | "detail" | "flaky" | "expectedFailure">;

/** Some tools, such as GoogleTest and CTest, give the outcome only in the attribute `status` or `result`. */
const statuses: readonly (readonly [RegExp, Outcome])[] = [
  [/^fail/i, "failed"],
  [/^error/i, "error"],
  [/^(?:not.?run|skip|disabled|ignored|pending|suppressed|todo)/i, "skipped"],
];

/**
 * Parses a JUnit file as Ant, Maven, Gradle, pytest, Go and JavaScript tools write it: `testcase` elements
 * inside arbitrarily nested `testsuite` elements. Custom entities are not expanded.
 * @param mayBeReruns whether test cases with the same name in one suite may be attempts of one test
 * @param written when the file was written, in milliseconds. Without it, the cases get no start times.
 * @throws Error if it is not well-formed XML, not JUnit, or past a limit
 */
export function readJunit(bytes: Uint8Array, mayBeReruns = true, written?: number): TestCase[] {
  // Names repeat in every case of a suite, and may be long.
  const names = new Map<string, string>();
  const shownName = (name: string): string => {
    const shown = names.get(name) ?? shownText(name, longestName);
    names.set(name, shown);
    return shown;
  };
  const cases: TestCase[] = [];
  const root = parseJunit(bytes);
  const starts = written === undefined ? undefined : startsOfCases(root, written);
  addCases(cases, root, "", { mayBeReruns, starts });
  return cases.map((one) => ({
    ...one,
    suite: shownName(one.suite),
    classname: shownName(one.classname),
    name: shownName(one.name),
    message: one.message && shownText(one.message, longestMessage),
    detail: one.detail && shownText(one.detail, longestDetail),
  }));
}

interface Reading {
  readonly mayBeReruns: boolean;
  readonly starts: ReadonlyMap<XmlElement, number> | undefined;
}

/** Appends to one list, because returning a list from each level of nesting would copy every case many times. */
function addCases(cases: TestCase[], element: XmlElement, outerSuite: string, reading: Reading): void {
  const { name, attributes, children } = element;
  const suite = name === "testsuite" ? (attributes.name ?? "") : outerSuite;
  const outsideCases = (result: Result): TestCase => ({
    suite,
    classname: "",
    name: suite === "" ? "(outside any test case)" : suite,
    seconds: 0,
    ...result,
  });
  const written = new Map(
    children
      .filter((child) => child.name === "testcase")
      .map((child) => [child, caseOf(child, suite, reading)]),
  );
  const own = name === "testsuite" ? casesOfSuite(element, written, reading.mayBeReruns) : written;
  const first = cases.length;
  for (const child of children) {
    const outcome = name === "testcase" ? undefined : failures.get(child.name);
    const one = outcome === undefined ? own.get(child) : outsideCases({ outcome, ...wordsOf(child) });
    if (one !== undefined) cases.push(one);
    addCases(cases, child, suite, reading);
  }
  if ((name !== "testsuite" && name !== "testsuites") || cases.slice(first).some(hasFailed)) return;
  const hidden = hiddenFailures(element);
  const message = `the JUnit file counts ${count(hidden, "failure")} that no test case shows`;
  if (hidden > 0) cases.push(outsideCases({ outcome: "error", message, detail: "" }));
}

function caseOf(element: XmlElement, suite: string, { starts }: Reading): TestCase {
  const { classname = "", name = "", time } = element.attributes;
  const start = starts?.get(element) ?? 0;
  const started = start > 0 ? { started: new Date(start).toISOString() } : {};
  return { suite, classname, name, ...started, seconds: secondsIn(time), ...resultOf(element) };
}

function resultOf({ attributes, children }: XmlElement): Result {
  const skipped = children.find(({ name }) => name === "skipped");
  const hasFailure = children.some(({ name }) => failures.has(name));
  // Any other skip does not excuse a failure, for example in a teardown.
  if (skipped !== undefined && isExpectedFailure(skipped, hasFailure))
    return { outcome: "skipped", ...wordsOf(skipped), expectedFailure: true };
  for (const child of children) {
    const outcome = failures.get(child.name);
    if (outcome !== undefined) return { outcome, ...wordsOf(child) };
  }
  const { status = "", result = "" } = attributes;
  const outcome = statuses.find(([word]) => word.test(status) || word.test(result))?.[1] ?? "passed";
  const flake = children.find(({ name }) => flakes.has(name));
  if (flake !== undefined) {
    // If the rerun was skipped, the test never passed.
    const passed = outcome === "passed" && skipped === undefined;
    return passed ? { outcome, ...wordsOf(flake), flaky: true } : { outcome: "failed", ...wordsOf(flake) };
  }
  if (skipped === undefined) return { outcome, message: "", detail: "" };
  return { outcome: outcome === "passed" ? "skipped" : outcome, ...wordsOf(skipped) };
}

function wordsOf({ attributes, children, text }: XmlElement): Pick<TestCase, "message" | "detail"> {
  const trace = children.find(({ name }) => name === "stackTrace")?.text ?? text;
  return { message: attributes.message ?? attributes.type ?? "", detail: trace.trim() };
}

/** How a tool marks the `skipped` element of a test that ran, and failed as its author expected. */
interface Marking {
  readonly type?: string;
  /** Matches the element's message or text. */
  readonly words?: RegExp;
  /** Set if the tool also writes the failure itself, and uses the same mark for tests that did not fail or run. */
  readonly withFailure?: true;
}

/**
 * JUnit has no outcome for an expected failure. Jest, Vitest and Node's `expectFailure` write a pass, and these tools
 * a skip. A skip's message is often the user's own text, so only the tool's fixed words count.
 */
const markings: readonly Marking[] = [
  // pytest's xfail, unless it has run=False. Source: pytest-dev/pytest src/_pytest/junitxml.py and skipping.py.
  { type: "pytest.xfail", words: /^(?!\[NOTRUN\])/ },
  // unittest's expectedFailure. Source: xmlrunner/unittest-xml-reporting xmlrunner/result.py.
  { type: "XFAIL" },
  // The same in nose2. Source: nose-devs/nose2 nose2/plugins/junitxml.py.
  { words: /^expected test failure$/ },
  // A todo test of Node's runner.
  { type: "todo", withFailure: true },
  // [!mayfail] and [!shouldfail]. Source: catchorg/Catch2 src/catch2/reporters/catch_reporter_junit.cpp.
  { words: /^TEST_CASE tagged with !mayfail$/, withFailure: true },
  // Source: the aborts of @PendingFeature in spockframework/spock, and of @ExpectedToFail in junit-pioneer.
  { words: /Feature not yet implemented correctly\.|'expected to fail' failed as expected/ },
];

/** @param hasFailure whether the test case also has an element that reports a failure */
function isExpectedFailure({ attributes, text }: XmlElement, hasFailure: boolean): boolean {
  return markings.some(
    ({ type, words, withFailure = false }) =>
      withFailure === hasFailure &&
      (type === undefined || type === attributes.type) &&
      (words?.test(attributes.message ?? text) ?? true),
  );
}

/** Durations are rounded, and a file's time is that of the kernel's last tick. */
const toleranceMilliseconds = 50;

/**
 * Estimates when each test case began, in milliseconds. Few tools write that, so this counts back from the moment at
 * which the file was written, and corrects the result with any timestamps. No estimate is more than a tick early.
 * Returns nothing if the cases cannot have run one after another.
 */
function startsOfCases(root: XmlElement, written: number): Map<XmlElement, number> {
  const starts = new Map<XmlElement, number>();
  /** Returns the latest start of an element that ended by `limit`, or NaN. */
  const latestStart = (element: XmlElement, limit: number): number => {
    const duration = secondsIn(element.attributes.time) * 1000;
    const stamp = stampOf(element.attributes.timestamp, written);
    const end = Math.min(limit, duration > 0 ? stamp + duration : Infinity);
    if (element.name === "testcase") {
      starts.set(element, end - duration);
      return end - duration;
    }
    const children = element.children.filter(({ name }) => name === "testsuite" || name === "testcase");
    const stamps = new Map(children.map((child) => [child, stampOf(child.attributes.timestamp, written)]));
    if ([...stamps.values()].every(Number.isFinite))
      children.sort((a, b) => (stamps.get(a) ?? 0) - (stamps.get(b) ?? 0));
    const start = children.reduceRight((next, child) => latestStart(child, next), end);
    const inside = sum(children.map((child) => secondsIn(child.attributes.time) * 1000));
    return duration > 0 && inside > 1.05 * duration + toleranceMilliseconds ? NaN : start;
  };
  const first = latestStart(root, written);
  return first < written ? starts : new Map<XmlElement, number>();
}

/** Parses `1.5`, or `1,234.5` as some tools write it. Anything else counts as zero. */
function secondsIn(text = ""): number {
  const seconds = Number(text.replaceAll(",", ""));
  return Number.isFinite(seconds) && seconds > 0 ? seconds : 0;
}

/** Returns the latest moment that a timestamp can mean, or Infinity if there is no plausible one. */
function stampOf(text: string | undefined, written: number): number {
  if (text === undefined) return Infinity;
  // Without a zone, Gradle and Jest mean UTC, and pytest means local time.
  const readings = [Date.parse(text), Date.parse(`${text}Z`)].filter(
    (time) => time <= written + toleranceMilliseconds && time > written - 86_400_000,
  );
  return readings.length === 0 ? Infinity : Math.max(...readings) + (text.includes(".") ? 1 : 1000);
}

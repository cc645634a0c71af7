import type { XmlElement } from "./junit-xml";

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
export function isExpectedFailure({ attributes, text }: XmlElement, hasFailure: boolean): boolean {
  return markings.some(
    ({ type, words, withFailure = false }) =>
      withFailure === hasFailure &&
      (type === undefined || type === attributes.type) &&
      (words?.test(attributes.message ?? text) ?? true),
  );
}

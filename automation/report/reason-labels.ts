// report.json stores a cell's reason and cause as text, in which reports find the parts by these labels. Reports of
// earlier releases contain them too, so they are part of the format and cannot be reworded. Pure.

/** How a reason starts if the test failed. */
export const testLabels = {
  exited: "the test ended with exit code",
  killed: "the test was ended by",
  timedOut: "the test timed out after",
  tooEarly: "the test ended before the upgrade",
  notRun: "the test did not run",
} as const;

/** Introduces the reason of an attempt. */
export function attemptLabel(attempt: number | string): string {
  return `attempt ${attempt}: `;
}

/** Names a task in the text of a cause, so that a report does not list that task again. */
export function taskLabel(id: string): string {
  return `the task ${id}`;
}

/** A pattern that matches the label of any attempt. */
export const anyAttempt = attemptLabel("\\d+");

/** A pattern that matches any of `testLabels`. */
export const anyTestLabel = `(?:${Object.values(testLabels).join("|")})`;

import { final, isCleanup, isRead, isRoutine, type Action } from "./action";
import type { TestFailure } from "./cases";
import type { Matched } from "./match";
import type { RecordDifference } from "./result";
import { mentionsIn } from "./wording";

/** A difference, and what ties it to a failure. */
export interface Suspect {
  readonly failure: TestFailure;
  readonly difference: RecordDifference;
  readonly tie: "stopped" | "named";
  /** A later reply of the same action that differed too, if nothing says which of them troubled the test. */
  readonly rival: RecordDifference | undefined;
}

/** How far a test got: the index of its last step of each sort. */
interface Progress {
  /** A step that both tests took, or an update that the framework dealt with. */
  shared: number;
  /** A step that asked Mesos to do something. */
  change: number;
  /** Such a step, while no task was about to end. Tasks that run side by side are often checked together. */
  idleChange: number;
}

/** If several differences are tied to a failure, one of an earlier kind probably led to the others. */
const kinds = ["outcome", "missing", "field", "state", "content", "detail", "transient", "own"];

export function byKind(a: RecordDifference, b: RecordDifference): number {
  return kinds.indexOf(a.kind) - kinds.indexOf(b.kind);
}

/**
 * The last stage: starts from the failure and looks backwards. Two releases always differ in something, so a
 * difference counts only if the test got no further, or if the failure names it.
 */
export function blame(differences: readonly RecordDifference[], failure: TestFailure): Suspect | undefined {
  const progress = progressOf(failure.records);
  const mentions = mentionsIn(failure.message);
  const possible = differences.filter((one) => one.kind !== "own" && !isAftermath(one, failure.records));
  const last = failure.endsThere ? possible.filter((one) => isLast(one, progress, failure.records)) : [];
  const lastRead = new Set(last.flatMap(({ action, names }) => (isRead(action) ? names : [])));
  const isAtEnd = new Set(last);
  const stoppedAt = (one: RecordDifference): boolean => {
    // Mesos dropped a field without a word, and the test then looked for it.
    if (one.kind === "field") return one.names.some((name) => lastRead.has(name));
    return isAtEnd.has(one) && (mentions(one) || (one.kind !== "detail" && one.kind !== "transient"));
  };
  const evidence = new Map(possible.map((one) => [one, Number(stoppedAt(one)) + Number(mentions(one))]));
  const [difference] = possible
    .filter((one) => evidence.get(one) !== 0)
    .sort(
      (a, b) =>
        (evidence.get(b) ?? 0) - (evidence.get(a) ?? 0) ||
        byKind(a, b) ||
        Number(isCleanup(a.action)) - Number(isCleanup(b.action)) ||
        b.position - a.position,
    );
  if (difference === undefined) return undefined;
  const { kind, action, position } = difference;
  const rivals = kind === "content" && !mentions(difference) ? last : [];
  const rival = rivals.find((one) => one.action === action && one.position > position);
  return { failure, difference, tie: stoppedAt(difference) ? "stopped" : "named", rival };
}

/** Whether it concerns a cleanup that came too early, because the test had already skipped a step. */
function isAftermath({ action, counterpart }: RecordDifference, { unmatched }: Matched): boolean {
  const skipped = isCleanup(action) ? unmatched.there.find((one) => !isCleanup(one)) : undefined;
  return skipped !== undefined && skipped.opening.index < (counterpart?.index ?? Infinity);
}

/** Whether the test took no step after a difference that shows that it got past it. */
function isLast(
  { kind, action, position }: RecordDifference,
  progress: Progress,
  { unmatched }: Matched,
): boolean {
  if (kind !== "outcome" && kind !== "missing") return position >= progress.shared;
  if (!isRead(action)) return position >= (action.kind === "launch" ? progress.idleChange : progress.change);
  // Asking for the same thing in another way is a fallback. Any other request may only be collecting diagnostics.
  const subject = /(?:GET_|\/)([a-z]+)[^ /]*(?: on an agent)?$/i.exec(action.name)?.[1]?.toLowerCase() ?? " ";
  const isFallback = ({ name, opening }: Action): boolean =>
    opening.index > position && name.toLowerCase().includes(subject);
  return position >= progress.shared && !unmatched.here.some(isFallback);
}

function progressOf({ here, matches, unmatched }: Matched): Progress {
  // Doing something more often than the other test did is retrying or polling, and not a step.
  const shared = new Set(matches.flatMap((match) => match.here.slice(0, match.there.length)));
  const steps = new Set([...shared, ...unmatched.here]);
  const progress = { shared: -1, change: -1, idleChange: -1 };
  let busyUntil = -1;
  for (const action of here.actions) {
    const { kind, opening, replies, until } = action;
    if (steps.has(action) && !isRoutine(action) && !isCleanup(action)) {
      if (shared.has(action) || !isRead(action)) progress.shared = Math.max(progress.shared, opening.index);
      if (!isRead(action)) progress.change = opening.index;
      if (!isRead(action) && busyUntil < opening.index) progress.idleChange = opening.index;
    }
    for (const { index, stage, acknowledgement } of kind === "launch" ? replies : []) {
      const isHandled =
        acknowledgement !== null && (acknowledgement?.index ?? 0) < (until?.index ?? Infinity);
      if (isHandled && shared.has(action)) progress.shared = Math.max(progress.shared, index);
      if (stage === final) busyUntil = Math.max(busyUntil, index);
    }
  }
  return progress;
}

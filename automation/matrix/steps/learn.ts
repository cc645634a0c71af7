// Derives a test's steps and outcome from two runs without a fault. Pure.
import { isDeepStrictEqual } from "node:util";
import type { Learned, Step } from "../../../config/drills/drill-spec";
import { stepText } from "../../../config/drills/message-moment";
import { launchedIn, statusIn } from "../../claims/fields";
import { StepReader } from "../../claims/steps";
import { TaskBook } from "../../claims/task-book";
import type { Exchange, Message } from "../../exchange/message";
import { aboutSweep } from "../../report/summary";

/** One run of the test without a fault. */
export interface Rehearsal {
  /** Why the cell did not pass, if so. */
  readonly failure: string | undefined;
  readonly exchange: Exchange | undefined;
  readonly seconds: number;
}

export interface Lesson extends Pick<Learned, "outcome" | "seconds"> {
  /** The steps that both runs took before they shut down, or why they are not known. */
  readonly steps: readonly Step[] | string;
  readonly leftOut: readonly string[];
}

/** The steps of one run, by their names. */
interface Taken {
  readonly working: Map<string, Step>;
  readonly shutdown: string[];
  readonly reconciled: string[];
}

export function lessonOf(runs: readonly Rehearsal[]): Lesson {
  const unknown = runs.map(problemOf).find(Boolean);
  if (unknown !== undefined) return { outcome: unknown, steps: unknown, leftOut: [] };
  const records = runs.map(({ exchange }) => exchange?.messages ?? []);
  const [tally = {}, ...others] = records.map((messages) => {
    const book = new TaskBook();
    for (const message of messages) book.add(message);
    return book.tally();
  });
  const taken = records.map(stepsOf);
  const [first] = taken;
  const steps = [...(first?.working ?? [])].filter(([name]) =>
    taken.every(({ working }) => working.has(name)),
  );
  const swept = new Set(steps.map(([name]) => name));
  const unsteady = new Set(
    taken.flatMap(({ working }) => [...working.keys()]).filter((name) => !swept.has(name)),
  );
  const onlyIn = (part: "shutdown" | "reconciled"): string[] =>
    taken.flatMap((one) => one[part]).filter((name) => !swept.has(name) && !unsteady.has(name));
  const leaves = (names: Iterable<string>, why: string): string[] => {
    const list = [...new Set(names)].sort().join(", ");
    return list === "" ? [] : [`${aboutSweep} what ${why}: ${list}`];
  };
  return {
    outcome: others.every((other) => isDeepStrictEqual(other, tally))
      ? tally
      : "two runs of the test without a fault did not end with the same tasks",
    seconds: Math.max(...runs.map(({ seconds }) => seconds)),
    // Shards must agree on the order, and that of the messages varies.
    steps: steps.sort(([a], [b]) => (a < b ? -1 : 1)).map(([, step]) => step),
    leftOut: [
      ...leaves(unsteady, "came in only one of two runs without a fault"),
      ...leaves(onlyIn("shutdown"), "came only as the test shut down"),
      ...leaves(onlyIn("reconciled"), "came only in answer to reconciliation"),
    ],
  };
}

function problemOf({ failure, exchange }: Rehearsal): string | undefined {
  if (failure !== undefined) return `the test did not pass without a fault: ${failure}`;
  const gap =
    exchange === undefined ? "it is missing" : exchange.gaps.find(({ minor }) => minor !== true)?.text;
  return gap && `the record of a run without a fault is incomplete: ${gap}`;
}

/**
 * Splits a record's steps at the first KILL or TEARDOWN after the last launch. A test waits for its drill before it
 * shuts down, so a drill that waited for a later step would never begin. An answer to reconciliation is no step
 * either: it has whichever state the task is in at that moment, so two runs may agree by chance.
 */
function stepsOf(messages: readonly Message[]): Taken {
  const lastLaunch = messages.findLastIndex((message) => launchedIn(message).length > 0);
  const end = messages.findIndex(
    ({ kind, type }, i) => i > lastLaunch && kind === "call" && (type === "KILL" || type === "TEARDOWN"),
  );
  const reader = new StepReader();
  const taken: Taken = { working: new Map(), shutdown: [], reconciled: [] };
  for (const [i, message] of messages.entries()) {
    const step = reader.stepOf(message);
    if (step === undefined) continue;
    if (end >= 0 && i >= end) taken.shutdown.push(stepText(step));
    else if (statusIn(message)?.reason === "REASON_RECONCILIATION") taken.reconciled.push(stepText(step));
    else taken.working.set(stepText(step), step);
  }
  return taken;
}

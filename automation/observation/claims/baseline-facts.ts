import type { Step } from "../../../config/drills/drill-spec";
import { stepText } from "../../../config/drills/message-moment";
import type { Exchange, Message } from "../exchange/message";
import type { Recording } from "../exchange/recording";
import { launchedIn, statusIn } from "./fields";
import { isOfTest, StepReader } from "./steps";
import { TaskBook, type TaskTally } from "./task-book";

/** The results of one run of the test without a fault. */
export interface BaselineFacts {
  /** Why the record is incomplete, if it is. */
  readonly gap: string | undefined;
  readonly tally: TaskTally;
  /** The steps before the test shut down, by their names. */
  readonly working: Readonly<Record<string, Step>>;
  readonly shutdown: readonly string[];
  readonly reconciled: readonly string[];
  /** Whether its calls have answers, which those of libmesos do not. */
  readonly hasAnswers: boolean;
}

/**
 * Collects a recording's messages from now on, because its file may have secrets hidden in their ids and names.
 * @returns a function that sums them up
 */
export function observeBaseline(recording: Pick<Recording, "listen" | "gaps">): () => BaselineFacts {
  const messages: Message[] = [];
  recording.listen((line) => {
    if (line.kind === "gap" || line.kind === "request" || !isOfTest(line)) return;
    // The answers to an operator's calls can be large.
    messages.push(line.kind === "response" ? { ...line, body: null } : line);
  });
  return () => baselineFacts({ messages, gaps: recording.gaps });
}

export function baselineFacts({ messages, gaps }: Exchange): BaselineFacts {
  const book = new TaskBook();
  for (const message of messages) book.add(message);
  const hasAnswers = messages.some(
    (one) => one.kind === "call" && isOfTest(one) && one.protocol !== "libmesos",
  );
  const gap = gaps.find(({ minor }) => minor !== true)?.text;
  return { gap, tally: book.tally(), hasAnswers, ...stepsOf(messages) };
}

/**
 * Splits a record's steps at the first KILL or TEARDOWN after the last launch. A test waits for its drill before it
 * shuts down, so a drill that waited for a later step would never begin. An answer to reconciliation is no step
 * either: it has whichever state the task is in at that moment, so two runs may agree by chance.
 */
function stepsOf(messages: readonly Message[]): Pick<BaselineFacts, "working" | "shutdown" | "reconciled"> {
  const lastLaunch = messages.findLastIndex((message) => launchedIn(message).length > 0);
  const end = messages.findIndex(
    ({ kind, type }, i) => i > lastLaunch && kind === "call" && (type === "KILL" || type === "TEARDOWN"),
  );
  const reader = new StepReader();
  const [working, shutdown, reconciled] = [new Map<string, Step>(), new Set<string>(), new Set<string>()];
  for (const [i, message] of messages.entries()) {
    const step = reader.stepOf(message);
    if (step === undefined) continue;
    if (end >= 0 && i >= end) shutdown.add(stepText(step));
    else if (statusIn(message)?.reason === "REASON_RECONCILIATION") reconciled.add(stepText(step));
    else working.set(stepText(step), step);
  }
  return { working: Object.fromEntries(working), shutdown: [...shutdown], reconciled: [...reconciled] };
}

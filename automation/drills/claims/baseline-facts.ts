import type { Step } from "../../../core/model/spec/drill-spec";
import { stepText } from "../../../core/drills/message-moment";
import { type Message, textAt } from "../../observation/exchange/message";
import { operationsIn, statusIn, tasksIn } from "../../observation/exchange/fields";
import type { Checkpoints } from "./outcome/course";
import type { Footprint } from "./outcome/footprint";
import { isOfTest, StepReader } from "./steps";

/** The results of one run of the test without a fault. */
export interface BaselineFacts {
  /** Why the record is incomplete, if it is. */
  readonly gap: string | undefined;
  /** Undefined if no leading master gave its state. */
  readonly footprints: Checkpoints<Footprint> | undefined;
  readonly steps: readonly TakenStep[];
  /** Whether its calls have answers, which those of libmesos do not. */
  readonly hasAnswers: boolean;
}

/** One message of a baseline. */
export interface TakenStep {
  readonly step: Step;
  /** Counted from 1, as a drill's gate counts. */
  readonly occurrence: number;
  /** In epoch milliseconds. */
  readonly at: number;
  readonly tasks: readonly string[];
  /** The types of an ACCEPT's operations. */
  readonly operations: readonly string[];
  /**
   * Set if no drill can wait for it. A test waits for its drill, so a message after `drilled` would never come. An answer
   * to reconciliation has whichever state the task is in at that moment, so two runs may agree on it by chance.
   */
  readonly unfit?: "drilled" | "reconciled";
}

/** @param drilled when the test was told that the drill is over, in epoch milliseconds */
export function stepsIn(
  messages: readonly Message[],
  drilled: number,
): Pick<BaselineFacts, "steps" | "hasAnswers"> {
  const reader = new StepReader();
  const counts = new Map<string, number>();
  const steps = messages.flatMap((message): TakenStep[] => {
    const step = reader.stepOf(message);
    if (step === undefined) return [];
    const occurrence = (counts.get(stepText(step)) ?? 0) + 1;
    counts.set(stepText(step), occurrence);
    const operations = operationsIn(message).map((one) => textAt(one, "type"));
    const taken = { step, occurrence, at: Date.parse(message.at), tasks: tasksIn(message), operations };
    if (taken.at >= drilled) return [{ ...taken, unfit: "drilled" }];
    return [
      statusIn(message)?.reason === "REASON_RECONCILIATION" ? { ...taken, unfit: "reconciled" } : taken,
    ];
  });
  return {
    steps,
    hasAnswers: messages.some((one) => one.kind === "call" && isOfTest(one) && one.protocol !== "libmesos"),
  };
}

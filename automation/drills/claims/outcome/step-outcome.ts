// Checks the claim `outcome` for a drill at a message: that the framework gets the same work done as in its baselines.
// The comparison uses two footprints, one taken when the drill is over and one when the test has ended.
import type { DrillSpec } from "../../../../core/model/spec/drill-spec";
import { type ClaimResult, notChecked } from "../facts";
import type { StepFault } from "./fault";
import {
  durationOf,
  type ExpectedOutcome,
  isOutcomePending,
  outcomeClaim,
  type StepFacts,
  type FailedWhen,
} from "./claim";
import type { Observer } from "./observer";

/**
 * Returns when the test failed, or undefined if it passed.
 * @param isCutShort whether the test ended before the drill was over
 */
export function failureOf(
  test: { readonly code: number | undefined; readonly timedOut: boolean } | undefined,
  isCutShort: boolean,
): FailedWhen | undefined {
  if (test?.code === 0 && !test.timedOut) return undefined;
  return isCutShort ? "during the drill" : "after the drill";
}

export class StepOutcome {
  readonly #observer: Observer;
  readonly #drill: DrillSpec;
  readonly #expected: ExpectedOutcome;
  /** Set once the fault has been undone. */
  fault: StepFault | undefined;

  constructor(observer: Observer, drill: DrillSpec, expected: ExpectedOutcome) {
    this.#observer = observer;
    this.#drill = drill;
    this.#expected = expected;
  }

  /** The longest time for which the claim can stay pending after the drill's recovery time. */
  get workSeconds(): number {
    return "unknown" in this.#expected ? 0 : durationOf(this.#expected.drilled) / 1000;
  }

  /** Whether the drill should keep waiting, because the framework may still catch up with its baselines. */
  async isPending(): Promise<boolean> {
    if (this.#drill.waive?.includes("outcome") === true) return false;
    const current = await this.#observer.footprint(undefined, this.fault);
    const facts = this.#facts();
    return typeof facts !== "string" && (current === undefined || isOutcomePending(facts, current));
  }

  /** @param finish tells the test that the drill is over, waits for it to end, and returns when it failed */
  async judge(finish: () => Promise<FailedWhen | undefined>): Promise<ClaimResult> {
    const drilled = await this.#observer.footprint(undefined, this.fault);
    const failure = await finish();
    if (drilled === undefined) return notChecked("no leading master answered GET_STATE");
    const ended = await this.#observer.footprint(drilled.taken, this.fault);
    const facts = this.#facts();
    return typeof facts === "string" ? notChecked(facts) : outcomeClaim(facts, drilled, ended, failure);
  }

  /** Returns the facts as of the latest footprint, or why some are missing. */
  #facts(): StepFacts | string {
    const expected = this.#expected;
    const { fault } = this;
    if ("unknown" in expected) return expected.unknown;
    if (fault === undefined) return "the fault was not at a message";
    const messages = this.#observer.seen;
    return this.#observer.gap() ?? { ...this.#drill, expected, fault, messages };
  }
}

// Pure.
import type { DifferenceKind, Guarantee } from "../../../../core/model/spec/drill-spec";
import type { Period } from "./fault";
import type { Launch } from "./launches";

export interface StepDifference {
  readonly kind: DifferenceKind;
  readonly text: string;
  /** The guarantee that allows it, if any does. */
  readonly guarantee?: Guarantee | undefined;
  /** Whether the fault left these very tasks in doubt. Only then do we suggest the guarantee. */
  readonly isExplained?: boolean;
  /** `shortfall`: something has not happened yet. `surplus`: something has not gone yet. `final`: time will not help. */
  readonly nature: "shortfall" | "surplus" | "final";
  /** Identifies its work or resource, so that the same one can be found in another comparison of the same runs. */
  readonly subjects?: readonly string[];
  /** Set if it is about work that the baselines lack. */
  readonly isNewWork?: boolean;
  /** Set if the fault took a task that outlasts the baselines. If that is a job, at-most-once would allow it. */
  readonly mayBeLostJob?: boolean;
  /** Set if it is a mistake in a batch, but the work may also be periodic. */
  readonly isDoubtful?: boolean;
  /** The step's launches and offers that it is about. */
  readonly launches?: readonly Launch[];
  readonly offers?: readonly string[];
}

/** The result for one piece of work, one resource, or the volumes. */
export interface Part {
  readonly subjects?: readonly string[];
  readonly differences?: readonly StepDifference[];
  /** Describes each difference that the framework could not prevent, with the reason. */
  readonly excused?: readonly string[];
  /** Why it could not be compared. */
  readonly leftOut?: string;
  /** Names the part that has no fixed amount, because the work went on until the test ended. */
  readonly recurring?: string;
}

/** Times are in epoch milliseconds. */
export interface Circumstances {
  /** When the fault began. */
  readonly fault: number;
  /** The ids of the tasks in the messages that the fault hit. */
  readonly struck: readonly string[];
  readonly downtime: readonly Period[];
  /** The time of the step after which the baselines cannot tell what is usual. */
  readonly horizon: number;
  /** Whether the fault erases an agent's reservations and volumes. */
  readonly erasesAgent: boolean;
  /** How many milliseconds longer than in the baselines an offer may stay open. */
  readonly offerGrace: number;
}

/** A timer that had just not fired when a baseline ended may fire this many milliseconds earlier in a step. */
export const timerMargin = 2000;

// The claim `outcome`: Mesos did the same for the framework as without the fault. Pure.
import type { DrillSpec } from "../../../../config/drills/drill-spec";
import { count } from "../../../../plan/changes/wording";
import { textAt } from "../../exchange/json";
import type { Message } from "../../exchange/message";
import { failed, type Finding, notChecked, passed, skipped } from "../facts";
import { detailsOf } from "../fields";
import { accountOf, type Fault } from "./account";
import { compare, type Comparison, type Difference, tallyOf } from "./compare";
import type { Footprint } from "./footprint";
import { activityOf, quiet } from "./rest";
import type { Pair } from "./work";

/** A run is compared twice, because a test's shutdown can both hide a difference and reveal one. */
export interface Checkpoints<T> {
  /** Just before the test is notified that the drill is over. */
  readonly drilled: T;
  readonly ended: T;
}

/** The footprints of the two baselines, or why they are not known. */
export type ExpectedOutcome = Checkpoints<Pair<Footprint>> | { readonly unknown: string };

export interface StepFacts extends Pick<DrillSpec, "waive" | "waivedDifferences" | "guarantee"> {
  readonly expected: Checkpoints<Pair<Footprint>>;
  readonly fault: Fault;
  /** The calls and events of the test's frameworks. */
  readonly messages: readonly Message[];
}

/** In milliseconds. A shorter delay is worth waiting for, and only a longer one is a failure. */
const offerGrace = { awaited: 2000, failed: 5000 };
/** A timer that had just not fired when a baseline ended may fire slightly earlier in a step. */
const horizonMargin = 2000;
/** A framework with recurring work may never become idle. */
const longestUnrest = 30_000;
const mostDifferences = 4;

/** Whether more time could change the claim, for better or worse. */
export function isOutcomePending(facts: StepFacts, step: Footprint): boolean {
  const { expected, fault, messages } = facts;
  const open = compared(facts, "drilled", step, 0, offerGrace.awaited).differences.filter(
    (one) => !isAllowed(one, facts),
  );
  if (open.length > 0 && !open.some(({ nature }) => nature === "final")) return true;
  const { rests, hasUnheardTask } = activityOf(messages);
  const back = recoveredAt(facts);
  if (step.taken > back + longestUnrest) return false;
  // A scheduler that has lost sight of a task may yet time out and replace it.
  if (open.length === 0 && hasUnheardTask && step.taken < horizonOf(expected.drilled, step)) return true;
  return step.taken < Math.max(rests, back + quiet) || awaitsRepetition(fault, messages);
}

/** @param ended undefined if Mesos could not be asked after the test */
export function outcomeClaim(facts: StepFacts, drilled: Footprint, ended: Footprint | undefined): Finding {
  const overall = (extension: number): Comparison => {
    const first = compared(facts, "drilled", drilled, extension);
    return ended === undefined ? first : combined(first, compared(facts, "ended", ended, extension));
  };
  const { differences, leftOut, isVoid } = overall(0);
  const wrong = differences.filter((one) => !isAllowed(one, facts));
  if (wrong[0] !== undefined)
    return failed(
      [...listed(wrong), ...accountOf(wrong[0], facts.fault, facts.messages), remedyFor(wrong, facts)].join(
        "\n",
      ),
    );
  if (isVoid) return notChecked(`the baselines leave nothing to compare: ${leftOut[0] ?? ""}`);
  if (ended === undefined) return notChecked("no leading master answered GET_STATE after the test");
  // A slow recovery can push a mistake past the horizon, where it looks just like work that was due anyway.
  const late = overall(Infinity).differences.find((one) => !isAllowed(one, facts) && one.isNewWork !== true);
  if (late !== undefined)
    return skipped(`${late.text}; the baselines ended too early to show whether the fault is to blame`);
  if (differences.length > 0)
    return passed(`the drill allows what differs: ${listed(differences).join("; ")}`);
  const { ran, running } = tallyOf(drilled.launches);
  return passed(
    `nothing ${leftOut.length === 0 ? "" : "comparable "}differs from the baselines: ${count(ran, "task")} launched, ${running} running`,
  );
}

function compared(
  { expected, fault }: StepFacts,
  checkpoint: keyof Checkpoints<unknown>,
  step: Footprint,
  extension: number,
  grace = offerGrace.failed,
): Comparison {
  return compare(expected[checkpoint], step, {
    fault: fault.started,
    horizon: horizonOf(expected[checkpoint], step) + extension,
    erasesAgent: fault.name === "agent-lost",
    offerGrace: grace,
  });
}

function horizonOf(baselines: Pair<Footprint>, step: Footprint): number {
  return step.began + Math.min(...baselines.map(({ began, taken }) => taken - began)) - horizonMargin;
}

/**
 * A test may wait for work that was still missing at the end of the drill, and need not wait for work that it starts
 * afterwards. So a shortfall counts only if both checkpoints have it. Offers do not outlive a test.
 */
function combined(first: Comparison, last: Comparison): Comparison {
  const among = (
    uncounted: readonly string[],
    differences: readonly Difference[],
  ): ((one: Difference) => boolean) => {
    const all = new Set([...uncounted, ...differences.flatMap(({ subjects = [] }) => subjects)]);
    return ({ subjects = [] }) => subjects.some((subject) => all.has(subject));
  };
  const isShortfall = ({ nature }: Difference): boolean => nature === "shortfall";
  const isStillShort = among(last.uncounted, last.differences.filter(isShortfall));
  const kept = first.differences.filter((one) => !isShortfall(one) || isStillShort(one));
  const isSettled = among(first.uncounted, kept);
  const added = last.differences.filter(
    (one) => !isShortfall(one) && one.kind !== "offers" && !isSettled(one),
  );
  return { ...first, differences: [...kept, ...added] };
}

function isAllowed(
  difference: Difference,
  { waivedDifferences = [], guarantee = "exactly-once" }: StepFacts,
): boolean {
  return difference.guarantee === guarantee || waivedDifferences.includes(difference.kind);
}

/** When the fault was over and the scheduler back. Infinite while a scheduler that was killed is not. */
function recoveredAt({ fault, messages }: StepFacts): number {
  const again = messages.find(({ type, at }) => type === "SUBSCRIBED" && Date.parse(at) > fault.started);
  if (again === undefined) return fault.name === "scheduler-dies" ? Infinity : fault.ended;
  return Math.max(fault.ended, Date.parse(again.at));
}

/** After a lost acknowledgement, Mesos repeats the update, and the scheduler may then act on it a second time. */
function awaitsRepetition({ name, when, message, started }: Fault, messages: readonly Message[]): boolean {
  if (name !== "message-lost" || message?.type !== "ACKNOWLEDGE" || when.delivery !== "before") return false;
  const uuid = textAt(detailsOf(message), "uuid");
  return !messages.some((one) => Date.parse(one.at) > started && textAt(detailsOf(one), "uuid") === uuid);
}

function listed(differences: readonly Difference[]): string[] {
  const more = differences.length - mostDifferences;
  return [
    ...differences.slice(0, mostDifferences).map(({ text }) => text),
    ...(more > 0 ? [`and ${count(more, "more difference")}`] : []),
  ];
}

function remedyFor(
  wrong: readonly Difference[],
  { waive = [], waivedDifferences = [], guarantee = "exactly-once" }: StepFacts,
): string {
  const [needed, opposite] = new Set(wrong.flatMap((one) => one.guarantee ?? []));
  const weaker = guarantee === "exactly-once" && opposite === undefined ? needed : undefined;
  const kinds = wrong
    .filter((one) => weaker === undefined || one.guarantee !== weaker)
    .map(({ kind }) => kind);
  const lines = [
    ...(weaker === undefined ? [] : [`guarantee: ${weaker}`]),
    ...(kinds.length === 0
      ? []
      : [`waive: [${[...new Set([...waive, ...waivedDifferences, ...kinds])].join(", ")}]`]),
  ];
  return `if that is intended, write ${lines.join(" and ")} in the drill`;
}

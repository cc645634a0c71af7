// The claim `outcome`: Mesos did the same for the framework as without the fault. Pure.
import type { DrillSpec } from "../../../../core/model/spec/drill-spec";
import { count } from "../../../../core/base/text";
import { type Message, textAt } from "../../../observation/exchange/message";
import { failed, type ClaimResult, notChecked, passed } from "../facts";
import { detailsOf, tasksIn } from "../../../observation/exchange/fields";
import { accountOf } from "./account";
import { combined, compare, type Comparison } from "./compare";
import type { Checkpoints } from "./course";
import { type StepDifference, timerMargin } from "./difference";
import { afterUptime, downtimeOf, type StepFault } from "./fault";
import type { Footprint } from "./footprint";
import { tallyOf } from "./launches";
import { activityOf, quiet } from "./rest";
import type { Pair } from "./work";

/** The footprints of the two baselines, or why they are not known. */
export type ExpectedOutcome = Checkpoints<Pair<Footprint>> | { readonly unknown: string };

export interface StepFacts extends Pick<
  DrillSpec,
  "recovery" | "work" | "waivedDifferences" | "waivesCoverage" | "guarantee"
> {
  readonly expected: Checkpoints<Pair<Footprint>>;
  readonly fault: StepFault;
  /** The calls and events of the test's frameworks. */
  readonly messages: readonly Message[];
}

/** In milliseconds. A shorter delay is worth waiting for, and only a longer one is a failure. */
const offerGrace = { awaited: 2000, failed: 5000 };
/** A framework with recurring work may never become idle. */
const longestUnrest = 30_000;
/** A test that ends this soon after the drill has not waited for any work. */
const longestShutdown = 10_000;
const mostDifferences = 4;
const mostRemarks = 20;

/** The part of a step that is compared: as long as the baselines by the clock or by the scheduler's uptime, or all of it. */
type Span = "clock" | "uptime" | "all";

/** Whether more time could change the claim, for better or worse. */
export function isOutcomePending(facts: StepFacts, step: Footprint): boolean {
  const { fault, messages } = facts;
  if (step.taken >= deadlineOf(facts)) return false;
  const first = compared(facts, "drilled", step, "all", offerGrace.awaited);
  // If the test ends soon after the drill, it will not wait for the work that is counted only then.
  const { drilled, ended } = facts.expected;
  const endsSoon = ended.some(({ taken }, run) => taken - (drilled[run]?.taken ?? 0) <= longestShutdown);
  const ahead =
    endsSoon && first.leftOut.length > 0
      ? combined(first, compared(facts, "ended", step, "all")).differences
      : [];
  const open = [...first.differences, ...ahead.filter(({ nature }) => nature === "shortfall")].filter(
    (one) => !isAllowed(one, facts),
  );
  if (open.length > 0 && !open.some(({ nature }) => nature === "final")) return true;
  const { rests, hasUnheardTask } = activityOf(messages);
  const back = recoveredAt(facts);
  if (open.length === 0 && step.taken < back + warmUpOf(facts) + quiet) return true;
  const isEarly = open.length === 0 && step.taken < horizonOf(facts, "drilled", step, "uptime");
  if (isEarly && facts.work !== undefined) return true;
  if (step.taken > back + longestUnrest) return false;
  // A scheduler that has lost sight of a task may yet time out and replace it.
  if (isEarly && hasUnheardTask) return true;
  return step.taken < Math.max(rests, back + quiet) || awaitsRepetition(fault, messages);
}

/** When a step's test failed: before it got the file "drilled", or in the checks and the clean-up that follow it. */
export type FailedWhen = "during the drill" | "after the drill";

/** @param ended undefined if Mesos could not be asked after the test */
export function outcomeClaim(
  facts: StepFacts,
  drilled: Footprint,
  ended: Footprint | undefined,
  failure?: FailedWhen,
): ClaimResult {
  const overall = (span: Span): Comparison => {
    const first = compared(facts, "drilled", drilled, span);
    const both = ended === undefined ? first : combined(first, compared(facts, "ended", ended, span));
    const wasReached = (one: StepDifference): boolean =>
      failure === undefined ||
      isBeyondDoubt(one) ||
      (first.differences.includes(one) && (failure === "after the drill" || isOverdue(one, facts, drilled)));
    return { ...both, differences: both.differences.filter(wasReached) };
  };
  const wrongIn = (span: Span): StepDifference[] =>
    overall(span).differences.filter((one) => !isAllowed(one, facts) && one.isDoubtful !== true);
  const longer = `work: ${Math.ceil(((ended ?? drilled).taken + timerMargin - drilled.began) / 10_000) * 10}s`;
  const wrong = wrongIn("uptime");
  // Timers and tasks keep running while a scheduler is down, so it may come back to work that the baselines never reached.
  const mayBeDue = wrong.length > 0 && wrongIn("clock").length === 0;
  if (wrong[0] !== undefined && !(mayBeDue && wrong.every(({ isNewWork }) => isNewWork)))
    return failed(
      [
        ...listed(wrong.map(({ text }) => text)),
        ...accountOf(wrong[0], facts.fault, facts.messages),
        ...guaranteeFor(wrong, facts),
        ...(facts.guarantee === "at-most-once" && wrong.some(({ mayBeLostJob }) => mayBeLostJob)
          ? ["if that is a long job and not a service, say how long it takes with work: in the drill"]
          : []),
        ...(mayBeDue
          ? [`if that also happens later without the fault, ${longer} in the drill will show it`]
          : []),
      ].join("\n"),
    );
  if (failure !== undefined)
    return passed(`nothing differed from the baselines until the test failed ${failure}`);
  if (ended === undefined) return notChecked("no leading master answered GET_STATE after the test");
  const all = overall("all");
  const doubt = doubtIn(all, facts, longer);
  if (doubt !== undefined) return doubt;
  const remarks = Object.entries({
    "allowed by the drill": [...all.differences, ...(all.unexplained ?? [])].map(({ text }) => text),
    excused: all.excused,
    "not compared": [...all.leftOut.map(({ text }) => text), ...all.recurring],
  }).flatMap(([label, texts]) =>
    texts.length === 0 ? [] : `${label}: ${listed(texts, mostRemarks).join("; ")}`,
  );
  const { ran, running } = tallyOf(drilled.launches);
  return passed(
    remarks.join("\n") ||
      `nothing differs from the baselines: ${count(ran, "task")} launched, ${running} running`,
  );
}

/** Whether a difference cannot come from a test's stopping early: work ran twice, or a launch or a kill was lost. */
function isBeyondDoubt({ kind, nature, launches = [] }: StepDifference): boolean {
  if (kind === "repeats") return nature === "final";
  return launches.some(({ status, isKillLost }) =>
    kind === "omissions" ? status === "dropped" : isKillLost === true,
  );
}

/** Whether a step that stopped early lacks work which the baselines had long launched by then. */
function isOverdue({ kind, launches = [] }: StepDifference, facts: StepFacts, step: Footprint): boolean {
  const downtime = downtimeOf(facts.fault, facts.messages);
  const due = afterUptime(step.began, workOf(facts) + quiet, downtime);
  return kind === "omissions" && launches.length === 0 && step.taken > due;
}

/**
 * Whatever was not compared, or differs without proof, leaves the claim unverified unless the drill accepts it.
 * @param longer the setting with which the baselines would outlast the step
 */
function doubtIn(
  { differences, unexplained = [], leftOut: [leftOut], isVoid }: Comparison,
  facts: StepFacts,
  longer: string,
): ClaimResult | undefined {
  if (isVoid) return notChecked(`the baselines leave nothing to compare: ${leftOut?.text ?? ""}`);
  const open = differences.find((one) => !isAllowed(one, facts));
  if (open?.isDoubtful === true)
    return notChecked(
      `${open.text}, but the baselines did not both see that work end`,
      `if it comes to an end, say when with work: in the drill; if not, write waive: [${open.kind}]`,
    );
  if (open !== undefined)
    return notChecked(
      `${open.text}, later than the baselines lasted`,
      `to see whether the fault is to blame, write ${longer} in the drill`,
    );
  if (facts.waivesCoverage) return undefined;
  const accept = "or write waive: [coverage]";
  const missing = unexplained.find((one) => !isAllowed(one, facts));
  if (missing !== undefined)
    return notChecked(
      missing.text,
      `write ${longer} in the drill and have the test do its work before it waits for the file "drilled", ${accept}`,
    );
  return (
    leftOut &&
    notChecked(
      `the baselines differ in ${leftOut.text}`,
      `have the test do the same work in every run, say how long that takes with work: in the drill, ${accept}`,
    )
  );
}

/** Returns how many milliseconds the shorter baseline lasted. */
export function durationOf(baselines: Pair<Footprint>): number {
  return Math.min(...baselines.map(({ began, taken }) => taken - began));
}

function compared(
  facts: StepFacts,
  checkpoint: keyof Checkpoints<unknown>,
  step: Footprint,
  span: Span,
  grace = offerGrace.failed,
): Comparison {
  const { expected, fault, messages } = facts;
  return compare(expected, checkpoint, step, {
    fault: fault.started,
    struck: [fault.message ?? [], fault.lost].flat().flatMap(tasksIn),
    downtime: downtimeOf(fault, messages),
    horizon: horizonOf(facts, checkpoint, step, span),
    erasesAgent: fault.name === "agent-lost",
    offerGrace: grace,
  });
}

function horizonOf(
  { expected, fault, messages }: StepFacts,
  checkpoint: keyof Checkpoints<unknown>,
  { began }: Footprint,
  span: Span,
): number {
  if (span === "all") return Infinity;
  const downtime = span === "uptime" ? downtimeOf(fault, messages) : [];
  return afterUptime(began, durationOf(expected[checkpoint]) - timerMargin, downtime);
}

/** After an early fault, all work remains to be done. A scheduler that is back only just in time gets a whole run for it. */
function deadlineOf(facts: StepFacts): number {
  const { expected, fault, recovery } = facts;
  const back = recoveredAt(facts);
  const due = fault.ended + recovery * 1000;
  return Math.max(due + workOf(facts), back <= due ? back + durationOf(expected.drilled) : 0);
}

/** Returns how many milliseconds the baselines' work took. */
function workOf({ expected }: StepFacts): number {
  return expected.drilled
    .flatMap(({ began, launches, lastOperation }) =>
      [lastOperation, ...launches.map(({ at, ended = at }) => ended)].map((time) => time - began),
    )
    .reduce((most, time) => Math.max(most, time), 0);
}

function isAllowed(
  difference: StepDifference,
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

/** A scheduler that waits between subscribing and its first launch may do so after a restart too. */
function warmUpOf({ expected, fault, messages, recovery }: StepFacts): number {
  if (!messages.some(({ type, at }) => type === "SUBSCRIBED" && Date.parse(at) > fault.started)) return 0;
  const waits = expected.drilled.map(({ began, launches }) => (launches[0]?.at ?? began) - began);
  return Math.min(...waits, recovery * 1000);
}

/** After a lost acknowledgement, Mesos repeats the update, and the scheduler may then act on it a second time. */
function awaitsRepetition(
  { name, when, message, started }: StepFault,
  messages: readonly Message[],
): boolean {
  if (name !== "message-lost" || message?.type !== "ACKNOWLEDGE" || when.delivery !== "before") return false;
  const uuid = textAt(detailsOf(message), "uuid");
  return !messages.some((one) => Date.parse(one.at) > started && textAt(detailsOf(one), "uuid") === uuid);
}

function listed(texts: readonly string[], most = mostDifferences): string[] {
  const more = texts.length - most;
  return [...texts.slice(0, most), ...(more > 0 ? [`and ${count(more, "more difference")}`] : [])];
}

/** Suggests a weaker guarantee if the fault explains every difference. Otherwise it would only hide a bug. */
function guaranteeFor(wrong: readonly StepDifference[], { guarantee = "exactly-once" }: StepFacts): string[] {
  const weaker = wrong[0]?.guarantee;
  const isEnough = wrong.every((one) => one.isExplained === true && one.guarantee === weaker);
  return guarantee === "exactly-once" && weaker !== undefined && isEnough
    ? [`if that is intended, write guarantee: ${weaker} in the drill`]
    : [];
}

/** The part of a baseline's result that a drill at a message is compared with. */
export interface Expectation {
  readonly outcome: ExpectedOutcome;
  /** Set if a sweep chose the message, and not the user. */
  readonly isSwept?: true;
  /** Set if that sweep leaves out launches or kills. */
  readonly isPartial?: true;
  /** How long the test took. */
  readonly seconds?: number | undefined;
}

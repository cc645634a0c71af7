// The lines that say why a cell did not pass. A difference is a cause only if two attempts failed at it.
import { count } from "../../core/base/text";
import type { Case } from "../observation/difference/cases";
import { withoutIds } from "../observation/exchange/mask";
import { groupBy } from "../../core/base/collections";
import type { CellDifference, CellResult } from "./run-report";
import { abortedDriverCause, badCases, noOfferCause, unknownCause } from "./summary";
import { anyAttempt, anyTestLabel, attemptLabel, taskLabel, testLabels } from "./reason-labels";

type Finding = CellDifference["findings"][number];
type Answer = NonNullable<CellResult["answers"]>[number];
type Compared = Omit<CellDifference, "against">;
type Explained = Partial<
  Pick<
    CellResult,
    | "reason"
    | "cause"
    | "attempts"
    | "difference"
    | "refusals"
    | "confirm"
    | "confounders"
    | "tests"
    | "failedTasks"
  >
>;

const mostRefusals = 3;
const mostFailedTasks = 3;

/** Why a cell did not pass: the reason for its verdict, and what the evidence says about it. */
export function explanation(cell: CellResult): string {
  return [cell.reason, ...causeLines(cell), ...evidenceLines(cell)].join("\n");
}

/** Formats a cell's causes and leads, the best supported first. */
export function answerLines(cell: CellResult): string[] {
  const compared = cell.difference?.outcome === "found" ? differenceLines(cell) : [];
  return inOrderOfSupport(cell, compared, causeLines(cell));
}

/** Returns what `answerLines` prints as data. */
export function answersOf(cell: CellResult): Answer[] {
  const { cause, difference } = cell;
  const compared = (difference === undefined ? [] : tiedFindings(difference)).map(
    ({ confirmed, text, case: name }): Answer => ({
      kind: confirmed === true ? "cause" : "lead",
      text,
      ...(name !== undefined && { case: name }),
    }),
  );
  const known =
    cause === null || cause.id === unknownCause ? [] : [{ kind: causeLabel(cell), text: cause.text }];
  return inOrderOfSupport(cell, compared, known);
}

function inOrderOfSupport<T>({ cause }: CellResult, compared: readonly T[], known: readonly T[]): T[] {
  // Without offers or a driver, a framework sees nothing of what the other cell saw, so the differences follow from that.
  return cause?.id === noOfferCause || cause?.id === abortedDriverCause
    ? [...known, ...compared]
    : [...compared, ...known];
}

/** Returns the reason of a cell's last attempt. A flaky cell keeps the earlier ones, because they explain its verdict. */
export function lastReason({ reason, verdict, attempts }: CellResult): string {
  const [last = ""] =
    verdict === "flaky" || attempts.length === 0 ? [reason] : reason.split(`\n${attemptLabel(1)}`, 1);
  return last.replace(new RegExp(`^${anyAttempt}`), "");
}

/** Formats the earlier attempts whose failure `lastReason` does not describe. */
export function otherFailures(cell: CellResult): string[] {
  const last = withoutIds(lastReason(cell));
  return (cell.verdict === "flaky" ? [] : cell.attempts).flatMap(({ verdict, reason }, i) =>
    withoutIds(reason) === last ? [] : `${attemptLabel(i + 1)}${verdict}: ${reason}`,
  );
}

/** Removes the words before a test's own message, for a row that has room only for the start of a reason. */
export function withoutPreamble(reason: string): string {
  return reason.replace(new RegExp(`^(?:${anyAttempt})?(?:${testLabels.exited} \\d+: (?=.))?`), "");
}

/** Formats the known cause that a cell's evidence matches. */
export function causeLines(cell: Explained): string[] {
  const { cause } = cell;
  if (!cause || cause.id === unknownCause) return [];
  const label = causeLabel(cell);
  return [`${label}: ${cause.text}`, ...(label === "lead" ? [`  ${confirmLine(cell)}`] : [])];
}

/** A known cause that blames the version needs the same evidence as a difference does. */
export function causeLabel({
  reason = "",
  cause,
  attempts = [],
  difference,
  confounders,
}: Explained): "likely cause" | "lead" | "hint" {
  if (!cause || !blamesVersion(cause)) return "likely cause";
  if (difference?.outcome === "found") return "hint";
  if (confounders !== undefined) return "lead";
  const failure = withoutIds(ownFailure(reason));
  return attempts.some((one) => withoutIds(ownFailure(one.reason)) === failure) ? "likely cause" : "lead";
}

/** Returns what the test itself said in a cell's last attempt, without our words around it. */
export function ownFailure(reason: string): string {
  const [last = ""] = reason.split(new RegExp(`\n${anyAttempt}`), 1);
  return last.replace(new RegExp(`^(?:${anyAttempt})?(?:${anyTestLabel}[^:\n]*:? ?)?`), "");
}

export function blamesVersion({ id }: { readonly id: string }): boolean {
  return id === "unknown-call" || id === "missing-endpoint" || id === "unknown-field";
}

/** Whether a retry could turn something that was seen once into a cause. */
export function hasLead(cell: CellResult): boolean {
  if (cell.confounders !== undefined) return false;
  return cell.attempts.length === 0 && (cell.difference?.outcome === "found" || causeLabel(cell) === "lead");
}

/** Formats what a failed cell's record shows: its comparison with a passing cell, and what Mesos refused. */
export function evidenceLines(cell: Explained): string[] {
  const { difference } = cell;
  const rest = difference === undefined ? 0 : untiedCount(difference);
  return [
    ...failedTaskLines(cell),
    ...differenceLines(cell),
    ...(difference === undefined || rest === 0 ? [] : [`  ${untiedHeading(difference)}; see report.html`]),
    ...confounderLines(cell),
    ...refusalLines(cell),
  ];
}

function differenceLines(cell: Explained): string[] {
  const { difference } = cell;
  if (difference === undefined) return [];
  const other = `${difference.against.displayName}, which passed`;
  return comparisonLines(withoutOnlyCase(difference, cell), other, cell);
}

/** If only one test case failed, the cell's reason has named it already. */
function withoutOnlyCase(compared: Compared, { tests }: Explained): Compared {
  if (badCases(tests).length !== 1) return compared;
  return { ...compared, findings: compared.findings.map((one) => ({ ...one, case: undefined })) };
}

/** Formats a comparison, without the differences that are not tied to the failure. */
export function comparisonLines(compared: Compared, other: string, cell: Explained = {}): string[] {
  const tied = tiedFindings(compared);
  const findings = tied.flatMap((one) => [`${findingLabel(one)}: ${one.text}`, `  ${tieText(one, other)}`]);
  const lines = caveats(compared, cell).map((line) => `  ${line}`);
  return [...(tied.length === 0 ? [unexplainedHeading(compared, other)] : findings), ...lines];
}

/** Returns a comparison's notes, preceded by how to confirm its leads if it has any. */
export function caveats(compared: Compared, cell: Explained): string[] {
  const hasLeads = tiedFindings(compared).some(({ confirmed }) => confirmed !== true);
  return [...(hasLeads ? [confirmLine(cell)] : []), ...compared.notes];
}

export function unexplainedHeading({ outcome }: Compared, other: string): string {
  return outcome === "unknown"
    ? `incomplete comparison with ${other}`
    : `no difference explains this failure (compared with ${other})`;
}

/** Reports of earlier releases do not say what ties their first finding to the failure. */
export function tiedFindings({ outcome, findings }: Compared): Finding[] {
  return outcome === "found" ? findings.filter(({ tie }, i) => tie !== undefined || i === 0) : [];
}

export function findingLabel({ confirmed, case: name }: Finding): string {
  return `${confirmed === true ? "cause" : "lead"}${name === undefined ? "" : ` for ${name}`}`;
}

export function tieText({ tie, confirmed }: Finding, other: string): string {
  const why = tie === "named" ? "the failure names it" : "the test stopped there";
  return `${why}${confirmed === true ? ", as in an earlier attempt" : ""}; compared with ${other}`;
}

export function confirmLine({ attempts = [], confirm, confounders }: Explained): string {
  if (confounders !== undefined) return "this stays a lead, because something else may explain it";
  if (attempts.length > 0) return "a lead is not confirmed: it did not explain an earlier attempt too";
  return `seen only once; to confirm it${confirm === undefined ? ", run again with --retry 1" : `: ${confirm}`}`;
}

function untiedCount(compared: Compared): number {
  return compared.findings.length - tiedFindings(compared).length + (compared.omitted ?? 0);
}

export function untiedHeading(compared: Compared): string {
  const what = compared.outcome === "found" ? "other difference" : "difference";
  return `${count(untiedCount(compared), what)} without a link to the failure`;
}

/** Formats what else may explain why a cell failed and another passed. */
export function confounderLines({ confounders = [] }: Explained): string[] {
  return confounders.flatMap((text) => `note: ${text}`.split("\n"));
}

/** Formats Mesos' reasons for the tasks that failed, unless the cause quotes them already. */
export function failedTaskLines({ failedTasks = [], cause }: Explained, most = mostFailedTasks): string[] {
  const lines = failedTasks
    .filter(({ task, message }) => cause?.text.includes(message || `${taskLabel(task)} `) !== true)
    .map(({ task, state, reason, message, lastLine, count: times }) => {
      const which = times === 1 ? task : `${task} and ${times - 1} more`;
      const why = `${reason && ` (${reason})`}${message && `: ${message}`}`;
      return `  ${which}: ${state}${why}${lastLine && `; its output: ${lastLine}`}`;
    });
  const more = lines.length > most ? [`  and ${lines.length - most} more; see report.html`] : [];
  return lines.length === 0 ? [] : ["tasks that failed:", ...lines.slice(0, most), ...more];
}

/** Formats the refusals that no finding has named already. */
export function refusalLines({ refusals = [], difference }: Explained, most = mostRefusals): string[] {
  const named = new Set(
    (difference === undefined ? [] : tiedFindings(difference)).map(({ message }) => message),
  );
  const rest = refusals.filter(({ message }) => !named.has(message));
  if (rest.length === 0) return [];
  const lines = rest.map(({ text, count: times }) => `  ${text}${times === 1 ? "" : ` (${times} times)`}`);
  const shown =
    lines.length > most + 1
      ? [...lines.slice(0, most), `  and ${lines.length - most} more; see report.html`]
      : lines;
  return [
    `Mesos ${rest.length < refusals.length ? "also " : ""}refused${rest.length > 1 ? " (latest first)" : ""}:`,
    ...shown,
  ];
}

/** Formats what a framework saw differently in two cells that both passed: a heading, followed by indented lines. */
export function changeLines({ outcome, findings, omitted, notes }: Compared, other: string): string[] {
  const heading =
    findings.length > 0
      ? `for information, what the framework saw differently than in ${other}:`
      : outcome === "none"
        ? `no difference from ${other} was found in what the framework saw`
        : `incomplete comparison with ${other}:`;
  return [
    heading,
    ...[...findings.map(({ text }) => text), ...omittedLines({ omitted }), ...notes].map(
      (line) => `  ${line}`,
    ),
  ];
}

export function omittedLines({ omitted }: Pick<Compared, "omitted">): string[] {
  return omitted === undefined ? [] : [`and ${omitted} more`];
}

export function testStart({ phases }: CellResult): string | undefined {
  return phases.findLast(({ phase }) => phase === "test")?.started;
}

/**
 * Returns the test cases that ran, for a comparison.
 * @param testStarted when the test began. A case that seems to be older shows that all estimates are wrong.
 */
export function casesOf(tests: CellResult["tests"] | undefined, testStarted = ""): Case[] {
  const ran = (tests?.cases ?? []).filter(({ outcome }) => outcome !== "skipped");
  const isPlausible = !ran.some(({ started = "" }) => Date.parse(started) < Date.parse(testStarted) - 1000);
  const sameName = groupBy(ran, ({ name }) => name);
  return ran.map(({ suite, classname, name, started, seconds, outcome, message, detail }) => ({
    name: sameName.get(name)?.length === 1 ? name : `${classname || suite}.${name}`,
    started: isPlausible ? started : undefined,
    seconds,
    failure: outcome === "passed" ? undefined : message || (detail.split("\n", 1)[0] ?? ""),
  }));
}

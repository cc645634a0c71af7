import type { Exchange } from "../message";
import { detailCandidates } from "./details";
import { outcomeCandidates } from "./outcomes";
import type { Comparison, Finding } from "./result";
import { sceneOf, type Candidate, type Scene } from "./scene";
import { fieldCandidates } from "./sent-fields";
import { isProgress, isRoutine, type Reply, type Thread } from "./thread";
import { actionText, quotation, replyText } from "./wording";

export interface CompareOptions {
  /** The message with which the test failed. A field or state that it names is preferred to others. */
  readonly failure?: string;
  /** The names of the two cells in the notes. */
  readonly names?: { readonly failed: string; readonly passed: string };
}

const mostFindings = 3;
const mostChanges = 30;

const uncompared = "values inside the messages, such as Mesos' version, were not compared";

/**
 * Finds out what Mesos did differently in a failed cell than in a passing one. Two releases always differ in
 * something, so a difference counts as the first only if it changed an outcome or stopped the framework.
 * @param failed the record, or undefined if the cell has none
 */
export function compareExchanges(
  failed: Exchange | undefined,
  passed: Exchange | undefined,
  { failure = "", names = { failed: "this cell", passed: "the other cell" } }: CompareOptions = {},
): Comparison {
  const lacks = [...shortcomings(failed, names.failed), ...shortcomings(passed, names.passed)];
  if (failed === undefined || passed === undefined) return { outcome: "unknown", findings: [], notes: lacks };
  const scene = sceneOf(failed, passed, failure);
  const all = candidatesOf(scene);
  const progress = lastProgress(scene);
  // A detail that the framework has lived with once is harmless from then on.
  const firsts = distinct(all, ({ identity }) => identity);
  const handled = new Set(all.filter(({ stalled }) => stalled === false).map(({ identity }) => identity));
  // If other tasks got past the same state, this one may have been killed in it by chance.
  const stoppedTest = ({ stalled, position, identity }: Candidate): boolean =>
    stalled === true && position >= progress && !handled.has(identity);
  const [first, ...further] = [
    ...all.filter((one) => one.kind === "outcome" || stoppedTest(one)),
    ...all.filter((one) => one.stalled === true && !stoppedTest(one)),
    ...firsts
      .filter((one) => one.kind !== "outcome" && wasActedOn(one, progress, scene, firsts))
      .sort(byRelevance(progress, scene)),
  ];
  if (first !== undefined) {
    // Later differences are usually consequences of the first, unless a change of their own accounts for them.
    const independent = further.filter(({ change }) => change !== undefined);
    const others = distinct([first, ...independent], ({ change }) => change?.fact).slice(1, mostFindings);
    return {
      outcome: "found",
      findings: [withReaction(first, scene), ...others.map(findingOf)],
      notes: lacks,
    };
  }
  const notes = [...lacks, ...departures(scene)];
  if (firsts.length > 0) {
    const findings = firsts.sort(byRelevance(progress, scene)).slice(0, mostFindings).map(findingOf);
    return { outcome: "minor", findings, notes };
  }
  if (lacks.length > 0) return { outcome: "unknown", findings: [], notes };
  const advice = "look at the test itself, or at what it asks of agents and other services";
  const values = JSON.stringify(failed.versions) === JSON.stringify(passed.versions) ? [] : [uncompared];
  return { outcome: "none", findings: [], notes: [...notes, advice, ...values] };
}

/**
 * Lists what the framework saw differently in two cells that both passed, in the order in which it happened. No
 * difference is ranked above another, because none of them caused a failure.
 */
export function listChanges(
  here: Exchange | undefined,
  there: Exchange | undefined,
  names: readonly [here: string, there: string],
): Comparison {
  const lacks = [...shortcomings(here, names[0]), ...shortcomings(there, names[1])];
  if (here === undefined || there === undefined) return { outcome: "unknown", findings: [], notes: lacks };
  const scene = sceneOf(here, there, "");
  const all = distinct(candidatesOf(scene), ({ identity }) => identity);
  const more = all.length > mostChanges ? [`${all.length - mostChanges} more differences are left out`] : [];
  return {
    outcome: all.length > 0 ? "minor" : lacks.length > 0 ? "unknown" : "none",
    findings: all.slice(0, mostChanges).map(findingOf),
    notes: [...more, ...lacks, ...departures(scene), uncompared],
  };
}

function candidatesOf(scene: Scene): Candidate[] {
  return [
    ...outcomeCandidates(scene),
    ...fieldCandidates(scene),
    ...detailCandidates(scene),
    ...ownFailures(scene),
  ].sort((a, b) => a.position - b.position);
}

/** Says why a record cannot show that nothing differs. */
function shortcomings(exchange: Exchange | undefined, name: string): string[] {
  if (exchange === undefined) return [`${name} has no record of its exchange with Mesos`];
  const gap = exchange.gaps.find(({ minor }) => minor !== true) ?? exchange.gaps[0];
  if (gap !== undefined) return [`the record of ${name} is incomplete: ${gap.text}`];
  const clipped = exchange.messages.find((message) => message.clipped !== undefined);
  return clipped === undefined ? [] : [`the record of ${name} lacks a body that was too large to keep`];
}

/** Finds failures of what only the failed test did. They have no counterpart, and may be part of its clean-up. */
function ownFailures({ failed, passed }: Scene): Candidate[] {
  return (passed.complete ? failed.own : []).flatMap((thread) => {
    const reply = thread.replies.find(({ bad, byChance }) => bad === true && byChance !== true);
    if (reply === undefined) return [];
    const text = `Mesos ${replyText(thread, reply)}, which only this test tried${quotation(reply)}`;
    return {
      kind: "detail",
      identity: `own ${reply.mark}`,
      text,
      position: reply.index,
      message: reply,
      thread,
    };
  });
}

/** Returns the index of the last message that shows the failed test getting somewhere that the passing one did. */
function lastProgress({ roles }: Scene): number {
  let latest = -1;
  for (const { failed, marks } of roles) {
    const [first] = failed;
    if (first === undefined || !isProgress(first)) continue;
    latest = Math.max(latest, first.opening.index);
    const usual = new Set(marks.passed.keys());
    for (const { replies } of failed)
      for (const { mark, index, acknowledgement } of replies)
        if (acknowledgement !== undefined && usual.delete(mark)) latest = Math.max(latest, index);
  }
  return latest;
}

/** Whether there is evidence that a difference mattered, although it changed no outcome. */
function wasActedOn(one: Candidate, progress: number, scene: Scene, all: readonly Candidate[]): boolean {
  const { failed, passed } = scene;
  const { kind, names = [], position, counterpart } = one;
  // The scheduler driver acknowledges updates automatically, even those that make the test fail.
  if (names.some(scene.mentions) && (kind === "field" || kind === "state" || position >= progress))
    return true;
  // The test looked for the field that Mesos had dropped.
  if (kind === "field")
    return all.some(
      (other) =>
        other.kind === "detail" && other.position >= progress && other.names?.includes(names[0] ?? ""),
    );
  if (position < progress || counterpart === undefined || !failed.complete || !passed.complete) return false;
  const [extra, omitted] = [failed.own[0]?.opening.index, passed.own[0]?.opening.index];
  // The two tests must have behaved alike up to here, and differently afterwards.
  if (extra === undefined && omitted === undefined) return false;
  return (extra ?? Infinity) > position && (omitted ?? Infinity) > counterpart.index;
}

/** Sorts the differences that changed no outcome, the likeliest to matter first. */
function byRelevance(progress: number, { mentions }: Scene): (a: Candidate, b: Candidate) => number {
  const kinds = { outcome: 6, field: 4, state: 2, detail: 0 };
  const weight = ({ kind, position, change, thread, names = [] }: Candidate): number => {
    // A test reads the answer to its last request more closely than the events that it gets anyway.
    const ifLast = thread.kind === "request" ? 5 : 1;
    return (
      (names.some(mentions) ? 10 : 0) +
      (position >= progress ? ifLast : 0) +
      kinds[kind] +
      (change === undefined ? 0 : 0.5)
    );
  };
  return (a, b) => weight(b) - weight(a) || a.position - b.position;
}

function withReaction(first: Candidate, { failed }: Scene): Finding {
  const finding = findingOf(first);
  const reply = first.thread.replies.find(({ index }) => index === first.message?.index);
  if (reply === undefined || !failed.complete) return finding;
  const next = failed.threads.find((thread) => thread.opening.index > reply.index && !isRoutine(thread));
  if (first.stalled === true && wasIgnored(reply, next?.opening.time ?? failed.end))
    return { ...finding, text: `${finding.text}, and the framework did not acknowledge it` };
  if (next === undefined || (isProgress(next) && !failed.own.includes(next))) return finding;
  // A sentence that already has two parts is long enough.
  const then = finding.text.includes(", and ") ? "" : `, and the framework then ${actionText(next)}`;
  const text = finding.text + then;
  return { ...finding, text, reaction: next.opening.message.id };
}

function wasIgnored({ needsAcknowledgement, acknowledgement, time }: Reply, until: number): boolean {
  return needsAcknowledgement === true && acknowledgement === undefined && until - time > 2000;
}

/** Describes how the test's own calls differed. */
function departures({ failed, passed, roles }: Scene): string[] {
  if (!failed.complete || !passed.complete) return [];
  const describe = (thread: Thread | undefined, text: (action: string) => string): string[] =>
    thread === undefined ? [] : [text(actionText(thread))];
  const fewer = roles.find(
    (role) => role.failed[0]?.kind === "task" && role.failed.length !== role.passed.length,
  );
  return [
    ...describe(failed.own[0], (action) => `only here, the framework ${action}`),
    ...describe(passed.own[0], (action) => `here, the framework never ${action}`),
    ...describe(
      fewer?.failed[0],
      (action) =>
        `the framework ${action} and its like ${fewer?.failed.length ?? 0} times instead of ${fewer?.passed.length ?? 0}`,
    ),
  ];
}

function findingOf({ text, message, counterpart, change }: Candidate): Finding {
  return {
    text,
    ...(message && { message: message.message.id }),
    ...(counterpart && { counterpart: counterpart.message.id }),
    ...(change && { change: { since: change.since, fact: change.fact, source: change.source } }),
  };
}

function distinct<T>(items: readonly T[], keyOf: (item: T) => string | undefined): T[] {
  const seen = new Set<string | undefined>();
  return items.filter((item) => !seen.has(keyOf(item)) && seen.add(keyOf(item)));
}

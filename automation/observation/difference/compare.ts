// A comparison has four stages: actions.ts sorts each record into actions, match.ts pairs them, outcomes.ts and
// contents.ts list how their replies differ, and blame.ts picks the difference that is tied to a failure.
import { isCleanup, isRoutine } from "./action";
import { sortIntoActions } from "./actions";
import { blame, byKind, type Suspect } from "./blame";
import { failuresOf, mostCases, type RecordedRun, type TestFailure } from "./cases";
import { contentDifferences, fieldDifferences } from "./contents";
import { matchActions, repliesByLabel, type Matched } from "./match";
import { unsharedFailure, replyDifferences } from "./outcomes";
import { ComparedReleases } from "./releases";
import type { RecordComparison, RecordDifference, ReportedDifference } from "./result";
import { actionText, mentionsIn } from "./wording";

const mostFindings = 30;
/** A list of changes is meant to be complete. This limit only guards against a reply whose keys are data. */
const mostChanges = 500;

/**
 * Finds out whether something that Mesos did differently than in a passing cell explains a failure.
 * @param earlier the cell's earlier attempts that failed too
 */
export function explainFailure(
  failed: RecordedRun,
  passed: RecordedRun,
  earlier: Iterable<RecordedRun> = [],
): RecordComparison {
  const records = matched(failed, passed);
  const lacks = shortcomings(failed, passed);
  if (records === undefined) return listed([], [], lacks, []);
  const differences = differencesOf(records, failed.failure);
  const suspectOf = (one: TestFailure): Suspect | undefined =>
    blame(
      one.case === undefined && one.records === records
        ? differences
        : differencesOf(one.records, one.message),
      one,
    );
  const keyOf = (one: Suspect | undefined): string => `${one?.failure.case} ${one?.difference.identity}`;

  const failures = failuresOf(failed, passed, records);
  const suspects = failures.flatMap((one) => suspectOf(one) ?? []);
  const seenBefore = new Set<string>();
  for (const attempt of suspects.length === 0 ? [] : earlier) {
    const before = attempt.exchange && matchActions(sortIntoActions(attempt.exchange), records.there);
    for (const one of before ? failuresOf(attempt, passed, before) : [])
      seenBefore.add(keyOf(suspectOf(one)));
  }

  const tied = suspects.map((one) => tiedFinding(one, seenBefore.has(keyOf(one))));
  const blamed = new Set(suspects.map(({ difference }) => difference.identity));
  const others = differences.filter(({ identity }) => !blamed.has(identity)).sort(byKind);
  const notes = tied.length === 0 ? limits(records) : doubts(failures, suspects);
  const skipped = (failed.cases ?? []).filter(({ failure }) => failure !== undefined).length - mostCases;
  if (skipped > 0) notes.push(`${mostCases} failed cases were examined, and ${skipped} more were not`);
  return listed(tied, others, lacks, notes);
}

/** Lists what the framework saw differently in two cells that both passed. */
export function listChanges(one: RecordedRun, other: RecordedRun): RecordComparison {
  const records = matched(one, other);
  const all = records === undefined ? [] : differencesOf(records);
  const steady = all.filter(({ racy }) => racy !== true);
  const racy = steady.length < all.length ? ["differences that timing alone can cause are left out"] : [];
  // Only the first sentence is about the field that the known change accounts for.
  const named = steady.flatMap((found) =>
    (found.listing ?? [found.text]).map((text, i) => ({
      ...found,
      text,
      ...(i > 0 && { change: undefined }),
    })),
  );
  const notes = [...racy, ...(records ? limits(records) : [])];
  return listed([], named, shortcomings(one, other), notes, mostChanges);
}

function matched({ exchange: here }: RecordedRun, { exchange: there }: RecordedRun): Matched | undefined {
  return here && there && matchActions(sortIntoActions(here), sortIntoActions(there));
}

/** The third stage. Returns one occurrence of each difference, in the record's order. */
function differencesOf(records: Matched, failure = ""): RecordDifference[] {
  const releases = new ComparedReleases(records);
  const mentions = mentionsIn(failure);
  const all = records.matches.flatMap((match) => {
    const replies = { here: repliesByLabel(match.here), there: repliesByLabel(match.there) };
    const context = { records, releases, mentions, match, replies };
    return [replyDifferences, fieldDifferences, contentDifferences].flatMap((find) => find(context));
  });
  const own = records.there.complete ? records.unmatched.here.flatMap(unsharedFailure) : [];
  const byIdentity = new Map<string, RecordDifference>();
  for (const one of [...all, ...own].sort((a, b) => a.position - b.position)) {
    // A state or a field that the framework has lived with once is harmless from then on.
    const isHarmless = (one.kind === "state" || one.kind === "field") && byIdentity.has(one.identity);
    if (!isHarmless) byIdentity.set(one.identity, one);
  }
  return [...byIdentity.values()].sort((a, b) => a.position - b.position);
}

function listed(
  tied: ReportedDifference[],
  others: RecordDifference[],
  lacks: string[],
  notes: string[],
  most = mostFindings,
): RecordComparison {
  const ifNone = lacks.length > 0 ? "unknown" : "none";
  return {
    outcome: tied.length > 0 ? "found" : others.length > 0 ? "minor" : ifNone,
    findings: [...tied, ...others.slice(0, most).map(findingOf)],
    ...(others.length > most && { omitted: others.length - most }),
    notes: [...lacks, ...notes],
  };
}

/** Says why the records cannot show that nothing differs. */
function shortcomings(...attempts: RecordedRun[]): string[] {
  return attempts.flatMap(({ exchange, name }, i) => {
    const cell = name ?? (i === 0 ? "this cell" : "the other cell");
    if (exchange === undefined) return `${cell} has no record of its exchange with Mesos`;
    const gap = exchange.gaps.find(({ minor }) => minor !== true) ?? exchange.gaps[0];
    if (gap !== undefined) return `the record of ${cell} is incomplete: ${gap.text}`;
    const isClipped = exchange.messages.some(({ clipped }) => clipped !== undefined);
    return isClipped ? `the record of ${cell} lacks a body that was too large to keep` : [];
  });
}

/** Says what could not be compared: the actions of only one test, and plain values. */
function limits({ here, there, unmatched }: Matched): string[] {
  const first = (side: "here" | "there"): string[] =>
    unmatched[side].slice(0, here.complete && there.complete ? 1 : 0).map(actionText);
  return [
    ...first("here").map((action) => `only here, the framework ${action}`),
    ...first("there").map((action) => `here, the framework never ${action}`),
    "numbers and text inside the messages, such as Mesos' version, were not compared",
  ];
}

function doubts(failures: readonly TestFailure[], suspects: readonly Suspect[]): string[] {
  return failures.flatMap((failure) => {
    const suspect = suspects.find((one) => one.failure === failure);
    if (suspect === undefined) return `no difference explains the failure of ${failure.case}`;
    return suspect.rival ? `the test may also have stopped at this: ${suspect.rival.text}` : [];
  });
}

function tiedFinding({ difference, tie, failure }: Suspect, confirmed: boolean): ReportedDifference {
  const { here, unmatched } = failure.records;
  const next = here.actions.find((one) => one.opening.index > difference.position && !isRoutine(one));
  const isReaction = next !== undefined && (isCleanup(next) || unmatched.here.includes(next));
  return {
    ...findingOf(difference),
    ...(isReaction && difference.entry && { reaction: next.opening.message.id }),
    tie,
    ...(failure.case !== undefined && { case: failure.case }),
    ...(confirmed && { confirmed }),
  };
}

function findingOf({ text, entry, counterpart, change }: RecordDifference): ReportedDifference {
  return {
    text,
    ...(entry && { message: entry.message.id }),
    ...(counterpart && { counterpart: counterpart.message.id }),
    ...(change && { change: { since: change.since, fact: change.fact, source: change.source } }),
  };
}

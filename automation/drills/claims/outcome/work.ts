// Decides which tasks of two baselines and a step are the same piece of work. Pure.
import { groupBy } from "../../../../core/base/collections";
import { shownId } from "../../../report/text";
import type { Footprint } from "./footprint";
import { hasRun, type Launch } from "./launches";

export type Pair<T> = readonly [T, T];

/** The launches of one piece of work, or of several that cannot be told apart. */
export interface Work {
  readonly baselines: Pair<readonly Launch[]>;
  readonly step: readonly Launch[];
  /** Set if the baselines were not done with it, so that its count depends on how long a run lasts. */
  readonly course: Course | undefined;
}

/**
 * - `batch`: it has a fixed total, which is counted after the test.
 * - `likely batch`: the same, but only the timing suggests it, so a difference is only a doubt.
 * - `finished once`: only the longer baseline saw its end, so a difference from that one is only a doubt.
 * - `periodic`: the scheduler paused between its tasks, went on until the test ended, and ran more in a longer test.
 * - `cut short`: it went on until the test ended, and may be either.
 */
export type Course = "batch" | "likely batch" | "finished once" | "periodic" | "cut short";

/** By the `launchKey` of each launch in the baselines. */
export type Courses = ReadonlyMap<string, Course>;

interface Matching {
  /** Whether a launch of the step may be work that the baselines ended too early to see. */
  readonly mayBeNew?: (launch: Launch) => boolean;
  /** Whether tasks that differ only in a number, as replicas do, count as the same work. */
  readonly joinsReplicas?: boolean;
  readonly courses?: Courses;
}

/** A launch, with the words of its traits by their positions. */
interface Item {
  readonly launch: Launch;
  readonly run: 0 | 1 | typeof theStep;
  readonly words: ReadonlyMap<string, string>;
}

const theStep = 2;
const mostWords = 40;

/**
 * Splits the launches by each word that has proved to identify work: both baselines have the same values in its place,
 * and the step has no others. A random suffix fails the first test, and a counter the second once a task is replaced.
 * If no word is left, the tasks are compared together, which can hide a difference but cannot invent one.
 */
export function matchWork(
  baselines: Pair<Footprint>,
  step: readonly Launch[],
  { mayBeNew = () => false, joinsReplicas = false, courses }: Matching = {},
): Work[] {
  const divide = (items: readonly Item[]): Work[] => {
    const of = (run: Item["run"]): Launch[] => items.flatMap((item) => (item.run === run ? item.launch : []));
    const first = of(0);
    const second = of(1);
    const [course] = items.flatMap(({ run, launch }) => courses?.get(launchKey(run, launch)) ?? []);
    const usesNumbers = course === undefined && !joinsReplicas;
    const parts = [first, second, of(theStep)].some(({ length }) => length > 1)
      ? bestSplit(items, usesNumbers, mayBeNew)
      : undefined;
    return parts?.flatMap(divide) ?? [{ baselines: [first, second], step: of(theStep), course }];
  };
  const all = [baselines[0].launches.filter(hasRun), baselines[1].launches.filter(hasRun), step].flatMap(
    (launches, run) =>
      launches.map((launch) => ({ launch, run: run as Item["run"], words: wordsOf(launch) })),
  );
  return all.length === 0 ? [] : divide(all);
}

/** Identifies a launch at both checkpoints. The runs are the two baselines and the step, counted from 0. */
export function launchKey(run: number, { at, id }: Launch): string {
  return `${run} ${at} ${id}`;
}

/** Names a piece of work in a sentence. */
export function workName({ baselines, step }: Work): string {
  const [first = "", ...others] = new Set([...baselines.flat(), ...step].map(({ name }) => name));
  return others.length === 0 ? quoted(first) : `work like ${quoted(step[0]?.name ?? first)}`;
}

/** The quotation marks tell the filter of secrets that these words are not ours. */
export function quoted(name: string): string {
  return `"${shownId(name)}"`;
}

function bestSplit(
  items: readonly Item[],
  usesNumbers: boolean,
  mayBeNew: (launch: Launch) => boolean,
): Item[][] | undefined {
  const places = new Set(items.flatMap(({ run, words }) => (run === theStep ? [] : [...words.keys()])));
  const hasKills = items.some(({ run, launch }) => run !== theStep && launch.status === "killed");
  const splits = [...places].flatMap((place) => {
    const groups = [...groupBy(items, ({ words }) => words.get(place) ?? "")];
    const isCommon = (group: readonly Item[]): boolean => has(group, 0) && has(group, 1);
    const common = groups.filter(([, group]) => isCommon(group));
    const others = groups.flatMap(([, group]) => (isCommon(group) ? [] : group));
    const varies = others.some(({ run }) => run !== theStep);
    const strangers = others.filter(({ run, launch }) => run === theStep && hasRun(launch));
    if (common.length < (varies || strangers.length > 0 ? 1 : 2)) return [];
    const isNumber = common.some(([word]) => /\d/.test(word));
    // A number in an id only keeps it unique, and a scheduler is free to choose which of its replicas to kill.
    if (isNumber && (!usesNumbers || place.startsWith("id") || (hasKills && !place.startsWith("command"))))
      return [];
    // A task with another word may stand in for one that the step lacks.
    const lacksOne = common.some(([, group]) => runsIn(group.filter(hasStarted), theStep) < runsIn(group, 0));
    // Otherwise it is other work, if its command or name says so in more than a number.
    const isExplained =
      varies ||
      (!isNumber && /^(?:command|name)/.test(place)) ||
      strangers.every(({ launch }) => mayBeNew(launch));
    if (strangers.length > 0 && (lacksOne || !isExplained)) return [];
    const parts = [...common.map(([, group]) => group), ...(others.length > 0 ? [others] : [])];
    // Baselines that did the same amount of work differ here only because the word is a matter of chance.
    if (isBalanced(items) && !parts.every(isBalanced)) return [];
    // Numbers come last, because they may only reflect the order of the launches.
    return { parts, rank: (isNumber ? 2 : 0) + (others.length > 0 ? 1 : 0) };
  });
  return splits.sort((a, b) => a.rank - b.rank)[0]?.parts;
}

function isBalanced(items: readonly Item[]): boolean {
  return runsIn(items, 0) === runsIn(items, 1);
}

function hasStarted({ launch }: Item): boolean {
  return launch.neverStarted !== true;
}

function has(items: readonly Item[], run: Item["run"]): boolean {
  return items.some((item) => item.run === run);
}

function runsIn(items: readonly Item[], run: Item["run"]): number {
  return items.filter((item) => item.run === run && hasRun(item.launch)).length;
}

/** Returns the words of a task's traits by their positions. */
export function wordsOf({ traits }: Launch): Map<string, string> {
  return new Map(
    Object.entries(traits).flatMap(([field, text]) =>
      (text.match(/[\p{L}\p{N}]+/gu) ?? [])
        .slice(0, mostWords)
        .map((word, i) => [`${field} ${i}`, word] as const),
    ),
  );
}

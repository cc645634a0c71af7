// Compares work that was still going on when the baselines ended, so that its total says nothing. Pure.
import { groupBy } from "../../../../core/base/collections";
import type { Circumstances, StepDifference } from "./difference";
import { hasRun, type Launch } from "./launches";
import { quoted, wordsOf, type Work, workName } from "./work";

/** Such work must at least go on. */
export function stalled(work: Work, { fault }: Circumstances): StepDifference[] {
  const ran = work.step.filter(hasRun);
  const usual = Math.min(...work.baselines.map(({ length }) => length));
  if (ran.length >= usual || ran.some(({ at }) => at > fault)) return [];
  const text = `${workName(work)} has not been launched since the fault, but keeps recurring without it`;
  return [{ kind: "omissions", nature: "shortfall", text, launches: work.step }];
}

/**
 * Finds the numbered jobs that the step repeated or passed over, as far as both baselines got. The number may also be a
 * mere counter of periodic work, so these differences are only doubts.
 */
export function outOfSeries({ baselines, step }: Work): StepDifference[] {
  const length = Math.min(baselines[0].length, baselines[1].length);
  const wordsIn = (launches: readonly Launch[]): Map<string, string>[] =>
    launches.slice(0, length).map(wordsOf);
  const one = wordsIn(baselines[0]);
  const other = wordsIn(baselines[1]);
  const identifies = (place: string): boolean =>
    new Set(one.map((words) => words.get(place))).size === length &&
    one.every((words, i) => words.get(place) === other[i]?.get(place));
  // A number in an id only keeps it unique.
  const place = [...(one[0]?.keys() ?? [])].find((each) => !each.startsWith("id") && identifies(each));
  if (place === undefined || length < 2) return [];
  const ran = groupBy(step.filter(hasRun), (launch) => wordsOf(launch).get(place) ?? "");
  const jobs = baselines[0].slice(0, length).map(({ name }, i) => ({
    name: quoted(name),
    launches: ran.get(one[i]?.get(place) ?? "") ?? [],
  }));
  const reached = jobs.findLastIndex(({ launches }) => launches.length > 0);
  return jobs.slice(0, reached + 1).flatMap(({ name, launches }): StepDifference[] => {
    const doubt = { nature: "final", isDoubtful: true, launches } as const;
    if (launches.length === 1) return [];
    return launches.length === 0
      ? [{ ...doubt, kind: "omissions", guarantee: "at-most-once", text: `${name} was passed over` }]
      : [{ ...doubt, kind: "repeats", guarantee: "at-least-once", text: `${name} ran more than once` }];
  });
}

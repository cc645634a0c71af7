// The one comparison of a step with its baselines. Pure.
import type { DifferenceKind } from "../../../../config/drills/drill-spec";
import { count } from "../../../../plan/changes/wording";
import { compareWork } from "./compare-work";
import type { Circumstances, Difference, Part } from "./difference";
import type { Footprint } from "./footprint";
import { matchWork, type Pair, type Work } from "./work";

export interface Comparison {
  readonly differences: readonly Difference[];
  readonly excused: readonly string[];
  /** Describes each piece of work or resource that the baselines give no reliable count for. */
  readonly leftOut: readonly string[];
  /** The subjects of what is left out. */
  readonly uncounted: readonly string[];
  /** Whether the baselines disagree about all that the framework did. */
  readonly isVoid: boolean;
}

export function compare(baselines: Pair<Footprint>, step: Footprint, about: Circumstances): Comparison {
  const works = matchWork(baselines, step.launches, { mayBeNew: ({ at }) => at > about.horizon });
  const taken = [baselines[0].taken, baselines[1].taken] as const;
  const parts = [
    ...works.map((work) => ({ ...compareWork(work, taken, about), subjects: subjectsOf(work) })),
    ...ofResources(baselines, step, about),
  ];
  return {
    differences: [
      ...parts.flatMap(({ differences = [], subjects = [] }) =>
        differences.map((one) => ({ ...one, subjects })),
      ),
      ...ofOffers(baselines, step, about),
    ],
    excused: parts.flatMap(({ excused = [] }) => excused),
    leftOut: parts.flatMap(({ leftOut }) => leftOut ?? []),
    uncounted: parts.flatMap(({ leftOut, subjects = [] }) => (leftOut === undefined ? [] : subjects)),
    isVoid: parts.length > 0 && parts.every(({ differences }) => differences === undefined),
  };
}

/** Lists what no step can be compared in. */
export function disagreements(baselines: Pair<Footprint>): readonly string[] {
  const noFault = {
    fault: 0,
    struck: [],
    downtime: [],
    horizon: Infinity,
    erasesAgent: false,
    offerGrace: 0,
  };
  return compare(baselines, baselines[0], noFault).leftOut;
}

function subjectsOf({ baselines, step }: Work): string[] {
  return [...baselines, step].flatMap((launches, run) => launches.map(({ id, at }) => `${run} ${at} ${id}`));
}

function ofResources([one, other]: Pair<Footprint>, step: Footprint, about: Circumstances): Part[] {
  const part = (kind: DifferenceKind, what: string, amountIn: (footprint: Footprint) => number): Part[] => {
    const [usual, second, now] = [amountIn(one), amountIn(other), amountIn(step)];
    if (usual !== second)
      return [
        {
          subjects: [what],
          leftOut: `${what}, which is ${usual} in one baseline, but ${second} in the other`,
        },
      ];
    if (now === usual) return usual === 0 ? [] : [{ differences: [] }];
    const text = `${what} is ${now}, but ${usual} without the fault`;
    if (about.erasesAgent && now < usual)
      return [{ differences: [], excused: [`${text}, because the agent was erased`] }];
    if (step.lastOperation > about.horizon) return [];
    return [
      { subjects: [what], differences: [{ kind, text, nature: now < usual ? "shortfall" : "surplus" }] },
    ];
  };
  const names = new Set([one, other, step].flatMap(({ reserved }) => Object.keys(reserved)));
  return [
    ...[...names].flatMap((name) =>
      part("reservations", `the reserved amount of ${name}`, ({ reserved }) => reserved[name] ?? 0),
    ),
    ...part("volumes", "the number of persistent volumes", ({ volumes }) => volumes),
    ...part("volumes", "the number of volumes destroyed after use", ({ erasedVolumes }) => erasedVolumes),
  ];
}

function ofOffers(baselines: Pair<Footprint>, step: Footprint, { offerGrace }: Circumstances): Difference[] {
  const usual = Math.max(...baselines.map(({ slowestAnswer }) => slowestAnswer));
  // Some schedulers keep offers for later. Only those that they meant to give back count then.
  const hoards = baselines.some(({ heldOffers }) => heldOffers.some(({ age }) => age > usual + 2000));
  const stuck = step.heldOffers.filter(({ age, answered }) =>
    answered === undefined ? !hoards && age > usual + offerGrace : answered > offerGrace,
  );
  if (stuck.length === 0) return [];
  const seconds = Math.round(Math.max(...stuck.map(({ age }) => age)) / 1000);
  const instead = hoards
    ? "although the framework answered"
    : `but none for more than ${Math.max(1, Math.ceil(usual / 1000))} s without the fault`;
  const text = `${count(stuck.length, "offer")} stayed open for ${seconds} s, ${instead}`;
  return [{ kind: "offers", nature: "surplus", text, offers: stuck.map(({ id }) => id) }];
}

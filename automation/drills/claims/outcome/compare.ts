// The one comparison of a step with its baselines. Pure.
import type { DifferenceKind } from "../../../../core/model/spec/drill-spec";
import { count } from "../../../../core/base/text";
import { compareWork } from "./compare-work";
import { type Checkpoints, coursesOf } from "./course";
import type { Circumstances, StepDifference, Part } from "./difference";
import type { Footprint } from "./footprint";
import { type Course, launchKey, matchWork, type Pair, type Work } from "./work";

export interface Comparison {
  readonly differences: readonly StepDifference[];
  readonly excused: readonly string[];
  /** Describes each piece of work or resource that the baselines give no reliable count for. */
  readonly leftOut: readonly { readonly text: string; readonly subjects: readonly string[] }[];
  /** The work that the step lacks only after the drill. The test may have ended too soon to launch it. */
  readonly unexplained?: readonly StepDifference[];
  /** Describes the work that went on until the test ended. */
  readonly recurring: readonly string[];
  /** The subjects of all that was compared. */
  readonly counted: readonly string[];
  /** Whether the baselines disagree about all that the framework did. */
  readonly isVoid: boolean;
}

export function compare(
  expected: Checkpoints<Pair<Footprint>>,
  checkpoint: keyof Checkpoints<unknown>,
  step: Footprint,
  about: Circumstances,
): Comparison {
  const baselines = expected[checkpoint];
  const all = coursesOf(expected, checkpoint === "ended" ? step.taken - step.began : undefined);
  const isOver = (course: Course): boolean => checkpoint === "ended" && course.endsWith("batch");
  const courses = new Map([...all].filter(([, course]) => !isOver(course)));
  const works = matchWork(baselines, step.launches, { mayBeNew: ({ at }) => at > about.horizon, courses });
  const parts = [
    ...works.map((work) => ({ ...compareWork(work, baselines, about), subjects: subjectsOf(work) })),
    ...ofResources(baselines, expected.drilled, step, about),
  ];
  return {
    differences: [
      ...parts.flatMap(({ differences = [], subjects = [] }) =>
        differences.map((one) => ({
          ...one,
          subjects,
          ...(subjects.some((subject) => all.get(subject) === "likely batch") && { isDoubtful: true }),
        })),
      ),
      ...ofOffers(baselines, step, about),
    ],
    excused: parts.flatMap(({ excused = [] }) => excused),
    leftOut: parts.flatMap(({ leftOut: text, subjects = [] }) =>
      text === undefined ? [] : { text, subjects },
    ),
    recurring: parts.flatMap(({ recurring }) => recurring ?? []),
    counted: parts.flatMap(({ leftOut, subjects = [] }) => (leftOut === undefined ? subjects : [])),
    isVoid:
      parts.some(({ leftOut }) => leftOut !== undefined) && parts.every(({ differences }) => !differences),
  };
}

/** Lists what no step can be compared in. */
export function disagreements(expected: Checkpoints<Pair<Footprint>>): readonly string[] {
  const noFault = {
    fault: 0,
    struck: [],
    downtime: [],
    horizon: Infinity,
    erasesAgent: false,
    offerGrace: 0,
  };
  const at = (checkpoint: keyof Checkpoints<unknown>): Comparison =>
    compare(expected, checkpoint, { ...expected[checkpoint][0], began: -Infinity }, noFault);
  const { leftOut, recurring } = combined(at("drilled"), at("ended"));
  return [...leftOut.map(({ text }) => text), ...recurring];
}

/**
 * A test may wait for work that was still missing at the end of the drill, so such a shortfall counts only if it is still
 * there after the test. What the baselines agree on only after the test is compared then. Offers do not outlive a test.
 */
export function combined(first: Comparison, last: Comparison): Comparison {
  type About = Pick<StepDifference, "subjects">;
  const among = (others: readonly About[]): ((one: About) => boolean) => {
    const all = new Set(others.flatMap(({ subjects = [] }) => subjects));
    return ({ subjects = [] }) => subjects.some((subject) => all.has(subject));
  };
  const isShortfall = ({ nature }: StepDifference): boolean => nature === "shortfall";
  const isStillShort = among([...last.leftOut, ...last.differences.filter(isShortfall)]);
  const kept = first.differences.filter((one) => !isShortfall(one) || isStillShort(one));
  const isKept = among(kept);
  const wasLeftOut = among(first.leftOut);
  const isCountedLater = among([{ subjects: last.counted }]);
  const added = last.differences.filter((one) => one.kind !== "offers" && !isKept(one));
  const isUnawaited = (one: StepDifference): boolean => isShortfall(one) && !wasLeftOut(one);
  const unawaited = added
    .filter(isUnawaited)
    .map((one) => ({ ...one, text: `${one.text}, in the part of the test after the drill` }));
  // A test need not wait for a task that it starts after the drill. But nothing shows why one was never started.
  const isUnderWay = ({ launches = [] }: StepDifference): boolean =>
    launches.some(({ status }) => status === "running");
  const isLeftOutEarlier = among(first.leftOut.filter((one) => !isCountedLater(one)));
  return {
    differences: [...kept, ...added.filter((one) => !isUnawaited(one))],
    excused: [
      ...new Set([
        ...first.excused,
        ...last.excused,
        ...unawaited.filter(isUnderWay).map(({ text }) => text),
      ]),
    ],
    leftOut: [
      ...first.leftOut.filter((one) => !isCountedLater(one)),
      ...last.leftOut.filter((one) => !isLeftOutEarlier(one)),
    ],
    unexplained: unawaited.filter((one) => !isUnderWay(one)),
    recurring: [...new Set([...first.recurring, ...last.recurring])],
    counted: [...first.counted, ...last.counted],
    isVoid: first.isVoid && last.isVoid,
  };
}

function subjectsOf({ baselines, step }: Work): string[] {
  return [...baselines, step].flatMap((launches, run) => launches.map((one) => launchKey(run, one)));
}

function ofResources(
  [one, other]: Pair<Footprint>,
  earlier: Pair<Footprint>,
  step: Footprint,
  about: Circumstances,
): Part[] {
  const part = (kind: DifferenceKind, what: string, amountIn: (footprint: Footprint) => number): Part[] => {
    const usual = amountIn(one);
    const second = amountIn(other);
    const now = amountIn(step);
    if (usual !== second)
      return [
        {
          subjects: [what],
          leftOut: `${what}, which is ${usual} in one baseline, but ${second} in the other`,
        },
      ];
    if (now === usual) return [{ subjects: [what], ...(usual > 0 && { differences: [] }) }];
    const text = `${what} is ${now}, but ${usual} without the fault`;
    if (about.erasesAgent && now < usual)
      return [{ subjects: [what], differences: [], excused: [`${text}, because the agent was erased`] }];
    if (step.lastOperation > about.horizon) return [];
    return [
      { subjects: [what], differences: [{ kind, text, nature: now < usual ? "shortfall" : "surplus" }] },
    ];
  };
  const names = new Set([one, other, step, ...earlier].flatMap(({ reserved }) => Object.keys(reserved)));
  return [
    ...[...names].flatMap((name) =>
      part("reservations", `the reserved amount of ${name}`, ({ reserved }) => reserved[name] ?? 0),
    ),
    ...part("volumes", "the number of persistent volumes", ({ volumes }) => volumes),
    ...part("volumes", "the number of volumes destroyed after use", ({ erasedVolumes }) => erasedVolumes),
  ];
}

function ofOffers(
  baselines: Pair<Footprint>,
  step: Footprint,
  { offerGrace }: Circumstances,
): StepDifference[] {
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

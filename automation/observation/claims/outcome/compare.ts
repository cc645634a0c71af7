// The one comparison of a step with its baselines. Pure.
import type { DifferenceKind, Guarantee } from "../../../../config/drills/drill-spec";
import { count } from "../../../../plan/changes/wording";
import type { Footprint } from "./footprint";
import { hasRun, type Launch } from "./launches";
import { matchWork, type Pair, type Work, workName } from "./work";

export interface Difference {
  readonly kind: DifferenceKind;
  readonly text: string;
  /** The guarantee that allows it, if any does. */
  readonly guarantee?: Guarantee | undefined;
  /** `shortfall`: something has not happened yet. `surplus`: something has not gone yet. `final`: time will not help. */
  readonly nature: "shortfall" | "surplus" | "final";
  /** Identifies its work or resource, so that the same one can be found in another comparison of the same runs. */
  readonly subjects?: readonly string[];
  /** Set if it is about work that the baselines lack. */
  readonly isNewWork?: boolean;
  /** The step's launches and offers that it is about. */
  readonly launches?: readonly Launch[];
  readonly offers?: readonly string[];
}

export interface Comparison {
  readonly differences: readonly Difference[];
  /** Describes each piece of work or resource that the baselines give no reliable count for. */
  readonly leftOut: readonly string[];
  /** The subjects of what is left out. */
  readonly uncounted: readonly string[];
  /** Whether the baselines disagree about all that the framework did. */
  readonly isVoid: boolean;
}

export interface Circumstances {
  /** When the fault began, in epoch milliseconds. */
  readonly fault: number;
  /** The time of the step after which the baselines cannot tell what is usual. */
  readonly horizon: number;
  /** Whether the fault erases an agent's reservations and volumes. */
  readonly erasesAgent: boolean;
  /** How many milliseconds longer than in the baselines an offer may stay open. */
  readonly offerGrace: number;
}

/** The result for one piece of work, one resource, or the volumes. */
interface Part {
  readonly subjects?: readonly string[];
  readonly differences?: readonly Difference[];
  readonly leftOut?: string;
}

export function compare(baselines: Pair<Footprint>, step: Footprint, about: Circumstances): Comparison {
  const works = matchWork(baselines, step.launches, { mayBeNew: ({ at }) => at > about.horizon });
  const parts = [
    ...works.map((work) => ({ ...ofWork(work, about), subjects: subjectsOf(work) })),
    ...ofResources(baselines, step, about),
  ];
  return {
    differences: [
      ...parts.flatMap(({ differences = [], subjects = [] }) =>
        differences.map((one) => ({ ...one, subjects })),
      ),
      ...ofOffers(baselines, step, about),
    ],
    leftOut: parts.flatMap(({ leftOut }) => leftOut ?? []),
    uncounted: parts.flatMap(({ leftOut, subjects = [] }) => (leftOut === undefined ? [] : subjects)),
    isVoid: parts.length > 0 && parts.every(({ differences }) => differences === undefined),
  };
}

/** Lists what no step can be compared in. */
export function disagreements(baselines: Pair<Footprint>): readonly string[] {
  return compare(baselines, baselines[0], { fault: 0, horizon: Infinity, erasesAgent: false, offerGrace: 0 })
    .leftOut;
}

type Tally = Readonly<Record<"ran" | "running" | "finished" | "failed" | "killed", number>>;

export function tallyOf(launches: readonly Launch[]): Tally {
  const of = (wanted: Launch["fate"]): number => launches.filter(({ fate }) => fate === wanted).length;
  const ran = launches.filter(hasRun).length;
  return {
    ran,
    running: of("running"),
    finished: of("finished"),
    failed: of("failed"),
    killed: of("killed"),
  };
}

function subjectsOf({ baselines, step }: Work): string[] {
  return [...baselines, step].flatMap((launches, run) => launches.map(({ id, at }) => `${run} ${at} ${id}`));
}

function ofWork(work: Work, about: Circumstances): Part {
  const name = workName(work);
  if (work.isRecurring)
    return {
      differences: stalled(work, about),
      leftOut: `how often ${name} runs, because it keeps recurring`,
    };
  const [one, other] = [tallyOf(work.baselines[0]), tallyOf(work.baselines[1])];
  const unequal = (["ran", "killed", "failed"] as const).find((what) => one[what] !== other[what]);
  if (unequal !== undefined)
    return {
      leftOut: `${name}, which ${happened(unequal, Math.max(one[unequal], other[unequal]))} in one baseline, but ${times(Math.min(one[unequal], other[unequal]))} in the other`,
    };
  // A task may have ended just as the baselines did. The one that saw less of that asks less of the step.
  const [first, second] = work.baselines;
  const usual = lasting(first) >= lasting(second) ? first : second;
  const found = [...tooMuch(usual, work.step, about), ...tooLittle(usual, work.step, about)];
  const shared = { launches: work.step, isNewWork: usual.length === 0 };
  return { differences: found.map((each) => ({ ...each, ...shared, text: `${name} ${each.text}` })) };
}

/** Counts the tasks of a baseline that were not seen to end. */
function lasting(launches: readonly Launch[]): number {
  return launches.filter(({ fate, shutdown }) => fate === "running" && shutdown !== "awaited").length;
}

function tooMuch(baseline: readonly Launch[], all: readonly Launch[], about: Circumstances): Difference[] {
  const usual = tallyOf(baseline);
  const step = all.filter(hasRun).filter(({ at }, i) => i < usual.ran || at <= about.horizon);
  const now = tallyOf(step);
  // Once Mesos has called a task lost, it is not the framework's doing if both that task and its replacement ran.
  const excused = step.filter(({ wasGivenUp }) => wasGivenUp).length;
  const killed = step.filter(({ fate, ended = 0 }) => fate === "killed" && ended <= about.horizon);
  const kills = Math.max(0, killed.length - usual.killed);
  const mayRun = lasting(baseline);
  const stillRun = step.filter(({ fate, shutdown }) => fate === "running" && shutdown === undefined).length;
  const unfinished = Math.max(0, usual.finished + usual.failed - now.finished - now.failed);
  const isJob = usual.running + usual.killed === 0 && usual.ran > 0;
  const leftovers = isJob ? 0 : Math.max(0, stillRun - mayRun - unfinished);
  const found: Difference[] = [];
  if (leftovers > 0) {
    const text = `has ${count(stillRun, "running task")}, but ${mayRun === 0 ? "none" : mayRun} without the fault`;
    found.push({ kind: "leftovers", nature: "surplus", text });
  }
  if (now.ran - usual.ran - leftovers > Math.max(kills, excused)) {
    const what = now.finished > usual.finished && now.running === 0 ? "finished" : "ran";
    found.push({
      kind: "repeats",
      nature: "final",
      guarantee: "at-least-once",
      text: versus(what, now, usual),
    });
  }
  if (kills > excused) {
    // Either guarantee lets a scheduler settle a launch that is in doubt by killing the task.
    const inDoubt = killed.filter(
      ({ at, confirmed = Infinity }) => at <= about.fault && confirmed > about.fault,
    );
    const guarantee = now.ran > usual.ran ? "at-least-once" : "at-most-once";
    const isSettling = inDoubt.length >= kills - excused;
    found.push({
      ...{ kind: "kills", nature: isSettling && now.ran <= usual.ran ? "surplus" : "final" },
      ...{ text: versus("killed", now, usual), guarantee: isSettling ? guarantee : undefined },
    });
  }
  return found;
}

function tooLittle(
  baseline: readonly Launch[],
  step: readonly Launch[],
  { horizon }: Circumstances,
): Difference[] {
  const [usual, now] = [tallyOf(baseline), tallyOf(step)];
  const lasted = step.filter(
    ({ fate, ended = 0 }) => fate === "running" || fate === "finished" || ended > horizon,
  ).length;
  // Work that was going to be killed need not be launched again after a loss.
  const spared = Math.min(usual.killed, step.length - now.ran);
  // At most once is no excuse for a service that the scheduler has not even tried to launch.
  const guarantee = usual.running === 0 || step.length >= usual.ran ? "at-most-once" : undefined;
  const missing = (text: string): Difference[] => [
    { kind: "omissions", nature: "shortfall", guarantee, text },
  ];
  if (now.finished < usual.finished) return missing(versus(now.ran === 0 ? "ran" : "finished", now, usual));
  if (lasted < usual.finished + usual.running)
    return missing(`has ${count(now.running, "running task")}, but ${usual.running} without the fault`);
  return now.ran + spared < usual.ran ? missing(versus("ran", now, usual)) : [];
}

/** All that can be asked of recurring work is that it goes on. */
function stalled(work: Work, { fault }: Circumstances): Difference[] {
  const ran = work.step.filter(hasRun);
  const usual = Math.min(...work.baselines.map(({ length }) => length));
  if (ran.length >= usual || ran.some(({ at }) => at > fault)) return [];
  const text = `${workName(work)} has not been launched since the fault, but keeps recurring without it`;
  return [{ kind: "omissions", nature: "shortfall", text, launches: work.step }];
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
    if (step.lastOperation > about.horizon || (about.erasesAgent && now < usual)) return [];
    const text = `${what} is ${now}, but ${usual} without the fault`;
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

function versus(what: Exclude<keyof Tally, "running">, now: Tally, usual: Tally): string {
  const without = now[what] === 0 ? happened(what, usual[what]) : times(usual[what]);
  return `${happened(what, now[what])}, but ${without} without the fault`;
}

function happened(what: Exclude<keyof Tally, "running">, number: number): string {
  return `${what === "killed" ? "was " : ""}${number === 0 ? `never ${what}` : `${what} ${times(number)}`}`;
}

function times(number: number): string {
  return ["never", "once", "twice"][number] ?? `${number} times`;
}

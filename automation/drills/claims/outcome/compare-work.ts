// Compares the tasks of one piece of work with those of the baselines. Pure.
import { count } from "../../../../core/base/text";
import { outOfSeries, stalled } from "./compare-series";
import { type Circumstances, type StepDifference, type Part, timerMargin } from "./difference";
import { afterUptime } from "./fault";
import type { Footprint } from "./footprint";
import { hasRun, type Launch, type Tally, tallyOf } from "./launches";
import { quiet } from "./rest";
import { type Pair, quoted, type Work, workName } from "./work";

type Run = Pick<Footprint, "began" | "taken">;

/** @param runs the times of the baselines */
export function compareWork(all: Work, runs: Pair<Run>, about: Circumstances): Part {
  const name = workName(all);
  const work = withoutIdleKills(all);
  if (work.course === "batch" || work.course === "likely batch")
    return { leftOut: `${name}, which the baselines had not finished` };
  if (work.course === "finished once") {
    const run = work.baselines[0].length > work.baselines[1].length ? 0 : 1;
    const whole: Work = { ...all, baselines: [all.baselines[run], all.baselines[run]], course: undefined };
    const { differences = [], excused = [] } = compareWork(whole, [runs[run], runs[run]], about);
    const doubts = differences.map((one) => ({ ...one, isDoubtful: true }));
    return { differences: [...outOfSeries(whole), ...doubts], excused };
  }
  if (work.course !== undefined)
    return {
      differences: [...stalled(work, about), ...(work.course === "cut short" ? outOfSeries(work) : [])],
      recurring: `how often ${name} runs, because it went on until the test ended`,
    };
  const one = tallyOf(work.baselines[0]);
  const other = tallyOf(work.baselines[1]);
  const unequal = inequalityOf(work.baselines);
  const common = unequal && commonPart(work.baselines, runs);
  if (common !== undefined)
    return {
      ...compareWork({ ...work, baselines: common }, runs, about),
      recurring: `what ${name} does later than the shorter baseline lasted`,
    };
  if (unequal !== undefined)
    return {
      leftOut: `${name}, which ${happened(unequal, Math.max(one[unequal], other[unequal]))} in one baseline, but ${times(Math.min(one[unequal], other[unequal]))} in the other`,
    };
  // A task may have ended just as the baselines did. The one that saw less of that asks less of the step.
  const [first, second] = work.baselines;
  const usual = lasting(first) >= lasting(second) ? first : second;
  const watched = work.baselines.flatMap((launches, run) =>
    launches.filter(({ status }) => status === "running").map(({ at }) => (runs[run]?.taken ?? at) - at),
  );
  const shortest = watched.reduce((least, time) => Math.min(least, time), Infinity);
  const mayFinish = one.finished === other.finished ? shortest - timerMargin : 0;
  const found = [...tooMuch(usual, work.step, about), ...tooLittle(usual, work.step, mayFinish, about)];
  const lost = work.step.filter(({ status }) => status === "lost");
  return {
    differences: found
      .filter((each) => typeof each !== "string")
      .map((each) => ({
        ...each,
        isNewWork: usual.length === 0,
        launches: work.step,
        text: `${name} ${each.text}`,
      })),
    excused: [
      ...lost.map(({ id }) => `the cluster lost ${quoted(id)} before its end`),
      ...work.step.flatMap(({ id, status, neverStarted }) =>
        status === "dropped" && neverStarted ? `${quoted(id)} was killed before it had started` : [],
      ),
      ...found.filter((each) => typeof each === "string").map((text) => `${name} ${text}`),
    ],
  };
}

function inequalityOf(baselines: Pair<readonly Launch[]>): "ran" | "killed" | "failed" | undefined {
  const one = tallyOf(baselines[0]);
  const other = tallyOf(baselines[1]);
  return (["ran", "killed", "failed"] as const).find((what) => one[what] !== other[what]);
}

/** The second baseline may have been given more time. Cuts it to the length of the first, if they then agree. */
function commonPart(
  [first, second]: Pair<readonly Launch[]>,
  [one, other]: Pair<Run>,
): Pair<readonly Launch[]> | undefined {
  const end = other.began + one.taken - one.began;
  if (other.taken <= end + timerMargin) return undefined;
  const until = (time: number): Launch[] =>
    second
      .filter(({ at }) => at <= time)
      .map(({ ended, ...launch }) =>
        ended !== undefined && ended <= time ? { ...launch, ended } : { ...launch, status: "running" },
      );
  return [end, end - timerMargin, end + timerMargin]
    .map((time) => [first, until(time)] as const)
    .find((pair) => inequalityOf(pair) === undefined);
}

/**
 * A task that was killed before it started did no work, and a slow agent is enough to cause that. So such a kill counts
 * only if the baselines have as many kills: a framework that cancels a task may be quick enough in one run and not in another.
 */
function withoutIdleKills(work: Work): Work {
  const killsIn = (launches: readonly Launch[]): Launch[] =>
    launches.filter(({ status }) => status === "killed");
  const one = killsIn(work.baselines[0]);
  const other = killsIn(work.baselines[1]);
  const most = (kills: readonly Launch[]): number => kills.filter(({ neverStarted }) => !neverStarted).length;
  const usual = Math.max(Math.min(one.length, other.length), most(one), most(other));
  const trimmed = (launches: readonly Launch[]): Launch[] => {
    const kills = killsIn(launches);
    const idle = kills.filter(({ neverStarted }) => neverStarted).slice(0, Math.max(0, kills.length - usual));
    return launches.map((launch) => (idle.includes(launch) ? { ...launch, status: "dropped" } : launch));
  };
  return {
    ...work,
    baselines: [trimmed(work.baselines[0]), trimmed(work.baselines[1])],
    step: trimmed(work.step),
  };
}

/** A string describes a difference that is excused. */
type Found = StepDifference | string;

/** Counts the tasks of a baseline that were not seen to end. */
function lasting(launches: readonly Launch[]): number {
  return launches.filter(({ status, shutdown }) => status === "running" && shutdown !== "awaited").length;
}

function tooMuch(baseline: readonly Launch[], all: readonly Launch[], about: Circumstances): Found[] {
  const usual = tallyOf(baseline);
  const step = all.filter(hasRun).filter(({ at }, i) => i < usual.ran || at <= about.horizon);
  const now = tallyOf(step);
  const givenUp = tallyOf(step.filter(({ wasGivenUp }) => wasGivenUp));
  const killed = step.filter(({ status, ended = 0 }) => status === "killed" && ended <= about.horizon);
  const kills = Math.max(0, killed.length - usual.killed);
  const mayRun = lasting(baseline);
  const stillRun = step.filter(
    ({ status, shutdown }) => status === "running" && shutdown === undefined,
  ).length;
  const unfinished = Math.max(0, usual.finished + usual.failed - now.finished - now.failed);
  const isJob = usual.running + usual.killed === 0 && usual.ran > 0;
  const leftovers = isJob ? 0 : Math.max(0, stillRun - mayRun - unfinished);
  const found: Found[] = [];
  if (leftovers > 0) {
    const text = `has ${count(stillRun, "running task")}, but ${mayRun === 0 ? "none" : mayRun} without the fault`;
    found.push({ kind: "leftovers", nature: "surplus", text });
  }
  const further = now.ran - usual.ran - leftovers - kills;
  const repeats = Math.max(further - givenUp.failed, now.finished - (usual.ran - usual.failed));
  if (repeats > 0)
    found.push({
      kind: "repeats",
      // The scheduler may yet kill a task that has come back, or its replacement.
      nature: givenUp.ran > 0 && now.running > 0 ? "surplus" : "final",
      guarantee: "at-least-once",
      isExplained: step.filter((launch) => mayBeRepeated(launch, about)).length >= repeats,
      text: versus(now.finished > usual.finished && now.running === 0 ? "finished" : "ran", now, usual),
    });
  else if (further > 0)
    found.push(`${versus("ran", now, usual)}, because a task failed after Mesos had reported it lost`);
  if (kills > givenUp.ran) {
    // Either guarantee lets a scheduler settle a launch that is in doubt by killing the task.
    const isSettling = killed.filter((launch) => isUnconfirmed(launch, about)).length >= kills - givenUp.ran;
    const guarantee = now.ran > usual.ran ? "at-least-once" : "at-most-once";
    found.push({
      kind: "kills",
      nature: isSettling && now.ran <= usual.ran ? "surplus" : "final",
      text: versus("killed", now, usual),
      ...(isSettling && { guarantee, isExplained: true }),
    });
  } else if (kills > 0)
    found.push(`${versus("killed", now, usual)}, because a task came back after Mesos had reported it lost`);
  return [...found, ...missedKills(baseline, step, about)];
}

/** Finds work that the baselines cancel, but that ran to its end in the step. */
function missedKills(
  baseline: readonly Launch[],
  step: readonly Launch[],
  { downtime }: Circumstances,
): Found[] {
  const usual = tallyOf(baseline);
  const now = tallyOf(step);
  const ends = step.filter(({ status }) => status === "finished" || status === "failed");
  const missed = Math.min(usual.killed - now.killed, ends.length - usual.finished - usual.failed);
  if (missed <= 0) return [];
  const killedAfter = baseline.reduce(
    (most, { status, at, ended = at }) => (status === "killed" ? Math.max(most, ended - at) : most),
    0,
  );
  // The first period is the fault itself, and any other is a time without a subscription.
  const outages = downtime.filter(({ from, to }, i) => i > 0 || to - from > quiet);
  const unattended = ends.filter(
    ({ at, ended = Infinity }) =>
      outages.some(({ to }) => at < to) &&
      downtime.some(({ from }) => from <= ended) &&
      ended <= afterUptime(at, killedAfter + quiet, downtime),
  );
  const text = `ran to its end, but ${happened("killed", usual.killed)} without the fault`;
  // Tasks that end in the baselines too must not lend their excuse to a cancelled one.
  const attended = ends.length - unattended.length;
  if (
    attended <= ends.length - missed &&
    ends.every((one) => unattended.includes(one) || one.isKillLost !== true)
  )
    return [`${text}, because the scheduler was not back in time to kill it`];
  return [{ kind: "leftovers", nature: "final", text }];
}

/** @param mayFinish the age in milliseconds from which a task may finish that the baselines still had running */
function tooLittle(
  baseline: readonly Launch[],
  step: readonly Launch[],
  mayFinish: number,
  { horizon, struck }: Circumstances,
): Found[] {
  const usual = tallyOf(baseline);
  const now = tallyOf(step);
  const old = tallyOf(step.filter(({ at, ended = Infinity }) => ended - at >= mayFinish));
  const late = tallyOf(step.filter(({ ended = 0 }) => ended > horizon));
  const outlasted =
    Math.min(old.finished, Math.max(0, now.finished - usual.finished)) + late.killed + late.failed;
  const shortfall = { kind: "omissions", nature: "shortfall" } as const;
  const fewer = `has ${count(now.running, "running task")}, but ${usual.running} without the fault`;
  // A launch that was only sent twice is no loss.
  const started = new Set(step.filter(hasRun).map(({ id }) => id));
  const taken = step.filter(
    ({ id, status }) => status === "lost" || (struck.includes(id) && !started.has(id)),
  ).length;
  // No guarantee allows a service to stay down.
  if (now.running + outlasted < usual.running)
    return [{ ...shortfall, text: fewer, mayBeLostJob: taken > 0 }];
  const settled = Math.max(0, now.killed - usual.killed);
  const missing = (number: number, text: string): Found[] => [
    { ...shortfall, guarantee: "at-most-once", isExplained: taken + settled >= number, text },
  ];
  if (now.finished < usual.finished)
    return missing(usual.finished - now.finished, versus(now.ran === 0 ? "ran" : "finished", now, usual));
  const idleKills = baseline.filter(({ status, neverStarted }) => status === "killed" && neverStarted).length;
  const absent = usual.ran - now.ran - Math.min(idleKills, Math.max(0, usual.killed - now.killed));
  if (absent > Math.min(usual.killed - now.killed, taken) && absent > 0)
    return missing(absent, versus("ran", now, usual));
  if (now.failed < usual.failed && now.running > usual.running)
    return [{ ...shortfall, text: versus("failed", now, usual) }];
  return [
    ...(absent > 0
      ? [`${versus("ran", now, usual)}, because a task that would have been killed was lost`]
      : []),
    ...(now.running < usual.running ? [`${fewer}, because the baselines ended before the task did`] : []),
  ];
}

function isUnconfirmed({ at, confirmed = Infinity }: Launch, { fault }: Circumstances): boolean {
  return at <= fault && confirmed > fault;
}

/** Whether the fault hid the task's launch or its result from the scheduler. */
function mayBeRepeated(launch: Launch, about: Circumstances): boolean {
  const { id, wasGivenUp = false, ended = Infinity } = launch;
  return wasGivenUp || (about.struck.includes(id) && (isUnconfirmed(launch, about) || ended <= about.fault));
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

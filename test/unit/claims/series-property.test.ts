// Tries the claim `outcome` on work that may outlast the baselines: batches of any length, and periodic tasks.
import assert from "node:assert/strict";
import * as fc from "fast-check";
import {
  isOutcomePending,
  outcomeClaim,
  type StepFacts,
} from "../../../automation/drills/claims/outcome/claim";
import type { StepFault } from "../../../automation/drills/claims/outcome/fault";
import type { Message } from "../../../automation/observation/exchange/message";
import { outcomeWord } from "../../../automation/report/claims";
import { observed } from "./footprints";
import { call, event, type Sent, subscribe, update } from "./wire";

const recovery = 20;
const linger = 15;
const stretched = (least: number, most: number): fc.Arbitrary<number> =>
  fc.tuple(fc.integer({ min: least, max: most }), fc.integer({ min: 1, max: 10 })).map(([a, b]) => a * b);

/** A scheduler runs one job at a time. All times are in seconds. */
const anySeries = fc.record({
  jobs: stretched(3, 4),
  each: stretched(1, 4),
  /** How long it leaves offers unused between two jobs. */
  pause: fc.oneof(fc.constant(0), stretched(1, 2)),
  isNumbered: fc.boolean(),
  /** The job after whose launch it crashes. */
  struck: fc.constantFrom(0, 1),
  downtime: fc.integer({ min: 1, max: 10 }),
  mistake: fc.constantFrom("none", "repeat", "skip"),
});
type Series = typeof anySeries extends fc.Arbitrary<infer Value> ? Value : never;

/** Returns when a test ends, given when it got the file "drilled" and when the last job ends. */
type Test = (drilled: number, done: number) => number;
const awaitsJobs: Test = (drilled, done) => Math.max(drilled, done) + 0.5;
const awaitsFile: Test = (drilled) => drilled + 0.5;

/** @param numbers the jobs in the order of their launches */
function wireOf(
  { each, pause, isNumbered, struck }: Series,
  numbers: readonly number[],
  downtime = 0,
): Sent[] {
  return numbers.flatMap((number, i) => {
    const second = 1 + i * (each + pause + 1) + (i > struck ? downtime : 0);
    const id = `${i}-${downtime}`;
    const task = { name: isNumbered ? `job-${number}` : "job", task_id: { value: id } };
    return [
      event(second - (i === 0 ? 0 : pause), "OFFERS"),
      call(second, "ACCEPT", { operations: [{ type: "LAUNCH", launch: { task_infos: [task] } }] }),
      update(second + 0.2, id, "RUNNING"),
      update(second + each, id, "FINISHED"),
    ];
  });
}

/** Follows automation/drills/baseline.ts: a baseline ends when it is idle or out of time, the second a few launches later. */
function drilledAt(wire: readonly Sent[], period: number, isSecond: boolean): number {
  const changes = wire.filter(({ type }) => type !== "OFFERS").map(({ second }) => second);
  const launchesBy = (time: number) => wire.filter(({ type, second }) => type === "ACCEPT" && second <= time);
  const quietFrom = changes.find((second, i) => (changes[i + 1] ?? Infinity) > second + linger)!;
  const idle = Math.max(
    quietFrom + linger,
    launchesBy(quietFrom).at(-1)!.second + (quietFrom > period ? period + 2 : 0),
  );
  const limit = recovery + linger + 0.1;
  const launched = launchesBy(limit).length;
  const extra = isSecond && launched > 2 ? Math.ceil(Math.max(3, launched / 4)) * period : 0;
  return Math.min(idle, limit + extra);
}

function verdictOn(series: Series, test: Test): string {
  const { jobs, each, pause, struck, downtime, mistake } = series;
  const usual = Array.from({ length: jobs }, (_, i) => i + 1);
  const run = (wire: Sent[], drilled: number, faultIn?: (messages: readonly Message[]) => StepFault) => {
    const ended = test(drilled, wire.at(-1)!.second);
    return observed(
      { wire: [...subscribe(0), ...wire].filter(({ second }) => second <= ended), drilled, ended },
      faultIn,
    );
  };
  const [a, b] = [false, true].map((isSecond) => {
    const wire = wireOf(series, usual);
    return run(wire, drilledAt(wire, each + pause + 1, isSecond));
  });
  const crash = 1.1 + struck * (each + pause + 1);
  const faultIn = (messages: readonly Message[]): StepFault => ({
    ...{ name: "scheduler-dies", lost: [], started: crash * 1000, ended: crash * 1000 },
    when: { kind: "call", type: "ACCEPT", occurrence: struck + 1, delivery: "after" },
    message: messages.findLast(({ at }) => Date.parse(at) < crash * 1000),
  });
  const numbers =
    mistake === "repeat"
      ? usual.toSpliced(struck, 0, struck + 1)
      : usual.toSpliced(struck + 1, mistake === "skip" ? 1 : 0);
  const wire = [...subscribe(crash + downtime), ...wireOf(series, numbers, downtime)];
  const expected = { drilled: [a!.drilled, b!.drilled], ended: [a!.ended, b!.ended] } as const;
  for (let second = crash + downtime + 3; ; second += 8) {
    const { messages, drilled, ended } = run(wire, second, faultIn);
    const facts: StepFacts = { expected, fault: faultIn(messages), messages, recovery };
    const early = messages.filter(({ at }) => Date.parse(at) <= drilled.taken);
    if (isOutcomePending({ ...facts, messages: early }, drilled)) continue;
    const finding = outcomeClaim(facts, drilled, ended);
    return `${outcomeWord(finding)}: ${finding.message}`;
  }
}

async function holdsFor(
  series: fc.Arbitrary<Series>,
  test: Test,
  wanted: (one: Series) => RegExp,
): Promise<void> {
  await fc.assert(
    fc.property(series, (one) => assert.match(verdictOn(one, test), wanted(one))),
    { numRuns: 40 },
  );
}

describe("the outcome of work that is up to ten times as long, and has up to ten times as many jobs", () => {
  const passesIfCorrect = ({ mistake }: Series): RegExp =>
    mistake === "none" ? /^passed/ : /^(?:failed|unverified)/;

  it("passes a batch that the test waits for only if each job ran once", async () => {
    // Nothing tells this from periodic work that missed a turn: the step has one task less, and takes just as long.
    const looksPeriodic = ({ isNumbered, mistake, each, pause, downtime }: Series): boolean =>
      !isNumbered && mistake === "skip" && pause > 0 && Math.abs(each + pause + 1 - downtime) <= 2;
    await holdsFor(
      anySeries.filter((one) => !looksPeriodic(one)),
      awaitsJobs,
      passesIfCorrect,
    );
  });

  it("fails twelve numbered jobs that outlast the baselines, if one is repeated or skipped", () => {
    const batch = { jobs: 12, each: 4, pause: 0, isNumbered: true, struck: 0, downtime: 1 } as const;
    assert.match(verdictOn({ ...batch, mistake: "repeat" }, awaitsJobs), /^failed: "job-1" finished twice/);
    assert.match(verdictOn({ ...batch, mistake: "skip" }, awaitsJobs), /^failed: "job-2" never ran/);
  });

  it("compares the numbered jobs that the baselines saw, if the test does not wait for the rest", async () => {
    const quick = anySeries.map((one) => ({ ...one, each: 1 + (one.each % 6), pause: 0, isNumbered: true }));
    await holdsFor(quick, awaitsFile, passesIfCorrect);
  });

  it("does not blame a correct batch that the test does not wait for", async () => {
    await holdsFor(
      anySeries.map((one) => ({ ...one, mistake: "none" })),
      awaitsFile,
      () => /^(?:passed|unverified)/,
    );
  });

  const periodic = anySeries.map((one) => ({
    ...one,
    jobs: 80,
    each: 1 + (one.each % 3),
    pause: 1 + (one.pause % 7),
  }));

  it("passes periodic work that misses or repeats a turn, however long the test goes on after the drill", async () => {
    for (const seconds of [0.5, 30])
      await holdsFor(
        periodic,
        (drilled) => drilled + seconds,
        () => /^passed/,
      );
  });

  it("passes periodic work if the test ends by its own clock, long after the baselines got the file", async () => {
    const steady = periodic.filter(({ isNumbered, mistake }) => !isNumbered || mistake === "none");
    await holdsFor(
      steady,
      (drilled) => Math.max(drilled + 0.5, 120),
      () => /^passed/,
    );
  });
});

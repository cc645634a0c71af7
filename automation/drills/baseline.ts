// Runs beside a test that gets no fault, in place of its drill.
import { lingerSeconds } from "../../core/drills/baseline";
import type { DrillSpec } from "../../core/model/spec/drill-spec";
import { type BaselineFacts, stepsIn } from "./claims/baseline-facts";
import { launchedIn } from "../observation/exchange/fields";
import type { Footprint } from "./claims/outcome/footprint";
import { overdueAt } from "./claims/outcome/launches";
import { activityOf } from "./claims/outcome/rest";
import type { Observer } from "./claims/outcome/observer";
import type { Message } from "../observation/exchange/message";
import { poll } from "./poll";

export interface BaselineContext {
  /** Aborts when the test has ended, or the run is interrupted. */
  readonly stopped: AbortSignal;
  /** When the user's containers, or else the test, began to start, in epoch milliseconds. */
  readonly started: number;
  /** The test's timeout in seconds. */
  readonly timeout: number;
  /** Whether this is the second run of a pair. */
  readonly isSecond: boolean;
  readonly onProgress: (text: string) => void;
  /** Tells the test that the drill is over, and waits for its end. */
  readonly finish: () => Promise<void>;
}

/** A test may launch nothing until the drill is over, so the wait for a launch needs a limit. */
const firstLaunchSeconds = 120;
/** Two runs of the same length may differ by one launch, so it takes more to prove anything. */
const furtherLaunches = 3;

/** Waits until the framework has done its work and stayed idle, lets the test end, and summarises the run. */
export async function observeBaseline(
  observer: Observer,
  drill: DrillSpec,
  { stopped, started, timeout, isSecond, onProgress, finish }: BaselineContext,
): Promise<BaselineFacts> {
  // The test needs some of its time for what it does after the drill.
  const halfTime = Date.now() + ((timeout + (drill.work ?? 0)) / 2) * 1000;
  const until = async (holds: (messages: readonly Message[]) => boolean, limit: number): Promise<void> => {
    const look = async (): Promise<true | undefined> => (holds(await observer.messages()) ? true : undefined);
    await poll(look, (limit - Date.now()) / 1000, stopped, { isGentle: true, pauseMilliseconds: 500 });
  };
  await until((messages) => messages.length > 0, Math.max(halfTime, Date.now() + drill.recovery * 1000));
  const latestRest = Math.max(halfTime, Date.now() + (timeout / 2) * 1000);
  if (drill.work === undefined) {
    onProgress("waiting for the framework's first launch");
    const limit = Date.now() + Math.max(drill.recovery, firstLaunchSeconds) * 1000;
    await until((messages) => messages.some(isLaunch), Math.min(limit, halfTime));
  } else {
    onProgress(`waiting ${drill.work} s for the framework's work`);
    await until(() => false, Date.now() + drill.work * 1000);
  }
  // A step includes another start of the scheduler, up to its first launch.
  const first = (await observer.messages()).find(isLaunch);
  const startUp = first === undefined ? 0 : Date.parse(first.at) - started;
  const linger = Math.min(startUp, drill.recovery * 1000) + lingerSeconds(drill) * 1000;
  const workEnds = Math.min(Date.now() + drill.recovery * 1000, latestRest);
  await until((messages) => Date.now() >= activityOf(messages).rests, workEnds);
  const atRest = await observer.footprint();
  onProgress("watching what else the framework does without a fault");
  const isIdle = (messages: readonly Message[]): boolean => {
    const { changed, rests } = activityOf(messages);
    // Jobs with long pauses between them would otherwise pass for recurring work, which is not counted.
    const overdue = overdueAt(messages.filter(isLaunch).map(({ at }) => ({ at: Date.parse(at) })));
    return Date.now() >= Math.max(rests, changed + linger, overdue);
  };
  await until(isIdle, Math.min(workEnds + linger + (drill.work ?? 0) * 1000, halfTime));
  // If the work goes on, a longer second run shows whether its total depends on the time. See outcome/course.ts.
  const launches = observer.seen.filter(isLaunch).length;
  if (isSecond && launches > 2) {
    const wanted = launches + Math.max(furtherLaunches, launches / 4);
    await until(
      (messages) => isIdle(messages) || messages.filter(isLaunch).length >= wanted,
      halfTime + (timeout / 8) * 1000,
    );
  }
  // A test that does not wait for the file "drilled" has shut down by now.
  const drilled = stopped.aborted ? atRest : await observer.footprint();
  return finishBaseline(observer, drilled, finish);
}

/** Lets the test end, and summarises the run. */
export async function finishBaseline(
  observer: Observer,
  drilled: Footprint | undefined,
  finish: BaselineContext["finish"],
): Promise<BaselineFacts> {
  const told = drilled?.taken ?? Date.now();
  await finish();
  const ended = await observer.footprint(told);
  return {
    ...stepsIn(observer.seen, told),
    gap: observer.gap(),
    footprints: drilled && ended && { drilled, ended },
  };
}

function isLaunch(message: Message): boolean {
  return launchedIn(message).length > 0;
}

import { sweepFile } from "../sweep-example";
import { trialFile, trialSchedulers } from "./trial-schedulers";

/** A scheduler, and the steps of its sweep that test/fixtures/sweeps must have. */
export interface RecordedScheduler {
  readonly name: string;
  readonly correct: boolean;
  readonly steps: readonly ChosenStep[];
  readonly matrixFile: (drills: readonly string[]) => string;
}

export interface ChosenStep {
  readonly drill: string;
  readonly when: string;
}

const dies = (when: string): ChosenStep => ({ drill: "scheduler-dies", when });
const lost = (when: string): ChosenStep => ({ drill: "message-lost", when });

/** These steps expose another scheduler's bug, or cause a difference that the judge must excuse. */
const hardSteps: Readonly<Record<string, readonly ChosenStep[]>> = {
  aspen: [dies("before SUBSCRIBED"), dies("after ACKNOWLEDGE TASK_FINISHED"), lost("before ACCEPT")],
  beech: [dies("after ACCEPT"), lost("before DECLINE"), lost("before UPDATE TASK_RUNNING")],
  holly: [dies("after ACKNOWLEDGE TASK_FINISHED"), dies("before ACCEPT"), lost("before OFFERS")],
  linden: [dies("before ACCEPT"), lost("after ACCEPT"), lost("before ACKNOWLEDGE TASK_FINISHED")],
  rowan: [dies("after ACCEPT"), dies("after ACKNOWLEDGE TASK_RUNNING"), lost("before ACCEPT")],
  willow: [dies("after KILL"), lost("before KILL"), lost("before REVIVE")],
};

/** The step that exposes each of the example's mistakes, as in mistakes.test.ts. */
const mistakes: Readonly<Record<string, ChosenStep>> = {
  "launch-before-save": dies("after ACCEPT"),
  "acknowledge-before-save": dies("after ACKNOWLEDGE TASK_FINISHED"),
  "no-reconciliation": dies("before ACCEPT"),
};

export const recordedSchedulers: readonly RecordedScheduler[] = [
  example("", Object.values(mistakes)),
  ...Object.entries(mistakes).map(([mistake, step]) => example(mistake, [step])),
  ...trialSchedulers.map((scheduler): RecordedScheduler => {
    const { file, correct, drill = "", step = "" } = scheduler;
    const name = file.replace(/^.*\/|\.py$/g, "");
    const steps = correct ? (hardSteps[name] ?? Object.values(mistakes)) : [{ drill, when: step }];
    return { name, correct, steps, matrixFile: (drills) => trialFile(scheduler, drills) };
  }),
];

function example(mistake: string, steps: readonly ChosenStep[]): RecordedScheduler {
  const drill = { when: "every", recovery: "30s" };
  return {
    name: mistake === "" ? "example" : `example-${mistake}`,
    correct: mistake === "",
    steps,
    matrixFile: (drills) => sweepFile({ axes: { drill: drills }, drill, mistake }),
  };
}

// Feeds a recording to the product's judge, in place of a cluster and a clock.
import assert from "node:assert/strict";
import * as path from "node:path";
import { isDeepStrictEqual } from "node:util";
import { finishBaseline } from "../../../automation/drills/baseline";
import { failureOf, StepOutcome } from "../../../automation/drills/claims/outcome/step-outcome";
import type { Facts, ClaimResult } from "../../../automation/drills/claims/facts";
import {
  type History,
  noHistory,
  withNoResponse,
  withObservation,
} from "../../../automation/drills/claims/history";
import { judgeOutcome } from "../../../automation/drills/claims/judge";
import { ignoredByClaims } from "../../../automation/drills/claims/monitor";
import type { ExpectedOutcome } from "../../../automation/drills/claims/outcome/claim";
import { footprintOf } from "../../../automation/drills/claims/outcome/footprint";
import { type Observer, observerOf } from "../../../automation/drills/claims/outcome/observer";
import { drillResult } from "../../../automation/drills/claims/result";
import { witnessOf } from "../../../automation/drills/claims/witness";
import type { Gap, Message } from "../../../automation/observation/exchange/message";
import type { Recording } from "../../../automation/observation/exchange/recording";
import type { CellResult, Claim } from "../../../automation/report/run-report";
import { familyOf, planCells } from "../../../automation/runs/baselines/cells";
import { type Baseline, baselineOf, type BaselineRun } from "../../../automation/drills/baselines/learn";
import { aboutMessage } from "../../../automation/runs/cell/companions/drill";
import { judgeAttempt } from "../../../automation/runs/cell/judge";
import type { VerdictPolicy } from "../../../automation/worker/protocol";
import type { DrillSpec } from "../../../core/model/spec/drill-spec";
import type { CellSpec } from "../../../core/model/spec/spec";
import { parseAny } from "../../../core/config/files/load";
import type { ReadinessPlan } from "../../../core/model/plan";
import { root } from "../harness";
import type { ChosenStep, RecordedScheduler } from "./recorded-schedulers";
import type { Checkpoint, Poll, RecordedRun, RecordedStep, RecordedSweep } from "./recording";
import type { Judged } from "../../../automation/report/judged-cell";

export interface JudgedStep {
  readonly claims: readonly Claim[];
  readonly judged: Judged;
}

const never = new AbortController().signal;
const immediately = (): Promise<void> => Promise.resolve();

/** Derives a sweep from the recorded baselines, and judges one of its steps as `run --strict` does. */
export async function judgeRecorded(
  { name, matrixFile }: RecordedScheduler,
  { baselines, steps }: RecordedSweep,
  { drill: drillName, when }: ChosenStep,
): Promise<JudgedStep> {
  const step = steps.find((one) => one.drill === drillName && one.when === when);
  assert.ok(step, `${name} has no recording of ${drillName} ${when}; see test/fixtures/sweeps/README.md`);
  const file = parseAny(matrixFile([drillName]), path.join(root, "matrix.yaml"));
  assert.ok(file.kind === "Matrix");
  const policy: VerdictPolicy = { ...file.matrix.test, strict: true };

  const baseline = baselineOf(await Promise.all(baselines.map((run) => baselineRun(run, policy))), true);
  const cells = cellsAfter(file.matrix.cells[0]!, baseline);
  const { drill, expected } = cells.find(({ coordinates }) => coordinates.when === when) ?? {};
  assert.ok(drill && expected, cells[0]?.obstacle?.judged.reason ?? `the sweep has no step ${when}`);

  const facts = await recoveryFacts(step, drill);
  const result = drillResult(facts);
  const claims = [...result.claims, judgeOutcome(await outcomeOf(step, drill, expected.outcome), facts)];
  const outcome = {
    name: drill.name,
    result: { ...result, claims },
    steps: [],
    ...step.course,
    ...aboutMessage({ expected }, drill),
  };
  return { claims, judged: judgeAttempt({ ...step.attempt, drill: outcome }, policy) };
}

/** Returns the cells that a run plans for a matrix of this one cell. */
export function cellsAfter(cell: CellSpec, baseline: Baseline) {
  const baselines = new Map([[familyOf(cell), baseline]]);
  return planCells({ cells: [cell] }, [{ cell, index: 0 }], baselines, {}).cells.map((one) => one.cell);
}

async function baselineRun(
  { attempt, lines, checkpoints }: RecordedRun,
  policy: VerdictPolicy,
): Promise<BaselineRun> {
  using observer = replayedObserver(lines, checkpoints.slice(-2));
  const facts = await finishBaseline(observer, await observer.footprint(), immediately);
  const cell: Partial<CellResult> = { ...judgeAttempt(attempt, policy), phases: [], seconds: 0 };
  return { cell: cell as CellResult, out: "", facts };
}

async function recoveryFacts(step: RecordedStep, { waive = [] }: DrillSpec): Promise<Facts> {
  const { nodes, earlier, after, witnessed } = step;
  const before = step.pollsBefore.reduce(withPoll, noHistory);
  const history = step.pollsAfter.reduce(withPoll, before);
  const { recording, playTo } = playerOf(step.lines);
  using witness = witnessOf(recording, never);
  playTo(witnessed.lineCount);
  return {
    drill: step.performed,
    nodes,
    before,
    history,
    testimony: { ...(await witness.testify()), until: witnessed.until },
    drivers: new Set(step.drivers),
    after: { ...after, agentTasks: new Map(after.agentTasks) },
    earlier: ignoredByClaims({ earlier, before, history }, step.unsaved),
    waive,
  };
}

function withPoll(history: History, poll: Poll): History {
  return "state" in poll ? withObservation(history, poll) : withNoResponse(history, poll.master, poll.at);
}

async function outcomeOf(
  { lines, checkpoints, fault, attempt, course }: RecordedStep,
  drill: DrillSpec,
  expected: ExpectedOutcome,
): Promise<ClaimResult> {
  // The judge recognises the chosen message among the lost ones by its identity, which JSON does not preserve.
  const message = fault.lost.find((one) => isDeepStrictEqual(one, fault.message)) ?? fault.message;
  const at = (...chosen: Checkpoint[]): StepOutcome => {
    const outcome = new StepOutcome(replayedObserver(lines, chosen), drill, expected);
    outcome.fault = { ...fault, message };
    return outcome;
  };
  const finish = () => Promise.resolve(failureOf(attempt.test, course.cutShort === true));
  // The real wait ended at the third checkpoint from the end. A judge that stops sooner must not see what came later.
  for (const early of checkpoints.slice(0, -3))
    if (!(await at(early).isPending())) return at(early, early).judge(finish);
  return at(...checkpoints.slice(-2)).judge(finish);
}

/** Returns an observer that takes each footprint at the next checkpoint, instead of querying a master. */
function replayedObserver(lines: RecordedRun["lines"], checkpoints: readonly Checkpoint[]): Observer {
  const { recording, playTo } = playerOf(lines);
  const observer = observerOf(recording, {} as ReadinessPlan, never);
  const remaining = [...checkpoints];
  return {
    ...observer,
    footprint: (drilled, fault) => {
      const { lineCount, state, taken } = remaining.shift() ?? assert.fail("no further state was recorded");
      playTo(lineCount);
      return Promise.resolve(footprintOf(observer.seen, state, taken, drilled, fault));
    },
  };
}

function playerOf(lines: RecordedRun["lines"]): { recording: Recording; playTo: (count: number) => void } {
  const listeners = new Set<(line: Message | Gap) => void>();
  const gaps: Gap[] = [];
  let played = 0;
  const recording: Pick<Recording, "gaps" | "catchUp" | "listen"> = {
    gaps,
    catchUp: immediately,
    listen: (listener) => {
      listeners.add(listener);
      return { [Symbol.dispose]: () => void listeners.delete(listener) };
    },
  };
  const playTo = (count: number): void => {
    for (const line of lines.slice(played, count)) {
      if (line.kind === "gap") gaps.push(line);
      for (const listener of listeners) listener(line);
    }
    played = count;
  };
  return { recording: recording as Recording, playTo };
}

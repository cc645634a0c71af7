import { aborted } from "../../../../core/base/wait";
import { type DrillSpec, isAtMessage } from "../../../../core/model/spec/drill-spec";
import { momentYaml } from "../../../../core/drills/message-moment";
import { failureMessage } from "../../../../core/connection/failure";
import { judgeOutcome } from "../../../drills/claims/judge";
import { findLeader } from "../../../../core/observation/ask";
import { observerOf } from "../../../drills/claims/outcome/observer";
import { witnessOf } from "../../../drills/claims/witness";
import { openGate, type OpenGate } from "../../../drills/gate/open";
import { clusterNotReady, momentsIn } from "../../../drills/moment";
import { performDrill } from "../../../drills/perform";
import { observeBaseline } from "../../../drills/baseline";
import { withSite } from "../../../drills/running-cluster";
import { failureOf, StepOutcome } from "../../../drills/claims/outcome/step-outcome";
import { registryOf } from "../../../../core/images/registry/look-up";
import { located } from "../../../../core/records/host-record";
import type { CellJob } from "../../../worker/protocol";
import type { DrillOutcome, TestOutcome } from "../../../observation/evidence/facts";
import { type Cell, faultsSoFar } from "../cell";
import { learnWhatWasSent } from "../redact-cell";
import type { Companion } from "./companion";
import { meanwhile, type Meanwhile, type MeanwhileContext } from "./meanwhile";
import type { TestStatus } from "./status";

/** A cell's drill. Ending it again returns the same facts. */
export interface CellDrill extends Companion {
  /** If the fault has begun, waits until it is undone and resolves to true. */
  readonly afterFault: () => Promise<boolean>;
}

/** How a drill and the rest of its cell wait for each other. */
interface Cues {
  readonly onPrepared: () => void;
  readonly begun: AbortSignal;
  readonly onFault: (undone: Promise<unknown>) => void;
  readonly onGate: (gate: OpenGate) => void;
  /** Returns how the test ended, once it has. */
  readonly testOutcome: () => TestOutcome | undefined;
}

/** Runs a drill alongside the test. Only a drill at a message injects its fault before the test's command starts. */
export function drillDuringTest(cell: Cell, drill: DrillSpec, { show }: TestStatus): CellDrill {
  const prepared = new AbortController();
  const begun = new AbortController();
  let fault: Promise<boolean> | undefined;
  let gate: OpenGate | undefined;
  let ofTest: TestOutcome | undefined;
  const cues: Cues = {
    testOutcome: () => ofTest,
    onGate: (opened) => (gate = opened),
    onPrepared: () => prepared.abort(),
    begun: begun.signal,
    onFault: (undone) => {
      fault = undone.then(
        () => true,
        () => false,
      );
    },
  };
  let running: Meanwhile<DrillOutcome> | undefined;
  return {
    // The user's containers and the test wait until the drill's setup has succeeded or failed.
    async start() {
      running = meanwhile({ source: "drill", out: cell.job.out, onStep: show }, async (test) => {
        const outcome = await runDrill(cell, drill, { ...test, ...cues, show })
          .catch((error: unknown): DrillOutcome => ({ name: drill.name, error: failureMessage(error) }))
          .finally(cues.onPrepared);
        return { ...outcome, ...aboutMessage(cell.job, drill) };
      });
      await aborted(prepared.signal);
    },
    afterFault: async () => (await fault) === true,
    onCommand: () => begun.abort(),
    end: async ({ test }) => {
      ofTest = test;
      return { drill: await running?.end() };
    },
    // Closing the gate cuts the connections that still pass through it, which must not show in the evidence.
    [Symbol.asyncDispose]: async () => gate?.[Symbol.asyncDispose](),
  };
}

export function aboutMessage(
  job: Pick<CellJob, "isBaseline" | "expected">,
  drill: DrillSpec,
): Pick<DrillOutcome, "when" | "coverage"> {
  if (!isAtMessage(drill.when) || job.isBaseline === true) return {};
  const when = momentYaml(drill.when);
  if (drill.waivesCoverage) return { when, coverage: "waived" };
  return job.expected?.isPartial ? { when, coverage: "partial" } : { when };
}

async function runDrill(
  cell: Cell,
  drill: DrillSpec,
  context: MeanwhileContext & Cues & Pick<TestStatus, "show">,
): Promise<DrillOutcome> {
  const { signal, recording } = cell;
  const { change, out, test, isBaseline, expected } = cell.job;
  const { show, testEnded, step, writeMarkerFile, onFault } = context;
  const { name, when } = drill;
  const plan = located(change.after.plan);
  const isCompared = isBaseline === true || expected !== undefined;
  using observer = isCompared && recording ? observerOf(recording, plan.readiness, signal) : undefined;
  const stopped = AbortSignal.any([signal, testEnded]);
  const finish = async (): Promise<void> => {
    if (!stopped.aborted) writeMarkerFile("drilled", name);
    await aborted(testEnded);
  };
  if (isBaseline === true) {
    const isSecond = cell.job.isSecondBaseline === true;
    const how = { stopped, started: Date.now(), timeout: test.timeout, isSecond, onProgress: show, finish };
    context.onPrepared();
    await aborted(AbortSignal.any([context.begun, testEnded]));
    if (observer === undefined) await finish();
    return { name, baseline: observer && (await observeBaseline(observer, drill, how)) };
  }
  const compared = observer && expected && new StepOutcome(observer, drill, expected.outcome);
  using witness = witnessOf(recording, testEnded);
  using moments = recording && momentsIn(recording);
  let gate: OpenGate | undefined;
  let hasAwaitedTest = false as boolean;
  const awaitTest = async (outcome: DrillOutcome): Promise<DrillOutcome> => {
    hasAwaitedTest = true;
    // If the setup failed, the test has yet to start, and `finish` waits for its end.
    context.onPrepared();
    await gate?.gate.release();
    const { result } = outcome;
    if (result === undefined || compared === undefined || signal.aborted) {
      // Notify the test even if the drill failed. Otherwise the test would wait until it timed out.
      await finish();
      return outcome;
    }
    const found = await compared.judge(async () => {
      await finish();
      return failureOf(context.testOutcome(), outcome.cutShort === true);
    });
    const claim = judgeOutcome(found, {
      nodes: plan.readiness.nodes,
      waive: drill.waive ?? [],
    });
    return { ...outcome, result: { ...result, claims: [...result.claims, claim] } };
  };
  const registry = registryOf(change.after.spec.registry);
  const outcome = await withSite(
    plan,
    drill,
    { signal, onProgress: show, registry, beforeTest: true },
    async (site, hold) => {
      if (isAtMessage(when)) {
        const leader = await findLeader(plan.readiness, site.links);
        if (leader === undefined) return { name, missed: clusterNotReady };
        gate = await openGate(plan, leader.node, when, { ...site, signal });
        context.onGate(gate);
      }
      context.onPrepared();
      if (gate === undefined) await aborted(AbortSignal.any([context.begun, testEnded]));
      return performDrill(plan, drill, site, {
        signal,
        testEnded,
        witness,
        needsFramework: test.framework !== false,
        testSeconds: test.timeout,
        onStep: step,
        onWaiting: show,
        // Otherwise only the test's timeout limits the wait.
        momentSeconds: (expected?.seconds ?? Infinity) + drill.recovery,
        cell: {
          out,
          gate,
          isSwept: expected?.isSwept === true,
          moments,
          outcome: compared,
          onFault,
          beforeErase: () => learnWhatWasSent(cell),
          awaitTest: (judged) => {
            // The test may cause faults of its own from now on.
            hold.release();
            return awaitTest(judged);
          },
          faultAfter: (time) =>
            Math.min(
              ...faultsSoFar(cell).flatMap(({ started }) => (started > time ? Date.parse(started) : [])),
            ),
        },
      });
    },
  ).catch((error: unknown): DrillOutcome => ({ name, error: failureMessage(error) }));
  return hasAwaitedTest ? outcome : await awaitTest(outcome);
}

import { aborted } from "../../../engine/aborted";
import { type DrillSpec, isAtMessage } from "../../../config/drills/drill-spec";
import { momentYaml } from "../../../config/drills/message-moment";
import { failureMessage } from "../../../engine/failure";
import { judgeOutcome } from "../../observation/claims/judge";
import { findLeader } from "../../../readiness/ask";
import { observerOf } from "../../observation/claims/outcome/observer";
import { witnessOf } from "../../observation/claims/witness";
import { openGate, type OpenGate } from "../../drills/gate/open";
import { clusterNotReady } from "../../drills/moment";
import { performDrill } from "../../drills/perform";
import { observeBaseline } from "../../drills/baseline";
import { withSite } from "../../drills/running-cluster";
import { sightingsIn } from "../../drills/sightings";
import { StepOutcome } from "../../drills/step-outcome";
import type { Recording } from "../../observation/exchange/recording";
import { registryOf } from "../../clusters/images/registry/look-up";
import { located } from "../../clusters/inventory/host-addresses";
import type { CellJob } from "../../worker/protocol";
import type { DrillOutcome } from "../../observation/evidence/facts";
import { meanwhile, type Meanwhile, type MeanwhileContext } from "./meanwhile";

/** A cell's drill that has been prepared but not started. */
export interface CellDrill extends Meanwhile<DrillOutcome> {
  /** Call this when the test command starts. Only a drill at a message injects its fault before then. */
  readonly begin: () => void;
  /** If the fault has begun, waits until it is undone and resolves to true. */
  readonly afterFault: () => Promise<boolean>;
  /** Disposing of it cuts the connections that still pass through it, so that must wait for the cell's evidence. */
  readonly gate: AsyncDisposable | undefined;
}

interface DrillContext {
  readonly signal: AbortSignal;
  readonly say: (text: string) => void;
  readonly recording: Recording | undefined;
  /** Teaches the cell's filter the values that the test has sent so far. */
  readonly learn: () => Promise<unknown>;
}

/** How a drill and the rest of its cell wait for each other. */
interface Cues {
  readonly onPrepared: () => void;
  readonly begun: AbortSignal;
  readonly onFault: (undone: Promise<unknown>) => void;
  readonly onGate: (gate: OpenGate) => void;
}

/**
 * Starts a drill that runs alongside the test. Resolves once the drill's setup has succeeded or failed, so that
 * neither the user's containers nor the test start too early.
 */
export async function drillDuringTest(
  job: CellJob,
  drill: DrillSpec,
  context: DrillContext,
): Promise<CellDrill> {
  const { name, when } = drill;
  const [prepared, begun] = [new AbortController(), new AbortController()];
  let fault: Promise<boolean> | undefined;
  let gate: OpenGate | undefined;
  const cues: Cues = {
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
  const running = meanwhile({ source: "drill", out: job.out, onStep: context.say }, async (test) => {
    const outcome = await runDrill(job, drill, { ...context, ...test, ...cues })
      .catch((error: unknown): DrillOutcome => ({ name, error: failureMessage(error) }))
      .finally(cues.onPrepared);
    if (!isAtMessage(when) || job.isBaseline === true) return outcome;
    const coverage = drill.waivesCoverage
      ? ("waived" as const)
      : job.expected?.isPartial && ("partial" as const);
    return { ...outcome, when: momentYaml(when), ...(coverage && { coverage }) };
  });
  await aborted(prepared.signal);
  return { ...running, gate, begin: () => begun.abort(), afterFault: async () => (await fault) === true };
}

async function runDrill(
  { change, out, test, isBaseline, expected }: CellJob,
  drill: DrillSpec,
  context: DrillContext & MeanwhileContext & Cues,
): Promise<DrillOutcome> {
  const { signal, say, recording, testEnded, step, writeMarkerFile, onFault } = context;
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
    const how = { stopped, started: Date.now(), timeout: test.timeout, say, finish };
    context.onPrepared();
    await aborted(AbortSignal.any([context.begun, testEnded]));
    if (observer === undefined) await finish();
    return { name, baseline: observer && (await observeBaseline(observer, drill, how)) };
  }
  const compared = observer && expected && new StepOutcome(observer, drill, expected.outcome);
  using witness = witnessOf(recording, testEnded);
  using sightings = recording && sightingsIn(recording);
  let gate: OpenGate | undefined;
  const registry = registryOf(change.after.spec.registry);
  const outcome = await withSite(plan, drill, { signal, say, registry, beforeTest: true }, async (site) => {
    if (isAtMessage(when)) {
      const leader = await findLeader(plan.readiness, site.links);
      if (leader === undefined) return { name, missed: clusterNotReady };
      gate = await openGate(plan, leader.node, when, { ...site, signal });
      context.onGate(gate);
    }
    context.onPrepared();
    if (gate === undefined) await aborted(AbortSignal.any([context.begun, testEnded]));
    const needsFramework = test.framework !== false;
    return performDrill(plan, drill, site, {
      ...{ signal, testEnded, witness, needsFramework, onStep: step, onWaiting: say },
      // Otherwise only the test's timeout limits the wait.
      momentSeconds: (expected?.seconds ?? Infinity) + drill.recovery,
      cell: {
        out,
        gate,
        isSwept: expected?.isSwept === true,
        sightings,
        outcome: compared,
        onFault,
        beforeErase: context.learn,
      },
    });
  }).catch((error: unknown): DrillOutcome => ({ name, error: failureMessage(error) }));
  await gate?.gate.release();
  const { result } = outcome;
  if (result === undefined || compared === undefined || signal.aborted) {
    // Notify the test even if the drill failed. Otherwise the test would wait until it timed out.
    await finish();
    return outcome;
  }
  const claim = judgeOutcome(await compared.judge(finish), {
    nodes: plan.readiness.nodes,
    waive: drill.waive ?? [],
  });
  return { ...outcome, result: { ...result, claims: [...result.claims, claim] } };
}

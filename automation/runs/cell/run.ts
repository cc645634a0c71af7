import { mkdirSync } from "node:fs";
import type { SecretFilter } from "../../../plan/hidden/filter";
import type { BringUpResult } from "../../clusters/change/up";
import { findEngineStop } from "../../observation/evidence/engine-stop";
import { warningsWith } from "../../report/warnings";
import { cellSecrets } from "../../system/secrets";
import type { AttemptFacts, KeptEvidence } from "../../observation/evidence/facts";
import type { CellJob, CellOutcome } from "../../worker/protocol";
import type { JobContext } from "../../worker/serve";
import { isPass } from "../results/verdicts";
import { hideInFolder, judgeAndWord } from "../hide-secrets";
import { saveBlueprint } from "../../clusters/warm/blueprint";
import { awaitSignature } from "../../clusters/warm/signature";
import { CellFilter } from "./cell-filter";
import { cleanUp, discard, isKept } from "./cleanup";
import { outcomeOf } from "./judge";
import { CellRecorder } from "./recorder";
import { testCluster, type Tested } from "./test-phase";
import { hasUserContainers, stopContainersOf } from "./user-containers";
import { waitForTurn } from "./wait-for-turn";

/**
 * Runs one attempt at a cell: creates the cluster, runs the test, judges it, collects evidence of a failure, and
 * destroys the cluster. A warm or shared cluster may exist already, and is left running.
 */
export async function runCell(job: CellJob, outer: JobContext): Promise<CellOutcome> {
  const { spec, plan } = job.change.after;
  using hiding = new CellFilter(job, outer);
  const { filter: secrets, context } = hiding;
  const { signal } = context;
  mkdirSync(job.out, { recursive: true });
  await using recorder = new CellRecorder(job, secrets, signal);
  const { up: created, stack, instead } = await clusterFor(job, context, recorder);
  if (instead !== undefined) return await runCell({ ...job, change: instead }, context);
  // Another process is working on this stack, so leave it alone.
  if (created.kind === "locked") return outcomeOf({ up: created, interrupted: false }, job.policy);
  secrets.declare(cellSecrets(spec, job.test));

  const up = job.isAhead === true ? await waitForTurn(job, created, context) : created;
  if (job.isAhead === true && (up.kind !== "ready" || signal.aborted)) {
    const untested = { up, interrupted: signal.aborted };
    const outcome = { ...outcomeOf(untested, job.policy), ...judgeAndWord(untested, job.policy, secrets) };
    const warnings = warningsWith("unfiltered-file", hideInFolder(job.out, secrets, job.test.junit));
    const { judged } = outcome;
    const cleanup = await discard(job, { ...context, judged, engineStop: undefined, up, stack, recorder });
    return { ...outcome, warnings, ...cleanup };
  }

  const tested: Tested =
    up.kind === "ready" && !signal.aborted
      ? await testCluster(job, { ...context, up, secrets, recording: recorder.start() })
      : { facts: { up }, builds: [], warnings: [] };
  await using _gate = tested.gate;
  const [gaps, foundStop] = await Promise.all([
    recorder.stop(),
    signal.aborted || up.kind === "precondition" ? undefined : findEngineStop(plan),
  ]);
  if (tested.facts.test?.contact === "framework") context.frameworkSeen.abort();
  const frameworkSeen = context.frameworkSeen.signal.aborted;
  const found = { ...tested.facts, frameworkSeen, engineStop: foundStop, interrupted: signal.aborted };

  const { facts, judged } = judgeAndWord(found, job.policy, secrets);

  // An engine that was merely too busy to answer must not cost a passed cell its cluster.
  const engineStop = isPass(judged) ? undefined : foundStop;
  const stops =
    hasUserContainers(plan) && engineStop === undefined && !isKept(job, { signal, judged, engineStop });
  const stopContainers = stops ? () => stopContainersOf(plan) : undefined;
  const evidence =
    isPass(judged) || up.kind === "precondition"
      ? undefined
      : await collectEvidence(job, tested, facts, secrets, stopContainers);
  if (evidence === undefined) await stopContainers?.();
  const unfiltered = hideInFolder(job.out, secrets, job.test.junit);
  const { replaced } = facts.upgrade ?? {};
  const cleanup = await cleanUp(job, { ...context, judged, engineStop, up, stack, recorder, replaced });
  // If the engine stopped, that explains the gaps already.
  const warnings = [
    ...(engineStop === undefined ? [...gaps, ...tested.warnings] : []),
    ...warningsWith("unfiltered-file", unfiltered),
  ];
  return {
    facts,
    judged,
    builds: tested.builds,
    evidence,
    warnings,
    ...cleanup,
  };
}

/**
 * Creates the cell's cluster, or reuses a warm one. Reuse avoids loading Pulumi's SDK, which takes longer
 * than many tests.
 */
async function clusterFor(
  { change, warm }: CellJob,
  { signal, progress }: JobContext,
  recorder: CellRecorder,
): Promise<BringUpResult> {
  if (warm?.leader !== undefined) return { up: { kind: "ready", leader: warm.leader }, stack: undefined };
  progress("create", "");
  const { bringUp } = await import("../../clusters/change/up.js");
  const created = await bringUp(change, {
    signal,
    startsContainers: true,
    onProgress: (phase, text) => {
      // The containers exist by now. Starting the capture while they get ready saves the cell that time.
      if (phase === "ready") recorder.start();
      progress(phase, text);
    },
  });
  if (warm !== undefined && created.up.kind === "ready") {
    const { plan } = change.after;
    await saveBlueprint(plan, (await awaitSignature(plan, undefined)).frameworks);
  }
  return created;
}

async function collectEvidence(
  { change, out }: CellJob,
  { evidence }: Tested,
  { up, engineStop, drill, upgrade }: AttemptFacts,
  secrets: SecretFilter,
  stopContainers: (() => Promise<void>) | undefined,
): Promise<KeptEvidence> {
  const { keepEvidence } = await import("../../observation/evidence/keep.js");
  const steps = (drill ?? upgrade)?.steps;
  return keepEvidence(
    { plan: change.after.plan, out, engineStop, stopContainers },
    up,
    evidence,
    secrets,
    steps,
    drill?.result?.claims,
  );
}

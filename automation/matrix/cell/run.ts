import { mkdirSync } from "node:fs";
import { expectedFailure, failureMessage } from "../../../engine/failure";
import type { BringUpResult } from "../../cluster/up";
import { removeCluster } from "../../cluster/remove";
import { findEngineStop, leftOnStoppedEngine } from "../../evidence/engine-stop";
import type { TestEvidence } from "../../evidence/evidence";
import { TestLines } from "../../evidence/test-lines";
import { changeRecord, recordCluster } from "../../inventory/cluster-record";
import { keepCluster } from "../../inventory/lease";
import { redact } from "../../../engine/redact";
import { cellSecrets } from "../../system/secrets";
import {
  type LineBatch,
  type CellJob,
  type CellOutcome,
  type Phase,
  type TestOutcome,
  type UpgradeOutcome,
  type UpOutcome,
  runnerDiedReason,
  untouched,
} from "../../worker/protocol";
import { drillPassed } from "../results/verdicts";
import { saveBlueprint } from "../warm/blueprint";
import { awaitSignature } from "../warm/signature";
import { watchCrashLoops } from "./crash-loop-watch";
import { CellRecorder } from "./recorder";
import { runTest } from "./test";
import { upgradeDuringTest } from "./upgrade";

/**
 * Runs one cell: creates the cluster, runs the test, collects evidence of a failure, and destroys the
 * cluster. With `--reuse`, the cluster may exist already, and is left running.
 */
export async function runCell(
  job: CellJob,
  signal: AbortSignal,
  onProgress: (phase: Phase, text: string, output?: LineBatch) => void,
  warn: (text: string) => void,
): Promise<CellOutcome> {
  const { spec, plan } = job.change.after;
  mkdirSync(job.out, { recursive: true });
  await using recorder = new CellRecorder(job, signal);
  const { up, stack, instead } = await clusterFor(job, signal, (phase, text) => {
    // The containers exist by now. Starting the capture while they get ready saves the cell that time.
    if (phase === "ready") recorder.start();
    onProgress(phase, text);
  });
  if (instead !== undefined) return await runCell({ ...job, change: instead }, signal, onProgress, warn);
  // Another process is working on this stack, so leave it alone.
  if (up.kind === "locked") return { ...untouched, up };
  const secrets = cellSecrets(spec, job.test);
  let test: TestEvidence | undefined;
  let outcome: TestOutcome | undefined;
  let failure: UpOutcome | undefined;
  let upgraded: UpgradeOutcome | undefined;
  let drilled: CellOutcome["drill"];
  if (up.kind === "ready" && !signal.aborted) {
    onProgress("test", "");
    const recording = recorder.start();
    await recording?.begin();
    const started = new Date().toISOString();
    const testOutput = new TestLines();
    const news = (text: string): void => onProgress("test", text);
    const upgrade =
      job.upgrade === undefined
        ? undefined
        : upgradeDuringTest({ ...job, upgrade: job.upgrade }, signal, news);
    const drill =
      job.drill &&
      (await (await import("./drill.js")).drillDuringTest(job, job.drill, signal, news, recording));
    try {
      using _loops = watchCrashLoops(recording, { plan, secrets }, warn);
      outcome = await runTest(job, {
        signal,
        onStart: drill?.begin,
        secrets,
        leader: up.leader,
        onLine: (line) => {
          testOutput.add(line);
        },
        onLines: (batch) => {
          onProgress("test", batch.lines.at(-1) ?? "", batch);
        },
      });
    } catch (error) {
      const kind = expectedFailure(error)?.kind === "precondition" ? "precondition" : "error";
      failure = { kind, message: failureMessage(error) };
    }
    const ended = new Date().toISOString();
    upgraded = await upgrade?.end();
    drilled = await drill?.end();
    const { command } = job.test;
    test = { command, started, ended, outcome, drill: drilled?.result, lines: testOutput.lines() };
  }
  const warnings = await recorder.stop();
  const end = failure ?? up;
  const passed = outcome?.code === 0 && !outcome.timedOut && upgraded?.over !== false && drillPassed(drilled);
  const engineStop =
    passed || signal.aborted || up.kind === "precondition" ? undefined : await findEngineStop(plan);
  const evidence =
    passed || up.kind === "precondition"
      ? undefined
      : await (
          await import("../../evidence/keep.js")
        ).keepEvidence({ plan, out: job.out, engineStop }, end, test, secrets);
  const result = {
    up: end.kind === "ready" ? end : { ...end, message: redact(end.message, secrets) },
    test: outcome,
    evidence,
    engineStop,
    left: [],
    interrupted: signal.aborted,
    kept: false,
    // If the engine stopped, that explains the gap already.
    warnings: engineStop === undefined ? warnings : [],
    ...(upgraded === undefined ? {} : { upgrade: upgraded }),
    ...(drilled === undefined ? {} : { drill: drilled }),
  };
  if (signal.reason === runnerDiedReason) return result;
  // Collect no logs after Ctrl-C: an interrupted cell has not failed, and the user wants it removed
  // quickly.
  if (!signal.aborted && engineStop?.kind !== "stopped" && (passed ? job.keep.passed : job.keep.failed)) {
    const plain = Object.entries(job.test.env).flatMap(([name, value]) =>
      typeof value === "string" ? [[name, value] as const] : [],
    );
    await keepCluster(spec.name, Object.fromEntries(plain));
    return { ...result, kept: true };
  }
  if (job.warm !== undefined && up.kind === "ready" && engineStop === undefined) {
    if (job.upgrade !== undefined) {
      // Record the pre-upgrade plan as applied, because resetting the warm cluster recreates the original
      // containers.
      recordCluster(job.change.after);
      changeRecord(spec.name, { applied: true });
    }
    return { ...result, warm: true };
  }
  onProgress("destroy", "");
  // Let the captures remove themselves first. Docker refuses a second removal, which would slow down the rest.
  await recorder[Symbol.asyncDispose]();
  try {
    const left = await removeCluster(spec.name, { onProgress: (text) => onProgress("destroy", text), stack });
    const late = passed && left.length > 0 ? await findEngineStop(plan) : undefined;
    return { ...result, engineStop: engineStop ?? late, left, interrupted: signal.aborted };
  } catch (error) {
    const stop = engineStop ?? (await findEngineStop(plan));
    if (stop === undefined) throw error;
    // A test that failed while the engine still ran keeps its own verdict.
    const left = [leftOnStoppedEngine(spec.name)];
    return { ...result, engineStop: passed ? stop : engineStop, left, interrupted: signal.aborted };
  }
}

/**
 * Creates the cell's cluster, or reuses a warm one. Reuse avoids loading Pulumi's SDK, which takes longer
 * than many tests.
 */
async function clusterFor(
  { change, warm }: CellJob,
  signal: AbortSignal,
  onProgress: (phase: Phase, text: string) => void,
): Promise<BringUpResult> {
  if (warm?.leader !== undefined) return { up: { kind: "ready", leader: warm.leader }, stack: undefined };
  onProgress("create", "");
  const created = await (await import("../../cluster/up.js")).bringUp(change, { signal, onProgress });
  if (warm !== undefined && created.up.kind === "ready") {
    const { plan } = change.after;
    await saveBlueprint(plan, (await awaitSignature(plan, undefined)).frameworks);
  }
  return created;
}

import { removeCluster } from "../../clusters/removal/remove";
import type { BringUpResult } from "../../clusters/change/up";
import { findEngineStop, leftOnStoppedEngine } from "../../observation/evidence/engine-stop";
import { changeRecord, recordCluster } from "../../clusters/inventory/cluster-record";
import { keepCluster } from "../../clusters/inventory/lease";
import { type CellJob, type Cleanup, type Judged, runnerDiedReason } from "../../worker/protocol";
import type { EngineStop } from "../../observation/evidence/facts";
import type { JobContext } from "../../worker/serve";
import { isPass } from "../results/verdicts";

interface CleanupContext extends JobContext, Pick<BringUpResult, "up" | "stack"> {
  readonly judged: Judged;
  readonly engineStop: EngineStop | undefined;
  readonly recorder: AsyncDisposable;
  /** Whether the cell's upgrade has replaced containers. */
  readonly replaced?: boolean | undefined;
}

/** Keeps a judged cell's cluster for the user, leaves it for the next cell or run, or removes it. */
export async function cleanUp(job: CellJob, context: CleanupContext): Promise<Cleanup> {
  const { signal, judged, engineStop, up } = context;
  const { name } = job.change.after.spec;
  if (signal.reason === runnerDiedReason) return { kept: false, left: [] };
  if (isKept(job, context)) {
    const plain = Object.entries(job.test.env).flatMap(([variable, value]) =>
      typeof value === "string" ? [[variable, value] as const] : [],
    );
    await keepCluster(name, Object.fromEntries(plain));
    return { kept: true, left: [] };
  }
  if (
    job.warm === undefined ||
    up.kind !== "ready" ||
    engineStop !== undefined ||
    context.replaced === true
  ) {
    context.endTurn(judged);
    return remove(job, context);
  }
  if (job.upgrade !== undefined) {
    // Record the pre-upgrade plan as applied, because resetting the warm cluster recreates the original
    // containers.
    recordCluster(job.change.after);
    changeRecord(name, { applied: true });
  }
  return { kept: false, warm: true, left: [] };
}

/** Whether the user gets the cluster as the test left it. */
export function isKept(
  { keep }: CellJob,
  { signal, judged, engineStop }: Pick<CleanupContext, "signal" | "judged" | "engineStop">,
): boolean {
  // An interrupted cell has not failed, and the user wants it removed quickly.
  return (isPass(judged) ? keep.passed : keep.failed) && !signal.aborted && engineStop?.kind !== "stopped";
}

/**
 * Disposes of a cluster that started ahead, but will not be tested. It has nothing to inspect, so it is never kept, and
 * is removed even if the runner has died.
 */
export async function discard(job: CellJob, context: CleanupContext): Promise<Cleanup> {
  const staysWarm = job.warm !== undefined && context.up.kind === "ready";
  return staysWarm ? { kept: false, warm: true, left: [] } : remove(job, context);
}

async function remove({ change }: CellJob, context: CleanupContext): Promise<Cleanup> {
  const { signal, progress, stack, recorder } = context;
  const { spec, plan } = change.after;
  const findStop = async (): Promise<EngineStop | undefined> =>
    context.engineStop ?? (await findEngineStop(plan));
  progress("destroy", "");
  // Let the captures remove themselves first. Docker refuses a second removal, which would slow down the rest.
  await recorder[Symbol.asyncDispose]();
  try {
    const left = await removeCluster(spec.name, { onProgress: (text) => progress("destroy", text), stack });
    const engineStop = left.length > 0 ? await findStop() : undefined;
    return { kept: false, left, engineStop, interrupted: signal.aborted };
  } catch (error) {
    const engineStop = await findStop();
    if (engineStop === undefined) throw error;
    return { kept: false, left: [leftOnStoppedEngine(spec.name)], engineStop, interrupted: signal.aborted };
  }
}

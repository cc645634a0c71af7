import { advise } from "../../../core/base/advice";
import { errorMessage } from "../../../core/base/errors";
import { removeCluster } from "../../clusters/removal/remove-cluster";
import { changeRecord, recordCluster } from "../../../core/records/cluster-record";
import { keepCluster } from "../../../core/lifetime/lease";
import { type Cleanup, type JudgedAttempt, type Judgement, runnerDiedReason } from "../../worker/protocol";
import type { EngineStop } from "../../observation/evidence/facts";
import type { Cell } from "./cell";
import { isPass } from "../../report/judged-cell";
import { findEngineStop, leftOnStoppedEngine } from "../machines/engine-stop";

/** After its cell, a cluster is kept for the user, reused by another cell or run, removed, or abandoned to `gc`. */
type CleanupChoice = "keep" | "reuse" | "remove" | "abandon";

export function chooseCleanup(
  { job, up, signal, isUnused }: Cell,
  { facts, judged }: Judgement,
): CleanupChoice {
  const { engineStop, upgrade } = facts;
  const isIntact = up.kind === "ready" && engineStop === undefined && upgrade?.replaced !== true;
  const unlessKept = job.warm !== undefined && isIntact ? "reuse" : "remove";
  // Without a test there is nothing to inspect, even if the runner has died.
  if (isUnused) return unlessKept;
  if (signal.reason === runnerDiedReason) return "abandon";
  // An interrupted cell has not failed, and the user wants it removed quickly.
  if (signal.aborted || engineStop?.kind === "stopped") return unlessKept;
  return (isPass(judged) ? job.keep.passed : job.keep.failed) ? "keep" : unlessKept;
}

/** Keeps, releases or removes a judged cell's cluster, as `chooseCleanup` decides. */
export async function cleanUp(
  cell: Cell,
  attempt: JudgedAttempt,
  companions: AsyncDisposable,
): Promise<Cleanup> {
  const { job, plan } = cell;
  switch (chooseCleanup(cell, attempt)) {
    case "abandon":
      return { kept: false, left: [] };
    case "keep": {
      const plain = Object.entries(job.test.env).flatMap(([variable, value]) =>
        typeof value === "string" ? [[variable, value] as const] : [],
      );
      await keepCluster(plan.cluster, Object.fromEntries(plain));
      return { kept: true, left: [] };
    }
    case "reuse":
      if (attempt.facts.upgrade !== undefined) {
        // Record the pre-upgrade plan as applied, because resetting the warm cluster recreates the original
        // containers.
        recordCluster(job.change.after);
        changeRecord(plan.cluster, { applied: true });
      }
      return { kept: false, warm: true, left: [] };
    case "remove":
      if (!cell.isUnused) cell.endTurn(attempt);
      cell.progress("destroy", "");
      // Let the captures remove themselves first. Docker refuses a second removal, which would slow down the rest.
      await companions[Symbol.asyncDispose]();
      return { ...(await remove(cell, attempt.facts.engineStop)), interrupted: cell.signal.aborted };
  }
}

/** Reports a failure as a leftover, so that it cannot replace the test's verdict. */
async function remove({ plan, progress }: Cell, knownStop: EngineStop | undefined): Promise<Cleanup> {
  const name = plan.cluster;
  const findStop = async (): Promise<EngineStop | undefined> => knownStop ?? (await findEngineStop(plan));
  try {
    const left = await removeCluster(name, { onProgress: (text) => progress("destroy", text) });
    return { kept: false, left, engineStop: left.length > 0 ? await findStop() : undefined };
  } catch (error) {
    const engineStop = await findStop();
    return { kept: false, left: [leftAfter(error, name, engineStop)], engineStop };
  }
}

/** Describes a cluster whose removal has thrown an error. */
export function leftAfter(error: unknown, name: string, engineStop: EngineStop | undefined): string {
  return engineStop === undefined
    ? `all of ${name} (${errorMessage(error)}; remove it with: ${advise("down", { name, kind: "temporary" })})`
    : leftOnStoppedEngine(name);
}

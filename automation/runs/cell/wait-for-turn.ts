import { aborted } from "../../../core/base/wait";
import { errorMessage } from "../../../core/base/errors";
import { keepApps } from "../../../core/change/apps";
import { readyWithApps } from "../../clusters/update/prove-again";
import type { CellJob } from "../../worker/protocol";
import type { UpOutcome } from "../../../core/model/cluster-change";
import type { JobContext } from "../../worker/serve";
import { awaitSignature, signatureOf } from "../../clusters/warm/signature";

/**
 * Holds a cluster that was started ahead of its turn until that has come, and then checks that it is as good as new.
 * Never rejects.
 */
export async function waitForTurn(job: CellJob, up: UpOutcome, context: JobContext): Promise<UpOutcome> {
  const { signal, turn, progress } = context;
  if (up.kind !== "ready" || turn.aborted || signal.aborted) return up;
  try {
    const { signature } = await awaitSignature(job.change.after.plan, signal);
    progress("turn", "");
    await aborted(AbortSignal.any([turn, signal]));
    signal.throwIfAborted();
    return await checkAgain(job, signature, context);
  } catch (error) {
    // Keep `up` after an abort, so that a warm cluster stays warm.
    return context.signal.aborted ? up : { kind: "not-ready", message: errorMessage(error) };
  }
}

/** @throws Error with the reason why the cluster cannot be used */
async function checkAgain(
  { change, warm, test }: CellJob,
  signature: string,
  { signal, progress }: JobContext,
): Promise<UpOutcome> {
  const { plan, ownership } = change.after;
  const onProgress = (text: string): void => progress("turn", text);
  onProgress("checking the cluster again");
  // Only the expiry of a cluster that belongs to the run allows for the wait.
  if (warm !== undefined && Date.parse(ownership.expires ?? "") <= Date.now() + test.timeout * 1000)
    throw new Error("it could have expired during the test");
  const now = await signatureOf(plan);
  if (now === undefined) throw new Error("it was no longer ready");
  if (now.signature !== signature)
    throw new Error("a container restarted, a framework contacted it, or a mounted file changed");
  const problem = await keepApps(change.after, onProgress);
  if (problem !== undefined) throw new Error(problem);
  return readyWithApps(change.after, now.leader, { signal, onProgress: (_phase, text) => onProgress(text) });
}

import { learnPlan } from "../../../core/redaction/in-cluster";
import { readRecord } from "../../../core/records/cluster-record";
import { startApps } from "../../clusters/update/prove-again";
import { saveBlueprint } from "../../clusters/warm/blueprint";
import { awaitSignature } from "../../clusters/warm/signature";
import { cellSecrets } from "../../../core/system/secrets";
import type { CellJob } from "../../worker/protocol";
import { asFailure, type Cell } from "./cell";
import type { CellFilter } from "./redact-cell";
import type { CellCopies } from "./companions/copies";
import type { CellRecorder } from "./companions/recorder";
import { waitForTurn } from "./wait-for-turn";

/** Creates or reuses a cell's cluster, and waits for the cell's turn. The result's `up` says whether that worked. */
export async function getCluster(
  planned: CellJob,
  hiding: CellFilter,
  recorder: CellRecorder,
  copies?: CellCopies,
): Promise<Cell> {
  const { filter: secrets, context } = hiding;
  const created = await prepareOnMachine(planned, copies, context)
    .then(
      () => createOrReuse(planned, hiding, recorder),
      (error: unknown) => ({ up: asFailure(error), change: planned.change }),
    )
    .finally(() => removeOrphanedCopies(planned));
  const job = { ...planned, change: created.change };
  const { spec, plan } = job.change.after;
  secrets.declare(cellSecrets(spec, job.test));

  const isAhead = job.isAhead === true;
  const up = isAhead ? await waitForTurn(job, created.up, context) : created.up;
  const isTestable = up.kind === "ready" && !context.signal.aborted;
  return {
    ...context,
    job,
    plan,
    secrets,
    up,
    isTestable,
    isUnused: isAhead && !isTestable,
    recording: isTestable ? recorder.attach(plan) : undefined,
    since: new Date().toISOString(),
  };
}

/** Gives a cluster on another machine this run's files and images, before its containers or apps start. */
async function prepareOnMachine(
  { change, copies, taskImages, warm }: CellJob,
  files: CellCopies | undefined,
  { signal, progress }: CellFilter["context"],
): Promise<void> {
  if (copies === undefined) return;
  const { plan } = change.after;
  if (files !== undefined && warm?.leader === undefined) progress("create", "copying the mounted files");
  await files?.provide(signal);
  if (taskImages !== undefined)
    await (await import("../../../core/images/task-images.js")).pinTaskImages(plan, taskImages);
}

/** A removal finds a cluster's volumes by its record, which is missing if the cell ended before Pulumi began. */
async function removeOrphanedCopies({ change: { after }, copies }: CellJob): Promise<void> {
  if (copies === undefined || readRecord(after.spec.name) !== undefined) return;
  const { removeCopiedMounts } = await import("../../../core/images/copies/mounts.js");
  // The cell has the more useful error, and `gc` finds the copies later.
  await removeCopiedMounts(after.spec.name, after.ownership).catch(() => undefined);
}

/** Reuse avoids loading Pulumi's SDK, which takes longer than many tests. */
async function createOrReuse(
  { change: planned, warm }: CellJob,
  { filter, context: { signal, progress } }: CellFilter,
  recorder: CellRecorder,
): Promise<Pick<Cell, "up"> & Pick<CellJob, "change">> {
  let change = planned;
  if (warm?.leader !== undefined) {
    // A scheduler among the apps subscribes before the test begins.
    if (change.after.plan.apps.length > 0) recorder.attach(change.after.plan);
    const up = await startApps(change.after, warm.leader, { signal, onProgress: progress }).catch(asFailure);
    return { up, change };
  }
  progress("create", "");
  const { bringUp } = await import("../../clusters/update/up.js");
  const up = await bringUp(change, {
    signal,
    startsContainers: true,
    // A build can reach other hosts only through a registry, and they may have an earlier one under the same tag.
    refreshesApps: change.after.spec.target.kind === "ssh",
    onProgress: (phase, text) => {
      // The containers exist by now. Starting the capture while they get ready saves the cell that time.
      if (phase === "ready") recorder.attach(change.after.plan);
      progress(phase, text);
    },
    onReplanned: (instead) => {
      change = instead;
      learnPlan(change.after.plan, filter);
    },
  });
  const { plan } = change.after;
  if (warm !== undefined && up.kind === "ready")
    await saveBlueprint(plan, (await awaitSignature(plan, undefined)).frameworks);
  return { up, change };
}

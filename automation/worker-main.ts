// The entry point of a worker process. A worker runs one job at a time, so that a crash in one Pulumi program cannot
// affect other clusters. If the parent process dies, the worker exits too. This leaves the cluster's labelled
// resources behind, but no running processes.
import "../core/system/patches";
import {
  removesAfter,
  stackNameOf,
  type Answers,
  type CellOutcome,
  type HostsJob,
  type Job,
  type UpJob,
} from "./worker/protocol";
import type { UpOutcome } from "../core/model/cluster-change";
import { serveJobs, type JobContext } from "./worker/serve";
import { checkedApiVariable } from "../core/engine/docker";
import { expectedFailure } from "../core/connection/failure";
import type { Namesake } from "../core/inventory/labelled-clusters";
import { type Removal, removeCluster, type RemoveOptions } from "./clusters/removal/remove-cluster";
import { ClusterHeldError, holdCluster, workFor } from "../core/records/holds/hold";
import { identityOf } from "../core/model/identity";

const purposes = { cell: "test", up: "update", hosts: "update", down: "removal" } as const;

/** Holds the cluster and runs a job. If another process is in the way, reports which one and changes nothing. */
async function work(job: Job, context: JobContext): Promise<Answers[keyof Answers]> {
  workFor(context.parent);
  const name = stackNameOf(job);
  try {
    const about = job.kind === "cell" ? { work: "a cell of a run" } : {};
    using _hold = holdCluster(name, purposes[job.kind], { ...about, nested: true });
    return await runJob(job, context);
  } catch (error) {
    if (error instanceof ClusterHeldError && job.kind !== "down") {
      const up = { kind: "locked" as const, message: error.message };
      if (job.kind !== "cell") return up;
      // The judge takes long to load, which would delay every removal.
      return (await import("./runs/cell/judge.js")).outcomeOf({ up, interrupted: false }, job.policy);
    }
    // Do not handle a cell job's error here, because the parent process saves the evidence and removes the cluster.
    const expected = job.kind === "cell" ? undefined : expectedFailure(error);
    if (expected === undefined) throw error;
    const { kind, message } = expected;
    if (job.kind === "down") return { left: [`all of ${name}: ${message}`] };
    return { kind: kind === "precondition" ? kind : "error", message };
  }
}

/** Runs a job. Pulumi's SDK is loaded lazily, because most removals do not need it. */
async function runJob(job: Job, context: JobContext): Promise<Answers[keyof Answers]> {
  switch (job.kind) {
    case "cell":
      return (await import("./runs/cell/run.js")).runCell(job, context);
    case "up":
      return up(job, context);
    case "hosts":
      return hosts(job, context);
    case "down":
      return remove(job.name, job, context);
  }
}

async function remove(name: string, options: RemoveOptions, { progress }: JobContext): Promise<Removal> {
  const others: Namesake[] = [];
  const left = await removeCluster(name, {
    ...options,
    onProgress: (text) => progress("destroy", text),
    onNamesakes: (found) => others.push(...found),
  });
  return { left, others };
}

async function up(job: UpJob, context: JobContext): Promise<UpOutcome> {
  const { signal, progress, warn } = context;
  const { bringUp } = await import("./clusters/update/up.js");
  let { change } = job;
  const outcome = await bringUp(change, {
    signal,
    startsContainers: job.startsContainers,
    refreshesApps: job.refreshesApps,
    found: job.found,
    onProgress: progress,
    onReplanned: (instead) => (change = instead),
  });
  if (outcome.kind === "ready") return change === job.change ? outcome : { ...outcome, moved: change.after };
  if (!removesAfter(outcome, job.keepFailed, signal.reason)) return outcome;
  progress("destroy", `removing ${stackNameOf(job)}`);
  const identity = identityOf(change.after.ownership);
  const { left } = await remove(
    stackNameOf(job),
    { identity, isTemporary: job.change.before === undefined },
    context,
  );
  for (const thing of left) warn("destroy", `could not be removed: ${thing}`);
  return outcome;
}

/**
 * Creates cloud machines. If any of them cannot be created, the rest are removed again, because they would cost
 * money without being used.
 */
async function hosts(job: HostsJob, context: JobContext): Promise<UpOutcome> {
  const { signal, progress } = context;
  const { makeHostsStack } = await import("./clusters/machines/machines-stack.js");
  const onProgress = (text: string): void => progress("create", text);
  const up = await makeHostsStack(job, { signal, onProgress });
  // Cells still run on the pool's other machines.
  if (job.replacement !== undefined) return up;
  if (up.kind === "ready" || !removesAfter(up, false, signal.reason)) return up;
  const { left } = await remove(job.name, {}, context);
  if (left.length === 0) return up;
  return { ...up, message: `${up.message}\ncould not be removed: ${left.join(", ")}` };
}

/** Whether a cell ended in the usual way. A test that merely fails does. */
function isRoutine(job: Job, answer: Answers[keyof Answers]): boolean {
  if (job.kind !== "cell") return false;
  const { facts, left, warnings } = answer as CellOutcome;
  const { up, test, engineStop, upgrade, drill } = facts;
  const troubles = [engineStop, upgrade?.failure, drill?.error, ...left, ...warnings];
  return up.kind === "ready" && test?.timedOut === false && troubles.every((one) => one === undefined);
}

serveJobs({
  work,
  isRoutine,
  preload: (cluster) =>
    Promise.all([
      import("./runs/cell/run.js"),
      cluster === "new" ? import("./clusters/update/up.js") : checkedApiVariable(),
    ]),
});

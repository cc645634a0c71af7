import "./system/one-pulumi";
import {
  type LineBatch,
  runnerDiedReason,
  stackOf,
  untouched,
  type Answers,
  type FromWorker,
  type HostsJob,
  type Job,
  type Phase,
  type ToWorker,
  type UpJob,
  type UpOutcome,
} from "./worker/protocol";
import { expectedFailure, failureMessage } from "../engine/failure";
import { removeCluster } from "./cluster/remove";
import { ClusterHeldError, holdCluster, workFor } from "./inventory/hold";

/**
 * The entry point of a worker process. Each cluster gets a separate worker, so that a crash in one Pulumi program
 * cannot affect other clusters. If the parent process dies, the worker exits too. This leaves the cluster's
 * labelled resources behind, but no running processes.
 */
const cancel = new AbortController();

function send(message: FromWorker): void {
  if (process.connected) process.send?.(message);
}

let phaseNow: Phase | undefined;

function progress(phase: Phase, text: string, output?: LineBatch): void {
  phaseNow = phase;
  send({ kind: "progress", phase, text, ...(output === undefined ? {} : { output }) });
}

function destroying(text: string): void {
  progress("destroy", text);
}

const purposes = { cell: "test", up: "update", hosts: "update", down: "removal" } as const;

/** Holds the cluster and runs a job. If another process is in the way, reports which one and changes nothing. */
async function work(job: Job): Promise<Answers[keyof Answers]> {
  const name = stackOf(job);
  try {
    const about = job.kind === "cell" ? { work: "a cell of a run" } : {};
    using _hold = holdCluster(name, purposes[job.kind], { ...about, nested: true });
    return await runJob(job);
  } catch (error) {
    if (error instanceof ClusterHeldError && job.kind !== "down") {
      const up = { kind: "locked" as const, message: error.message };
      return job.kind === "cell" ? { ...untouched, up } : up;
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
async function runJob(job: Job): Promise<Answers[keyof Answers]> {
  switch (job.kind) {
    case "cell":
      return (await import("./matrix/cell/run.js")).runCell(job, cancel.signal, progress, (text) =>
        send({ kind: "progress", phase: "test", text, warning: true }),
      );
    case "up":
      return up(job);
    case "hosts":
      return hosts(job);
    case "down":
      return { left: await removeCluster(job.name, { ...job, onProgress: destroying }) };
  }
}

async function up(job: UpJob): Promise<UpOutcome> {
  const { bringUp } = await import("./cluster/up.js");
  const outcome = await bringUp(job.change, { signal: cancel.signal, onProgress: progress });
  const { kind } = outcome.up;
  const keep =
    kind === "ready" || kind === "locked" || job.keepFailed || cancel.signal.reason === runnerDiedReason;
  if (!keep) destroying(`removing ${stackOf(job)}`);
  const left = keep
    ? []
    : await removeCluster(stackOf(job), { onProgress: destroying, stack: outcome.stack });
  for (const thing of left)
    send({ kind: "progress", phase: "destroy", text: `could not be removed: ${thing}`, warning: true });
  return outcome.up;
}

/**
 * Creates cloud machines. If any of them cannot be created, the rest are removed again, because they would cost
 * money without being used.
 */
async function hosts(job: HostsJob): Promise<UpOutcome> {
  const { makeHostsStack } = await import("./hosts/gcp/machines-stack.js");
  const onProgress = (text: string): void => progress("create", text);
  const { up, stack } = await makeHostsStack(job, { signal: cancel.signal, onProgress });
  if (up.kind === "ready" || up.kind === "locked" || cancel.signal.reason === runnerDiedReason) return up;
  const left = await removeCluster(job.name, { onProgress: destroying, stack });
  if (left.length === 0) return up;
  return { ...up, message: `${up.message}\ncould not be removed: ${left.join(", ")}` };
}

process.on("message", (message: ToWorker) => {
  if (message.kind === "abort") {
    // Ending the test or stopping Pulumi can take seconds, so report progress.
    if (phaseNow !== undefined && phaseNow !== "destroy")
      progress(phaseNow, phaseNow === "test" ? "ending the test" : "waiting until Pulumi has stopped");
    cancel.abort();
    return;
  }
  workFor(message.parent);
  void work(message)
    .then(
      (value): FromWorker => ({ kind: "answer", value }),
      (error: unknown): FromWorker => ({ kind: "failure", message: failureMessage(error) }),
    )
    .then((end) => {
      send(end);
      if (process.connected) process.disconnect();
    });
});
// Ignore unhandled rejections after an abort. Stopping Pulumi makes pending SDK calls fail, and that must not
// interrupt the cleanup.
process.on("unhandledRejection", (error) => {
  if (!cancel.signal.aborted) throw error;
});
process.once("disconnect", () => {
  cancel.abort(runnerDiedReason);
});
process.once("SIGTERM", () => {
  cancel.abort();
});

import { clusterNotes } from "../../plan/notes";
import type { TestLibmesos } from "../../plan/test-libmesos";
import { mkdtempSync, rmSync } from "node:fs";
import * as os from "node:os";
import * as path from "node:path";
import type { ClusterSpec } from "../../config/spec";
import type { PreparedCluster } from "../../plan/prepared-cluster";
import { findEndpoints, testEnvironment, type Endpoints } from "../cluster/endpoints";
import { planChange } from "../cluster/change";
import { reachCluster } from "../cluster/connect";
import { prepareLibmesos } from "../cluster/libmesos";
import { cellName, newRunId } from "../system/names";
import { located } from "../inventory/host-addresses";
import { setPulumiEnvironment } from "../pulumi/environment";
import type { DrillResult } from "../report/run-report";
import type { UpOutcome } from "../worker/protocol";
import { startWorker, withSignalForwarding } from "../worker/spawn";
import type { DrillConfig } from "./drill";

/** A cluster that is ready. */
export interface RunningCluster {
  /** The addresses of its nodes and services. */
  readonly endpoints: Endpoints;
  /** The environment that a test command would get: `MESOS_MATRIX_MASTER`, `MESOS_MATRIX_ZK`, ... */
  readonly env: Readonly<Record<string, string>>;
  /**
   * Injects a fault once a task is running, undoes it, and checks that the cluster and its frameworks recover
   * (docs/drills.md).
   * @throws DrillError if a recovery check fails or the drill is never triggered
   * @throws PreconditionError if the drill is impossible on this cluster
   */
  readonly drill: (drill: DrillConfig) => Promise<DrillResult>;
}

export interface WithClusterOptions {
  /** If this signal aborts, the cluster is removed and the promise rejects. `fn` must check the signal itself. */
  readonly signal?: AbortSignal;
  /** Receives progress lines during creation and removal. */
  readonly onProgress?: (text: string) => void;
}

/** Thrown if a cluster did not come up, or could not be removed. */
export class ClusterError extends Error {
  override readonly name = "ClusterError";

  constructor(
    /** The kind of failure. `not-removed` means that `fn` finished, but the cluster could not be fully removed. */
    readonly kind: Exclude<UpOutcome["kind"], "ready"> | "not-removed",
    message: string,
  ) {
    super(message);
  }
}

/**
 * Starts a cluster, passes it to `fn` once it is ready, and then removes it, even if `fn` throws. The cluster
 * gets a unique name, so several clusters can run at once.
 * @returns the result of `fn`
 * @throws ClusterError if the cluster does not start or cannot be removed
 * @throws PreconditionError if a prerequisite is missing on this machine
 */
export async function withCluster<Result>(
  spec: ClusterSpec,
  fn: (cluster: RunningCluster) => Promise<Result> | Result,
  options: WithClusterOptions = {},
): Promise<Result> {
  setPulumiEnvironment();
  const { onProgress = () => undefined, signal = new AbortController().signal } = options;
  const run = newRunId();
  const own = { ...spec, name: cellName("cluster", spec.name, run) };
  const ownership = { run, cell: spec.name, expires: undefined };
  const libmesos = await prepareLibmesos(
    spec,
    { image: undefined, env: process.env },
    { say: onProgress, signal },
  );
  const change = await planChange(own, {
    deployed: undefined,
    ownership,
    onReview: (review) => clusterNotes(spec, review).forEach(onProgress),
    say: onProgress,
    signal,
  });
  const signals = { signal, giveUp: new AbortController().signal };
  const job = { kind: "up" as const, change, keepFailed: false };
  const up = await withSignalForwarding(startWorker(job, undefined, reportTo(onProgress)), signals);
  if ("died" in up) throw new ClusterError("error", `the worker process ended unexpectedly (${up.died})`);
  signal.throwIfAborted();
  if (up.answer.kind !== "ready") throw new ClusterError(up.answer.kind, up.answer.message);
  const finished = new AbortController();
  const drills: Promise<unknown>[] = [];
  const drill: RunningCluster["drill"] = (words) => {
    const options = { signal: AbortSignal.any([signal, finished.signal]), say: onProgress };
    const result = import("./drill.js").then(({ drillInProgram }) =>
      drillInProgram(change.after, words, options),
    );
    drills.push(result.catch(() => undefined));
    return result;
  };
  const out = mkdtempSync(path.join(os.tmpdir(), "mesos-matrix-cluster-"));
  try {
    const { plan } = change.after;
    const { leader } = up.answer;
    const use = async (endpoints: Endpoints | undefined): Promise<Result> =>
      fn({ ...running(change.after, endpoints, { out, libmesos }), drill });
    // For a remote cluster, give `fn` the cluster's internal addresses instead of opening tunnels.
    if (plan.network === undefined) return await use(await findEndpoints(located(plan), leader));
    return await reachCluster(plan, ({ endpoints }) => use(endpoints), signal, leader);
  } finally {
    // Abort any drill that `fn` did not await, so that it cannot restart a node during the removal.
    finished.abort();
    await Promise.all(drills);
    rmSync(out, { recursive: true, force: true });
    await remove(own.name, onProgress);
  }
}

function running(
  { spec, ownership }: PreparedCluster,
  endpoints: Endpoints | undefined,
  test: { readonly out: string; readonly libmesos: TestLibmesos | undefined },
): Omit<RunningCluster, "drill"> {
  if (endpoints === undefined)
    throw new ClusterError("not-ready", `${spec.name} lost its leading master right after it became ready`);
  const about = { cell: ownership.cell, tag: spec.masters.version, ...test };
  return { endpoints, env: testEnvironment(endpoints, about) };
}

async function remove(name: string, onProgress: (text: string) => void): Promise<void> {
  const end = await startWorker({ kind: "down", forget: [], name }, undefined, reportTo(onProgress)).ended;
  const left = "answer" in end ? end.answer.left : [`unknown (the removal ended with ${end.died})`];
  if (left.length > 0) throw new ClusterError("not-removed", `could not be removed: ${left.join(", ")}`);
}

function reportTo(onProgress: (text: string) => void): (news: { readonly text: string }) => void {
  return ({ text }) => {
    if (text !== "") onProgress(text);
  };
}

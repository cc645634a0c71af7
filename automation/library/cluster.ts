import * as path from "node:path";
import type { ClusterSpec } from "../../config/spec";
import type { Endpoints } from "../clusters/access/endpoints";
import { defaultIdleTimeout } from "../clusters/warm/policy";
import { setPulumiEnvironment } from "../clusters/pulumi/environment";
import type { DrillResult } from "../report/run-report";
import type { DrillConfig, DrillOptions } from "./drill";
import { lendCluster, type Loan } from "./lending/lend";

export { ClusterError } from "./lending/cluster-error";

/** A cluster that is ready. */
export interface RunningCluster {
  /** The addresses of its nodes and services. */
  readonly endpoints: Endpoints;
  /** The environment that a test command would get: `MESOS_MATRIX_MASTER`, `MESOS_MATRIX_ZK`, ... */
  readonly env: Readonly<Record<string, string>>;
  /** Whether the cluster was warm (see `reuse`). */
  readonly reused?: boolean;
  /**
   * Injects a fault once a task is running, undoes it, and checks that the cluster and its frameworks recover
   * (docs/drills.md).
   * @throws DrillError if a recovery check fails or the drill is never triggered; with `strict`, also if a claim
   * could not be checked
   * @throws PreconditionError if the drill is impossible on this cluster
   */
  readonly drill: (drill: DrillConfig, options?: DrillOptions) => Promise<DrillResult>;
}

export interface WithClusterOptions {
  /**
   * If this signal aborts while the cluster starts, the cluster is removed and the promise rejects. `fn` must check
   * the signal itself.
   */
  readonly signal?: AbortSignal;
  /** Receives progress lines during creation and removal. */
  readonly onProgress?: (text: string) => void;
  /**
   * Whether to reset the cluster afterwards, and keep it for the next call with the same spec from the same folder
   * (docs/reuse.md). Only for local clusters.
   */
  readonly reuse?: boolean;
  /** How many seconds an unused cluster is kept if `reuse` is set. Defaults to 30 minutes. */
  readonly idleTimeout?: number;
  /** A folder that gets the cluster's logs and state if `fn` throws or the cluster does not start. */
  readonly evidence?: string;
}

/**
 * Starts a cluster, passes it to `fn` once it is ready, and then removes it, even if `fn` throws or this process is
 * killed. The cluster gets a unique name, so several clusters can run at once.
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
  const { onProgress: say = () => undefined, signal = new AbortController().signal } = options;
  const { reuse = false, idleTimeout = defaultIdleTimeout, evidence } = options;
  const use = async ({ cluster, endpoints, env, reused, saveEvidence }: Loan): Promise<Result> => {
    const finished = new AbortController();
    const drills: Promise<unknown>[] = [];
    const drill: RunningCluster["drill"] = (config, { strict = false } = {}) => {
      const options = { signal: AbortSignal.any([signal, finished.signal]), say, strict };
      const result = import("./drill.js").then(({ drillInProgram }) =>
        drillInProgram(cluster, config, options),
      );
      drills.push(result.catch(() => undefined));
      return result;
    };
    try {
      return await fn({ endpoints, env, reused, drill });
    } catch (error) {
      if (!signal.aborted) await saveEvidence();
      throw error;
    } finally {
      // Abort any drill that `fn` did not await, so that it cannot restart a node during the removal.
      finished.abort();
      await Promise.all(drills);
    }
  };
  return lendCluster(spec, use, {
    reuse: reuse ? { folder: process.cwd(), idleTimeout } : undefined,
    evidence: evidence === undefined ? undefined : path.resolve(evidence),
    signal,
    giveUp: new AbortController().signal,
    say,
    warn: say,
  });
}

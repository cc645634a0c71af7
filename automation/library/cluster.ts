import * as path from "node:path";
import { rethrowForThisShell } from "../../core/system/invocation";
import { registryOf } from "../../core/images/registry/look-up";
import { located } from "../../core/records/host-record";
import { setPulumiEnvironment } from "../../core/pulumi/environment";
import { defaultIdleTimeout } from "../../core/records/warm-record";
import {
  callback,
  checkArgument,
  flag,
  inSeconds,
  mustAwait,
  objectOf,
  seconds,
  text,
} from "../../core/system/argument-checks";
import { lendCluster, type Loan } from "./lending/lend";
import { keepOpen } from "./lending/open";
import { progressKinds, type ProgressOptions, scriptCaller } from "./progress";
import { clusterFrom, type ClusterSource } from "./spec-from-argument";
import { type StartedCluster, startedCluster } from "./started-cluster";

/** The options of {@link startCluster} and {@link withCluster}. */
export interface StartClusterOptions extends ProgressOptions {
  /**
   * Stops the start, and removes the cluster. Later it stops only drills and other waiting, not the cluster or your
   * code.
   * @default none
   */
  readonly signal?: AbortSignal;
  /**
   * Whether to reset the cluster afterwards, and keep it for the next call with the same settings from the same folder
   * (docs/matrix.md#warm-clusters). Give different clusters of one version different names. Only for local clusters.
   * @default false
   */
  readonly reuse?: boolean;
  /**
   * How long an unused cluster is kept if `reuse` is set: seconds, or a time such as `"5m"`.
   * @default 30 minutes
   */
  readonly idleTimeout?: number | string;
  /**
   * A folder that gets the cluster's logs and state if it does not start, if `withCluster`'s callback throws, and on
   * `saveEvidence`.
   * @default none
   */
  readonly evidence?: string;
  /**
   * Whether a test that runs in a matrix, or under `connect` or `up -- CMD`, gets that cluster instead of a new one. The
   * settings, `reuse` and `evidence` then have no effect. `stop` restarts killed nodes and removes nothing, and
   * `saveEvidence` only returns the cell's folder, because the matrix saves the evidence.
   * @default false, with a warning in a matrix
   */
  readonly useCell?: boolean;
}

/** The options of {@link withCluster}. */
export type WithClusterOptions = StartClusterOptions;

const startOptions = objectOf<StartClusterOptions>({
  ...progressKinds,
  reuse: flag,
  idleTimeout: seconds,
  evidence: text,
  useCell: flag,
});

/**
 * Starts a temporary cluster, and resolves when Mesos is ready. The cluster gets a unique name, so several can run at
 * once. It is removed by `stop`, or when this process ends, even if it is killed.
 * @param cluster - the path of a cluster file or of a `Pulumi.<stack>.yaml`, or settings. The result of `readClusterFile` or `clusterSpec` works too.
 * @example
 * ```ts
 * await using cluster = await startCluster({ mesos: { version: "1.11.0", image: "apache" } });
 * await fetch(`${cluster.leaderUrl}/state`);
 * ```
 * @throws ConfigError if an argument is wrong
 * @throws PreconditionError if a prerequisite is missing on this machine
 * @throws ClusterError if the cluster does not start
 */
export function startCluster(
  cluster: ClusterSource,
  options: StartClusterOptions = {},
): Promise<StartedCluster> {
  const started = start("startCluster", cluster, options).catch(rethrowForThisShell);
  return mustAwait("startCluster", started, [
    "leaderUrl",
    "endpoints",
    "env",
    "stop",
    "killNode",
    "drill",
    "logs",
  ]);
}

/**
 * Starts a cluster like {@link startCluster}, passes it to `fn`, and stops it when `fn` returns or throws.
 * @returns the result of `fn`
 */
export async function withCluster<Result>(
  cluster: ClusterSource,
  fn: (cluster: StartedCluster) => Promise<Result> | Result,
  options: WithClusterOptions = {},
): Promise<Result> {
  checkArgument("withCluster", "fn", fn, callback);
  const started = await start("withCluster", cluster, options).catch(rethrowForThisShell);
  try {
    return await fn(started);
  } catch (error) {
    // A problem with the evidence must not hide the failure itself.
    if (options.evidence !== undefined && options.signal?.aborted !== true)
      await started.saveEvidence().catch(() => undefined);
    throw error;
  } finally {
    await started.stop();
  }
}

async function start(
  call: string,
  cluster: ClusterSource,
  options: StartClusterOptions,
): Promise<StartedCluster> {
  const spec = clusterFrom(call, cluster);
  checkArgument(call, "options", options, startOptions);
  setPulumiEnvironment();
  const caller = scriptCaller(options);
  const { MESOS_MATRIX_CLUSTER_FILE: cellFile = "", MESOS_MATRIX_CELL: cell = "" } = process.env;
  if (cellFile !== "" && options.useCell === true) {
    caller.signal.throwIfAborted();
    const { cellCluster } = await import("./lending/cell.js");
    return startedCluster(cellCluster(process.env, caller), caller);
  }
  if (cellFile !== "" && options.useCell === undefined)
    process.emitWarning(
      `${call} starts its own cluster with Mesos ${spec.masters.version}, so it does not test ${cell}\n` +
        "pass the option { useCell: true } to test that cluster, or false to keep your own",
      "ConfigWarning",
    );
  const idleTimeout = inSeconds(options.idleTimeout) ?? defaultIdleTimeout;
  const reuse = options.reuse === true ? { folder: process.cwd(), idleTimeout } : undefined;
  const evidence = typeof options.evidence === "string" ? path.resolve(options.evidence) : undefined;
  const { value: loan, close } = await keepOpen<Loan>((use) =>
    lendCluster(spec, use, { ...caller, reuse, evidence }),
  );
  const value = {
    ...loan,
    name: loan.cluster.spec.name,
    plan: () => Promise.resolve(located(loan.cluster.plan)),
    registry: () => registryOf(loan.cluster.spec.registry),
  };
  return startedCluster({ value, close }, caller);
}

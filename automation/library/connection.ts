import { rethrowForThisShell } from "../../core/system/invocation";
import { type ClusterAccess, withAccess } from "../clusters/access/access";
import { type Endpoints, urlOf } from "../clusters/access/endpoints";
import { visiblePlan } from "../../core/inventory/deployed";
import { setPulumiEnvironment } from "../../core/pulumi/environment";
import { manualTest } from "../operations/manual-test";
import { checkArgument, objectOf } from "../../core/system/argument-checks";
import { lastingName, requireOwnCluster } from "./lasting-cluster";
import { keepOpen } from "./lending/open";
import { progressKinds, type ProgressOptions, scriptCaller } from "./progress";
import type { ClusterSource } from "./spec-from-argument";
import { onMachineOf } from "../../core/hosts/machines/of-cluster";

/** A way into a lasting cluster. Its tunnels keep this process running until `close`. */
export interface ClusterConnection {
  /** The URL at which this process reaches the master that was leading when it connected. */
  readonly leaderUrl: string;
  /** The addresses of the nodes and services. Those under `published` work from this machine. */
  readonly endpoints: Endpoints;
  /** The environment that a test command would get (docs/matrix.md). */
  readonly env: Readonly<Record<string, string>>;
  /** Closes the tunnels, and leaves the cluster running. Calling it again is harmless. */
  readonly close: () => Promise<void>;
  /** Calls `close`, for `await using`. */
  readonly [Symbol.asyncDispose]: () => Promise<void>;
}

/**
 * Connects to a running cluster, like `mesos-matrix connect`. It opens tunnels if the cluster is on other machines.
 * @param cluster - its name, the path of its file, or its settings
 * @example
 * ```ts
 * await using connection = await connectCluster("staging");
 * await fetch(`${connection.leaderUrl}/state`);
 * ```
 * @throws ConfigError if an argument is wrong
 * @throws PreconditionError if the cluster is unknown, out of reach, or has no leader
 */
export async function connectCluster(
  cluster: ClusterSource,
  options: ProgressOptions = {},
): Promise<ClusterConnection> {
  const name = lastingName("connectCluster", cluster);
  checkArgument("connectCluster", "options", options, objectOf<ProgressOptions>(progressKinds));
  const caller = scriptCaller(options);
  caller.signal.throwIfAborted();
  setPulumiEnvironment();
  await requireOwnCluster(cluster);
  const { value, close } = await keepOpen<ClusterAccess>((use) =>
    onMachineOf(name, async () => {
      const plan = await visiblePlan(name);
      return withAccess(plan, { ...manualTest(plan, caller), onLost: caller.warn }, use);
    }),
  ).catch(rethrowForThisShell);
  const { endpoints, env } = value;
  return { leaderUrl: urlOf(endpoints.leader), endpoints, env, close, [Symbol.asyncDispose]: close };
}

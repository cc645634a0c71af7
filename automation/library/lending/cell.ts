// The cluster that a matrix, `up -- CMD` or `connect` has given to this process.
import { readFileSync } from "node:fs";
import { PreconditionError } from "../../../core/base/errors";
import type { Endpoints } from "../../clusters/access/endpoints";
import { deployedPlan } from "../../../core/inventory/deployed";
import { recordedRegistry } from "../../drills/registry";
import type { Caller } from "../../operations/caller";
import { manualTest } from "../../operations/manual-test";
import { ClusterError } from "../../../core/model/cluster-error";
import type { BorrowedCluster } from "./lend";
import type { Opened } from "./open";
import { Reconnections } from "./reconnections";

/**
 * Describes the cell's cluster from the test's variables. Only faults and logs need Docker, which a test in an image lacks.
 * @throws PreconditionError if the variables are out of date
 */
export function cellCluster(variables: NodeJS.ProcessEnv, caller: Caller): Opened<BorrowedCluster> {
  const ours = (names: RegExp): Record<string, string> =>
    Object.fromEntries(
      Object.entries(variables).flatMap(([name, value = ""]) => (names.test(name) ? [[name, value]] : [])),
    );
  const endpoints = readEndpoints(variables.MESOS_MATRIX_CLUSTER_FILE ?? "");
  const name = endpoints.cluster;
  const reconnections = new Reconnections(caller.warn);
  let faulted: ReturnType<typeof deployedPlan> | undefined;
  const plan: BorrowedCluster["plan"] = () => (faulted ??= deployedPlan(name));

  const reconnect: BorrowedCluster["reconnect"] = async () => {
    const access = await reconnections.open(await plan(), manualTest(await plan(), caller));
    return access && { ...access, env: { ...access.env, ...ours(/^MESOS_MATRIX_(?:OUT|CELL|DRILL)$/) } };
  };
  // The test's next call gets this cluster too.
  const restore = async (): Promise<void> => {
    await reconnections.close();
    const known = await faulted?.catch(() => undefined);
    if (known === undefined || caller.signal.aborted) return;
    const { startNodes } = await import("../../operations/start.js");
    const { problem } = await startNodes({ plan: known }, undefined, caller);
    if (problem !== undefined) throw new ClusterError("not-ready", problem);
  };
  let closed: Promise<void> | undefined;
  return {
    value: {
      name,
      endpoints,
      env: ours(/^(?:MESOS_|LIBPROCESS_|no_proxy$)/i),
      reused: false,
      plan,
      registry: () => recordedRegistry(name),
      reconnect,
      saveEvidence: () => Promise.resolve({ folder: variables.MESOS_MATRIX_OUT ?? "", notes: [] }),
    },
    close: () => (closed ??= restore()),
  };
}

function readEndpoints(file: string): Endpoints {
  try {
    return JSON.parse(readFileSync(file, "utf8")) as Endpoints;
  } catch (cause) {
    throw new PreconditionError(
      `MESOS_MATRIX_CLUSTER_FILE is ${file}, which does not describe a cluster\nunset it if the cluster has been removed`,
      { cause },
    );
  }
}

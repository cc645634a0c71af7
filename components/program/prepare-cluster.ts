import { setImmediate as nextTurn } from "node:timers/promises";
import type { ClusterSpec } from "../../core/model/spec/spec";
import type { MesosClusterArgs } from "../cluster-args";
import { evaluator } from "./evaluation";
import { guardStack } from "./data-guard";
import { isMocked, mockedArgs } from "./mocked-cluster";

/**
 * The ownership labels that `prepareCluster` puts on every resource of a cluster.
 */
export interface ProgramOwnership {
  /** The value of the run label of a new cluster. Default: `stack-<name of the cluster>`. */
  readonly run?: string;
  /** The ISO time after which `mesos-matrix gc` may remove the cluster. By default its `ttl` decides. */
  readonly expires?: string;
}

/**
 * Resolves a cluster's images and network, for a program that declares `ClusterInfrastructure` and the nodes itself.
 * `Cluster` does not need it.
 * @throws PreconditionError if this machine cannot run the cluster, an image is unavailable, or the update cannot begin
 */
export async function prepareCluster(
  spec: ClusterSpec,
  ownership: ProgramOwnership = {},
): Promise<MesosClusterArgs> {
  const declared = { value: spec, secrets: [], unknown: [], shown: "prepareCluster", defaultName: spec.name };
  evaluator()?.declare(Promise.resolve(declared));
  if (isMocked()) return mockedArgs(spec);
  const { run, expires } = ownership;
  const planned = import("./plan-in-program.js").then(({ planInProgram }) =>
    planInProgram(spec, { run, expires }),
  );
  // The caller declares the nodes next, even if the program's function has not waited for that.
  guardStack(planned.then(() => nextTurn([])).catch(() => undefined));
  const { machines: _, ...args } = await planned;
  return args;
}

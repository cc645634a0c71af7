import type { ClusterSpec } from "../../core/model/spec/spec";
import type { MesosClusterArgs } from "../cluster-args";
import { evaluator } from "./evaluation";
import { isMocked, mockedArgs } from "./mocked-cluster";

/**
 * The ownership labels that `prepareCluster` puts on every resource of a cluster.
 */
export interface ProgramOwnership {
  /** The value of the run label, which must not change between updates. Default: `stack-<name of the cluster>`. */
  readonly run?: string;
  /** The ISO time after which `mesos-matrix gc` may remove the cluster. By default the cluster never expires. */
  readonly expires?: string;
}

/**
 * Resolves a cluster's images and network, for a program that declares `ClusterInfrastructure` and the nodes itself.
 * `Cluster` does not need it. It ignores `ttl`.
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
  const { planInProgram } = await import("./plan-in-program.js");
  const { machines: _, ...args } = await planInProgram(spec, { run, expires });
  return args;
}

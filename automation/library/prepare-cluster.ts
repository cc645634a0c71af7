import * as pulumi from "@pulumi/pulumi";
import type { ClusterInfrastructureArgs } from "../../components/infrastructure";
import type { ClusterSpec } from "../../config/spec";
import { PreconditionError } from "../../engine/precondition";
import { type ClusterInputs, clusterInputs } from "../../plan/cluster-inputs";
import { changeInProgram } from "../clusters/change/change-in-program";
import { clusterArgs, machinesOf } from "../clusters/change/program";
import type { ProgramUpdate } from "../clusters/change/program-update";
import { plannedExpiry } from "../clusters/inventory/planned-expiry";
import { resourceHistory } from "../clusters/inventory/resource-history";
import { isMocked, mockedArgs } from "./mocked-cluster";

/** A planned cluster, as `prepareCluster` returns it. */
export interface MesosClusterArgs extends ClusterInfrastructureArgs {
  /**
   * Whether to use a Docker provider from `opts`. `prepareCluster` sets this unless the cluster already
   * exists with its own provider. Default: false.
   */
  readonly acceptsProvider?: boolean;
  /** The component's inputs, for policies. */
  readonly inputs?: ClusterInputs;
  /** Decides whether an update has applied the plan. Without it, every update that succeeds stores the plan. */
  readonly update?: ProgramUpdate;
}

/** The ownership labels that a program puts on every resource of a cluster. */
export interface ProgramOwnership {
  /** The value of the run label, which must not change between updates. Default: `stack-<name of the cluster>`. */
  readonly run?: string;
  /**
   * The ISO time after which `mesos-matrix gc` may remove the cluster. By default the cluster never expires.
   */
  readonly expires?: string;
}

/**
 * Resolves a cluster's images and network, and returns the arguments for `new MesosCluster(name, ...)`. If the
 * cluster already exists, this logs the changes and warns about dangerous ones.
 * @throws PreconditionError if this machine cannot run the cluster, an image is unavailable, or the update
 * cannot begin
 */
export function prepareCluster(
  spec: ClusterSpec,
  { run, expires }: ProgramOwnership = {},
): Promise<MesosClusterArgs> {
  return prepare(spec, { run, expires }, undefined);
}

/**
 * Prepares the cluster for a `MesosCluster` that was created from settings rather than a plan. The component
 * becomes the parent of any machines that `target: gcp` creates.
 */
export async function prepareInside(spec: ClusterSpec, cluster: pulumi.Resource): Promise<MesosClusterArgs> {
  reserveName(spec.name);
  return prepare(spec, { expires: isMocked() ? undefined : await plannedExpiry(spec) }, cluster);
}

async function prepare(
  spec: ClusterSpec,
  owner: Parameters<typeof changeInProgram>[1],
  parent: pulumi.Resource | undefined,
): Promise<MesosClusterArgs> {
  const inputs = clusterInputs(spec);
  if (isMocked()) return { ...mockedArgs(spec), inputs, acceptsProvider: true };
  const { after } = await inTurn(() => changeInProgram(spec, owner));
  const { adoptUnprefixed, ownProvider } = await resourceHistory(spec.name);
  const machines = await machinesOf(after, { adoptUnprefixed, parent });
  return {
    ...(await clusterArgs(after, machines, { parent })),
    adoptUnprefixed,
    acceptsProvider: !ownProvider,
    inputs,
    update: after.update,
  };
}

let last: Promise<unknown> = Promise.resolve();

/**
 * Plans clusters one at a time, so that later clusters reuse the images of earlier ones and their logs do not
 * interleave.
 */
function inTurn<Result>(work: () => Promise<Result>): Promise<Result> {
  const result = last.then(work);
  last = result.catch(() => undefined);
  return result;
}

/**
 * The cluster names that are in use. They are tracked separately for each connection to Pulumi's engine,
 * because one process may run the programs of several stacks.
 */
const reserved = new WeakMap<object, Set<string>>();

function reserveName(name: string): void {
  const monitor = pulumi.runtime.getMonitor() as object | undefined;
  if (monitor === undefined) return;
  const names = reserved.get(monitor) ?? new Set();
  if (names.has(name))
    throw new PreconditionError(
      `two clusters of this stack are named ${name}\nGive each its own name, or leave name out.`,
    );
  reserved.set(monitor, names.add(name));
}

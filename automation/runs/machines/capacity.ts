// How many cells other machines can run at once, and how many machines a run needs.
import {
  type Capacity,
  capacityOfMachines,
  cellProcesses,
  machineCapacity,
} from "../../../core/checks/capacity";
import type { ClusterSpec, GcpTargetSpec, SshHostSpec, TestSpec } from "../../../core/model/spec/spec";
import { HostError } from "../../../core/ssh/link";
import { logIn } from "../../../core/hosts/log-in";
import { type MachineSize, sizeOfMachineType } from "./machine-types";
import { hostNeeds, type MachinePool, machinePools } from "../../../core/placement/needs";
import { testSlots } from "../scheduling/schedule";
import { type ChosenCell, clustersOf, isSweep } from "../selection/selection";
import { type MachineFacts, surveyMachine } from "./machine";

/** Without `count` or `--concurrency`, a run stays within the external addresses that a new project has in a region. */
const usualMachines = 8;

/** The facts about a run that decide how many machines it needs. */
export interface Demand {
  readonly cells: readonly ChosenCell[];
  readonly test: TestSpec;
  readonly concurrency: number | "auto";
  /** This machine's free memory, in bytes. */
  readonly memory: number;
}

/** How many of a run's cells this machine can drive at once, whatever the other machines could take. */
export function mostAtOnce({ cells, test, concurrency, memory }: Demand): number {
  // A sweep becomes dozens of cells.
  const count = cells.some(({ cell }) => isSweep(cell)) ? Infinity : clustersOf(cells).length;
  const limits = [
    count,
    testSlots(test),
    concurrency === "auto" ? Infinity : concurrency,
    memory / cellProcesses,
  ];
  return Math.max(1, Math.floor(Math.min(...limits)));
}

/** Plans the machines of `runOn` on Google Cloud. Unless `count` says otherwise, they just hold the cells that run at once. */
export function poolFor(target: GcpTargetSpec, demand: Demand): MachinePool {
  const clusters = clustersOf(demand.cells);
  const { slots } = capacityOfMachines([sizeOfMachineType(target.machineType)], clusters);
  const needed = Math.ceil(mostAtOnce(demand) / slots);
  const count = target.count || Math.min(needed, demand.concurrency === "auto" ? usualMachines : Infinity);
  return { target: { ...target, count }, cgroupV1: clusters.some((cluster) => hostNeeds(cluster).cgroupV1) };
}

/** The capacity for cells that span some hosts. As on this machine, a concurrency that the user chose is kept. */
export function spanningCapacity(
  concurrency: number | "auto",
  clusters: readonly ClusterSpec[],
  hosts: readonly MachineSize[],
): Capacity {
  const here = machineCapacity(concurrency);
  // Each cell reports the unreachable hosts when it starts.
  if (hosts.length === 0) return here;
  const { slots, engineMemory } = capacityOfMachines(hosts, clusters);
  return { ...here, slots: concurrency === "auto" ? slots : concurrency, engineMemory };
}

/** Estimates the sizes of the Google Cloud machines that some clusters span. */
export function cloudHosts(clusters: readonly ClusterSpec[]): MachineSize[] {
  return machinePools(clusters.map((cluster) => ({ cluster }))).flatMap(({ target }) =>
    Array.from({ length: target.count }, () => sizeOfMachineType(target.machineType)),
  );
}

/** Returns the reason if the host does not answer. */
export async function measureHost(
  host: SshHostSpec,
  [cluster]: readonly ClusterSpec[],
  signal: AbortSignal,
): Promise<MachineFacts | string> {
  if (cluster === undefined) throw new Error("a run without a cluster needs no machine");
  try {
    const link = await logIn(host, cluster, { onProgress: () => undefined, signal });
    return await surveyMachine(link).finally(() => link.close());
  } catch (error) {
    if (!(error instanceof HostError) && !signal.aborted) throw error;
    return (error as Error).message;
  }
}

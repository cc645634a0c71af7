import { hasLeaderProxy } from "../model/spec/leader-address";
import * as os from "node:os";
import type { HostFacts } from "../model/spec/rule";
import type { ClusterSpec } from "../model/spec/spec";
import { NoEngineError } from "../engine/docker";
import type { Role } from "../model/plan";
import { engineFacts } from "./engine-review";
import { sum } from "../base/collections";
import { wantsDockerProxy } from "../model/spec/nodes";

/** The resources that a cell needs while it has a cluster. */
export interface Needs {
  /** Peak memory in bytes. */
  readonly memory: number;
  /** The part of that memory which is on the Docker engine's machine. Default: none; in a capacity, no limit. */
  readonly engineMemory?: number;
}

/** The resources that may be in use at once. */
export interface Capacity extends Needs {
  /** How many cells may have their turn. As many more may wait for it, or remove their cluster. */
  readonly slots: number;
  /** The maximum number of clusters, whatever they are doing. Default: no limit. */
  readonly clusters?: number;
}

/** The part of a capacity that an engine's own machine decides. */
export type EngineCapacity = Omit<Capacity, "memory">;

const mebibyte = 1024 * 1024;

/** The peak memory of a cell's own processes: its worker, the Pulumi CLI and its plugins. */
export const cellProcesses = 700 * mebibyte;

/** The memory that the engine's machine needs for its kernel, the engine and its page cache. */
const engineReserve = 400 * mebibyte;

/**
 * The estimated memory of each kind of container. Tasks are excluded, because we cannot know what a framework
 * starts. Marathon needs more because it runs on a JVM.
 */
const containers: Readonly<Record<Role, number>> = {
  zookeeper: 140 * mebibyte,
  master: 120 * mebibyte,
  agent: 120 * mebibyte,
  "docker-proxy": 50 * mebibyte,
  "leader-proxy": 50 * mebibyte,
  marathon: 700 * mebibyte,
  "mesos-dns": 50 * mebibyte,
  resolver: 5 * mebibyte,
  "load-balancer": 80 * mebibyte,
  user: 150 * mebibyte,
};

/** A cell's peak memory on this machine, in bytes. Containers on other hosts do not count. */
export function cellMemory(spec: ClusterSpec): number {
  return cellProcesses + containerMemory(spec);
}

/** The memory of a cell's containers, which a warm cluster keeps using after the cell has ended. */
export function containerMemory(spec: ClusterSpec): number {
  return spec.target.kind === "local" ? clusterMemory(spec) : 0;
}

/** The memory of a cluster's containers, wherever they run. */
export function clusterMemory(spec: ClusterSpec): number {
  const { zookeeper, masters, agents, marathon, mesosDns, loadBalancer } = spec;
  const counts: Readonly<Record<Role, number>> = {
    zookeeper: zookeeper.count,
    master: masters.count,
    agent: agents.reduce((sum, group) => sum + group.count, 0),
    "docker-proxy": agents
      .filter((group) => wantsDockerProxy(spec, group))
      .reduce((sum, group) => sum + group.count, 0),
    "leader-proxy": hasLeaderProxy(spec) ? 1 : 0,
    marathon: marathon?.count ?? 0,
    "mesos-dns": mesosDns === undefined ? 0 : 1,
    resolver: mesosDns === undefined ? 0 : 1,
    "load-balancer": loadBalancer === undefined ? 0 : 1,
    user: spec.containers?.length ?? 0,
  };
  return Object.entries(containers).reduce((sum, [role, bytes]) => sum + counts[role as Role] * bytes, 0);
}

/**
 * Returns the capacity that is currently available for cells on this machine.
 * @param concurrency how many cells run at once, or `auto` for one per processor; fewer run if memory is short
 */
export function machineCapacity(concurrency: number | "auto"): Capacity {
  return {
    slots: concurrency === "auto" ? os.availableParallelism() : concurrency,
    memory: process.availableMemory(),
  };
}

/** Returns a function that reports how many of this machine's processors have been idle since now, on average. */
export function measureIdleProcessors(): () => number {
  const read = (): { readonly idle: number; readonly all: number } => {
    const times = os.cpus().map((cpu) => cpu.times);
    return {
      idle: times.reduce((sum, { idle }) => sum + idle, 0),
      all: times.reduce((sum, { user, nice, sys, idle, irq }) => sum + user + nice + sys + idle + irq, 0),
    };
  };
  const start = read();
  return () => {
    const { idle, all } = read();
    return all > start.all ? ((idle - start.idle) / (all - start.all)) * os.availableParallelism() : 0;
  };
}

/**
 * Returns the capacity for local clusters. The engine may have fewer processors and less memory than this machine, if it
 * is in a virtual machine or remote. `processors` are the engine's.
 */
export async function localCapacity(
  concurrency: number | "auto",
): Promise<Capacity & { readonly processors?: number | undefined }> {
  const engine = await engineSize();
  return { ...withinEngine(machineCapacity(concurrency), concurrency, engine), processors: engine.cpus };
}

/** Other machines take a cell for each processor, as far as their memory holds the smallest of the clusters. */
export function capacityOfMachines(
  sizes: readonly Pick<HostFacts, "cpus" | "memory">[],
  clusters: readonly ClusterSpec[],
): Required<Pick<Capacity, "slots" | "engineMemory">> {
  const engineMemory = sum(sizes.map(memoryForContainers));
  const fitting = Math.floor(engineMemory / Math.min(...clusters.map(clusterMemory)));
  return { slots: Math.max(1, Math.min(sum(sizes.map(({ cpus = 1 }) => cpus)), fitting || 1)), engineMemory };
}

/** Limits this machine's capacity by the engine's. A concurrency that the user chose is kept. */
function withinEngine(machine: Capacity, concurrency: number | "auto", engine: HostFacts): Capacity {
  return {
    ...machine,
    slots: concurrency === "auto" ? Math.min(machine.slots, engine.cpus ?? Infinity) : machine.slots,
    engineMemory: memoryForContainers(engine),
  };
}

/** The memory that the local engine has for our containers, in bytes. */
export async function engineMemory(): Promise<number> {
  return memoryForContainers(await engineSize());
}

function memoryForContainers({ memory = Infinity }: HostFacts): number {
  return memory * mebibyte - engineReserve;
}

function engineSize(): Promise<HostFacts> {
  return engineFacts().catch((error: unknown) => {
    // Each cell reports a missing engine when it starts.
    if (error instanceof NoEngineError) return {};
    throw error;
  });
}

import * as path from "node:path";
import type { CellSpec, GcpTargetSpec, SshTarget } from "../../core/config/spec";
import { machinePools, poolKey, type MachinePool } from "../../core/plan/hosts/pools";
import { keepCluster } from "../../core/inventory/lease";
import { newOwnership } from "../../core/inventory/ownership";
import { cellName } from "../../core/system/names";
import { startWorker, withSignalForwarding } from "../worker/spawn";
import { count } from "../../core/base/text";
import { delegateRemoval } from "../worker/delegate-removal";

/** The module that creates the cloud machines. Tests may substitute a different module. */
export const hostsProgram = path.join(__dirname, "..", "..", "components", "hosts", "declare-machines.js");

/** Machines for the cells of a run. */
export interface Pool {
  /** The name of the machines' stack. */
  readonly name: string;
  readonly target: GcpTargetSpec;
  /** Why the machines could not be created. Undefined on success. */
  readonly failure: string | undefined;
  /** Whether any machine may have been created, and so needs to be removed. */
  readonly made: boolean;
}

export interface PoolOptions {
  readonly matrix: string;
  readonly run: string;
  /** The module that exports `makeHosts`. */
  readonly program: string;
  readonly say: (text: string) => void;
  readonly signal: AbortSignal;
  readonly giveUp: AbortSignal;
}

/**
 * Creates the machines for a run's cells. Cells with the same requirements share a pool, which is sized for the
 * largest cell. Google Cloud deletes the machines when the target's `ttl` expires, whatever happens to the run.
 */
export async function makePools(cells: readonly CellSpec[], options: PoolOptions): Promise<Pool[]> {
  const pools = machinePools(cells);
  return Promise.all(
    pools.map((pool, i) => makePool(pool, pools.length > 1 ? `hosts ${i + 1}` : "hosts", options)),
  );
}

/**
 * Assigns a cell that needs cloud machines to the run's machine pool. If no pool is available, returns the
 * reason instead.
 */
export function onPool(cell: CellSpec, pools: readonly Pool[]): CellSpec | string {
  const { target } = cell.cluster;
  if (target.kind !== "gcp") return cell;
  const pool = pools.find((one) => poolKey(one.target) === poolKey(target));
  if (pool === undefined) return "the machines for its run were not created";
  if (pool.failure !== undefined) return `the machines for its run could not be created: ${pool.failure}`;
  const { firewall } = target;
  const poolTarget: SshTarget = { kind: "ssh", hosts: [], hostsFrom: pool.name, prepare: false, firewall };
  return { ...cell, cluster: { ...cell.cluster, target: poolTarget } };
}

/**
 * Removes the machines once the last cell has finished, even after Ctrl-C. If a cluster is being kept, its
 * machines stay until they expire. Returns descriptions of what could not be removed.
 */
export async function removePools(
  pools: readonly Pool[],
  kept: boolean,
  { say, giveUp }: Pick<PoolOptions, "say" | "giveUp">,
): Promise<string[]> {
  const left = pools
    .filter(({ made }) => made)
    .map(async ({ name }): Promise<string[]> => {
      if (kept) {
        await keepCluster(name, {});
        say(
          `the machines of ${name} are left running for the clusters that were kept\nremove both with: mesos-matrix down ${name}`,
        );
        return [];
      }
      if (giveUp.aborted) return [`the machines of ${name} (remove them with: mesos-matrix down ${name})`];
      say(`removing the machines of ${name}`);
      const ifDied = (how: string): string =>
        `the machines of ${name} (${how}; remove them with: mesos-matrix down ${name})`;
      return [...(await delegateRemoval(name, {}, { giveUp, working: say }, ifDied)).left];
    });
  return (await Promise.all(left)).flat();
}

async function makePool(
  { target, cgroupV1 }: MachinePool,
  words: string,
  options: PoolOptions,
): Promise<Pool> {
  const { matrix, run, program, say, signal, giveUp } = options;
  const name = cellName(matrix, words, run);
  say(`creating ${count(target.count, "machine")} for the cells of this run: ${name}`);
  const ownership = newOwnership(
    { name, ttl: target.ttl, readyTimeout: 0 },
    { kind: "process", run, cell: words },
  );
  const job = { kind: "hosts" as const, name, target, ownership, cgroupV1, program };
  const worker = startWorker(job, ({ text }) => {
    if (text !== "") say(text);
  });
  const end = await withSignalForwarding(worker, { signal, giveUp });
  if ("died" in end) return { name, target, failure: end.died, made: true };
  const ready = end.answer.kind === "ready";
  return {
    name,
    target,
    failure: ready || !("message" in end.answer) ? undefined : end.answer.message,
    made: ready,
  };
}

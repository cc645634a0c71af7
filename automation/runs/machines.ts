import * as path from "node:path";
import type { CellSpec, SshTarget } from "../../core/config/spec";
import { poolKey, type MachinePool } from "../../core/plan/hosts/pools";
import { keepCluster } from "../../core/inventory/lease";
import { newOwnership } from "../../core/inventory/ownership";
import { cellName } from "../../core/system/names";
import { startWorker, withSignalForwarding } from "../worker/spawn";
import { count } from "../../core/base/text";
import { delegateRemoval } from "../worker/delegate-removal";

/** The module that creates the cloud machines. Tests may substitute a different module. */
export const hostsProgram = path.join(__dirname, "..", "..", "components", "hosts", "declare-machines.js");

/** Machines for the cells of a run. */
export interface Pool extends MachinePool {
  /** The name of the machines' stack. */
  readonly name: string;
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

type CloseOptions = Pick<PoolOptions, "say" | "giveUp">;

/**
 * The Google Cloud machines of one command, which may run several matrices. Google deletes the machines when the
 * target's `ttl` expires, whatever happens to the command.
 */
export class CloudPools {
  /** The pools that may have machines. */
  readonly #pools = new Set<Pool>();
  /** The last call for each `poolKey`. */
  readonly #calls = new Map<string, Promise<unknown>>();
  #started = 0;

  /** Creates the pool, or returns an earlier one that has the same target and meets the needs. */
  ensure(wanted: MachinePool, options: PoolOptions): Promise<Pool> {
    return this.#inTurn(wanted, async () => {
      const earlier = [...this.#pools].find((pool) => pool.failure === undefined && suffices(pool, wanted));
      if (earlier !== undefined) return earlier;
      this.#started++;
      const pool = await makePool(wanted, this.#started === 1 ? "hosts" : `hosts ${this.#started}`, options);
      if (pool.made) this.#pools.add(pool);
      return pool;
    });
  }

  /**
   * Replaces a lost machine. Calls for one pool take turns.
   * @param host the machine's name in the pool's `hosts` output
   * @returns undefined on success, or else the reason
   */
  replace(pool: Pool, host: string, _options: PoolOptions): Promise<string | undefined> {
    return this.#inTurn(pool, () => Promise.resolve(`${host} of ${pool.name} cannot be replaced`));
  }

  /**
   * Removes the machines, even after Ctrl-C. If a cluster is being kept, its machines stay until they expire.
   * @returns descriptions of what could not be removed
   */
  async close(kept: boolean, options: CloseOptions): Promise<string[]> {
    await Promise.allSettled(this.#calls.values());
    const pools = [...this.#pools];
    this.#pools.clear();
    return (await Promise.all(pools.map((pool) => (kept ? keepPool : removePool)(pool, options)))).flat();
  }

  #inTurn<Result>({ target }: MachinePool, call: () => Promise<Result>): Promise<Result> {
    const result = (this.#calls.get(poolKey(target)) ?? Promise.resolve()).then(call, call);
    this.#calls.set(poolKey(target), result);
    return result;
  }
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

function suffices(pool: MachinePool, { target, cgroupV1 }: MachinePool): boolean {
  return (
    poolKey(pool.target) === poolKey(target) &&
    pool.target.count >= target.count &&
    (pool.cgroupV1 || !cgroupV1)
  );
}

async function keepPool({ name }: Pool, { say }: CloseOptions): Promise<string[]> {
  await keepCluster(name, {});
  say(
    `the machines of ${name} are left running for the clusters that were kept\nremove both with: mesos-matrix down ${name}`,
  );
  return [];
}

async function removePool({ name }: Pool, { say, giveUp }: CloseOptions): Promise<string[]> {
  if (giveUp.aborted) return [`the machines of ${name} (remove them with: mesos-matrix down ${name})`];
  say(`removing the machines of ${name}`);
  const ifDied = (how: string): string =>
    `the machines of ${name} (${how}; remove them with: mesos-matrix down ${name})`;
  return [...(await delegateRemoval(name, {}, { giveUp, working: say }, ifDied)).left];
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
  if ("died" in end) return { name, target, cgroupV1, failure: end.died, made: true };
  const ready = end.answer.kind === "ready";
  return {
    name,
    target,
    cgroupV1,
    failure: ready || !("message" in end.answer) ? undefined : end.answer.message,
    made: ready,
  };
}

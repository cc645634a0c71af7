import * as path from "node:path";
import { advise } from "../../../core/base/advice";
import type { CellSpec, SshTarget } from "../../../core/model/spec/spec";
import { poolKey, type MachinePool } from "../../../core/placement/needs";
import { keepCluster } from "../../../core/lifetime/lease";
import { newIdentity, newOwnership } from "../../../core/lifetime/ownership";
import type { PoolOrder } from "../../clusters/machines/machines-stack";
import { projectOfEnvironment } from "../../../core/gcp/refusals";
import type { Ownership } from "../../../core/model/inputs";
import { deletedMachines, keepInProject } from "../../clusters/machines/project";
import { tidyProject } from "./cloud-garbage";
import { cellName } from "../../../core/system/names";
import { startWorker, withSignalForwarding } from "../../worker/spawn";
import { count } from "../../../core/base/text";
import { delegateRemoval } from "../../worker/delegate-removal";

/** The module that creates the cloud machines. Tests may substitute a different module. */
export const hostsProgram = path.join(
  __dirname,
  "..",
  "..",
  "..",
  "components",
  "hosts",
  "declare-machines.js",
);

/** Machines for the cells of a run. */
export interface Pool extends MachinePool {
  /** The name of the machines' stack. */
  readonly name: string;
  readonly ownership: Ownership;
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
  readonly onProgress: (text: string) => void;
  readonly signal: AbortSignal;
  readonly giveUp: AbortSignal;
}

/** A machine with fewer seconds to live would be deleted before it is of any use. */
const shortestLife = 300;

type CloseOptions = Pick<PoolOptions, "onProgress" | "giveUp">;

/**
 * The Google Cloud machines of one command, which may run several matrices. Google deletes the machines when the
 * target's `ttl` expires, whatever happens to the command.
 */
export class CloudPools {
  /** The pools that may have machines. */
  readonly #pools = new Set<Pool>();
  readonly #retired = new Set<Pool>();
  /** The last call for each `poolKey`. */
  readonly #calls = new Map<string, Promise<unknown>>();
  /** The removal of what earlier runs have left, by project. */
  readonly #tidied = new Map<string, Promise<void>>();
  #started = 0;

  /** Creates the pool, or returns an earlier one that has the same target and meets the needs. */
  ensure(wanted: MachinePool, options: PoolOptions): Promise<Pool> {
    return this.#inTurn(wanted, async () => {
      const earlier = [...this.#pools].find((pool) => !this.#retired.has(pool) && suffices(pool, wanted));
      if (earlier !== undefined && (await restorePool(earlier, options))) return earlier;
      await this.#retire(wanted, options);
      await this.#tidy(wanted, options);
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
  replace(pool: Pool, host: string, options: PoolOptions): Promise<string | undefined> {
    return this.#inTurn(pool, () => replaceMachine(pool, host, options));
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

  /** Removes an earlier pool of the target, which would only bill. If that fails, `close` tries again. */
  async #retire({ target }: MachinePool, options: PoolOptions): Promise<void> {
    for (const pool of [...this.#pools].filter((one) => poolKey(one.target) === poolKey(target))) {
      this.#retired.add(pool);
      if ((await removePool(pool, options)).length === 0) this.#pools.delete(pool);
    }
  }

  /** This comes before the creation, because what a killed run has left counts against the project's quotas. */
  async #tidy(wanted: MachinePool, options: PoolOptions): Promise<void> {
    const project = projectOf(wanted, options);
    if (project === undefined) return;
    const tidied = this.#tidied.get(project) ?? tidyProject(project, options);
    this.#tidied.set(project, tidied);
    await tidied;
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

function suffices(pool: Pool, { target, cgroupV1 }: MachinePool): boolean {
  return (
    pool.failure === undefined &&
    secondsLeft(pool) >= shortestLife &&
    poolKey(pool.target) === poolKey(target) &&
    pool.target.count >= target.count &&
    (pool.cgroupV1 || !cgroupV1)
  );
}

async function keepPool({ name }: Pool, { onProgress }: CloseOptions): Promise<string[]> {
  await keepCluster(name, {});
  const warning = await keepInProject(name);
  if (warning !== undefined) onProgress(warning);
  onProgress(
    `the machines of ${name} are left running for the clusters that were kept\nremove both with: ${advise("down", { name, kind: "temporary" })}`,
  );
  return [];
}

async function removePool({ name }: Pool, { onProgress, giveUp }: CloseOptions): Promise<string[]> {
  if (giveUp.aborted)
    return [`the machines of ${name} (remove them with: ${advise("down", { name, kind: "temporary" })})`];
  onProgress(`removing the machines of ${name}`);
  const ifDied = (how: string): string =>
    `the machines of ${name} (${how}; remove them with: ${advise("down", { name, kind: "temporary" })})`;
  return [...(await delegateRemoval(name, {}, { giveUp, working: onProgress }, ifDied)).left];
}

async function makePool(wanted: MachinePool, words: string, options: PoolOptions): Promise<Pool> {
  const { matrix, run, onProgress } = options;
  const { target, cgroupV1 } = wanted;
  const name = cellName(matrix, words, run);
  onProgress(`creating ${count(target.count, "machine")} for the cells of this run: ${name}`);
  const ownership = {
    ...newOwnership({ name, ttl: target.ttl, readyTimeout: 0 }, { kind: "process", run, cell: words }),
    creator: newIdentity().creator,
  };
  const order = { name, target, cgroupV1, ownership, project: projectOf(wanted, options) };
  return { ...order, ...(await runJob({ ...order, program: options.program }, options)) };
}

async function replaceMachine(pool: Pool, host: string, options: PoolOptions): Promise<string | undefined> {
  const { name, target, cgroupV1, ownership } = pool;
  // The new machine ends with the others, so that the run bills no longer than it has announced.
  const ttl = secondsLeft(pool);
  if (ttl < shortestLife) return `the ttl of its machines ends at ${ownership.expires ?? ""}`;
  options.onProgress(`replacing the machine ${host} of ${name}`);
  const order = { name, target, cgroupV1, ownership, program: options.program, replacement: { host, ttl } };
  return (await runJob(order, options)).failure;
}

/** Replaces the machines that Google has deleted since the pool was last used. Returns whether it is complete. */
async function restorePool(pool: Pool, options: PoolOptions): Promise<boolean> {
  for (const host of await deletedMachines(pool.name, pool.target, options.onProgress))
    if ((await replaceMachine(pool, host, options)) !== undefined) return false;
  return true;
}

async function runJob(
  order: PoolOrder,
  { onProgress, signal, giveUp }: PoolOptions,
): Promise<Pick<Pool, "failure" | "made">> {
  const worker = startWorker({ kind: "hosts", ...order }, ({ text }) => {
    if (text !== "") onProgress(text);
  });
  const end = await withSignalForwarding(worker, { signal, giveUp });
  if ("died" in end) return { failure: end.died, made: true };
  return end.answer.kind === "ready"
    ? { failure: undefined, made: true }
    : { failure: end.answer.message, made: false };
}

function secondsLeft({ ownership: { expires = "" } }: Pool): number {
  return Math.floor((Date.parse(expires) - Date.now()) / 1000);
}

/** Undefined if the machines come from a test's program rather than from Google. */
function projectOf({ target }: MachinePool, { program }: PoolOptions): string | undefined {
  return program === hostsProgram ? (target.project ?? projectOfEnvironment()) : undefined;
}

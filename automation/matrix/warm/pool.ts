import { errorMessage } from "../../../engine/error-message";
import type { CellSpec, TestSpec } from "../../../config/spec";
import { clientAddress } from "../../../engine/docker-address";
import type { ClusterChange } from "../../../plan/cluster-change";
import { overlaps } from "../../../plan/subnet-choice";
import type { Progress } from "../../cluster/prove-again";
import { NoSubnetError } from "../../cluster/subnet";
import { localPlan } from "../../inventory/deployed";
import { after, cellExpiry } from "../../inventory/expiry";
import {
  allWarm,
  changeWarm,
  forgetWarm,
  readWarm,
  tryClaim,
  warmStatus,
  writeWarm,
  type WarmRecord,
} from "../../inventory/warm-record";
import { endLeftoverProcesses } from "../../system/leftover-processes";
import type { Lock } from "../../system/lock-file";
import { cellName, newRunId } from "../../system/names";
import type { CellOutcome } from "../../worker/protocol";
import { cellMemory, containerMemory } from "../capacity";
import { ensureCaretaker } from "./caretaker";
import { claimWhenIdle, removeClaimed } from "./claim";
import { takeFailure } from "./failures";
import { evictionOrder } from "./policy";
import { matchingChange, readyForTest, type ClusterPlanner } from "./reuse";

/** Gives one cell exclusive use of a warm cluster until the cell calls `end`. */
export interface Lease {
  readonly change: ClusterChange;
  /** The key of the leading master of a reused cluster. Undefined if the cluster has yet to be created. */
  readonly leader: string | undefined;
  end(outcome: Pick<CellOutcome, "warm" | "kept">): void;
}

export interface PoolOptions {
  readonly matrix: string;
  readonly test: Pick<TestSpec, "timeout">;
  /** The folder whose warm clusters are used. Defaults to the working directory. */
  readonly folder?: string;
  /** How many seconds an unused cluster is kept. */
  readonly idleTimeout: number;
  /** The memory that is free now, in bytes. */
  readonly freeMemory: number;
  readonly onNote: (text: string) => void;
}

/**
 * The maximum number of seconds that a cluster's reset is deferred while the run continues. Deferring keeps
 * resets from slowing down a run of short tests.
 */
const resetDelay = 10;

/** Manages the local engine's warm clusters for one run. */
export class WarmPool {
  /** The total memory that running cells and idle clusters may use, in bytes. */
  readonly memory: number;
  readonly #folder: string;
  /** The memory use of each leased cluster, by cluster name. */
  readonly #running = new Map<string, number>();
  readonly #used = new Set<string>();
  #creating: Promise<unknown> = Promise.resolve();

  static async open(options: PoolOptions): Promise<WarmPool> {
    const pool = new WarmPool(options, await clientAddress());
    // Make sure that every warm cluster has a background process. It may have died, for example in a reboot.
    pool.#all().forEach(ensureCaretaker);
    return pool;
  }

  private constructor(
    private readonly options: PoolOptions,
    private readonly engine: string,
  ) {
    this.#folder = options.folder ?? process.cwd();
    this.memory = options.freeMemory + memoryOf(this.#idle());
  }

  /** The subnets of idle clusters, which could be evicted to make room for this run's cells. */
  idleSubnets(): string[] {
    return this.#idle().flatMap(({ name }) => subnetOf(name) ?? []);
  }

  /** Leases the cell's warm cluster if a matching one exists, and otherwise plans a new cluster. */
  async lease(cell: CellSpec, planAs: ClusterPlanner, progress: Progress): Promise<Lease> {
    const candidates = this.#all()
      .filter((one) => one.folder === this.#folder && one.cell === cell.displayName)
      .sort((a, b) => Number(b.state === "ready") - Number(a.state === "ready"));
    for (const candidate of candidates) {
      const lease = await this.#reuse(candidate, cell, planAs, progress);
      if (lease !== undefined) return lease;
    }
    const failure = takeFailure({ folder: this.#folder, cell: cell.displayName });
    if (failure !== undefined)
      this.options.onNote(`${cell.displayName} gets a new cluster, because ${failure}`);
    // Plan new clusters one at a time, or two cells could claim the same free memory or subnet.
    const created = this.#creating.then(() => this.#create(cell, planAs, progress));
    this.#creating = created.catch(() => undefined);
    return created;
  }

  /** Starts the resets that were deferred until the end of the run. */
  close(): void {
    for (const name of this.#used) {
      if (readWarm(name)?.state !== "used") continue;
      const claim = tryClaim(name, "reset");
      if (!("release" in claim)) continue;
      changeWarm(name, { resetAt: new Date().toISOString() });
      claim.release();
    }
  }

  async #reuse(
    warm: WarmRecord,
    cell: CellSpec,
    planAs: ClusterPlanner,
    progress: Progress,
  ): Promise<Lease | undefined> {
    const { name } = warm;
    const { signal, onProgress } = progress;
    if (warmStatus(name)?.claim?.work === "test") return undefined;
    const change = await matchingChange(name, planAs, cell.cluster.readyTimeout + this.options.test.timeout);
    // Keep a cluster that does not match if it belongs to another matrix file in this folder. The other file has a
    // cell with the same name, and will need the cluster again.
    if (change === undefined && !this.#isOwn(warm)) return undefined;
    const onWait = (): void => onProgress("ready", `waiting for the reset of ${name}`);
    const claim = await claimWhenIdle(name, "test", { signal, onWait });
    if (claim === undefined) return undefined;
    let why = "its plan or images have changed, or it is about to expire";
    try {
      if (change !== undefined) {
        onProgress("ready", `checking the warm cluster ${name}`);
        const leader = await readyForTest(change.after, progress);
        changeWarm(name, { state: "in-use" });
        return this.#leased(cell, change, leader, claim);
      }
    } catch (error) {
      why = errorMessage(error);
    }
    try {
      signal.throwIfAborted();
      onProgress("create", `replacing the warm cluster ${name}: ${why.split("\n")[0] ?? ""}`);
      // If the removal is incomplete, the cluster's background process tries again.
      await removeClaimed(name);
      return undefined;
    } finally {
      claim.release();
    }
  }

  async #create(cell: CellSpec, planAs: ClusterPlanner, progress: Progress): Promise<Lease> {
    const { matrix, test, idleTimeout } = this.options;
    const { cluster, displayName } = cell;
    const needed = (): number => [...this.#running.values()].reduce((a, b) => a + b, cellMemory(cluster));
    while (needed() + memoryOf(this.#idle()) > this.memory) {
      if (!(await this.#evict(() => true, "memory", progress))) break;
    }
    // Give the cluster its own run id and no owning process, because it outlives this run.
    const run = newRunId();
    const name = cellName(matrix, displayName, run);
    const now = new Date();
    const ownership = { run, cell: displayName, expires: cellExpiry(cluster, test, now) };
    const range = cluster.target.kind === "local" ? cluster.target.subnet : undefined;
    const inRange = (warm: WarmRecord): boolean => {
      const subnet = subnetOf(warm.name);
      return range === undefined || (subnet !== undefined && overlaps(subnet, range));
    };
    const plan = (): Promise<ClusterChange> =>
      planAs(name, ownership).catch(async (error: unknown) => {
        if (error instanceof NoSubnetError && (await this.#evict(inRange, "subnet", progress))) return plan();
        throw error;
      });
    const change = await plan();
    const claim = tryClaim(name, "test");
    if (!("release" in claim)) throw new Error(`the new name ${name} is taken`);
    const record: WarmRecord = {
      ...{ schema: 1, name, engine: this.engine, folder: this.#folder, matrix, cell: displayName },
      ...{ memory: containerMemory(cluster), state: "in-use" },
      ...{ lastUsed: now.toISOString(), idleUntil: after(now, idleTimeout) },
    };
    writeWarm(record);
    // Start the background process before creating the cluster, so that it can clean up if this run is killed.
    ensureCaretaker(record);
    return this.#leased(cell, change, undefined, claim);
  }

  /** Removes one idle cluster. @returns false if there was none to remove */
  async #evict(among: (warm: WarmRecord) => boolean, what: string, progress: Progress): Promise<boolean> {
    for (const { name } of evictionOrder(this.#idle().filter(among), (one) => this.#isOwn(one))) {
      const claim = await claimWhenIdle(name, "removal", { ...progress, onWait: () => undefined });
      if (claim === undefined) continue;
      progress.onProgress("create", `removing the warm cluster ${name} to free its ${what}`);
      const left = await removeClaimed(name).finally(() => claim.release());
      if (left.length === 0) return true;
    }
    return false;
  }

  #leased(cell: CellSpec, change: ClusterChange, leader: string | undefined, claim: Lock): Lease {
    const { name } = change.after.spec;
    this.#running.set(name, cellMemory(cell.cluster));
    this.#used.add(name);
    const end: Lease["end"] = (outcome) => {
      if (outcome.kept) forgetWarm(name);
      if (outcome.warm === true) {
        endLeftoverProcesses(name);
        const now = new Date();
        const idle = after(now, this.options.idleTimeout);
        const { expires = idle } = change.after.ownership;
        const times = { resetAt: after(now, resetDelay), idleUntil: expires < idle ? expires : idle };
        changeWarm(name, { state: "used", lastUsed: now.toISOString(), ...times });
      }
      // Release the cluster's lock whatever the outcome. This is safe even if the cluster was not left ready for a
      // reset, because no later cell will reuse such a cluster.
      this.#running.delete(name);
      claim.release();
    };
    return { change, leader, end };
  }

  #all(): WarmRecord[] {
    return allWarm().filter(({ engine }) => engine === this.engine);
  }

  #idle(): WarmRecord[] {
    return this.#all().filter(({ name }) => warmStatus(name)?.claim?.work !== "test");
  }

  #isOwn({ folder, matrix }: WarmRecord): boolean {
    return folder === this.#folder && matrix === this.options.matrix;
  }
}

function memoryOf(clusters: readonly WarmRecord[]): number {
  return clusters.reduce((sum, { memory }) => sum + memory, 0);
}

function subnetOf(cluster: string): string | undefined {
  return localPlan(cluster)?.network?.subnet;
}

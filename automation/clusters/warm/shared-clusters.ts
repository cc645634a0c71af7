// The clusters on which the cells of one run take turns. They are reset like warm clusters, but have no warm record and
// no caretaker. To every other command, they are ordinary clusters of their run, and garbage once it has died.
import type { ClusterSpec } from "../../../core/model/spec/spec";
import { failureMessage } from "../../../core/connection/failure";
import type { ClusterChange, ClusterPlanner } from "../../../core/model/cluster-change";
import { endLeftoverProcesses } from "../../../core/system/leftover-processes";
import { cellName } from "../../../core/system/names";
import type { UpProgress } from "../update/prove-again";
import { readRecord } from "../../../core/records/cluster-record";
import { holdCluster, type Hold } from "../../../core/records/holds/hold";
import { newOwnership } from "../../../core/lifetime/ownership";
import type { LastTest } from "./reset";
import { resetIfCurrent } from "./reuse";
import type { Checkout } from "./warm-clusters";
import { watchZookeeper } from "./zookeeper-watch";

/** The cells that can use each other's clusters have the same object. */
export interface Family {
  readonly name: string;
  readonly cluster: ClusterSpec;
}

export interface SharedOptions {
  readonly run: string;
  readonly matrix: string;
  /** Tells the clusters' names from those on the run's other engines. */
  readonly engine?: string | undefined;
  readonly testSeconds: number;
  /** The id of the recorder's image, if the tests are recorded. */
  readonly recorder?: string | undefined;
  readonly onNote: (text: string) => void;
  /** Removes a cluster that this process may hold, and describes what is left of it. */
  readonly remove: (name: string) => Promise<readonly string[]>;
}

interface Shared {
  readonly name: string;
  readonly family: Family;
  readonly change: ClusterChange;
  /** Lasts while the cluster is idle too, so that no other command changes it between two cells. */
  readonly hold: Hold;
  readonly last?: LastTest;
}

/**
 * All idle clusters are removed before any cell gets a new one. So the clusters that exist were all in use at one time,
 * and the scheduler's limits on memory and subnets cover them without counting the idle ones.
 */
export class SharedClusters {
  readonly #idle = new Set<Shared>();
  /** The cell that uses or has kept each cluster that was ever shared. */
  readonly #users = new Map<string, string | undefined>();
  /** The families with a failed reset. Another try could cost each cell its `readyTimeout`. */
  readonly #unshared = new Set<Family>();
  /** The families that have a cluster, or are about to get one. */
  readonly #served = new Set<Family>();
  readonly #removals: Promise<unknown>[] = [];
  readonly #unremoved: string[] = [];

  /** Only tests replace `reset` and `watch`. */
  constructor(
    private readonly options: SharedOptions,
    private readonly reset = resetIfCurrent,
    private readonly watch = watchZookeeper,
  ) {}

  /**
   * Ranks a waiting cell so that the run creates few clusters; lower goes first. A family gets a second cluster only if
   * no other cell could use the slot.
   */
  rank(family: Family | undefined): number {
    if (this.#idleOf(family) !== undefined) return 0;
    return family !== undefined && this.#served.has(family) ? 2 : 1;
  }

  /** Whether a cell is using this shared cluster, or has kept it. */
  isTaken(cluster: string): boolean {
    return this.#users.get(cluster) !== undefined;
  }

  /** Names the cell that a cluster of the run belongs to now. An unshared cluster has the name of its cell. */
  cellOf(cluster: string): string | undefined {
    return this.#users.has(cluster) ? this.#users.get(cluster) : cluster;
  }

  /**
   * Resets an idle cluster for a cell, or makes room for a new one. Call this for every cell of the run.
   * @returns undefined if the cell is to create and remove a cluster of its own
   */
  async checkOut(
    { name: cell, family }: { readonly name: string; readonly family: Family | undefined },
    planAs: ClusterPlanner,
    progress: UpProgress,
  ): Promise<Checkout | undefined> {
    const idle = this.#idleOf(family);
    if (idle !== undefined) {
      // Take it before the first await, because the scheduler is about to choose the next cell.
      this.#idle.delete(idle);
      const leader = await this.#tryReset(idle, progress);
      if (leader !== undefined) return this.#checkedOut(idle, cell, leader);
      this.#remove(idle);
    }
    if (family !== undefined) this.#served.add(family);
    await this.#removeIdle();
    if (family === undefined) return undefined;
    progress.signal.throwIfAborted();
    if (this.#unshared.has(family)) return undefined;
    return this.#checkedOut(await this.#plan(family, planAs), cell, undefined);
  }

  /**
   * Removes the clusters, except those that were kept. Call this once every cell has ended.
   * @returns descriptions of what could not be removed
   */
  async close(): Promise<string[]> {
    await this.#removeIdle();
    // Try again, because the engine may be back by now.
    return (await Promise.all(this.#unremoved.splice(0).map((name) => this.#tryRemoval(name)))).flat();
  }

  #idleOf(family: Family | undefined): Shared | undefined {
    return [...this.#idle].find((one) => one.family === family && !this.#unshared.has(family));
  }

  async #plan(family: Family, planAs: ClusterPlanner): Promise<Shared> {
    const { run, matrix, engine = "", testSeconds } = this.options;
    const name = cellName(matrix, family.name, `${run}${engine}-${this.#users.size}`);
    this.#users.set(name, undefined);
    const ownership = newOwnership(family.cluster, { kind: "process", run, cell: family.name, testSeconds });
    return { name, family, change: await planAs(name, ownership), hold: holdCluster(name, "test") };
  }

  /** Returns the key of the leading master, or undefined if the cluster cannot be used again. */
  async #tryReset({ name, family, change, last }: Shared, progress: UpProgress): Promise<string | undefined> {
    const { testSeconds, onNote } = this.options;
    try {
      return await this.reset(change.after, family.cluster.readyTimeout + testSeconds, progress, last);
    } catch (error) {
      const why = `the reset of ${name} failed: ${failureMessage(error)}`;
      if (!progress.signal.aborted && !this.#unshared.has(family))
        onNote(`the remaining cells of ${family.name} get new clusters, because ${why}`);
      this.#unshared.add(family);
      return undefined;
    }
  }

  #checkedOut(shared: Shared, cell: string, leader: string | undefined): Checkout {
    const { name, change, hold } = shared;
    this.#users.set(name, cell);
    const endWatch = this.watch(change.after.plan, leader !== undefined);
    const end: Checkout["end"] = ({ kept, warm }) => {
      const last = { recorder: this.options.recorder, isZookeeperUntouched: endWatch() };
      if (!kept) this.#users.set(name, undefined);
      if (warm === true) {
        // A daemon that has to be spared may restart the scheduler, which would find the next cell at the same address.
        if (endLeftoverProcesses(name).hasSpared) this.#remove(shared);
        else this.#idle.add({ ...shared, last });
        return;
      }
      hold.release();
      // The worker removes a cluster that it does not hand back, but may have failed or never started.
      if (!kept && readRecord(name) !== undefined) this.#unremoved.push(name);
    };
    return { change, leader, end, isShared: true };
  }

  /** Also waits for the removals that other cells have started. */
  async #removeIdle(): Promise<void> {
    for (const shared of this.#idle) this.#remove(shared);
    this.#idle.clear();
    await Promise.all(this.#removals);
  }

  #remove({ name, family, hold }: Shared): void {
    this.#served.delete(family);
    const removal = this.#tryRemoval(name).then((left) => {
      if (left.length > 0) this.#unremoved.push(name);
      hold.release();
    });
    this.#removals.push(removal);
  }

  #tryRemoval(name: string): Promise<readonly string[]> {
    return this.options.remove(name).catch((error: unknown) => [`all of ${name}: ${failureMessage(error)}`]);
  }
}

import { errorMessage } from "../../../core/base/errors";
import type { CellSpec, TestSpec } from "../../../core/model/spec/spec";
import type { ClusterChange, ClusterPlanner } from "../../../core/model/cluster-change";
import { overlaps } from "../../../core/model/subnet-choice";
import type { UpProgress } from "../update/prove-again";
import { NoSubnetError } from "../../../core/checks/subnet";
import { localPlan } from "../../../core/inventory/deployed";
import { after } from "../../../core/model/identity";
import { holdCluster, holdWhenIdle, ignoreHeld, type Hold } from "../../../core/records/holds/hold";
import { newOwnership } from "../../../core/lifetime/ownership";
import {
  allWarm,
  changeWarm,
  deleteWarm,
  readWarm,
  warmEngine,
  warmStatus,
  writeWarm,
  type WarmRecord,
} from "../../../core/records/warm-record";
import { endLeftoverProcesses } from "../../../core/system/leftover-processes";
import { cellName } from "../../../core/system/names";
import {
  cellMemory,
  containerMemory,
  engineMemory,
  measureIdleProcessors,
} from "../../../core/checks/capacity";
import { ensureCaretaker, wakeCaretaker } from "./caretaker";
import { takeFailure } from "./failures";
import { evictionOrder, hasRoomForReset, resetWaits } from "./policy";
import { removeWarm } from "./remove-warm";
import { matchingChange, readyForTest } from "./reuse";
import { watchZookeeper } from "./zookeeper-watch";
import { sum } from "../../../core/base/collections";
import { machineToRecord } from "../../../core/system/machine-selection";

/** Cells with the same `family` share their warm clusters. */
type WarmCell = CellSpec & { readonly family?: string };

/** Gives one cell exclusive use of a warm or shared cluster until the cell calls `end`. */
export interface Checkout {
  readonly change: ClusterChange;
  /** The key of the leading master of a reused cluster. Undefined if the cluster has yet to be created. */
  readonly leader: string | undefined;
  /** Set if the cluster ends with its run (shared-clusters.ts). */
  readonly isShared?: true;
  end(outcome: { readonly warm?: true; readonly kept: boolean }): void;
}

export interface WarmOptions {
  readonly matrix: string;
  readonly test: Pick<TestSpec, "timeout">;
  /** The folder whose warm clusters are used. Defaults to the working directory. */
  readonly folder?: string;
  /** How many seconds an unused cluster is kept. */
  readonly idleTimeout: number;
  /** The memory that is free now, in bytes. */
  readonly freeMemory: number;
  readonly onNote: (text: string) => void;
  /** Whether resets wait for `close`, because they could disturb the timing of a drill. */
  readonly defersResets?: boolean;
}

/**
 * The maximum number of seconds that a cluster's reset is deferred while the run continues and no processor is idle.
 * Deferring keeps resets from slowing down a run of short tests.
 */
const resetDelay = 10;

/** Manages the local engine's warm clusters for one run. */
export class WarmClusters {
  /** The total memory that running cells and idle clusters may use, in bytes. */
  readonly memory: number;
  /** The id of the recorder's image, if the tests are recorded. The resets then prepare the next recording. */
  recorder: string | undefined;
  readonly #folder: string;
  /** The memory use of each checked-out cluster, by cluster name. */
  readonly #running = new Map<string, number>();
  readonly #used = new Set<string>();
  #creating: Promise<unknown> = Promise.resolve();

  static async open(options: WarmOptions): Promise<WarmClusters> {
    const clusters = new WarmClusters(options, await warmEngine());
    // Make sure that every warm cluster has a background process. It may have died, for example in a reboot.
    clusters.#all().forEach(ensureCaretaker);
    return clusters;
  }

  private constructor(
    private readonly options: WarmOptions,
    private readonly engine: string,
  ) {
    this.#folder = options.folder ?? process.cwd();
    this.memory = options.freeMemory + memoryOf(this.#idle());
  }

  /** The subnets of idle clusters, which could be evicted to make room for this run's cells. */
  idleSubnets(): string[] {
    return this.#idle().flatMap(({ name }) => subnetOf(name) ?? []);
  }

  /** Ranks the cells by how long they would wait for a reset, by display name. */
  waits(): Map<string, number> {
    return resetWaits(this.#all().filter(({ folder }) => folder === this.#folder));
  }

  /** Checks out the cell's warm cluster if a matching one exists, and otherwise plans a new cluster. */
  async checkOut(cell: WarmCell, planAs: ClusterPlanner, progress: UpProgress): Promise<Checkout> {
    const candidates = this.#all()
      .filter((one) => one.folder === this.#folder && one.cell === (cell.family ?? cell.displayName))
      .sort((a, b) => Number(b.state === "ready") - Number(a.state === "ready"));
    for (const candidate of candidates) {
      const checkout = await this.#reuse(candidate, cell, planAs, progress);
      if (checkout !== undefined) return checkout;
    }
    const failure = takeFailure({ folder: this.#folder, cell: cell.family ?? cell.displayName });
    if (failure !== undefined)
      this.options.onNote(`${cell.displayName} gets a new cluster, because ${failure}`);
    // Plan new clusters one at a time, or two cells could count on the same free memory or subnet.
    const created = this.#creating.then(() => this.#create(cell, planAs, progress));
    this.#creating = created.catch(() => undefined);
    return created;
  }

  /** Starts the resets that were deferred until the end of the run. */
  close(): void {
    for (const name of this.#used) {
      if (readWarm(name)?.state !== "used") continue;
      try {
        using _hold = holdCluster(name, "reset");
        changeWarm(name, { resetAt: new Date().toISOString() });
      } catch (error) {
        ignoreHeld(error);
      }
      wakeCaretaker(name);
    }
  }

  async #reuse(
    warm: WarmRecord,
    cell: WarmCell,
    planAs: ClusterPlanner,
    progress: UpProgress,
  ): Promise<Checkout | undefined> {
    const { name } = warm;
    const { signal, onProgress } = progress;
    if (warmStatus(name)?.claim?.purpose === "test") return undefined;
    const change = await matchingChange(name, planAs, cell.cluster.readyTimeout + this.options.test.timeout);
    // Keep a cluster that does not match if it belongs to another matrix file in this folder. The other file has a
    // cell with the same name, and will need the cluster again.
    if (change === undefined && !this.#isOwn(warm)) return undefined;
    const onWait = (): void => onProgress("ready", `waiting for the reset of ${name}`);
    const hold = await holdWhenIdle(name, "test", { signal, onWait }).catch(ignoreHeld);
    if (hold === undefined) return undefined;
    let why = "its plan or images have changed, or it is about to expire";
    try {
      if (change !== undefined) {
        onProgress("ready", `checking the warm cluster ${name}`);
        const leader = await readyForTest(change.after, progress);
        changeWarm(name, { state: "in-use" });
        return this.#checkedOut(cell, change, leader, hold);
      }
    } catch (error) {
      why = errorMessage(error);
    }
    try {
      signal.throwIfAborted();
      onProgress("create", `replacing the warm cluster ${name}: ${why.split("\n")[0] ?? ""}`);
      // If the removal is incomplete, the cluster's background process tries again.
      await removeWarm(name);
      return undefined;
    } finally {
      hold.release();
    }
  }

  async #create(cell: WarmCell, planAs: ClusterPlanner, progress: UpProgress): Promise<Checkout> {
    const { matrix, test, idleTimeout } = this.options;
    const { cluster, family: displayName = cell.displayName } = cell;
    const needed = (): number => sum([cellMemory(cluster), ...this.#running.values()]);
    const onEngine = (await engineMemory()) - containerMemory(cluster);
    while (needed() + memoryOf(this.#idle()) > this.memory || memoryOf(this.#all()) > onEngine) {
      if (!(await this.#evict(() => true, "memory", progress))) break;
    }
    // Give the cluster its own run id and no owning process, because it outlives this run.
    const ownership = newOwnership(cluster, { kind: "warm", cell: displayName, testSeconds: test.timeout });
    const name = cellName(matrix, displayName, ownership.run);
    const now = new Date();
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
    const hold = holdCluster(name, "test");
    const record: WarmRecord = {
      ...{ schema: 1, name, engine: this.engine, folder: this.#folder, matrix, cell: displayName },
      ...{ machine: machineToRecord(), memory: containerMemory(cluster), state: "in-use" },
      ...{ lastUsed: now.toISOString(), idleUntil: after(now, idleTimeout) },
    };
    writeWarm(record);
    // Start the background process before creating the cluster, so that it can clean up if this run is killed.
    ensureCaretaker(record);
    return this.#checkedOut(cell, change, undefined, hold);
  }

  /** Removes one idle cluster. @returns false if there was none to remove */
  async #evict(among: (warm: WarmRecord) => boolean, what: string, progress: UpProgress): Promise<boolean> {
    for (const { name } of evictionOrder(this.#idle().filter(among), (one) => this.#isOwn(one))) {
      const waiting = { signal: progress.signal, onWait: () => undefined };
      using hold = await holdWhenIdle(name, "removal", waiting).catch(ignoreHeld);
      if (hold === undefined) continue;
      progress.onProgress("create", `removing the warm cluster ${name} to free its ${what}`);
      const left = await removeWarm(name);
      if (left.length === 0) return true;
    }
    return false;
  }

  #checkedOut(cell: WarmCell, change: ClusterChange, leader: string | undefined, hold: Hold): Checkout {
    const { name } = change.after.spec;
    this.#running.set(name, cellMemory(cell.cluster));
    this.#used.add(name);
    const idleProcessors = measureIdleProcessors();
    const endWatch = watchZookeeper(change.after.plan, leader !== undefined);
    const end: Checkout["end"] = (outcome) => {
      const isUntouched = endWatch();
      if (outcome.kept) deleteWarm(name);
      if (outcome.warm === true) {
        endLeftoverProcesses(name);
        const now = new Date();
        const idle = after(now, this.options.idleTimeout);
        const { expires = idle } = change.after.ownership;
        const delay = hasRoomForReset(idleProcessors(), this.#all(), now) ? 0 : resetDelay;
        const resetAt = this.options.defersResets === true ? idle : after(now, delay);
        const times = { resetAt, idleUntil: expires < idle ? expires : idle };
        const lastUsed = now.toISOString();
        const forReset = { recorder: this.recorder, zookeeperUntouched: isUntouched ? lastUsed : undefined };
        changeWarm(name, { state: "used", lastUsed, ...times, ...forReset });
      }
      // Release the cluster whatever the outcome. This is safe even if the cluster was not left ready for a
      // reset, because no later cell will reuse such a cluster.
      this.#running.delete(name);
      hold.release();
      wakeCaretaker(name);
    };
    return { change, leader, end };
  }

  #all(): WarmRecord[] {
    return allWarm().filter(({ engine }) => engine === this.engine);
  }

  #idle(): WarmRecord[] {
    return this.#all().filter(({ name }) => warmStatus(name)?.claim?.purpose !== "test");
  }

  #isOwn({ folder, matrix }: WarmRecord): boolean {
    return folder === this.#folder && matrix === this.options.matrix;
  }
}

function memoryOf(clusters: readonly WarmRecord[]): number {
  return sum(clusters.map(({ memory }) => memory));
}

function subnetOf(cluster: string): string | undefined {
  return localPlan(cluster)?.network?.subnet;
}

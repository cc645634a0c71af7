import { addAbortListener } from "node:events";
import { errorMessage } from "../../../core/base/errors";
import { logIn } from "../../../core/hosts/log-in";
import type { ClusterSpec } from "../../../core/model/spec/spec";
import { engineProblem } from "../../../core/ssh/forwarding";
import { HostError } from "../../../core/ssh/link";
import type { Phase } from "../../worker/protocol";
import type { PoolMachine } from "../machines/machine";
import type { LeasePool } from "../machines/lease-pool";
import type { QueuedMatrixCell } from "../scheduling/queued-cells";

/** The machines on which one attempt has its cluster: one of `runOn`, some hosts of a `target`, or none for this machine. */
export class Lease {
  machines: readonly PoolMachine[] = [];
  /** Aborts if one of the machines is lost. */
  lost: AbortSignal = AbortSignal.any([]);
  /** The outages that each machine had had when the cluster's present work began. */
  #before = new Map<PoolMachine, number>();
  #phase: Phase | undefined;
  #disturbed: Promise<PoolMachine[]> | undefined;
  #watching: Promise<unknown> | undefined;

  constructor(
    readonly pool:
      | Pick<LeasePool, "available" | "isExpectingMore" | "notify" | "suspect" | "vouchFor">
      | undefined,
    private readonly cell: Pick<QueuedMatrixCell, "cell" | "about">,
    private readonly signal: AbortSignal,
  ) {}

  /** Names the machines, in an order that is the same for all cells. */
  get name(): string | undefined {
    return this.machines.length === 0
      ? undefined
      : this.machines
          .map(({ name }) => name)
          .sort()
          .join(", ");
  }

  take(machines: readonly PoolMachine[]): void {
    this.machines = machines;
    this.lost = AbortSignal.any(machines.map(({ lost }) => lost));
    this.#phase = this.#disturbed = this.#watching = undefined;
    this.#forgetOutages();
  }

  enter(phase: Phase): void {
    if (phase === this.#phase) return;
    this.#phase = phase;
    if (phase === "ready") void this.#watchAll();
    if (phase !== "test") return;
    this.pool?.vouchFor(this.cell.about.name, this.machines);
    // The cluster has survived these, so they excuse no failure of the test.
    this.#forgetOutages();
  }

  /** Lists the machines that were silent or lost before the verdict. The first call decides, so a later loss undoes none. */
  disturbed(): Promise<PoolMachine[]> {
    return (this.#disturbed ??= this.disturbedSoFar());
  }

  /** Gives up a machine that may have been failing for long, although it answered. So it does undo the verdict. */
  loseHung(machine: PoolMachine, why: string): void {
    machine.lose(why);
    this.#disturbed = undefined;
  }

  /** Waits until each machine answers or is lost. */
  async disturbedSoFar(): Promise<PoolMachine[]> {
    await this.#watchAll();
    await Promise.all(this.machines.map((machine) => machine.answers()));
    return this.machines.filter((one) => one.lost.aborted || one.outages !== this.#before.get(one));
  }

  #forgetOutages(): void {
    this.#before = new Map(this.machines.map((machine) => [machine, machine.outages]));
  }

  #watchAll(): Promise<unknown> {
    const unwatched = this.machines.filter(({ engine }) => engine === undefined);
    return (this.#watching ??= Promise.all(
      unwatched.map((one) => watchPrepared(one, this.cell.cell.cluster, this.signal)),
    ));
  }
}

/** Begins to watch a host whose Docker a cell had to install. If that has failed, the cell's own error says why. */
async function watchPrepared(machine: PoolMachine, cluster: ClusterSpec, signal: AbortSignal): Promise<void> {
  try {
    const link = await logIn(machine.listed.host, cluster, { onProgress: () => undefined, signal });
    using _stop = addAbortListener(signal, () => void link.close());
    if ((await engineProblem(link)) === undefined) machine.watch(link);
    else await link.close();
  } catch (error) {
    if (error instanceof HostError && !signal.aborted) machine.lose(errorMessage(error));
  }
}

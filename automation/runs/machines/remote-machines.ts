// The machines of `runOn`, from their logins to the end of the run. They join as they become ready, and a lost one may
// come back.
import { addAbortListener } from "node:events";
import { availableParallelism } from "node:os";
import { setTimeout as pause } from "node:timers/promises";
import { advise } from "../../../core/base/advice";
import { errorMessage, PreconditionError } from "../../../core/base/errors";
import { byNumbers, count, list } from "../../../core/base/text";
import { within } from "../../../core/base/wait";
import { machineCapacity } from "../../../core/checks/capacity";
import type { GcpTargetSpec, RunOnSpec, TestSpec } from "../../../core/model/spec/spec";
import { expectedFailure } from "../../../core/connection/failure";
import { HostError } from "../../../core/ssh/link";
import { connectMachine, type ListedMachine, listMachines } from "../../../core/hosts/machines/connect";
import type { MachineConnection } from "../../../core/hosts/machines/connection";
import { billingNote } from "../../../core/placement/gcp";
import { removeAbandonedClusters } from "../../clusters/removal/remove-cluster";
import type { Pool, PoolOptions } from "./cloud-pools";
import type { Run } from "../run-context";
import type { Machines } from "../scheduling/schedule";
import { clustersOf } from "../selection/selection";
import { poolFor } from "./capacity";
import { type PreparedMachine, prepareMachine } from "./prepare-machine";
import { loginText } from "../../../core/ssh/login";

/** How long the first machine that is ready waits for the others, so that it does not get all the first cells. */
const headStartSeconds = 5;
/** How long we try to log in to a lost host. That covers a reboot, or a short outage of this machine's network. */
const returnSeconds = 60;
/** How often one machine is brought back. */
const maxReturns = 3;

interface Setting {
  readonly run: Run;
  readonly test: TestSpec;
  readonly prepare: boolean;
  /** Set if the run has created the machines. */
  readonly cloud: { readonly pool: Pool; readonly options: PoolOptions } | undefined;
}

export class RemoteMachines implements Machines<PreparedMachine> {
  /** Every machine that has joined. One that came back is here twice. */
  readonly all: PreparedMachine[] = [];
  /** A start keeps a processor of this machine busy for about half of its time. */
  readonly starts = 4 * availableParallelism();
  readonly #connections: MachineConnection[] = [];
  readonly #joining = new Set<Promise<void>>();
  /** The lost machines that we have not tried to get back yet. */
  readonly #toRecover: ListedMachine[] = [];
  readonly #failures = new Map<string, unknown>();
  readonly #closed = new AbortController();
  readonly #signal: AbortSignal;
  #isOpen = false;

  private constructor(private readonly setting: Setting) {
    this.#signal = AbortSignal.any([setting.run.options.signal, this.#closed.signal]);
  }

  /**
   * Creates the machines if they are Google's, and returns once one of them is ready.
   * @throws PreconditionError if none can be used
   */
  static async open(
    run: Run,
    test: TestSpec,
    runOn: RunOnSpec,
    options: PoolOptions,
  ): Promise<RemoteMachines> {
    const pool = runOn.kind === "gcp" ? await createPool(run, test, runOn, options) : undefined;
    const prepare = runOn.kind === "ssh" && runOn.prepare;
    const machines = new RemoteMachines({ run, test, prepare, cloud: pool && { pool, options } });
    if (options.signal.aborted) return machines;
    const listed = await listMachines(runOn.kind === "ssh" ? runOn : { hosts: [], hostsFrom: pool?.name });
    for (const machine of listed) machines.#join(machine, () => machines.#connectFirst(machine));
    await machines.#untilFirst().catch(async (error: unknown) => {
      await machines.close();
      throw error;
    });
    return machines;
  }

  get available(): readonly PreparedMachine[] {
    return this.all.filter(({ connection }) => !connection.lost.aborted);
  }

  get isExpectingMore(): boolean {
    return this.#joining.size > 0;
  }

  recover(): void {
    for (const machine of this.#toRecover.splice(0))
      this.#join(machine, () =>
        this.setting.cloud === undefined ? this.#awaitReturn(machine) : this.#replace(machine),
      );
  }

  /** Stops waiting for further machines. */
  async stopJoining(): Promise<void> {
    this.#closed.abort();
    await Promise.all(this.#joining);
  }

  /** Ends the logins, and says where clusters may be left. */
  async close(): Promise<void> {
    await this.stopJoining();
    await Promise.all(this.#connections.map((connection) => connection[Symbol.asyncDispose]()));
    if (this.setting.cloud !== undefined) return;
    for (const { name, abandoned, connection } of this.all) {
      if (abandoned.size === 0) continue;
      this.setting.run.note(
        `${name} may still have ${count(abandoned.size, "cluster")} of this run\nwhen it is back, run: ${gcCommand(connection)}`,
      );
    }
  }

  async #untilFirst(): Promise<void> {
    while (this.available.length === 0) {
      if (this.#joining.size === 0 && this.setting.cloud !== undefined) this.recover();
      if (this.#joining.size === 0) break;
      await Promise.race(this.#joining);
    }
    await within(Promise.all(this.#joining), headStartSeconds, () => undefined);
    if (this.#signal.aborted) return;
    const failures = [...this.#failures];
    const bug = failures.find(([, error]) => expectedFailure(error) === undefined);
    if (bug !== undefined) throw bug[1];
    if (this.all.length === 0) throw noMachineError(failures.map(([, error]) => error));
    this.#isOpen = true;
    for (const [name, error] of failures) this.#leaveOut(name, error);
    const shares = this.available.map(({ name, room }) => `${name} (${room.slots} at once)`);
    if (shares.length > 0) this.setting.run.note(`the cells run on ${list(shares, 8)}`);
  }

  #join(listed: ListedMachine, connect: () => Promise<MachineConnection>): void {
    const joining = connect()
      .then((connection) => this.#prepare(listed, connection))
      .catch((error: unknown) => this.#leaveOut(listed.name, error))
      .finally(() => this.#joining.delete(joining));
    this.#joining.add(joining);
  }

  async #prepare(listed: ListedMachine, connection: MachineConnection): Promise<void> {
    const { run, test, cloud } = this.setting;
    const { name } = listed;
    this.#connections.push(connection);
    addAbortListener(connection.lost, () => {
      run.note(`${name} is lost: ${String(connection.lost.reason)}`);
      if (this.#connections.filter(({ machine }) => machine.name === name).length <= maxReturns)
        this.#toRecover.push(listed);
    });
    // A cell that runs here again needs the names of its earlier containers.
    for (const { shared, abandoned } of this.all.filter((one) => one.name === name)) {
      run.record.leave(await shared.close());
      const clusters = [...abandoned];
      if (await removeAbandonedClusters(clusters, connection.machine))
        for (const cluster of clusters) abandoned.delete(cluster);
    }
    const signal = AbortSignal.any([this.#signal, connection.lost]);
    const reuse = run.options.reuse && cloud === undefined;
    const machine = await prepareMachine(run, connection, {
      test,
      reuse,
      signal,
      onProgress: this.#progressFor(name),
    });
    this.#failures.delete(name);
    this.all.push(machine);
    this.all.sort((a, b) => byNumbers(a.name, b.name));
    if (this.#isOpen && !signal.aborted) run.note(`${name} joins the run`);
  }

  #leaveOut(name: string, error: unknown): void {
    this.#failures.set(name, error);
    if (this.#isOpen && !this.#signal.aborted)
      this.setting.run.note(
        this.setting.run.filter.sentence(`warning: the run goes on without ${name}: ${errorMessage(error)}`),
      );
  }

  #connect(listed: ListedMachine): Promise<MachineConnection> {
    const { run, prepare } = this.setting;
    const [cluster] = clustersOf(run.cells);
    if (cluster === undefined) throw new Error("a run without a cluster needs no machine");
    return connectMachine(listed, cluster, {
      prepare,
      signal: this.#signal,
      onProgress: this.#progressFor(listed.name),
    });
  }

  /** Google may have taken a spot machine back already, as between two steps of `bisect`. */
  #connectFirst(listed: ListedMachine): Promise<MachineConnection> {
    return this.#connect(listed).catch((error: unknown) => {
      if (error instanceof HostError && this.setting.cloud !== undefined) this.#toRecover.push(listed);
      throw error;
    });
  }

  async #awaitReturn(listed: ListedMachine): Promise<MachineConnection> {
    const deadline = performance.now() + returnSeconds * 1000;
    this.#progressFor(listed.name)(`trying to log in again, for up to ${returnSeconds} s`);
    for (;;) {
      try {
        return await this.#connect(listed);
      } catch (error) {
        if (!(error instanceof HostError) || performance.now() > deadline) throw error;
      }
      await pause(3000, undefined, { signal: this.#signal });
    }
  }

  async #replace(lost: ListedMachine): Promise<MachineConnection> {
    const { run, cloud } = this.setting;
    if (cloud === undefined) throw new Error("only a pool of the run can replace a machine");
    const { pool, options } = cloud;
    const failure = await run.cloud.replace(pool, lost.host.name, { ...options, signal: this.#signal });
    if (failure !== undefined) throw new PreconditionError(failure);
    const machines = await listMachines({ hosts: [], hostsFrom: pool.name });
    return this.#connect(machines.find(({ host }) => host.name === lost.host.name) ?? lost);
  }

  #progressFor(name: string): (text: string) => void {
    return (text) =>
      this.setting.run.emit({
        kind: "images",
        text: text.startsWith(`${name}: `) ? text : `${name}: ${text}`,
      });
  }
}

async function createPool(
  run: Run,
  test: TestSpec,
  target: GcpTargetSpec,
  options: PoolOptions,
): Promise<Pool> {
  const { concurrency, reuse } = run.options;
  const wanted = poolFor(target, {
    cells: run.cells,
    test,
    concurrency,
    memory: machineCapacity(concurrency).memory,
  });
  run.note(billingNote(wanted.target));
  if (reuse)
    run.note("the machines end with the run, so their clusters cannot be reused; every cell gets a new one");
  const pool = await run.cloud.ensure(wanted, options);
  if (pool.failure === undefined || options.signal.aborted) return pool;
  throw new PreconditionError(`the machines of runOn could not be created: ${pool.failure}`);
}

/** A problem of the test itself is the same on every machine, and is reported once. */
function noMachineError(errors: readonly unknown[]): PreconditionError {
  const messages = [...new Set(errors.map(errorMessage))];
  return new PreconditionError(messages.join("\n"), { cause: errors[0] });
}

function gcCommand({ machine: { login } }: MachineConnection): string {
  return advise("gc", "--on", loginText(login));
}

// A run's other machines, from their logins to the end of the run. They join as they become ready, and a lost one may
// come back. A cell of `runOn` leases one of them, and a cell with a `target` leases several.
import { addAbortListener, EventEmitter, once } from "node:events";
import { setTimeout as pause } from "node:timers/promises";
import { errorMessage, PreconditionError } from "../../../core/base/errors";
import { byNumbers, count } from "../../../core/base/text";
import { within } from "../../../core/base/wait";
import { expectedFailure } from "../../../core/connection/failure";
import type { WorkOptions } from "../../../core/engine/docker";
import { logIn } from "../../../core/hosts/log-in";
import type { ListedMachine } from "../../../core/hosts/machines/connect";
import { HostError, type SshLink } from "../../../core/ssh/link";
import type { Run } from "../run-context";
import { clustersOf } from "../selection/selection";
import type { Pool, PoolOptions } from "./cloud-pools";
import { PoolMachine, sameEngineNote, surveyMachine } from "./machine";

/** How long we try to log in to a lost host. That covers a reboot, or an outage of this machine's network. */
const returnSeconds = 60;
/** How often one machine is brought back. The limit stops a test that itself brings its machine down. */
const maxReturns = 3;
/** How long a login waits for those that are listed before it, so that an engine keeps its name from run to run. */
const precedenceSeconds = 2;

/** The steps in which the machines of `runOn` and the hosts of a `target` differ. */
export interface MachineKind<M extends PoolMachine> {
  /** The cloud machines that the run has created. */
  readonly cloud: readonly Pool[];
  readonly cloudOptions: PoolOptions;
  readonly list: (cloudPool: string) => Promise<readonly ListedMachine[]>;
  /**
   * Readies a machine for cells, and takes over its login.
   * @param earlier the same machine before each of its losses
   */
  readonly admit: (
    machine: PoolMachine,
    link: SshLink,
    earlier: readonly M[],
    work: WorkOptions,
  ) => Promise<M>;
  /** The commands that remove a lost machine's abandoned clusters. */
  readonly removalCommands: (machine: M) => readonly string[];
}

export class LeasePool<M extends PoolMachine = PoolMachine> {
  /** Every machine that has joined, in the order of their names. One that came back is here twice. */
  readonly all: M[] = [];
  /** The machines as the user has listed them. */
  listed: readonly ListedMachine[] = [];
  /** The machines that could not join, each with its error. */
  readonly failures = new Map<ListedMachine, unknown>();
  /** Also has the machines that are still being readied. */
  readonly #loggedIn: PoolMachine[] = [];
  readonly #joining = new Set<Promise<void>>();
  /** The lost machines that we have not tried to get back yet. */
  readonly #toRecover: ListedMachine[] = [];
  /** For each cell, the machines that could not create its cluster, with the reason. */
  readonly #suspects = new Map<
    string,
    { readonly machines: readonly PoolMachine[]; readonly why: string }[]
  >();
  /** The machines that have created a cluster since they last failed to. */
  readonly #trusted = new Set<PoolMachine>();
  readonly #changes = new EventEmitter().setMaxListeners(0);
  readonly #closed = new AbortController();
  readonly #signal: AbortSignal;
  #surveyed: Promise<unknown> = Promise.resolve();
  #giveUp: Disposable | undefined;
  #isOpen = false;

  constructor(
    private readonly run: Run,
    private readonly kind: MachineKind<M>,
  ) {
    this.#signal = AbortSignal.any([run.options.signal, this.#closed.signal]);
  }

  /**
   * Logs in to the machines, and returns once one is ready, or none can be used.
   * @param patience how many seconds that machine then waits for the others
   * @param isNeeded picks the machines for which it waits as long as they answer
   */
  async open(
    machines: readonly ListedMachine[],
    patience: number,
    isNeeded: (machine: PoolMachine) => boolean = () => false,
  ): Promise<void> {
    this.listed = machines;
    // After the second Ctrl-C, nothing waits for a silent machine.
    this.#giveUp = addAbortListener(this.run.options.giveUp, () =>
      this.#loggedIn.forEach((one) => void one.close()),
    );
    for (const listed of machines) this.#join(listed, () => this.#enterFirst(listed));
    while (this.available.length === 0) {
      if (!this.isExpectingMore && !this.#signal.aborted) this.recover();
      if (!this.isExpectingMore) break;
      await Promise.race(this.#joining);
    }
    await within(Promise.all(this.#joining), patience, () => undefined);
    const isAwaited = (one: PoolMachine): boolean =>
      one.problem === undefined && !this.all.some((joined) => joined === one) && isNeeded(one);
    while (this.isExpectingMore && this.#loggedIn.some(isAwaited)) await Promise.race(this.#joining);
    if (this.#signal.aborted) return;
    for (const error of this.failures.values()) {
      if (expectedFailure(error) !== undefined) continue;
      await this.close();
      throw error;
    }
    this.#isOpen = true;
    for (const [{ name }, error] of this.failures) this.#warnOf(name, errorMessage(error));
  }

  /** The machines that can take cells now. */
  get available(): readonly M[] {
    return this.all.filter(({ problem }) => problem === undefined);
  }

  /** The machines that outlive the run, each as it last joined. */
  get lasting(): readonly M[] {
    return this.all.filter(
      (machine) =>
        !this.isOwn(machine.listed) && this.all.findLast((one) => one.is(machine.listed)) === machine,
    );
  }

  get isExpectingMore(): boolean {
    return this.#joining.size > 0;
  }

  /** Says why a machine is not available. */
  problemOf(listed: ListedMachine): string {
    const failure = [...this.failures].findLast(
      ([one]) => one.pool === listed.pool && one.host.name === listed.host.name,
    );
    if (failure !== undefined) return errorMessage(failure[1]);
    const machine = this.all.findLast((one) => one.is(listed));
    return `${listed.name}: ${machine?.problem ?? "it is the same machine as another host"}`;
  }

  /** Whether a machine is deleted with the run, and its clusters with it. */
  isOwn({ pool }: ListedMachine): boolean {
    return this.kind.cloud.some(({ name }) => name === pool);
  }

  /** Begins to get the lost machines back. */
  recover(): void {
    for (const listed of this.#toRecover.splice(0))
      this.#join(listed, () => (this.isOwn(listed) ? this.#replace(listed) : this.#awaitReturn(listed)));
  }

  /** Tries once more to log in to the user's hosts that could not join. */
  retry(): void {
    for (const listed of [...this.failures.keys()])
      if (!this.isOwn(listed)) this.#join(listed, () => this.#enter(listed));
  }

  /** Waits until a machine has joined or failed to, or `notify` is called, but no longer than `seconds`. */
  async waitForChange(seconds: number, signal: AbortSignal): Promise<void> {
    const over = new AbortController();
    const change = once(this.#changes, "change", { signal: over.signal }).catch(() => undefined);
    await within(change, seconds, () => undefined, signal);
    over.abort();
  }

  notify(): void {
    this.#changes.emit("change");
  }

  /**
   * Records that some machines could not create a cell's cluster. That may be their fault, or the cell's.
   * @returns how often that has happened to the cell
   */
  suspect(cell: string, machines: readonly PoolMachine[], why: string): number {
    const failures = [...(this.#suspects.get(cell) ?? []), { machines, why }];
    this.#suspects.set(cell, failures);
    return failures.length;
  }

  /**
   * Records that some machines have created a cell's cluster, which puts the blame on those that could not. A machine
   * that has created other clusters gets a second chance, because it may lack only something that this cell needs.
   */
  vouchFor(cell: string, machines: readonly PoolMachine[]): void {
    for (const machine of machines) this.#trusted.add(machine);
    for (const { machines: suspects, why } of this.#suspects.get(cell) ?? []) {
      // If several hosts of one cell were exchanged, we cannot tell which one it was.
      const [suspect, ...others] = suspects.filter((one) => !machines.includes(one));
      if (suspect !== undefined && others.length === 0 && !this.#trusted.delete(suspect))
        suspect.leaveOut(`it could not create a cluster that another machine could: ${why}`);
    }
    this.#suspects.delete(cell);
  }

  /** Stops waiting for further machines. */
  async stopJoining(): Promise<void> {
    this.#closed.abort();
    await Promise.all(this.#joining);
  }

  /** Ends the logins, and says where clusters may be left. */
  async close(): Promise<void> {
    await this.stopJoining();
    this.#giveUp?.[Symbol.dispose]();
    await Promise.all(this.#loggedIn.map((machine) => machine.close()));
    for (const machine of this.all) {
      const { name, abandoned, listed } = machine;
      if (abandoned.size === 0 || this.isOwn(listed)) continue;
      const remedies = this.kind.removalCommands(machine).map((text) => `when it is back, run: ${text}`);
      this.run.note(
        [`${name} may still have ${count(abandoned.size, "cluster")} of this run`, ...remedies].join("\n"),
      );
    }
  }

  #join(listed: ListedMachine, enter: () => Promise<void>): void {
    const isKnown = this.failures.delete(listed);
    const joining = enter()
      .catch((error: unknown) => {
        this.failures.set(listed, error);
        if (this.#isOpen && !isKnown) this.#warnOf(listed.name, errorMessage(error));
      })
      .finally(() => {
        this.#joining.delete(joining);
        this.notify();
      });
    this.#joining.add(joining);
  }

  async #enter(listed: ListedMachine): Promise<void> {
    const { run, kind } = this;
    const { name } = listed;
    const [cluster] = clustersOf(run.cells);
    if (cluster === undefined) throw new Error("a run without a cluster needs no machine");
    const onProgress = this.#progressFor(name);
    const predecessors = this.#surveyed;
    const surveyed = Promise.withResolvers<undefined>();
    this.#surveyed = Promise.all([predecessors, surveyed.promise]);
    let link: SshLink | undefined;
    let machine: PoolMachine | undefined;
    try {
      link = await logIn({ ...listed.host, name }, cluster, { onProgress, signal: this.#signal });
      // A frozen engine would keep the first checks waiting after the end of the run. Once it is watched, the login
      // stays, so that `admit` can remove what it has sent.
      using _stop = addAbortListener(this.#signal, () => {
        if (machine?.engine === undefined) void link?.close();
      });
      const facts = await surveyMachine(link);
      await within(predecessors, precedenceSeconds, () => undefined);
      if (this.#absorb(listed, facts.identity)) {
        await link.close();
        return;
      }
      const own: PoolMachine = new PoolMachine(listed, facts, run.options.signal, (why) =>
        this.#onProblem(own, why),
      );
      this.#loggedIn.push((machine = own));
      surveyed.resolve(undefined);
      const earlier = this.all.filter((one) => one.is(listed));
      const signal = AbortSignal.any([this.#signal, own.lost]);
      this.all.push(await kind.admit(own, link, earlier, { onProgress, signal }));
      this.all.sort((a, b) => byNumbers(a.name, b.name));
      if (this.#isOpen && !signal.aborted) run.note(`${name} joins the run`);
    } catch (error) {
      if (machine !== undefined) machine.problem ??= errorMessage(error);
      await Promise.all([machine?.close(), link?.close()]);
      throw error;
    } finally {
      surveyed.resolve(undefined);
    }
  }

  /** Returns whether an entry is only another address of a machine that has joined. That machine gets its roles. */
  #absorb({ name, host }: ListedMachine, identity: string | undefined): boolean {
    const first = this.#loggedIn.find(
      ({ facts, problem }) => problem === undefined && facts.identity === identity,
    );
    if (identity === undefined || first === undefined) return false;
    const roles = [...new Set([...first.listed.host.roles, ...host.roles])];
    first.listed = { ...first.listed, host: { ...first.listed.host, roles } };
    this.run.note(sameEngineNote(name, first.name));
    return true;
  }

  #onProblem({ name, listed, lost }: PoolMachine, why: string): void {
    if (!lost.aborted) {
      this.#warnOf(name, why);
      return;
    }
    this.run.note(this.run.filter.sentence(`${name} is lost: ${why}`));
    const losses = this.#loggedIn.filter((one) => one.is(listed) && one.lost.aborted).length;
    if (losses <= maxReturns) this.#toRecover.push(listed);
  }

  #warnOf(name: string, why: string): void {
    // With no machine at all, the error that follows says the same.
    if (!this.#signal.aborted && this.all.length > 0)
      this.run.note(this.run.filter.sentence(`warning: the run goes on without ${name}: ${why}`));
  }

  /** Google may have taken a spot machine back already, as between two steps of `bisect`. */
  #enterFirst(listed: ListedMachine): Promise<void> {
    return this.#enter(listed).catch((error: unknown) => {
      if (error instanceof HostError && this.isOwn(listed) && !this.#toRecover.includes(listed))
        this.#toRecover.push(listed);
      throw error;
    });
  }

  async #awaitReturn(listed: ListedMachine): Promise<void> {
    const deadline = performance.now() + returnSeconds * 1000;
    this.#progressFor(listed.name)(`trying to log in again, for up to ${returnSeconds} s`);
    for (;;) {
      try {
        await this.#enter(listed);
        return;
      } catch (error) {
        // If it was lost again meanwhile, the next `recover` tries anew.
        const isOver = performance.now() > deadline || this.#toRecover.includes(listed);
        if (!(error instanceof HostError) || isOver) throw error;
      }
      await pause(3000, undefined, { signal: this.#signal });
    }
  }

  async #replace(lost: ListedMachine): Promise<void> {
    const { cloud, cloudOptions, list } = this.kind;
    const pool = cloud.find(({ name }) => name === lost.pool);
    if (pool === undefined) throw new Error("only a pool of the run can replace a machine");
    const failure = await this.run.cloud.replace(pool, lost.host.name, {
      ...cloudOptions,
      signal: this.#signal,
    });
    if (failure !== undefined) throw new PreconditionError(`${lost.name} could not be replaced: ${failure}`);
    await this.#enter((await list(pool.name)).find(({ host }) => host.name === lost.host.name) ?? lost);
  }

  #progressFor(name: string): (text: string) => void {
    return (text) =>
      this.run.emit({ kind: "images", text: text.startsWith(`${name}: `) ? text : `${name}: ${text}` });
  }
}

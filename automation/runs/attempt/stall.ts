// Pulumi waits for an engine without a deadline, and an engine may answer pings although it no longer runs containers.
// A quiet worker may also be pulling an image or installing Docker, so only a probe can tell that it waits in vain.
import { addAbortListener } from "node:events";
import { within } from "../../../core/base/wait";
import type { ClusterPlan } from "../../../core/model/plan";
import type { Phase } from "../../worker/protocol";
import { type EngineFault, probeEngine } from "../machines/engine-probe";
import type { PoolMachine } from "../machines/machine";
import type { Attempt } from "./context";

/** How long a worker may report nothing before its engines are probed, and how long the probe may take at least. */
const usualSeconds = { quiet: 30, probe: 60 };
const interruptedSeconds = { quiet: 10, probe: 20 };

/** Probes a cell's engines whenever its worker is quiet for long. A machine whose engine hangs is lost. */
export class StallWatch implements AsyncDisposable {
  readonly #hung = new AbortController();
  readonly #interruption: Disposable;
  #timer: NodeJS.Timeout | undefined;
  #probing: Promise<void> | undefined;
  #phase: Phase | undefined = "create";

  constructor(
    private readonly attempt: Attempt,
    private readonly plan: ClusterPlan,
  ) {
    this.#interruption = addAbortListener(attempt.run.options.signal, () => this.#restart());
    this.#restart();
  }

  /** Aborts if this machine's own engine hangs. */
  get hung(): AbortSignal {
    return this.#hung.signal;
  }

  onProgress(phase: Phase): void {
    this.#phase = phase;
    this.#restart();
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#phase = undefined;
    this.#restart();
    this.#interruption[Symbol.dispose]();
    await this.#probing;
  }

  #restart(): void {
    clearTimeout(this.#timer);
    const { aborted } = this.attempt.run.options.signal;
    // A test has its own timeout, and a turn comes when another cell has ended.
    if (this.#phase === undefined || (!aborted && ["turn", "test"].includes(this.#phase))) return;
    this.#timer = setTimeout(
      () => void (this.#probing ??= this.#probe()),
      (aborted ? interruptedSeconds : usualSeconds).quiet * 1000,
    );
  }

  async #probe(): Promise<void> {
    const { machines } = this.attempt.lease;
    await Promise.all(
      (machines.length === 0 ? [undefined] : machines).map(async (machine) => {
        if ((await probeFor(this.attempt, this.plan, machine))?.hangs === true && machine === undefined)
          this.#hung.abort();
      }),
    );
    this.#probing = undefined;
    this.#restart();
  }
}

/**
 * Probes one of a cell's engines with the image of a node there. A machine whose engine hangs is lost.
 * @param machine undefined for this one
 */
export async function probeFor(
  { run, cell, lease }: Attempt,
  { containers, hosts }: ClusterPlan,
  machine: PoolMachine | undefined,
): Promise<EngineFault | undefined> {
  const node = containers.find(
    ({ role, host }) =>
      ["zookeeper", "master", "agent"].includes(role) && (hosts.length === 1 || host === machine?.name),
  );
  if (node === undefined || (machine !== undefined && machine.engine === undefined)) return undefined;
  const late = new AbortController();
  const signal = AbortSignal.any([late.signal, run.options.giveUp, ...(machine ? [machine.lost] : [])]);
  const timeout = Math.max(usualSeconds.probe, cell.cluster.readyTimeout);
  const probing = probeEngine(node.image, { engine: machine?.engine, timeout, signal });
  using _interruption = addAbortListener(
    run.options.signal,
    () => void within(probing, interruptedSeconds.probe, () => late.abort()).catch(() => undefined),
  );
  const fault = await probing;
  if (run.options.giveUp.aborted) return undefined;
  if (fault?.hangs === true && machine?.lost.aborted === false) lease.loseHung(machine, fault.why);
  return fault;
}

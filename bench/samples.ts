import * as os from "node:os";

/** Collects the values of each measurement, one per round. Durations are in seconds. */
export class Samples {
  readonly #values = new Map<string, number[]>();
  readonly #added: (name: string, value: number) => void;

  /** @param added called after each new value */
  constructor(added: (name: string, value: number) => void = () => undefined) {
    this.#added = added;
  }

  /** @param cpu the CPU seconds that belong to this value */
  add(name: string, value: number, cpu?: number): void {
    this.#values.set(name, [...this.of(name), value]);
    if (cpu !== undefined) this.#values.set(cpuOf(name), [...this.of(cpuOf(name)), cpu]);
    this.#added(name, value);
  }

  /** Times `work`, and records its wall time and CPU time. */
  async time<T>(name: string, work: () => Promise<T>): Promise<T> {
    const { result, seconds, cpu } = await timed(work);
    this.add(name, seconds, cpu);
    return result;
  }

  of(name: string): readonly number[] {
    return this.#values.get(name) ?? [];
  }

  toJSON(): Record<string, readonly number[]> {
    return Object.fromEntries(this.#values);
  }
}

/** Times `work`. The CPU time is that of the whole machine, which includes Docker and the containers. */
export async function timed<T>(
  work: () => Promise<T>,
): Promise<{ readonly result: T; readonly seconds: number; readonly cpu: number }> {
  const started = performance.now();
  const busy = busySeconds();
  const result = await work();
  return { result, seconds: (performance.now() - started) / 1000, cpu: busySeconds() - busy };
}

export function median(values: readonly number[]): number {
  const sorted = values.toSorted((a, b) => a - b);
  const middle = Math.floor(sorted.length / 2);
  const low = sorted[middle - 1] ?? NaN;
  const high = sorted[middle] ?? NaN;
  return sorted.length % 2 === 1 ? high : (low + high) / 2;
}

/** The name under which a measurement's CPU time is recorded. */
export function cpuOf(name: string): string {
  return `CPU: ${name}`;
}

function busySeconds(): number {
  return (
    os.cpus().reduce((sum, { times }) => sum + times.user + times.nice + times.sys + times.irq, 0) / 1000
  );
}

/** The context that each part of the benchmark receives. */
export interface Bench {
  readonly rounds: number;
  /** The number of cells in the matrix. The part `scale` runs ten times as many. */
  readonly cells: number;
  /** How long each test of the part `waiting` takes. */
  readonly testSeconds: number;
  /** The config file of the part `pulumi`. It must have no secret. */
  readonly stackConfig: string;
  /** The prefix for the names of the benchmark's clusters. */
  readonly name: string;
  /** A temporary folder. */
  readonly folder: string;
  readonly samples: Samples;
  /** Aborted by Ctrl-C. */
  readonly signal: AbortSignal;
}

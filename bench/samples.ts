import * as os from "node:os";

/** Collects the duration of each measurement in seconds, with one value per round. */
export class Samples {
  readonly #seconds = new Map<string, number[]>();

  get names(): string[] {
    return [...this.#seconds.keys()];
  }

  add(name: string, seconds: number): void {
    this.#seconds.set(name, [...this.of(name), seconds]);
  }

  /**
   * Times `work`, and also records the CPU time of the whole machine, which includes Docker and the
   * containers.
   */
  async time<T>(name: string, work: () => Promise<T>): Promise<T> {
    const [started, cpu] = [performance.now(), busySeconds()];
    const result = await work();
    this.add(name, (performance.now() - started) / 1000);
    this.add(cpuOf(name), busySeconds() - cpu);
    return result;
  }

  of(name: string): readonly number[] {
    return this.#seconds.get(name) ?? [];
  }

  median(name: string): number {
    const sorted = this.of(name).toSorted((a, b) => a - b);
    const middle = Math.floor(sorted.length / 2);
    const [low = NaN, high = NaN] = [sorted[middle - 1], sorted[middle]];
    return sorted.length % 2 === 1 ? high : (low + high) / 2;
  }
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

/** Separates the command from the phase in a measurement's name, as in `COMMAND > PHASE`. */
export const separator = " > ";

/** The context that each part of the benchmark receives. */
export interface Bench {
  readonly rounds: number;
  /** The prefix for the names of the benchmark's clusters. */
  readonly name: string;
  /** A temporary folder. */
  readonly folder: string;
  readonly samples: Samples;
}

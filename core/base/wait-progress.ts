import { clip, printable } from "./text";

/** Most waits are over by then, and need no log. */
const shortestPause = 5000;
const longestLine = 160;

/**
 * Reports the progress of a long wait. Pulumi repeats all of it in its error, so each line is reported once, and what a
 * program prints is sampled less often as time passes.
 */
export class WaitProgress {
  readonly #reported = new Set<string>();
  readonly #began: number;
  #nextSample: number;

  /** @param now monotonic time in milliseconds */
  constructor(
    private readonly onProgress: (line: string) => void,
    now: number,
  ) {
    this.#began = now;
    this.#nextSample = now + shortestPause;
  }

  report(line: string): void {
    if (line === "" || this.#reported.has(line)) return;
    this.#reported.add(line);
    this.onProgress(line);
  }

  /** Whether it is time to read the last line of the program that we wait for. */
  takeSample(now: number): boolean {
    if (now < this.#nextSample) return false;
    this.#nextSample = now + Math.max(shortestPause, (now - this.#began) / 3);
    return true;
  }

  reportLastLine(name: string, line: string | undefined): void {
    if (line === undefined) return;
    this.report(`waiting for ${name}, whose last line is: ${clip(printable(line.trim()), longestLine)}`);
  }
}

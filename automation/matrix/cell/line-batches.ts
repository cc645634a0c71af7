import { Newest } from "../../system/newest";
import type { LineBatch } from "../../worker/protocol";

const maxLines = 50;

/**
 * Emits a bounded batch of lines at most every `pause` milliseconds. A test may print faster than anyone can
 * read, and each message costs the runner time and memory.
 */
export class PacedLines {
  #lines = new Newest<string>(maxLines);
  #timer: NodeJS.Timeout | undefined;

  constructor(
    readonly pause: number,
    readonly onBatch: (batch: LineBatch) => void,
  ) {}

  add(line: string): void {
    this.#lines.add(line);
    this.#timer ??= setTimeout(() => this.flush(), this.pause);
  }

  /** Emits the pending lines now. */
  flush(): void {
    clearTimeout(this.#timer);
    this.#timer = undefined;
    const batch = { lines: this.#lines.items(), leftOut: this.#lines.leftOut };
    if (batch.lines.length === 0) return;
    this.#lines = new Newest(maxLines);
    this.onBatch(batch);
  }
}

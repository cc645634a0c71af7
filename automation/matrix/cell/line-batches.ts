import { Newest } from "../../system/newest";
import type { LineBatch } from "../../worker/protocol";

const maxLines = 50;

/**
 * Groups output lines into batches of limited size, and emits at most one batch every `pause` milliseconds. The
 * limits exist because a test may print faster than anyone can read, and each message uses time and memory in
 * the parent process.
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

import { Newest } from "../../../core/base/collections";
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
  readonly #held = new Map<LineBatch, NodeJS.Timeout>();

  /** @param delay how many milliseconds each batch is held back */
  constructor(
    readonly pause: number,
    readonly delay: number,
    readonly onBatch: (batch: LineBatch) => void,
  ) {}

  add(line: string): void {
    this.#lines.add(line);
    this.#timer ??= setTimeout(() => this.#closeBatch(), this.pause);
  }

  /** Emits all pending lines now. */
  flush(): void {
    this.#closeBatch();
    for (const batch of this.#held.keys()) this.#emit(batch);
  }

  #closeBatch(): void {
    clearTimeout(this.#timer);
    this.#timer = undefined;
    const batch = { lines: this.#lines.items(), leftOut: this.#lines.leftOut };
    if (batch.lines.length === 0) return;
    this.#lines = new Newest(maxLines);
    this.#held.set(
      batch,
      setTimeout(() => this.#emit(batch), this.delay),
    );
  }

  #emit(batch: LineBatch): void {
    clearTimeout(this.#held.get(batch));
    this.#held.delete(batch);
    this.onBatch(batch);
  }
}

import { appendFileSync, closeSync, openSync } from "node:fs";
import { errorMessage } from "../base/errors";

/**
 * An append-only log file. After a write error, such as a full disk, further output is discarded. Writes are
 * synchronous, so that a command cannot print faster than the disk takes it, and the file can be rewritten at any time.
 */
export class OutputFile {
  #descriptor: number | undefined;
  #failure: string | undefined;

  constructor(file: string) {
    this.#guarded(() => (this.#descriptor = openSync(file, "a")));
  }

  write(chunk: Buffer): void {
    const descriptor = this.#descriptor;
    if (descriptor !== undefined && this.#failure === undefined)
      this.#guarded(() => appendFileSync(descriptor, chunk));
  }

  /**
   * Closes the file.
   * @returns the reason why the file is incomplete, or undefined if it is complete
   */
  close(): string | undefined {
    const descriptor = this.#descriptor;
    this.#descriptor = undefined;
    if (descriptor !== undefined) this.#guarded(() => closeSync(descriptor));
    return this.#failure;
  }

  #guarded(work: () => unknown): void {
    try {
      work();
    } catch (error) {
      this.#failure ??= errorMessage(error);
    }
  }
}

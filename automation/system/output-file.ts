import { createWriteStream, type WriteStream } from "node:fs";

/**
 * An append-only log file. After a write error, such as a full disk, further output is discarded instead of
 * blocking.
 */
export class OutputFile {
  readonly #stream: WriteStream;
  readonly #closed: Promise<void>;
  #failure: string | undefined;

  constructor(file: string) {
    this.#stream = createWriteStream(file, { flags: "a" });
    this.#closed = new Promise((resolve) => this.#stream.once("close", resolve));
    this.#stream.once("error", (error) => {
      this.#failure = error.message;
    });
  }

  /**
   * Appends a chunk.
   * @returns false if the caller should pause until `onRoom` is called
   */
  write(chunk: Buffer, onRoom: () => void): boolean {
    if (this.#failure !== undefined || this.#stream.write(chunk)) return true;
    this.#stream.once("drain", onRoom).once("close", onRoom);
    return false;
  }

  /**
   * Closes the file.
   * @returns the reason why the file is incomplete, or undefined if it is complete
   */
  async close(): Promise<string | undefined> {
    if (this.#failure === undefined) this.#stream.end();
    await this.#closed;
    return this.#failure;
  }
}

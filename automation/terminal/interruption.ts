/**
 * Handles Ctrl-C, SIGTERM and SIGHUP. The first interruption aborts `signal`, which tells the command to stop, clean up
 * and report. The second aborts `giveUp`, which tells it to exit at once and report what was not removed.
 */
export class Interruption {
  /**
   * Signals that arrive within this many seconds count as one. A single Ctrl-C may arrive twice: through the
   * process group, and again from a parent such as npm or timeout.
   */
  static readonly #sameSeconds = 0.3;
  #at = 0;
  readonly #first = new AbortController();
  readonly #second = new AbortController();
  readonly signal: AbortSignal = this.#first.signal;
  readonly giveUp: AbortSignal = this.#second.signal;
  /** Returns a message about the cleanup that follows the first Ctrl-C. Undefined if the command has no cleanup. */
  cleaning: (() => string) | undefined;
  readonly #onSignal = (): void => {
    const now = performance.now() / 1000;
    if (!this.signal.aborted) {
      this.#at = now;
      if (this.cleaning !== undefined) this.print(`interrupted: ${this.cleaning()}`);
      this.#first.abort();
    } else if (now - this.#at > Interruption.#sameSeconds) this.#second.abort();
  };

  /** Interrupts without ever abandoning the cleanup. A closing terminal may send SIGHUP several times. */
  readonly interruptOnce = (): void => {
    if (!this.signal.aborted) this.#onSignal();
  };

  constructor(
    /** Prints a message. The live terminal view replaces this function with its own. */
    public print: (text: string) => void,
    /** Adapts the commands in a message to how the program was started. */
    readonly reword = (text: string): string => text,
  ) {
    process.on("SIGINT", this.#onSignal);
    process.on("SIGTERM", this.#onSignal);
    process.on("SIGHUP", this.interruptOnce);
  }

  /** Simulates Ctrl-C. This is needed because a terminal in raw mode does not send SIGINT. */
  interrupt(): void {
    this.#onSignal();
  }

  close(): void {
    process.off("SIGINT", this.#onSignal);
    process.off("SIGTERM", this.#onSignal);
    process.off("SIGHUP", this.interruptOnce);
  }
}

/**
 * Keeps the command running if its terminal or output pipe is closed, for example by `| head -1` or because Ctrl-C
 * killed `tee`. Without an error listener, the next write would crash the process and leave its resources behind.
 * @returns a function that undoes this, once the output so far is written
 */
export function ignoreBrokenPipes(): () => Promise<void> {
  const streams = [process.stdout, process.stderr];
  for (const stream of streams) stream.on("error", throwUnlessClosed);
  return async () => {
    // A failed write emits its error after its callback.
    await Promise.all(
      streams.map((stream) => new Promise((done) => stream.write("", () => setImmediate(done)))),
    );
    for (const stream of streams) stream.off("error", throwUnlessClosed);
  };
}

function throwUnlessClosed(error: NodeJS.ErrnoException): void {
  if (error.code !== "EPIPE" && error.code !== "EIO") throw error;
}

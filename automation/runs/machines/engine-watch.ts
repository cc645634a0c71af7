import { setTimeout as pause } from "node:timers/promises";
import { httpGet } from "../../../core/engine/http-get";

/** A test's own requests may time out in a silence of this many seconds. */
const outageSeconds = 2;
/** An engine that is silent for this long is given up. ssh waits as long for a silent host. */
const lostSeconds = 30;
/** The same after Ctrl-C. */
const interruptedSeconds = 10;

/**
 * Pings an engine every second. It counts unanswered pings instead of reading a clock, so a pause of this process, as
 * after Ctrl-Z, is no outage.
 */
export class EngineWatch implements Disposable {
  /** How many outages have ended. */
  outages = 0;
  #unanswered = 0;
  #wasRefused = false;
  readonly #closed = new AbortController();
  readonly #timer: NodeJS.Timeout;

  /** @param onSilence called if the engine stays silent. The caller then disposes of the watch. */
  constructor(
    private readonly socketPath: string,
    interrupted: AbortSignal,
    onSilence: (seconds: number) => void,
  ) {
    this.#timer = setInterval(() => {
      if (this.#unanswered >= (interrupted.aborted ? interruptedSeconds : lostSeconds)) {
        onSilence(this.#unanswered);
        return;
      }
      this.#unanswered++;
      void this.#ping();
    }, 1000).unref();
  }

  /** Waits until the engine answers, or the watch ends. */
  async settled(): Promise<void> {
    while (!this.#closed.signal.aborted && !(await this.#ping())) await pause(200);
  }

  [Symbol.dispose](): void {
    clearInterval(this.#timer);
    this.#closed.abort();
  }

  async #ping(): Promise<boolean> {
    // A signal of its own keeps the pending pings from piling their listeners on one.
    const signal = AbortSignal.any([this.#closed.signal]);
    const answer = await httpGet({ socketPath: this.socketPath }, "/_ping", {}, signal).catch(
      () => undefined,
    );
    if (answer?.status !== 200) {
      this.#wasRefused = true;
      return false;
    }
    if (this.#wasRefused || this.#unanswered > outageSeconds) this.outages++;
    this.#wasRefused = false;
    this.#unanswered = 0;
    return true;
  }
}

import { setTimeout as pause } from "node:timers/promises";

/** The result of one poll. */
export interface PollResult<T> {
  readonly state: "ready" | "waiting" | "hopeless";
  readonly value: T;
}

export interface WaitOptions {
  readonly timeoutSeconds: number;
  readonly pauseMilliseconds: number;
  readonly signal?: AbortSignal | undefined;
}

export interface WaitResult<T> {
  readonly ended: "ready" | "hopeless" | "deadline";
  readonly value: T;
  readonly seconds: number;
}

/**
 * Polls until the result is ready, a permanent failure occurs, or the timeout expires. Rejects if the signal aborts.
 */
export async function waitFor<T>(
  look: () => Promise<PollResult<T>>,
  options: WaitOptions,
): Promise<WaitResult<T>> {
  const started = performance.now();
  const seconds = (): number => (performance.now() - started) / 1000;
  for (;;) {
    options.signal?.throwIfAborted();
    const { state, value } = await look();
    if (state !== "waiting") return { ended: state, value, seconds: seconds() };
    if (seconds() >= options.timeoutSeconds) return { ended: "deadline", value, seconds: seconds() };
    await pause(options.pauseMilliseconds, undefined, { signal: options.signal });
  }
}

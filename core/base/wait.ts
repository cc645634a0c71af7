// Impure.
import { addAbortListener, once } from "node:events";
import { setTimeout as pause } from "node:timers/promises";

/** The result of one poll. */
export interface PollResult<T> {
  readonly state: "ready" | "waiting" | "hopeless";
  readonly value: T;
}

export interface WaitOptions {
  readonly timeoutSeconds: number;
  readonly pauseMilliseconds: number;
  /** Whether to lengthen the pause after a slow poll, as `gentlePause` does. */
  readonly isGentle?: boolean;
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
    const began = performance.now();
    const { state, value } = await look();
    if (state !== "waiting") return { ended: state, value, seconds: seconds() };
    if (seconds() >= options.timeoutSeconds) return { ended: "deadline", value, seconds: seconds() };
    const took = options.isGentle === true ? performance.now() - began : 0;
    await pause(gentlePause(options.pauseMilliseconds, took), undefined, { signal: options.signal });
  }
}

/** Like `waitFor`, for a value that is either good or not yet good. */
export function waitUntil<T>(
  read: () => T | Promise<T>,
  isGood: (value: T) => boolean,
  options: WaitOptions,
): Promise<WaitResult<T>> {
  return waitFor(async () => {
    const value = await read();
    return { state: isGood(value) ? "ready" : "waiting", value };
  }, options);
}

/**
 * A slow poll means a busy node or machine, and more polls would slow down the very thing that they wait for. So polling
 * takes only a tenth of the time, unless that would need more than four times the usual pause.
 */
export function gentlePause(usualMilliseconds: number, pollMilliseconds: number): number {
  return Math.min(Math.max(usualMilliseconds, 9 * pollMilliseconds), 4 * usualMilliseconds);
}

/**
 * Waits for `work`, but no longer than `seconds`, which may be infinite. The work itself is not cancelled.
 * @param otherwise gives the result, or throws, if the time runs out or the signal aborts first
 */
export async function within<T, Late>(
  work: Promise<T>,
  seconds: number,
  otherwise: () => Late,
  signal?: AbortSignal,
): Promise<T | Late> {
  let timer: NodeJS.Timeout | undefined;
  let listener: Disposable | undefined;
  const late = new Promise<void>((resolve) => {
    if (Number.isFinite(seconds)) timer = setTimeout(resolve, seconds * 1000);
    listener = signal && addAbortListener(signal, () => resolve());
  });
  try {
    return await Promise.race([work, late.then(otherwise)]);
  } finally {
    clearTimeout(timer);
    listener?.[Symbol.dispose]();
  }
}

/** Resolves when the signal is aborted, or at once if it already is. */
export async function aborted(signal: AbortSignal): Promise<void> {
  if (!signal.aborted) await once(signal, "abort");
}

/** Like `Promise.all`, but fails only after all the work has ended, so that a cleanup misses nothing still being created. */
export async function allWhenSettled<T>(work: readonly Promise<T>[]): Promise<T[]> {
  await Promise.allSettled(work);
  return Promise.all(work);
}

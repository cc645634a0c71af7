import { aborted } from "../../engine/aborted";
import { waitFor } from "../../readiness/wait";

/** Calls `look` repeatedly until it returns a value. Returns undefined on timeout or if the signal aborts. */
export async function poll<T>(
  look: () => Promise<T | undefined>,
  seconds: number,
  signal: AbortSignal,
  { isGentle = false } = {},
): Promise<T | undefined> {
  const { value } = await waitFor(
    async () => {
      const found = signal.aborted ? undefined : await look();
      return { state: found !== undefined ? "ready" : signal.aborted ? "hopeless" : "waiting", value: found };
    },
    { timeoutSeconds: seconds, pauseMilliseconds: 150, isGentle },
  );
  return value;
}

/** Waits for a promise. Returns undefined if the signal aborts, or after `seconds`, which may be infinite. */
export async function within<T>(
  event: Promise<T>,
  seconds: number,
  signal: AbortSignal,
): Promise<T | undefined> {
  const late = new AbortController();
  const timer = Number.isFinite(seconds) ? setTimeout(() => late.abort(), seconds * 1000) : undefined;
  try {
    return await Promise.race([event, aborted(AbortSignal.any([signal, late.signal])).then(() => undefined)]);
  } finally {
    clearTimeout(timer);
    late.abort();
  }
}

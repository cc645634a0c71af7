import { waitFor } from "../../core/base/wait";

/** Calls `look` repeatedly until it returns a value. Returns undefined on timeout or if the signal aborts. */
export async function poll<T>(
  look: () => Promise<T | undefined>,
  seconds: number,
  signal: AbortSignal,
  { isGentle = false, pauseMilliseconds = 150 } = {},
): Promise<T | undefined> {
  const { value } = await waitFor(
    async () => {
      const found = signal.aborted ? undefined : await look();
      return { state: found !== undefined ? "ready" : signal.aborted ? "hopeless" : "waiting", value: found };
    },
    { timeoutSeconds: seconds, pauseMilliseconds, isGentle },
  );
  return value;
}

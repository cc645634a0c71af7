import { addAbortListener } from "node:events";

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

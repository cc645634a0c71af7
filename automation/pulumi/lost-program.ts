/** How long a program may take to exit by itself after an uncaught error. */
const exitGraceSeconds = 10;

/**
 * Runs a Pulumi operation, and aborts it if its program has an uncaught error. The SDK may otherwise wait
 * forever for the program to continue.
 * @throws the uncaught error
 */
export async function abortOnUncaughtError<T>(
  signal: AbortSignal,
  work: (signal: AbortSignal) => Promise<T>,
  seconds = exitGraceSeconds,
): Promise<T> {
  const lost = new AbortController();
  let timer: NodeJS.Timeout | undefined;
  const onError = (error: Error): void => {
    timer ??= setTimeout(() => lost.abort(error), seconds * 1000);
  };
  process.on("uncaughtExceptionMonitor", onError);
  try {
    return await work(AbortSignal.any([signal, lost.signal]));
  } catch (error) {
    throw lost.signal.aborted ? lost.signal.reason : error;
  } finally {
    clearTimeout(timer);
    process.off("uncaughtExceptionMonitor", onError);
  }
}

import { errorMessage } from "../../../core/base/errors";
import { isPrecondition } from "../../../core/connection/failure";

/** A program's uncaught error, which may never have reached Pulumi's events. */
export class UncaughtError extends Error {}

/** How long a program may take to exit by itself after an uncaught error. */
const exitGraceSeconds = 10;

/**
 * Runs a Pulumi operation, and aborts it if its program has an uncaught error. The SDK may otherwise wait
 * forever for the program to continue.
 * @throws UncaughtError, unless the error is a failed precondition, which has its own exit code
 */
export async function abortOnUncaughtError<T>(
  signal: AbortSignal,
  work: (signal: AbortSignal) => Promise<T>,
): Promise<T> {
  const lost = new AbortController();
  let timer: NodeJS.Timeout | undefined;
  const onError = (error: Error): void => {
    timer ??= setTimeout(() => lost.abort(error), exitGraceSeconds * 1000);
  };
  process.on("uncaughtExceptionMonitor", onError);
  try {
    return await work(AbortSignal.any([signal, lost.signal]));
  } catch (error) {
    if (!lost.signal.aborted) throw error;
    const cause: unknown = lost.signal.reason;
    throw isPrecondition(cause) ? cause : new UncaughtError(errorMessage(cause), { cause });
  } finally {
    clearTimeout(timer);
    process.off("uncaughtExceptionMonitor", onError);
  }
}

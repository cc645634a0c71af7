/** Returns the message of any thrown value. */
export function errorMessage(error: unknown): string {
  return isError(error) ? error.message : String(error);
}

/** Like `instanceof Error`, which under Jest is false for Node's own errors, because they come from another context. */
export function isError(value: unknown): value is Error {
  return value instanceof Error || Error.isError(value);
}

/** Returns the result of `work`, or undefined if it throws. For cases in which the reason does not matter. */
export function orUndefined<T>(work: () => T): T | undefined {
  try {
    return work();
  } catch {
    return undefined;
  }
}

/** Thrown if this machine lacks a prerequisite. The message includes the remedy, and the command exits with code 3. */
export class PreconditionError extends Error {
  override readonly name = "PreconditionError";
}

/** Acts on a decision that may be a refusal. @throws PreconditionError if there is a reason */
export function refuseWith(reason: string | undefined): void {
  if (reason !== undefined) throw new PreconditionError(reason);
}

/** Thrown if an ssh host is unusable. The message names the host, the cause and the remedy. */
export class HostError extends Error {
  override readonly name = "HostError";
}

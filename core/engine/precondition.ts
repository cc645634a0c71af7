import { NoEngineError } from "./docker";
import { HostError } from "./ssh/link";

/** Thrown if this machine lacks a prerequisite. The message includes the remedy, and the command exits with code 3. */
export class PreconditionError extends Error {
  override readonly name = "PreconditionError";
}

/** Whether an error is caused by this machine or a host, rather than by a bug or the user's config file. */
export function isPrecondition(error: unknown): error is Error {
  return [PreconditionError, NoEngineError, HostError].some((kind) => error instanceof kind);
}

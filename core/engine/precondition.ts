import { NoEngineError } from "./docker";
import { HostError } from "./ssh/link";
import { PreconditionError } from "../base/errors";

/** Whether an error is caused by this machine or a host, rather than by a bug or the user's config file. */
export function isPrecondition(error: unknown): error is Error {
  return [PreconditionError, NoEngineError, HostError].some((kind) => error instanceof kind);
}

import { getStack, type Resource, ResourceError, RunError } from "@pulumi/pulumi";
import { forThisShell } from "../system/invocation";
import { isPrecondition } from "../connection/failure";
import { shortName } from "./stack-name";

/** The errors that inline programs threw, keyed by stack name. */
const refusals = new Map<string, Error>();

/**
 * Wraps an inline program, and saves any PreconditionError that it throws so that `takeRefusal` can return it.
 * Otherwise Pulumi's SDK would print the error with a stack trace and return only its text.
 */
export function catchRefusal<Outputs>(program: () => Promise<Outputs>): () => Promise<Outputs> {
  return async () => {
    try {
      return await program();
    } catch (error) {
      if (!isPrecondition(error)) throw error;
      refusals.set(getStack(), error);
      throw new RunError("stopped before any change");
    }
  };
}

/** Creates an error that Pulumi reports as it is, without a stack trace, for a problem that the user can fix. */
export function refusal(text: string, resource?: Resource): ResourceError {
  const message = forThisShell(text);
  // Overwrite `stack` as well as hiding it, because the SDK prints `stack` for any error that is thrown after the
  // user's program has returned.
  const error = Object.assign(new ResourceError(message, resource, true), { stack: message });
  // The SDK prefixes the message with `error serializing property` for each input or output that awaits the error.
  const ignore = (): void => undefined;
  return Object.defineProperty(error, "message", { get: () => message, set: ignore });
}

/** Returns the error that `catchRefusal` saved for the stack named in these Pulumi arguments, if any. */
export function takeRefusal(args: readonly string[]): Error | undefined {
  const stack = shortName(args[args.indexOf("--stack") + 1] ?? "");
  const error = refusals.get(stack);
  refusals.delete(stack);
  return error;
}

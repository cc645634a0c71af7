import { getStack, RunError } from "@pulumi/pulumi";
import { isPrecondition } from "../../engine/precondition";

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

/** Returns the error that `catchRefusal` saved for the stack named in these Pulumi arguments, if any. */
export function takeRefusal(args: readonly string[]): Error | undefined {
  const stack = args[args.indexOf("--stack") + 1] ?? "";
  const refusal = refusals.get(stack);
  refusals.delete(stack);
  return refusal;
}

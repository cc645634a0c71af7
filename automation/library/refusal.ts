import { type Resource, ResourceError } from "@pulumi/pulumi";

/** Creates an error that Pulumi reports without a stack trace, for a problem that the user can fix. */
export function refusal(message: string, resource: Resource): ResourceError {
  // Hiding the stack is not enough: once the user's program has returned, the SDK prints `stack` for any error.
  return Object.assign(new ResourceError(message, resource, true), { stack: message });
}

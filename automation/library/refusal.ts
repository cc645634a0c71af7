import { type Resource, ResourceError } from "@pulumi/pulumi";

/** Creates an error that Pulumi reports without a stack trace, for a problem that the user can fix. */
export function refusal(message: string, resource: Resource): ResourceError {
  // Overwrite `stack` as well as hiding it, because the SDK prints `stack` for any error that is thrown after the
  // user's program has returned.
  return Object.assign(new ResourceError(message, resource, true), { stack: message });
}

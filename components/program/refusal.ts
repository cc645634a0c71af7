import { type Resource, ResourceError } from "@pulumi/pulumi";
import { forThisShell } from "../../core/system/invocation";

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

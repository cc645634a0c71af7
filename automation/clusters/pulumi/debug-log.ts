import { log } from "@pulumi/pulumi";

/**
 * Disables the SDK's debug log, which contains every engine response, including secrets. `pulumi up --json`
 * prints that log, and the Automation API writes it to a temporary file. The SDK has no setting to turn it
 * off.
 */
export function silenceDebugLog(): void {
  Object.assign(log, { debug: () => Promise.resolve() });
}

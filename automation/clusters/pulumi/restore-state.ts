import type { Stack } from "@pulumi/pulumi/automation";
import type { StackState } from "./state";

/** The format of `pulumi stack export`. */
const version = 3;

/** Replaces a damaged state with a copy from `copyOfDamagedState`, whose secrets are still encrypted. */
export async function restoreState(stack: Stack, deployment: StackState): Promise<void> {
  await stack.importStack({ version, deployment });
}

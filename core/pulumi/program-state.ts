import { setTimeout as pause } from "node:timers/promises";
import * as pulumi from "@pulumi/pulumi";
import type { StateResource } from "./state";

/** The fields of a resource that a running Pulumi program can read. The resource's inputs are not available. */
export type OwnResource = Pick<StateResource, "type" | "urn" | "outputs">;

/**
 * Caches the stack's resources separately for each connection to Pulumi's engine, because one process may run
 * the programs of several stacks.
 */
const read = new WeakMap<object, Promise<OwnResource[]>>();

/** The full name of the running program's stack. */
export function ownStack(): string {
  return `${pulumi.getOrganization()}/${pulumi.getProject()}/${pulumi.getStack()}`;
}

/** The resources of the running program's stack, as of its last update. Empty outside Pulumi. */
export async function ownState(): Promise<OwnResource[]> {
  const monitor = pulumi.runtime.getMonitor() as object | undefined;
  if (monitor === undefined) return [];
  const state = read.get(monitor) ?? readState();
  read.set(monitor, state);
  return state;
}

async function readState(triesLeft = 20): Promise<OwnResource[]> {
  // Read the stack's resources through Pulumi's built-in provider. A StackReference would see only stack
  // outputs, and would add a resource.
  const token = "pulumi:pulumi:readStackResourceOutputs";
  try {
    const answer = (await pulumi.runtime.invoke(token, { stackName: ownStack() })) as {
      outputs?: Record<string, Omit<OwnResource, "urn">>;
    };
    return Object.entries(answer.outputs ?? {}).map(([urn, resource]) => ({ ...resource, urn }));
  } catch (error) {
    // A file backend briefly empties the state's `.attrs` file each time Pulumi saves the state.
    if (triesLeft === 0 || !String(error).includes("failed to load checkpoint: EOF")) throw error;
    await pause(100);
    return readState(triesLeft - 1);
  }
}

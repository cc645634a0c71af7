import { existsSync } from "node:fs";
import * as path from "node:path";
import type { Stack } from "@pulumi/pulumi/automation";
import { packageRoot } from "../../system/paths";
// eslint-disable-next-line no-restricted-imports -- this reads only paths from the state, not a plan
import { readStateFile } from "./backend";
import { encryptedState } from "./encrypted-state";
import type { StackState, StateResource } from "./state";

type Properties = NonNullable<StateResource["inputs"]>;

/**
 * Points a stack's commands at this installation, if the Node or the helper program that they name is gone. Pulumi
 * deletes a command with the paths in the state, so it could not otherwise remove what an earlier installation created.
 */
export async function followMovedHelpers(stack: Stack): Promise<void> {
  const onDisk = readStateFile(stack.name);
  if (onDisk !== undefined && withPresentHelpers(onDisk) === undefined) return;
  const state = await encryptedState(stack);
  const deployment = withPresentHelpers((state.deployment ?? {}) as StackState);
  if (deployment !== undefined) await stack.importStack({ ...state, deployment });
}

/** Returns the state with the paths of this installation for those that are gone, or undefined if none is. */
function withPresentHelpers(state: StackState): StackState | undefined {
  const { resources = [] } = state;
  const changed = resources.map((resource) => {
    if (resource.type !== "command:local:Command") return resource;
    const [inputs, outputs] = [resource.inputs, resource.outputs].map(withPresentHelper);
    if (inputs === undefined && outputs === undefined) return resource;
    return { ...resource, ...(inputs && { inputs }), ...(outputs && { outputs }) };
  });
  return changed.some((resource, at) => resource !== resources[at])
    ? { ...state, resources: changed }
    : undefined;
}

function withPresentHelper(properties: Properties | undefined): Properties | undefined {
  const interpreter: unknown[] = Array.isArray(properties?.interpreter) ? properties.interpreter : [];
  const [node, program, ...rest] = interpreter;
  if (typeof node !== "string" || typeof program !== "string") return undefined;
  const [, belowDist] = /^.*\/dist\/(.+\.js)$/.exec(program) ?? [];
  if (belowDist === undefined || (existsSync(node) && existsSync(program))) return undefined;
  const ours = path.join(packageRoot, "dist", belowDist);
  return existsSync(ours) ? { ...properties, interpreter: [process.execPath, ours, ...rest] } : undefined;
}

import { existsSync } from "node:fs";
import * as path from "node:path";
import { packageRoot } from "../../core/system/paths";
import { editState, type KnownStack } from "../../core/pulumi/stack-state";
import type { StackState, StateResource } from "../../core/pulumi/state";

type Properties = NonNullable<StateResource["inputs"]>;

/**
 * Points a stack's commands at this installation, if the Node or the helper program that they name is gone. Pulumi
 * deletes a command with the paths in the state, so it could not otherwise remove what an earlier installation created.
 */
export async function followMovedHelpers(stack: KnownStack): Promise<void> {
  if (withPresentHelpers(stack.state) !== undefined) await editState(stack, withPresentHelpers);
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

import { existsSync } from "node:fs";
import * as path from "node:path";
import { packageRoot } from "../../core/system/paths";
import type { StackState, StateResource } from "../../core/pulumi/state";

type Properties = NonNullable<StateResource["inputs"]>;

/** Returns the state with the paths of this installation for those that are gone, or undefined if none is. */
export function withPresentHelpers(state: StackState): StackState | undefined {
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

import { isTcp } from "../../core/engine/engine-choice";
import { noOverrides, overridingVariables } from "../../core/engine/provider-settings";
import type { StackState, StateResource } from "../../core/pulumi/state";

/**
 * Returns the state with Docker providers that ignore the variables which would lead them to another engine. Returns
 * undefined if none of those is set, or the providers ignore them already.
 */
export function withoutOverrides(state: StackState): StackState | undefined {
  if (Object.values(overridingVariables).every((name) => (process.env[name] ?? "") === "")) return undefined;
  const { resources = [] } = state;
  if (!resources.some(followsVariables)) return undefined;
  const pinned = (resource: StateResource): StateResource => {
    const { host } = resource.inputs ?? {};
    // An engine on TCP gets its certificates from the variable.
    const settings = {
      ...noOverrides,
      ...(typeof host === "string" && isTcp(host) && { certPath: undefined }),
    };
    return { ...resource, inputs: { ...resource.inputs, ...settings } };
  };
  return { ...state, resources: resources.map((one) => (followsVariables(one) ? pinned(one) : one)) };
}

function followsVariables({ type, urn, inputs }: StateResource): boolean {
  return type === "pulumi:providers:docker" && urn.includes("mesos:cluster:") && inputs?.context !== "";
}

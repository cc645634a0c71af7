// Recognises the steps in Pulumi's preview that only bring an earlier release's resources up to date.
import type { Operation } from "../../core/model/changes";

interface Step {
  readonly type: string;
  readonly name: string;
  readonly operation: Operation;
  readonly properties: readonly string[];
}

/**
 * Whether an update only removes the paths that an earlier release stored with a command: those of Node, the helper and
 * the ssh keys. Such an update reruns the helper, but does not change the cluster. The same holds if it drops the helper
 * altogether, as for an app's own command.
 */
export function onlyPathChanged({ operation, properties }: Step): boolean {
  return operation === "update" && properties.includes("interpreter");
}

/**
 * Whether an update only loads a host's firewall rules with this release's script. The rules come from the plan, so a
 * preview already shows any change to them.
 */
export function onlyScriptChanged({ type, name, operation, properties }: Step): boolean {
  const isFirewall = type === "command:local:Command" && name.endsWith("-firewall");
  return isFirewall && operation === "update" && properties.join() === "stdin";
}

/**
 * Whether an operation changes only how Pulumi reaches a host: the path of a helper in the provider's ssh options, or a
 * setup script that moves from an earlier release's remote command to a local one. A changed login shows in the plan.
 */
export function onlyTransportChanged(found: Step, all: readonly Step[]): boolean {
  const { type, name, operation, properties } = found;
  // Pulumi adds its built-in provider when the program looks for those remote commands in the state.
  if (type === "pulumi:providers:pulumi") return true;
  if (type === "pulumi:providers:docker") return operation === "update" && !properties.includes("host");
  const twins = all.filter((one) => one.name === name).map((one) => `${one.type} ${one.operation}`);
  return (
    twins.includes("command:local:Command create") &&
    twins.some((one) => /^command:remote:Command (?:update|delete)$/.test(one))
  );
}

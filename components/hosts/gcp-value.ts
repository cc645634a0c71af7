import type * as pulumi from "@pulumi/pulumi";
import type { GcpMachinePlan, GcpPlan } from "../../plan/hosts/gcp";

type Setting =
  | "project"
  | "region"
  | "zones"
  | "machineType"
  | "machineImage"
  | "disk"
  | "spot"
  | "labels"
  | "ttl";

/** Reads a value from the machines' plan, as soon as the settings that it depends on are known. */
export type GcpValue<Plan = GcpPlan> = <Value>(
  settings: readonly Setting[],
  pick: (plan: Plan) => Value,
) => pulumi.Input<Value>;

/** Narrows `value` to the plan of one machine. */
export function machineValue(value: GcpValue, machine: GcpMachinePlan): GcpValue<GcpMachinePlan> {
  return (settings, pick) =>
    value(settings, ({ machines }) => pick(machines.find(({ key }) => key === machine.key) ?? machine));
}

/** The `project` argument of a resource. Pulumi omits an input that resolves to undefined. */
export function projectOf(value: GcpValue): pulumi.Input<string | undefined> {
  return value(["project"], ({ project }) => project);
}

import type * as pulumi from "@pulumi/pulumi";
import type { GcpMachinePlan, GcpPlan } from "../../core/placement/gcp";

export const settingKeys = [
  ...(["project", "region", "zones", "machineType", "machineImage"] as const),
  ...(["disk", "spot", "labels", "ttl"] as const),
];

/** Reads a value from the machines' plan, as soon as the settings that it depends on are known. */
export type GcpValue<Plan = GcpPlan> = <Value>(
  settings: readonly (typeof settingKeys)[number][],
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

/** Machines that are already planned. A program passes `GcpMachinesArgs` instead. */
export interface GcpHostsArgs {
  readonly plan: GcpPlan;
  /**
   * Supplies the values that depend on settings, if `plan` has only the names and addresses.
   * @hidden
   */
  readonly value?: GcpValue;
  /** IPv4 ranges that may connect over SSH, overriding those in the plan. */
  readonly sshFrom?: pulumi.Input<string[]>;
  /**
   * Whether to adopt the machines that mesos-matrix 0.1 created in this stack, whose resource names lack the pool name
   * as a prefix. Defaults to true.
   */
  readonly adoptUnprefixed?: boolean;
  /** A precondition check. Nothing is created in Google Cloud until its promise resolves. */
  readonly check?: (hosts: pulumi.Resource) => Promise<void>;
}

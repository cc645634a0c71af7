// Pure.
import { type GcpPlan, hasSecureBoot } from "../../../core/placement/gcp";

/** An organisation policy, as Resource Manager's `getEffectiveOrgPolicy` reports it. */
export interface Policy {
  readonly booleanPolicy?: { readonly enforced?: boolean };
  readonly listPolicy?: { readonly allValues?: string; readonly allowedValues?: readonly string[] };
}

/** Whether the policy of a constraint that concerns our machines is sure to forbid the planned ones. */
export function violates(
  plan: GcpPlan,
  constraint: string,
  { booleanPolicy, listPolicy = {} }: Policy,
): boolean {
  if (constraint === "compute.requireShieldedVm" && plan.machines.every(({ image }) => hasSecureBoot(image)))
    return false;
  if (booleanPolicy?.enforced === true || listPolicy.allValues === "DENY") return true;
  // The values name single machines: projects/P/zones/Z/instances/NAME. Only the start of our names is known yet.
  const { allowedValues: allowed = [] } = listPolicy;
  const mayBeOurs = (value: string): boolean =>
    !value.includes("/instances/") || value.includes(`/instances/${plan.network}-`);
  return allowed.length > 0 && !allowed.some(mayBeOurs);
}

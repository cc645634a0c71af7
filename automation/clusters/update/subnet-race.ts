// Reservations keep one user's clusters apart. Another user or CI job on the same engine does not see them, and may
// create a network in a cluster's subnet between our planning and Pulumi's creation of the network.
import type { WorkOptions } from "../../../core/engine/docker-stream";
import type { ClusterChange } from "../../../core/plan/cluster-change";
import { hasFixedPorts } from "../../../core/plan/fixed-ports";
import { readDeployed } from "../../../core/inventory/deployed";
import { avoidSubnet } from "../../../core/checks/subnet";

/** Whether the engine refused a network because its subnet is in use. @param errors Pulumi's error messages */
export function lostSubnet(errors: readonly string[]): boolean {
  return errors.some((text) =>
    /Pool overlaps with other one|networks have overlapping IPv4|subnet \S+ is already used/.test(text),
  );
}

/**
 * Plans a cluster again after it has lost its subnet, with the same images and owner.
 * @throws PreconditionError if no other subnet is free
 */
export async function inOtherSubnet({ after }: ClusterChange, options: WorkOptions): Promise<ClusterChange> {
  const { spec, plan, ownership } = after;
  const subnet = plan.network?.subnet ?? "";
  options.say(`another network has taken ${subnet}; choosing another subnet`);
  avoidSubnet(subnet);
  const { planChange } = await import("../../../core/change/change.js");
  return planChange(spec, {
    ...options,
    deployed: await readDeployed(spec.name),
    ownership,
    images: plan.images,
    fixedPorts: hasFixedPorts(plan),
  });
}

import type { Stack } from "@pulumi/pulumi/automation";
import { COMMAND, typeAndName } from "../../../plan/logical-names";
import { machineUrns } from "../hosts/gcp/leftovers";
import { resourcesOf } from "../inventory/deployed";
import { recordedHosts } from "../inventory/host-record";
import { forgetHosts } from "./removal";

/**
 * Queries Google Cloud for the cluster's machines. Deleted machines and their resources are dropped from the
 * stack, so that the next update recreates them. A plain Pulumi refresh would fail, because it would try to
 * reach their Docker engines.
 * @returns the keys of the deleted machines
 */
export async function forgetDeletedMachines(
  cluster: string,
  stack: Stack,
  signal: AbortSignal,
): Promise<string[]> {
  await stack.refresh({ suppressOutputs: true, showSecrets: false, target: [machineUrns], signal });
  const names = new Set((await resourcesOf(stack)).map(({ urn }) => typeAndName(urn)[1]));
  const deleted = recordedHosts(cluster)
    .map(({ key }) => key)
    .filter((key) => !names.has(key) && names.has(COMMAND.machine(key)));
  if (deleted.length > 0) await forgetHosts(cluster, deleted, stack);
  return deleted;
}

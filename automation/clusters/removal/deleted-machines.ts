import { failureMessage } from "../../../core/connection/failure";
import { belongsTo, COMMAND, typeAndName } from "../../../core/model/logical-names";
import { removeRecordedHosts, recordedHosts } from "../../../core/records/host-record";
import { isRefusal } from "../../../core/pulumi/failure";
import {
  destroyStack,
  editState,
  exportState,
  type KnownStack,
  refreshStack,
} from "../../../core/pulumi/stack-state";
import { withoutDanglingReferences } from "../../../core/pulumi/state";
import { dropHosts } from "./drop-hosts";
import { advise } from "../../../core/base/advice";
import { printable } from "../../../core/base/text";
import { googleRefusalsIn } from "../../../core/gcp/refusals";

/** The `--target` pattern that selects a stack's machines. */
const machineUrns = "**:Instance::*";

/**
 * Queries Google Cloud for the cluster's machines. Deleted machines and their resources are dropped from the
 * stack, so that the next update recreates them. A plain Pulumi refresh would fail, because it would try to
 * reach their Docker engines.
 * @returns the keys of the deleted machines
 */
export async function dropDeletedMachines(stack: KnownStack, cluster = stack.name): Promise<string[]> {
  await refreshAndRepair(stack, machineUrns);
  const { resources = [] } = (await exportState(stack.name, stack.program)).deployment;
  const names = new Set(
    resources.filter((one) => belongsTo(cluster, one)).map(({ urn }) => typeAndName(urn)[1]),
  );
  const deleted = recordedHosts(cluster).filter(
    ({ key }) => !names.has(key) && names.has(COMMAND.machine(key)),
  );
  const keys = deleted.map(({ key }) => key);
  await dropHosts(stack, deleted, cluster);
  if (keys.length > 0) removeRecordedHosts(cluster, keys);
  return keys;
}

/**
 * Before 3.254.0, a refresh that drops a resource leaves its URN in the `replaceWith` of others, and Pulumi then rejects
 * the state. See https://github.com/pulumi/pulumi/pull/23927. This can go when we require that version.
 */
export async function refreshAndRepair(stack: KnownStack, target: string): Promise<void> {
  const failure = await refreshStack(stack, target).then(
    () => undefined,
    (error: unknown) => error as Error,
  );
  if (failure !== undefined && isRefusal(failure)) throw failure;
  const isRepaired = await editState(stack, withoutDanglingReferences);
  if (failure === undefined) return;
  if (!isRepaired) throw failure;
  await refreshAndRepair(stack, target);
}

/**
 * Destroys a stack that has machines, and tries twice, because they cannot be removed by label afterwards.
 * @returns a description of what is left, if anything
 */
export async function deleteMachines(
  stack: KnownStack,
  onProgress: (text: string) => void,
  pulumi = { refreshStack: refreshAndRepair, destroyStack },
): Promise<string[]> {
  // Refresh the machines first. The cloud may already have deleted them, and the provider fails to delete a
  // missing instance (hashicorp/terraform-provider-google
  // google/services/compute/resource_compute_instance.go). Any other problem with the stack is reported by
  // the destroy below.
  await pulumi.refreshStack(stack, machineUrns).catch(() => undefined);
  for (let tries = 2; ; tries--) {
    try {
      await pulumi.destroyStack(stack);
      return [];
    } catch (error) {
      if (isRefusal(error)) throw error;
      if (tries === 1) return [await gcpLeftoversMessage(stack.name, failureMessage(error))];
      onProgress("the removal failed; trying once more");
    }
  }
}

/**
 * Builds a message about the resources that remain in Google Cloud after a failed removal. It explains why they
 * remain and how to remove them.
 * @param failure Pulumi's error message
 */
async function gcpLeftoversMessage(name: string, failure: string): Promise<string> {
  const exported = await exportState(name).catch(() => undefined);
  const left = (exported?.deployment.resources ?? [])
    .filter(({ type }) => type.startsWith("gcp:"))
    .map(({ type, outputs }) => {
      const { name: id = "", email = id, project } = outputs as Record<string, string | undefined>;
      return { project, text: `${type.replace(/^.*\/|:\w+$/g, "")} ${email}` };
    });
  const refusals = googleRefusalsIn(failure, left[0]?.project ?? "PROJECT");
  return [
    left.length === 0
      ? `the machines of ${name}`
      : `${left.map(({ text }) => text).join(", ")} in Google Cloud`,
    ...(refusals.length > 0 ? refusals : [printable(failure.split("\n")[0] ?? "")]),
    `To remove the rest, run: ${advise("down", { name, kind: "lasting" })}`,
  ].join("\n");
}

import type { Stack } from "@pulumi/pulumi/automation";
import { failureMessage } from "../../../engine/failure";
import { machineUrns } from "../hosts/gcp/leftovers";
import { isWrongPassphrase } from "../pulumi/failure";
import { otherHolder } from "../pulumi/stack-lock";

/** The result of destroying a stack. On success, both fields are undefined. */
export interface Destroyed {
  /** Set if another process has locked the stack, in which case nothing was destroyed. */
  readonly holder?: string;
  readonly failure?: string;
}

/**
 * Destroys a stack's resources.
 * @param machines whether the stack has cloud machines; if so, a failed destroy is retried, because machines
 * cannot be removed by label afterwards
 */
export async function destroyStack(
  stack: Pick<Stack, "destroy" | "refresh">,
  onProgress: (text: string) => void,
  machines: boolean,
): Promise<Destroyed> {
  // Refresh the machines first. The cloud may already have deleted them, and the provider fails to delete a
  // missing instance (hashicorp/terraform-provider-google
  // google/services/compute/resource_compute_instance.go). Any other problem with the stack is reported by
  // the destroy below.
  if (machines)
    await stack
      .refresh({ suppressOutputs: true, showSecrets: false, target: [machineUrns] })
      .catch(() => undefined);
  for (let tries = machines ? 2 : 1; ; tries--) {
    try {
      // Continue after errors, so that one unreachable host does not prevent the cleanup of the other hosts.
      await stack.destroy({ suppressOutputs: true, showSecrets: false, continueOnError: true });
      return {};
    } catch (error) {
      const holder = otherHolder(error);
      if (holder !== undefined) return { holder };
      if (isWrongPassphrase(failureMessage(error))) return { failure: failureMessage(error) };
      if (tries > 1) onProgress("the removal failed; trying once more");
      if (!machines) onProgress("the stack's state is not clean; removing by label");
      if (tries === 1) return { failure: failureMessage(error) };
    }
  }
}

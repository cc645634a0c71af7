import type { Stack } from "@pulumi/pulumi/automation";
import { advisedCluster } from "../../../core/inventory/advised-cluster";
import { advise } from "../../../core/base/advice";
import type { GcpHosts } from "../../../components/hosts/gcp-hosts";
import type { GcpTargetSpec } from "../../../core/model/spec/spec";
import { catchRefusal } from "../../../core/pulumi/program-refusal";

/**
 * The `--target` pattern for the SSH firewall rule (components/hosts/gcp-network.ts). It matches the rule
 * with or without a name prefix.
 */
export const sshRule = "**:Firewall::*firewall-ssh";

/**
 * Updates the SSH firewall rule to allow this machine's current address, which may have changed since the cloud
 * machines were created. If the rule is out of date, Pulumi cannot even refresh the machines. No other resource
 * is changed.
 * @param machines a function that declares the machines in the same way as the stack's own program
 */
export async function updateSshRule(
  stack: Pick<Stack, "up">,
  machines: () => Promise<GcpHosts | undefined>,
  signal: AbortSignal,
): Promise<void> {
  const program = catchRefusal(async (): Promise<object> => ({ hosts: (await machines())?.pool }));
  await stack.up({ program, target: [sshRule], signal, suppressOutputs: true, showSecrets: false });
}

/** Builds a hint with the likely cause and the fix for unreachable Google Cloud machines. */
export function unreachableMachinesRemedy(cluster: string, { sshFrom }: GcpTargetSpec): string {
  const from = sshFrom === undefined ? "this machine's address" : `${sshFrom.join(", ")} (sshFrom)`;
  return `the machines of ${cluster} accept ssh only from ${from}\nset sshFrom to your public address, or remove them with ${advise("down", advisedCluster(cluster))}`;
}

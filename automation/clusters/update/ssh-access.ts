import { advisedCluster } from "../../../core/inventory/advised-cluster";
import { advise } from "../../../core/base/advice";
import { PreconditionError } from "../../../core/base/errors";
import type { WorkOptions } from "../../../core/engine/docker";
import { sshRanges } from "../../../core/gcp/ports";
import { admitSsh, sshRuleIn } from "../../../core/gcp/ssh-rule";
import { useStackOf } from "../../../core/inventory/find-stack";
import type { GcpTargetSpec } from "../../../core/model/spec/spec";
import { installPlugins } from "../../../core/pulumi/plugins";
import { requireKnown } from "../../../core/pulumi/stack-state";
import { googleFailure, openProject } from "../machines/project";

/**
 * Lets this machine reach an existing cluster on Google Cloud, although its address or `sshFrom` may have changed.
 * @throws PreconditionError if Google refuses that
 */
export async function applySshFrom(cluster: string, target: GcpTargetSpec, work: WorkOptions): Promise<void> {
  const { state } = requireKnown(await useStackOf(cluster, { toCreate: true }));
  const rule = sshRuleIn(state?.resources ?? [], cluster);
  if (rule === undefined) return;
  const wanted = await sshRanges(target);
  await installPlugins(["gcp"], work);
  try {
    await admitSsh(await openProject(rule.project), rule, wanted, work.onProgress);
  } catch (error) {
    const why = googleFailure(error, rule.project);
    throw new PreconditionError(
      `the firewall rule ${rule.name} could not be checked against sshFrom: ${why}`,
      { cause: error },
    );
  }
}

/** Builds a hint with the likely cause and the fix for unreachable Google Cloud machines. */
export function unreachableMachinesRemedy(cluster: string, { sshFrom }: GcpTargetSpec): string {
  const from = sshFrom === undefined ? "this machine's address" : `${sshFrom.join(", ")} (sshFrom)`;
  return `the machines of ${cluster} accept ssh only from ${from}\nset sshFrom to your public address, or remove them with ${advise("down", advisedCluster(cluster))}`;
}

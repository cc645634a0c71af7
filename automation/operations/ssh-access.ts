import type { WorkOptions } from "../../core/engine/docker";
import { admitSsh, sshRanges, sshRuleIn } from "../../core/gcp/ssh-rule";
import { useStackOf } from "../../core/inventory/find-stack";
import { requireOwnProject } from "../../core/inventory/origin";
import type { ClusterSpec, GcpTargetSpec } from "../../core/model/spec/spec";
import { installPlugins } from "../../core/pulumi/plugins";
import { requireKnown } from "../../core/pulumi/failure";
import { openProject } from "../clusters/machines/project";

/**
 * Lets this machine reach an existing cluster on Google Cloud, although its address or `sshFrom` may have changed.
 * @throws PreconditionError if Google refuses that, or the cluster is another project's
 */
export async function applySshFrom(
  spec: ClusterSpec,
  target: GcpTargetSpec,
  work: WorkOptions,
): Promise<void> {
  const { state, stored } = requireKnown(await useStackOf(spec.name, { toCreate: true }));
  const rule = sshRuleIn(state?.resources ?? [], spec.name);
  if (rule === undefined) return;
  await requireOwnProject(spec, stored.plan?.origin);
  await installPlugins(["gcp"], work);
  await admitSsh(openProject, rule, await sshRanges(target), work.onProgress);
}

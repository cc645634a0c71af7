import * as pulumi from "@pulumi/pulumi";
import { providerCredentials } from "../hosts/project/credentials";
import { type GoogleApis, googleApis } from "../../core/gcp/google-apis";
import { admitSsh, sshRanges, sshRuleIn } from "../../core/gcp/ssh-rule";
import { googleFirewalls } from "../../core/inventory/resource-history";
import type { GcpTargetSpec } from "../../core/model/spec/spec";

/**
 * Lets this machine reach a program's cluster on Google Cloud, although its address or `sshFrom` may have changed.
 * @param parent the resource whose provider has the credentials
 * @throws PreconditionError if Google refuses that
 */
export async function applySshFromInProgram(
  cluster: string,
  target: GcpTargetSpec,
  parent: pulumi.Resource | undefined,
  onProgress: (line: string) => void,
): Promise<void> {
  const rule = sshRuleIn(await googleFirewalls(), cluster);
  if (rule === undefined) return;
  const wanted = await sshRanges(target);
  const connect = async (project: string): Promise<GoogleApis> =>
    googleApis(project, (await providerCredentials(parent)).accessToken);
  if (!pulumi.runtime.isDryRun()) return admitSsh(connect, rule, wanted, onProgress);
  const added = wanted.filter((range) => !rule.sourceRanges.includes(range));
  if (added.length > 0)
    onProgress(
      `a preview changes no firewall rule, so it cannot log in from ${added.join(", ")} yet\nif it fails for that reason, run the update with --skip-preview, and without --refresh`,
    );
}

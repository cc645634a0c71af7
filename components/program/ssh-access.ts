import * as pulumi from "@pulumi/pulumi";
import { PreconditionError } from "../../core/base/errors";
import { failureMessage } from "../../core/connection/failure";
import { providerCredentials } from "../../core/gcp/client-config";
import { googleApis } from "../../core/gcp/google-apis";
import { sshRanges } from "../../core/gcp/ports";
import { admitSsh, sshRuleIn } from "../../core/gcp/ssh-rule";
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
  if (pulumi.runtime.isDryRun()) {
    const added = wanted.filter((range) => !rule.sourceRanges.includes(range));
    if (added.length > 0)
      onProgress(
        `a preview changes no firewall rule, so it cannot log in from ${added.join(", ")} yet\nif it fails for that reason, run the update with --skip-preview, and without --refresh`,
      );
    return;
  }
  try {
    const { accessToken } = await providerCredentials(parent);
    await admitSsh(googleApis(rule.project, accessToken), rule, wanted, onProgress);
  } catch (error) {
    const why = failureMessage(error);
    throw new PreconditionError(
      `the firewall rule ${rule.name} could not be checked against sshFrom: ${why}`,
      { cause: error },
    );
  }
}

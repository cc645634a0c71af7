// Planning and refreshing a cluster log in to its machines, so they cannot wait for Pulumi to update the firewall rule that
// admits ssh.
import { PreconditionError } from "../base/errors";
import { belongsTo, typeAndName } from "../model/logical-names";
import { namePrefix } from "../placement/gcp";
import type { OwnResource } from "../pulumi/program-state";
import { type GoogleApis, GoogleError, googleFailure } from "./google-apis";
import { finish, type GoogleOperation } from "./stamped-resources";

/** The rule as the stack last saw it (components/hosts/gcp-network.ts). */
export interface SshRule {
  readonly project: string;
  readonly name: string;
  readonly sourceRanges: readonly string[];
}

export function sshRuleIn(resources: readonly OwnResource[], cluster: string): SshRule | undefined {
  const rule = resources.find(
    (one) =>
      typeAndName(one.urn).join() === "gcp:compute/firewall:Firewall,firewall-ssh" &&
      belongsTo(`${namePrefix}${cluster}`, one),
  );
  const { project, name, sourceRanges = [] } = (rule?.outputs ?? {}) as Partial<SshRule>;
  return project === undefined || name === undefined ? undefined : { project, name, sourceRanges };
}

/**
 * Makes the rule admit the wanted ranges. It keeps those in the state, which only the update drops, so that an update
 * that is refused locks no colleague out. It drops what an earlier such update has added.
 * @param connect gets a token for the rule's project
 * @throws PreconditionError if Google refuses that
 */
export async function admitSsh(
  connect: (project: string) => Promise<GoogleApis>,
  rule: SshRule,
  wanted: readonly string[],
  onProgress: (line: string) => void,
): Promise<void> {
  const path = `/global/firewalls/${rule.name}`;
  const ranges = new Set([...rule.sourceRanges, ...wanted]);
  try {
    const google = await connect(rule.project);
    const actual = await google.compute<Partial<SshRule>>(path);
    if (ranges.symmetricDifference(new Set(actual.sourceRanges)).size === 0) return;
    onProgress(`admitting ssh from ${wanted.join(", ")}`);
    await finish(google, await google.compute<GoogleOperation>(path, { sourceRanges: [...ranges] }, "PATCH"));
  } catch (error) {
    // A refresh notices a rule that was deleted.
    if (error instanceof GoogleError && error.status === 404) return;
    throw new PreconditionError(
      `the firewall rule ${rule.name} could not be checked against sshFrom: ${googleFailure(error, rule.project)}`,
      { cause: error },
    );
  }
}

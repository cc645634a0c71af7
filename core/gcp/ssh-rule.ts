// The firewall rule that admits ssh, and its address ranges. Planning and refreshing a cluster log in to its machines, so
// they cannot wait for Pulumi to update the rule.
import { isIPv4 } from "node:net";
import { Resolver } from "node:dns/promises";
import { errorMessage, PreconditionError } from "../base/errors";
import { belongsTo, typeAndName } from "../model/logical-names";
import { namePrefix } from "../placement/gcp";
import type { OwnResource } from "../pulumi/program-state";
import { finish, type GoogleApis, GoogleError, googleFailure, type GoogleOperation } from "./google-apis";
import type { GcpTargetSpec } from "../model/spec/spec";

/** The rule as the stack last saw it (components/hosts/gcp-network.ts). */
interface SshRule {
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

/** Returns the address ranges that may connect over SSH. If none are configured, returns this machine's address. */
export async function sshRanges({ sshFrom }: GcpTargetSpec): Promise<readonly string[]> {
  return sshFrom ?? [await callerRange()];
}

/**
 * Google's name server (ns1.google.com), and a special DNS name. Querying the name's TXT record returns the
 * caller's public address.
 */
const server = "216.239.32.10";
const question = "o-o.myaddr.l.google.com";

/**
 * Finds this machine's public address as Google sees it, and returns it as a /32 range.
 * @throws PreconditionError if the server does not respond
 */
async function callerRange(): Promise<string> {
  const resolver = new Resolver({ timeout: 3000, tries: 2 });
  resolver.setServers([server]);
  let detail: string;
  try {
    const texts = (await resolver.resolveTxt(question)).map((parts) => parts.join(""));
    const address = texts.find(isIPv4);
    if (address !== undefined) return `${address}/32`;
    detail = texts.join(", ");
  } catch (error) {
    detail = errorMessage(error);
  }
  throw new PreconditionError(
    `target gcp allows ssh only from this machine's address, but Google did not report that address (${detail})\nwrite your public address under sshFrom:, such as [203.0.113.7/32]`,
  );
}

import { checkVariables, script } from "./script";
import type { ClusterSpec } from "../model/spec/spec";
import { hostNeeds } from "../placement/needs";
import { HostError, type SshLink } from "../ssh/link";
import { where } from "../ssh/login";

/** The result of checking whether a host meets a cluster's requirements. */
export interface HostCheck {
  /** The problems found, each with its remedy. Empty if the host is usable. */
  readonly problems: readonly HostError[];
  /** The steps needed to prepare the host, each described in one sentence. */
  readonly plans: readonly string[];
}

/** Checks that the host meets the cluster's requirements. The same script runs again when the cluster is created. */
export async function checkHost(link: SshLink, spec: ClusterSpec): Promise<HostCheck> {
  const { prepare, firewall } =
    spec.target.kind === "ssh" ? spec.target : { prepare: false, firewall: false };
  const name = where(link.host);
  const variables = checkVariables(
    { name, user: link.host.login.user, needs: hostNeeds(spec) },
    { prepare, firewall, now: Math.round(Date.now() / 1000) },
  );
  const { code, stdout, stderr } = await link.try("sh", "-c", script(["check"], variables));
  // Put the suggested fix on its own line. This is done here rather than in the script, because the script is
  // stored in Pulumi's state and must not change.
  const problems = scriptLines(stderr, name).map(
    (line) => new HostError(line.replace(/; (?![^(]*\))/, "\n  ")),
  );
  if (code !== 0 && problems.length === 0)
    throw new HostError(`${name}: the check exited with code ${code}: ${stderr.trim()}`);
  return { problems, plans: scriptLines(stdout, name) };
}

/** Keeps only the script's own output lines, dropping any login banner. */
function scriptLines(text: string, name: string): string[] {
  return text.split("\n").filter((line) => line.startsWith(`${name}: `));
}

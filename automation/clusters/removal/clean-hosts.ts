import { asRoot, script } from "../../../core/hosts/script";
import { withLinks } from "../../../core/engine/hosts";
import { HostError } from "../../../core/engine/ssh/link";
import { chainOf } from "../../../core/plan/hosts/firewall";
import { withStdin } from "../../../core/base/shell";
import type { SshHostPlan } from "../../../core/plan/types";

/**
 * Removes a cluster's firewall rules and sshd settings from hosts on which its stack could not do that. A failure is only
 * reported, because the cluster may never have had any: they need root.
 * @param tag from `hostTag`
 */
export async function undoHostSetup(
  tag: string,
  hosts: readonly SshHostPlan[],
  warn: (text: string) => void,
): Promise<void> {
  const undo = async (host: SshHostPlan): Promise<boolean> => {
    const variables = { MM_HOST: host.key, MM_CHAIN: chainOf(tag), MM_NAME: tag };
    const line = (
      [
        ["firewall", "remove"],
        ["prepare", "undo"],
      ] as const
    )
      .map(([name, verb]) => withStdin(script([name], variables), asRoot(verb)))
      .join(" && ");
    try {
      return await withLinks(
        [host],
        async ([link]) => (await link?.shell(line, { timeout: 60 }))?.code === 0,
      );
    } catch (error) {
      if (!(error instanceof HostError)) throw error;
      return false;
    }
  };
  const done = await Promise.all(hosts.map(undo));
  const failed = hosts.filter((_, i) => done[i] !== true).map(({ key }) => key);
  if (failed.length > 0)
    warn(`the firewall of ${failed.join(", ")} may still have the chains ${chainOf(tag)}-*`);
}

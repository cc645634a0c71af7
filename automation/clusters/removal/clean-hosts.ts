import { asRoot, script } from "../../../core/hosts/script";
import { withLinks } from "../../../core/connection/host-links";
import { HostError } from "../../../core/ssh/link";
import type { Reachable } from "../../../core/ssh/login";
import { chainOf } from "../../../core/placement/host-setups";
import { withStdin } from "../../../core/base/shell";
import { onHosts, type UnreachableHost } from "../../../core/inventory/all-engines";
import { removeLeftovers } from "../../../core/inventory/engine-labels";
import type { OwnIds } from "../../../core/model/identity";
import type { SshHostPlan } from "../../../core/model/plan";

/**
 * Removes the objects that `ownIds` show to be the cluster's from some hosts, and from the local engine if `here` is set.
 * @returns descriptions of what could not be removed, and the hosts on which nothing is left
 */
export async function removeEverywhere(
  cluster: string,
  ownIds: OwnIds | undefined,
  hosts: readonly SshHostPlan[],
  here: boolean,
): Promise<{ readonly left: string[]; readonly cleared: SshHostPlan[] }> {
  const { found, unreachable } = await onHosts(
    hosts,
    async ({ engine, host }) => ({ host, left: await removeLeftovers(cluster, engine, { ownIds }) }),
    here,
  );
  const failures = found.flatMap(({ host, left }) =>
    left.map((text) => (host === undefined ? text : `${text} on host ${host.key}`)),
  );
  return {
    left: [...failures, ...unreachable.map(unreachableText)],
    cleared: found.flatMap(({ host, left }) => (host !== undefined && left.length === 0 ? host : [])),
  };
}

/**
 * Removes a cluster that a run has abandoned from a host that has come back.
 * @throws HostError if something is left
 */
export async function removeAbandonedFrom(
  host: Reachable,
  { cluster, tag }: { readonly cluster: string; readonly tag: string },
  warn: (text: string) => void,
): Promise<void> {
  const hosts = [{ ...host, kind: "ssh" as const, ip: host.login.address }];
  const { left } = await removeEverywhere(cluster, undefined, hosts, false);
  if (left.length > 0) throw new HostError(`could not be removed: ${left.join(", ")}`);
  await undoHostSetup(tag, hosts, warn);
}

export function unreachableText({ host: { key }, why, lacksKey }: UnreachableHost): string {
  const remedy = lacksKey
    ? "then run this again"
    : `run this again when the host is back, or pass --forget-host ${key} if it is gone for good`;
  return `everything on host ${key}: ${why}\n  ${remedy}`;
}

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
    const firewall = withStdin(script(["firewall"], variables), asRoot("remove"));
    const line = `${firewall} && ${withStdin(script(["prepare"], variables), asRoot("undo"))}`;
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

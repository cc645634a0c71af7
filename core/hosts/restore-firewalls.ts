// A host without systemd loses its rules when it reboots, and any host does when they are flushed. Pulumi cannot see
// that, and would bring the cluster back with its ports open.
import { asRoot, script, sshPort } from "./script";
import { withLinks } from "../engine/hosts";
import { HostError, type SshLink } from "../engine/ssh/link";
import type { CommandResult } from "../engine/ssh/session";
import { type FirewallPlan, firewallVariables } from "../plan/hosts/firewall";
import { withStdin } from "../base/shell";
import type { ClusterPlan, SshHostPlan } from "../plan/types";
import { isSameHost } from "../plan/logical-names";
import { sshHostsOf } from "../plan/hosts/moves";

/**
 * Loads a cluster's firewall rules on the hosts that have lost them. A host that does not answer is skipped, because the
 * caller's next step reports it.
 * @param applied the deployed plan; only its rules are sure to be removed with the cluster
 * @throws HostError if the rules cannot be loaded
 */
export async function restoreFirewalls(
  plan: ClusterPlan,
  applied: ClusterPlan | undefined,
  say: (line: string) => void,
): Promise<void> {
  const had = applied === undefined ? [] : firewallsOf(applied).map(({ host }) => host);
  // The rules may also keep out a host that stays: at its new address, or after `forget-host` or an unfinished update.
  const peers = sshHostsOf(plan).flatMap((host) => (had.some((one) => isSameHost(one, host)) ? host.ip : []));
  const failures = await Promise.all(
    firewallsOf(plan)
      .filter(({ host }) => had.some((one) => isSameHost(one, host)))
      .map(({ host, firewall }) =>
        withLinks([host], async ([link]) => link && restoreOn(link, firewall, peers, say)).catch(
          (error: unknown) => {
            if (!(error instanceof HostError)) throw error;
          },
        ),
      ),
  );
  if (failures.some(Boolean)) throw new HostError(failures.filter(Boolean).join("\n"));
}

/** Loads a plan's firewall rules. @returns the hosts that do not have them afterwards */
export async function loadFirewalls(plan: ClusterPlan): Promise<SshHostPlan[]> {
  const failed = sshHostsOf(plan).map(async (host) => {
    const firewall = plan.setups.find((setup) => setup.host === host.key)?.firewall;
    const result = await withLinks([host], async ([link]) => link && firewall && load(link, firewall)).catch(
      (error: unknown) => {
        if (!(error instanceof HostError)) throw error;
      },
    );
    return result?.code === 0 ? [] : [host];
  });
  return (await Promise.all(failed)).flat();
}

/** Lists the hosts that have lost a cluster's firewall rules. */
export async function unguardedHosts(plan: ClusterPlan): Promise<SshHostPlan[]> {
  const found = firewallsOf(plan).map(({ host, firewall }) =>
    withLinks([host], async ([link]) => (link && (await hasLostRules(link, firewall)) ? [host] : [])),
  );
  return (await Promise.all(found)).flat();
}

/** Leaves out the machines that a stack creates, which have systemd, and a firewall in front of them. */
function firewallsOf({ hosts, setups }: ClusterPlan): { host: SshHostPlan; firewall: FirewallPlan }[] {
  return hosts.flatMap((host) => {
    if (host.kind !== "ssh" || host.machine !== undefined) return [];
    const firewall = setups.find((setup) => setup.host === host.key)?.firewall;
    return firewall === undefined ? [] : [{ host, firewall }];
  });
}

/** @returns a message if the rules are missing, and cannot be loaded */
async function restoreOn(
  link: SshLink,
  firewall: FirewallPlan,
  peers: readonly string[],
  say: (line: string) => void,
): Promise<string | undefined> {
  const { key } = link.host;
  if (!(await hasLostRules(link, firewall, peers))) return undefined;
  say(`${key} has lost the cluster's firewall rules, or has old ones; loading them again`);
  const { code, stderr } = await load(link, firewall);
  if (code === 0) return undefined;
  return `${key}: the cluster's ports are open, because its rules cannot be loaded: ${stderr.trim()}\n  repair iptables there, or write firewall: unmanaged`;
}

function load(link: SshLink, firewall: FirewallPlan): Promise<CommandResult> {
  return runAsRoot(link, script(["firewall"], firewallVariables(firewall, link.host.key)), "apply", sshPort);
}

/** @param peers the addresses that the rules must let in */
async function hasLostRules(
  link: SshLink,
  { chain }: FirewallPlan,
  peers: readonly string[] = [],
): Promise<boolean> {
  const { code, stdout } = await runAsRoot(link, 'PATH="/usr/sbin:/sbin:$PATH" iptables -w -t mangle -S');
  const wanted = [
    `-A PREROUTING -j ${chain}-bar`,
    ...peers.map((ip) => `-A ${chain}-bar -s ${ip}/32 -j RETURN`),
  ];
  return code === 0 && !wanted.every((rule) => stdout.includes(rule));
}

function runAsRoot(link: SshLink, text: string, ...words: string[]): Promise<CommandResult> {
  return link.shell(withStdin(text, asRoot(...words)), { timeout: 60 });
}

// A host loses its rules when they are flushed. Pulumi cannot see that, and would bring the cluster back with its ports open.
import { asRoot, firewallVariables, script, sshPort } from "./script";
import { ifReachable, withLink } from "../connection/host-links";
import { HostError, type SshLink } from "../ssh/link";
import { bridgeOf } from "../model/host-networks";
import { guardNetwork, removeGuards } from "../engine/network-guard";
import { withStdin } from "../base/shell";
import type { ClusterPlan, FirewallPlan, SshHostPlan } from "../model/plan";
import { isSameHost } from "../model/logical-names";
import { sshHostsOf } from "../model/host-moves";
import type { CommandResult } from "../system/program";

interface Guarded {
  readonly host: SshHostPlan;
  readonly firewall: FirewallPlan;
}

/**
 * Loads a cluster's firewall rules on the hosts that have lost them. A host that does not answer is skipped, because the
 * caller's next step reports it.
 * @param applied the deployed plan; only its rules are sure to be removed with the cluster
 * @throws HostError if the rules cannot be loaded
 */
export async function restoreFirewalls(
  plan: ClusterPlan,
  applied: ClusterPlan | undefined,
  onProgress: (line: string) => void,
): Promise<void> {
  const { guarded, peers } = firewallsToKeep(plan, applied);
  const results = await Promise.all(
    guarded.map(({ host, firewall }) =>
      ifReachable(host, (link) => restoreOn(link, firewall, peers, onProgress)),
    ),
  );
  const failures = results.filter((failure) => failure !== undefined);
  if (failures.length > 0) throw new HostError(failures.join("\n"));
}

/**
 * Keeps other machines from routing into a cluster's Docker network: its own, or that of the user's containers on an ssh
 * host. Google's firewall does so for the machines that a stack creates.
 * @throws PreconditionError if that fails
 */
export async function guardCluster(plan: ClusterPlan): Promise<void> {
  const { cluster, network } = plan;
  if (network !== undefined) return guardNetwork({ cluster, name: network.name, admitsPublished: false });
  const bridge = bridgeOf(plan);
  const host = guardedHostOf(plan);
  if (bridge === undefined || host === undefined) return;
  await withLink(host, ({ engine }) =>
    guardNetwork({ cluster, name: bridge.name, admitsPublished: true }, engine),
  );
}

/** Removes the guard from the host whose network of the user's containers an update has removed. */
export async function removeFormerGuard(applied: ClusterPlan, plan: ClusterPlan): Promise<void> {
  const before = guardedHostOf(applied);
  const now = guardedHostOf(plan);
  if (before === undefined || (now !== undefined && isSameHost(before, now))) return;
  await ifReachable(before, ({ engine }) => removeGuards(engine));
}

function guardedHostOf(plan: ClusterPlan): SshHostPlan | undefined {
  return firewallsOf(plan).find(({ host }) => host.key === bridgeOf(plan)?.host)?.host;
}

/** Lists the hosts that stay in the cluster and have its rules, and the addresses that those rules must let in. */
function firewallsToKeep(
  plan: ClusterPlan,
  applied: ClusterPlan | undefined,
): { readonly guarded: readonly Guarded[]; readonly peers: readonly string[] } {
  const before = applied === undefined ? [] : firewallsOf(applied);
  const hadRules = (host: SshHostPlan): boolean => before.some((one) => isSameHost(one.host, host));
  return {
    guarded: firewallsOf(plan).filter(({ host }) => hadRules(host)),
    // The rules may also keep out a host that stays: at its new address, or after `forget-host` or an unfinished update.
    peers: sshHostsOf(plan).flatMap((host) => (hadRules(host) ? host.ip : [])),
  };
}

/** Loads a plan's firewall rules. @returns the hosts that do not have them afterwards */
export async function loadFirewalls(plan: ClusterPlan): Promise<SshHostPlan[]> {
  const failed = sshHostsOf(plan).map(async (host) => {
    const firewall = firewallOf(plan, host);
    const result = firewall && (await ifReachable(host, (link) => load(link, firewall)));
    return result?.code === 0 ? [] : [host];
  });
  return (await Promise.all(failed)).flat();
}

/** Lists the hosts that have lost a cluster's firewall rules. */
export async function unguardedHosts(plan: ClusterPlan): Promise<SshHostPlan[]> {
  const found = firewallsOf(plan).map(({ host, firewall }) =>
    withLink(host, async (link) => (lacksRules(await listRules(link), firewall) ? [host] : [])),
  );
  return (await Promise.all(found)).flat();
}

/** Leaves out the machines that a stack creates, which have systemd, and a firewall in front of them. */
function firewallsOf(plan: ClusterPlan): Guarded[] {
  return sshHostsOf(plan).flatMap((host) => {
    const firewall = firewallOf(plan, host);
    return host.machine !== undefined || firewall === undefined ? [] : { host, firewall };
  });
}

function firewallOf({ setups }: ClusterPlan, { key }: SshHostPlan): FirewallPlan | undefined {
  return setups.find(({ host }) => host === key)?.firewall;
}

/** @returns a message if the rules are missing, and cannot be loaded */
async function restoreOn(
  link: SshLink,
  firewall: FirewallPlan,
  peers: readonly string[],
  onProgress: (line: string) => void,
): Promise<string | undefined> {
  const { key } = link.host;
  if (!lacksRules(await listRules(link), firewall, peers)) return undefined;
  onProgress(`${key} has lost the cluster's firewall rules, or has old ones; loading them again`);
  const { code, stderr } = await load(link, firewall);
  if (code === 0) return undefined;
  return `${key}: the cluster's ports are open, because its rules cannot be loaded: ${stderr.trim()}\n  repair iptables there, or write firewall: unmanaged`;
}

function load(link: SshLink, firewall: FirewallPlan): Promise<CommandResult> {
  return runAsRoot(link, script(["firewall"], firewallVariables(firewall, link.host.key)), "apply", sshPort);
}

function listRules(link: SshLink): Promise<CommandResult> {
  return runAsRoot(link, 'PATH="/usr/sbin:/sbin:$PATH" iptables -w -t mangle -S');
}

/**
 * Whether a listing lacks this cluster's rules. One that failed proves nothing.
 * @param peers the addresses that the rules must let in
 */
function lacksRules(
  { code, stdout }: Pick<CommandResult, "code" | "stdout">,
  { chain }: Pick<FirewallPlan, "chain">,
  peers: readonly string[] = [],
): boolean {
  const wanted = [
    `-A PREROUTING -j ${chain}-bar`,
    ...peers.map((ip) => `-A ${chain}-bar -s ${ip}/32 -j RETURN`),
  ];
  return code === 0 && !wanted.every((rule) => stdout.includes(rule));
}

function runAsRoot(link: SshLink, text: string, ...words: string[]): Promise<CommandResult> {
  return link.shell(withStdin(text, asRoot(...words)), { timeout: 60 });
}

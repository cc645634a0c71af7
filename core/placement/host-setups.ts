import { createHash } from "node:crypto";
import { LABEL } from "../model/labels";
import { portRanges, type Range } from "../model/spec/port-ranges";
import { agentSetting, usesDocker } from "../model/spec/nodes";
import type { ClusterSpec } from "../model/spec/spec";
import { servicePortRanges } from "./service-ports";
import { portsFrom } from "./ports";
import { hostNeeds } from "./needs";
import type { ClusterPlan, ContainerPlan, HostPlan, HostSetupPlan } from "../model/plan";
import { hostTag } from "../model/identity";
import { isMade, onlyOn, sshHostsOf } from "../model/host-moves";
import { hostId } from "../model/logical-names";
import type { BarredHost } from "../model/inputs";

/** Plans the setup of every SSH host. A host is set up before any of the cluster's containers run on it. */
export function hostSetups(
  spec: ClusterSpec,
  hosts: readonly HostPlan[],
  containers: readonly ContainerPlan[],
  id?: string,
  barred: readonly BarredHost[] = [],
): HostSetupPlan[] {
  const { target } = spec;
  if (target.kind === "local") return [];
  const remote = hosts.flatMap((host) => (host.kind === "ssh" ? [host] : []));
  const needs = hostNeeds(spec);
  const offered = spec.agents.flatMap((group) => {
    const resources = group.resources ?? agentSetting(spec, group, "resources");
    // Return only the ports that the user listed in `resources`. If we chose the agent's port range, it is read from
    // the container's label instead.
    return /\bports\b/.test(resources ?? "") ? portRanges(resources) : [];
  });
  const balancer = containers.find(({ role }) => role === "load-balancer");
  const runsDockerTasks = (key: string): boolean =>
    containers.some(({ host, role }) => host === key && role === "agent") &&
    spec.agents.some((group) => usesDocker(spec, group));
  return remote.map(({ key }) => ({
    host: key,
    // Google Cloud machines are prepared by their startup script. However, if the cluster needs cgroup v1, a machine
    // that was created without it must still be reconfigured and rebooted.
    prepare: target.kind === "ssh" ? target.prepare : needs.cgroupV1,
    needs,
    firewall: target.firewall
      ? {
          host: key,
          chain: chainOf(hostTag(spec.name, id)),
          peers: remote.map(({ ip }) => ip),
          ports: [...containers.filter(({ host }) => host === key).flatMap(portsOf), ...offered],
          ...(target.strictFirewall && key === balancer?.host && { servicePorts: servicePortRanges(spec) }),
          ...(target.strictFirewall && runsDockerTasks(key) && { closesBridge: true as const }),
          ...(barred.length > 0 && { barred }),
        }
      : undefined,
  }));
}

/**
 * Derives the prefix of a cluster's iptables chain names. It is a hash, because a chain name has at most 28 characters
 * (XT_EXTENSION_MAXNAMELEN in x_tables.h).
 */
export function chainOf(cluster: string): string {
  return `mesos-${createHash("sha256").update(cluster).digest("hex").slice(0, 12)}`;
}

/**
 * Lists the former hosts that the firewalls must cut off. They stay barred until the hosts next change. By then, no
 * node has their address.
 * @param inStack the ids of the hosts that the user has not forgotten
 * @param peers the addresses of the hosts after the update
 */
export function barredHosts(
  deployed: ClusterPlan | undefined,
  inStack: readonly string[] | undefined,
  peers: readonly string[],
): BarredHost[] {
  if (deployed === undefined) return [];
  const hosts = sshHostsOf(deployed);
  const forgotten = hosts
    .filter((host) => !isMade(host) && inStack?.includes(hostId(host)) === false)
    .map(({ key, ip }) => ({
      ip,
      ports: deployed.containers.filter(({ host }) => host === key).flatMap(portsOf),
    }));
  const arePeersSame = hosts.length === peers.length && hosts.every(({ ip }) => peers.includes(ip));
  const earlier = arePeersSame ? (deployed.setups[0]?.firewall?.barred ?? []) : [];
  return [...earlier, ...forgotten].filter(({ ip }) => !peers.includes(ip));
}

/** Returns the part of a cluster that stays when hosts are forgotten, with the firewalls that cut those off. */
export function barringForgotten(deployed: ClusterPlan, inStack: readonly string[]): ClusterPlan {
  const rest = onlyOn(deployed, (host) => inStack.includes(hostId(host)));
  const peers = sshHostsOf(rest).map(({ ip }) => ip);
  const barred = barredHosts(deployed, inStack, peers);
  const setups = rest.setups.map(({ firewall, ...setup }) => ({
    ...setup,
    firewall: firewall && { ...firewall, peers, barred },
  }));
  return { ...rest, setups };
}

function portsOf({ listen, labels }: ContainerPlan): Range[] {
  const tasks = portsFrom(labels[LABEL.ports] ?? "")?.tasks;
  return [...listen.map((port): Range => [port, port]), ...(tasks === undefined ? [] : [tasks])];
}

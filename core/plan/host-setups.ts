import { LABEL } from "./labels";
import { portRanges, type Range } from "../config/compatibility/port-ranges";
import { agentSetting } from "../config/compatibility/settings";
import type { ClusterSpec } from "../config/spec";
import { chainOf } from "./hosts/firewall";
import { strictPorts } from "./hosts/service-ports";
import { portsFrom } from "./ports";
import { hostNeeds } from "./hosts/needs";
import type { ContainerPlan, HostPlan, HostSetupPlan } from "./types";
import { hostTag } from "./identity";

/** Plans the setup of every SSH host. A host is set up before any of the cluster's containers run on it. */
export function hostSetups(
  spec: ClusterSpec,
  hosts: readonly HostPlan[],
  containers: readonly ContainerPlan[],
  id?: string,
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
          ...(target.strictFirewall && key === balancer?.host && { servicePorts: strictPorts(spec) }),
        }
      : undefined,
  }));
}

function portsOf({ listen, labels }: ContainerPlan): Range[] {
  const tasks = portsFrom(labels[LABEL.ports] ?? "")?.tasks;
  return [...listen.map((port): Range => [port, port]), ...(tasks === undefined ? [] : [tasks])];
}

import { agentFlags, cgroupMountOf } from "../../model/spec/nodes";
import type { AgentGroupSpec, ClusterSpec } from "../../model/spec/spec";
import { type AgentFlags, rightsOf, usesCgroupRoot } from "../../mesos/agent-features";
import { cgroupFolder, launcherNeedsCgroupV1 } from "../../mesos/host-needs";
import { type Right, type RightRow, rights } from "../../mesos/rights";
import type { PlanInputs } from "../../model/inputs";
import type { ClusterPlan, ContainerPlan, HostMountPlan } from "../../model/plan";
import type { Flag } from "./user-flags";
import { flagOf } from "../../model/node-settings";

/** The extra privileges, mounts and flags that an agent's container gets beyond Docker's defaults. */
export interface AgentAccess {
  readonly settings: Pick<
    ContainerPlan,
    "capabilities" | "securityOptions" | "hostProcesses" | "hostCgroups" | "sharesMounts"
  >;
  readonly hostMounts: readonly HostMountPlan[];
  readonly flags: readonly Flag[];
}

/** The privileges that a simulated agent needs for Docker tasks. */
const basicRights: readonly Right[] = ["engine", "cgroups", "namespaces", "inspect"];

/**
 * Returns an agent's `cgroups_root`, given its work_dir volume. The cgroup root and the volume are created and removed
 * together.
 */
export function cgroupRootOf(volume: string): string {
  return `mesos-matrix-${volume}`;
}

/** Maps each privilege that a group's agents need to the settings that require it. */
export function neededRights(spec: ClusterSpec, group: AgentGroupSpec): Map<Right, string[]> {
  const needed = rightsOf(agentFlags(spec, group));
  // The simulator has no isolators and mounts nothing, so it gets only the basic privileges for Docker tasks.
  if (group.image.kind !== "simulator") return needed;
  return new Map([...needed].filter(([right]) => needed.has("engine") && basicRights.includes(right)));
}

/**
 * Plans the extra privileges, mounts and flags for one agent.
 * @param place the agent's host, and the name of its work_dir volume
 */
export function agentAccess(
  spec: ClusterSpec,
  group: AgentGroupSpec,
  place: Readonly<Record<"host" | "volume", string>>,
  { unavailableRights = [], cgroupV2Hosts = [] }: PlanInputs,
): AgentAccess {
  const isSimulated = group.image.kind === "simulator";
  const granted = [...neededRights(spec, group).keys()].filter((right) => !unavailableRights.includes(right));
  const rows = granted.map((right): RightRow => rights[right]);
  const options = isSimulated ? [] : rows.flatMap(({ securityOption }) => securityOption ?? []);
  const mountsCgroups = granted.includes("cgroups") && cgroupMountOf(group) === undefined;
  // Mesos appends the path in /proc/PID/cgroup to the host's mount, and that path is relative to the reader's namespace.
  const managesCgroupV2 =
    granted.includes("cgroups") &&
    cgroupV2Hosts.includes(place.host) &&
    !launcherNeedsCgroupV1(group.version);
  return {
    settings: {
      capabilities: rows.flatMap(({ capability }) => capability ?? []),
      // Docker adds label=disable to any container in the host's PID namespace. Declare that option here too, or Pulumi
      // would report a difference.
      ...(options.length === 0 ? {} : { securityOptions: [...options, "label=disable"] }),
      hostProcesses: granted.includes("engine"),
      ...(managesCgroupV2 && !isSimulated ? { hostCgroups: true } : {}),
      ...(granted.includes("shared-mounts") ? { sharesMounts: true } : {}),
    },
    hostMounts: mountsCgroups ? [{ source: cgroupFolder, path: cgroupFolder, readOnly: false }] : [],
    flags:
      !isSimulated && usesCgroupRoot(agentFlags(spec, group))
        ? [["cgroups_root", cgroupRootOf(place.volume)]]
        : [],
  };
}

/** Reads an agent's flags from its planned container. `version` matters only for Mesos before 0.25 and for Clusterd. */
export function plannedFlags(agent: ContainerPlan, version: string): AgentFlags {
  return { version, value: (flag) => flagOf(agent, flag) };
}

/**
 * Returns the keys of the agents that use the default cgroup root, and so share it with other such agents on a host.
 */
export function onDefaultCgroupRoot(plan: ClusterPlan): string[] {
  return plan.containers
    .filter((container) => {
      if (container.role !== "agent") return false;
      const flags = plannedFlags(container, agentVersionIn(plan, container));
      return container.hostProcesses && usesCgroupRoot(flags) && flags.value("cgroups_root") === undefined;
    })
    .map(({ key }) => key);
}

export function agentVersionIn({ readiness }: ClusterPlan, { key }: ContainerPlan): string {
  return readiness.nodes.find((node) => node.key === key)?.version ?? "master";
}

export function shareCgroupRoot(plan: ClusterPlan): boolean {
  const keys = onDefaultCgroupRoot(plan);
  const hosts = plan.containers.filter(({ key }) => keys.includes(key)).map(({ host }) => host);
  return new Set(hosts).size < hosts.length;
}

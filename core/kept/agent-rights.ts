import type { ClusterSpec } from "../model/spec/spec";
import { planCluster } from "../plan/cluster";
import { renewalNotes, retainedContainers } from "./container-settings";
import type { PlanInputs } from "../model/inputs";
import { rightsOf, usesCgroupRoot } from "../mesos/agent-features";
import { same } from "../base/same";
import { onDefaultCgroupRoot, plannedFlags, agentVersionIn } from "../plan/containers/agent-rights";
import type { ClusterPlan, ContainerPlan } from "../model/plan";

// Earlier mesos-matrix releases gave agents fewer privileges, no shared mounts, and a single shared cgroup root. A
// running container cannot gain privileges, and an agent whose cgroup root moves loses track of its tasks. Such an
// agent therefore stays as it is until it is replaced for another reason, or the user enables a feature that needs more
// privileges.

/**
 * Returns the keys of the deployed agents that keep the container settings from an earlier mesos-matrix release.
 * @param plan a function that plans the cluster, using the old settings for the given agents
 */
export function earlierAgents(
  deployed: ClusterPlan,
  plan: (earlier: readonly string[]) => ClusterPlan,
): string[] {
  const agents = deployed.containers.filter(({ role }) => role === "agent");
  const current = plan([]);
  const earlier = plan(agents.map(({ key }) => key));
  const staying = retainedContainers(earlier, deployed);
  return agents
    .filter((old) => {
      const next = containerOf(earlier, old.key);
      if (next === undefined || same(next, containerOf(current, old.key))) return false;
      const needed = needsOf(deployed, old);
      return staying.includes(old.key) && needsOf(earlier, next).every((need) => needed.includes(need));
    })
    .map(({ key }) => key);
}

/** Explains what the agents created by an earlier release lack, and how to update them. */
export function earlierAgentNotes(
  { spec, plan }: { readonly spec: ClusterSpec; readonly plan: ClusterPlan },
  inputs: PlanInputs,
): string[] {
  const current = planCluster(spec, inputs);
  const rightsIn = (agent: ContainerPlan | undefined): unknown => [
    agent?.capabilities,
    agent?.securityOptions,
  ];
  const keys = plan.containers
    .filter((agent) => !same(rightsIn(agent), rightsIn(containerOf(current, agent.key))))
    .map(({ key }) => key);
  if (keys.length === 0) return privateCgroupNotes(plan, current);
  const lacks = [
    ...(onDefaultCgroupRoot(plan).length > 0 ? ["an agent that starts kills the tasks of the others"] : []),
    keys.some((key) => containerOf(current, key)?.sharesMounts === true)
      ? "persistent volumes do not reach Docker tasks"
      : "isolators may lack rights",
  ];
  return renewalNotes(
    keys,
    (agents) => `an earlier release created ${agents} of ${spec.name}: ${lacks.join(", and ")}`,
  );
}

/** An upgrade in place keeps an agent's container, and so its cgroup namespace, whichever release created it. */
function privateCgroupNotes({ cluster, containers }: ClusterPlan, current: ClusterPlan): string[] {
  const keys = containers
    .filter(({ key, hostCgroups }) => hostCgroups !== true && containerOf(current, key)?.hostCgroups === true)
    .map(({ key }) => key);
  return renewalNotes(
    keys,
    (agents) => `${agents} of ${cluster} cannot find the tasks' cgroups from a private cgroup namespace`,
  );
}

function needsOf(plan: ClusterPlan, agent: ContainerPlan): string[] {
  const flags = plannedFlags(agent, agentVersionIn(plan, agent));
  return [...rightsOf(flags).keys(), ...(usesCgroupRoot(flags) ? ["cgroup root"] : [])];
}

function containerOf({ containers }: ClusterPlan, key: string): ContainerPlan | undefined {
  return containers.find((one) => one.key === key);
}

import type { ClusterPlan, ContainerPlan, PortPlan } from "../model/plan";

/** The gap between the published ports of consecutive nodes that have the same role. Remote hosts use the same gap. */
const step = 100;
/**
 * Container ports below this number get a random host port, because local services such as DNS may already use them.
 */
const firstFixed = 1024;

/**
 * Publishes a cluster at its standard ports: master-1 at 127.0.0.1:5050, master-2 at 5150, agent-1 at 5051.
 */
export function withFixedPorts(plan: ClusterPlan): ClusterPlan {
  const taken = new Set<number>();
  const fixed = (published: PortPlan): PortPlan => {
    let at = published.port;
    if (at < firstFixed || published.on !== undefined) return published;
    while (taken.has(at)) at += step;
    taken.add(at);
    return { ...published, at };
  };
  const containers = plan.containers.map((one): ContainerPlan => ({
    ...one,
    publish: one.publish.map(fixed),
  }));
  return { ...plan, containers };
}

export function hasFixedPorts({ containers }: Pick<ClusterPlan, "containers">): boolean {
  return containers.some(({ publish }) => publish.some(({ at, on }) => at !== undefined && on === undefined));
}

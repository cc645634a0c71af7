import type { ClusterPlan, ContainerPlan, PortPlan } from "../model/plan";

/** The gap between the published ports of consecutive nodes that have the same role. Remote hosts use the same gap. */
const step = 100;
/**
 * Container ports below this number get a random host port, because local services such as DNS may already use them.
 */
const firstFixed = 1024;

/**
 * The ports that a lasting cluster pins. They are below those that Docker and outgoing connections pick, which would
 * otherwise take the port of a node that is down.
 */
export const pinnedPorts = { first: 20_000, count: 10_000 };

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
  return containers.some(({ publish }) =>
    publish.some(({ at, on }) => at !== undefined && on === undefined && !isPinned(at)),
  );
}

export function isPinned(port = 0): boolean {
  return port >= pinnedPorts.first && port < pinnedPorts.first + pinnedPorts.count;
}

/** Gives each node the ports that it has pinned, whether or not its container stays. */
export function withPortsOf(deployed: ClusterPlan, plan: ClusterPlan): ClusterPlan {
  const containers = plan.containers.map((now): ContainerPlan => {
    const old = deployed.containers.find(({ key }) => key === now.key)?.publish ?? [];
    const publish = now.publish.map((one) => {
      const { at, on } =
        old.find(({ port, protocol }) => port === one.port && protocol === one.protocol) ?? {};
      return at !== undefined && isPinned(at) && (on ?? one.on) === undefined ? { ...one, at } : one;
    });
    return { ...now, publish };
  });
  return { ...plan, containers };
}

// Gives the nodes the host names of the Compose services that they replace.
import { hasLeaderAddress, namesFollowLeader } from "../../model/spec/leader-address";
import type { ClusterSpec, ReplacedSection } from "../../model/spec/spec";
import type { ContainerPlan, Role } from "../../model/plan";

/** Lists the further names of all nodes of a role, for their certificates. */
export function namesOfRole({ nodeNames = [] }: ClusterSpec, role: ReplacedSection): string[] {
  return [...new Set(nodeNames.flatMap((one) => (one.role === role ? one.names : [])))];
}

/** Pairs services and nodes in order. If the services outnumber the nodes, a node replaces several. */
export function withServiceNames(spec: ClusterSpec, nodes: readonly ContainerPlan[]): ContainerPlan[] {
  const roles: Readonly<Record<ReplacedSection, Role>> = {
    masters: namesFollowLeader(spec) && hasLeaderAddress(spec) ? "leader-proxy" : "master",
    agents: "agent",
    zookeeper: "zookeeper",
  };
  const pairs = Object.entries(roles).flatMap(([role, kind]) => {
    const ours = nodes.filter((node) => node.role === kind);
    const theirs = (spec.nodeNames ?? [])
      .filter((one) => one.role === role)
      .flatMap(({ names, replicas }) => Array.from({ length: Math.min(replicas, ours.length) }, () => names));
    // A ZooKeeper client tries every address of a name, and so survives the loss of one server.
    const length = kind === "zookeeper" ? Math.max(ours.length, theirs.length) : theirs.length;
    return Array.from({ length }, (_, i) => {
      const node = ours[i % ours.length];
      return { key: node?.networkOf ?? node?.key, names: theirs[i % theirs.length] ?? [] };
    });
  });
  const taken = new Set(nodes.map(({ key }) => key));
  return nodes.map((node) => {
    const names = pairs.flatMap((pair) => (pair.key === node.key ? pair.names : []));
    const aliases = [...new Set(names)].filter((name) => !taken.has(name));
    return aliases.length === 0 ? node : { ...node, aliases };
  });
}

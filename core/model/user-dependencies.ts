import type { ReadinessNode } from "./plan";

/** Returns the key of one of the user's containers, and the keys of those that it depends on, directly or not. */
export function withDependencies(key: string, nodes: readonly ReadinessNode[]): Set<string> {
  const needed = new Set([key]);
  for (const one of needed)
    for (const other of Object.keys(nodes.find((node) => node.key === one)?.user?.after ?? {}))
      needed.add(other);
  return needed;
}

/** Returns the node of `test.service`, if the cluster has one. */
export function testNodeIn(nodes: readonly ReadinessNode[]): ReadinessNode | undefined {
  return nodes.find(({ user }) => user?.isTest);
}

import { docker } from "../../core/engine/docker";
import { type HostLinks, linkOf } from "../../core/connection/host-links";
import type { NodeConnection } from "../../core/drills/faults";
import { LABEL } from "../../core/model/labels";
import type { ClusterPlan, ReadinessNode } from "../../core/model/plan";
import { connectionsOf, frameworkConnections } from "./connections";

/** Everything needed to reach a cluster's containers in order to inject or undo a fault. */
export interface FaultSite {
  readonly cluster: string;
  readonly links: HostLinks;
  /** The id of the network tools image on each host. Empty if the drill does not need the tools. */
  readonly tools: Readonly<Record<string, string>>;
}

/** Applies an nftables script inside a node's own network namespace. */
export async function applyRules(node: ReadinessNode, script: string, site: FaultSite): Promise<void> {
  await asNetworkAdmin(node, ["nft", script], site);
}

/** Closes the connections that a node has opened to another's Mesos process. */
export async function closeConnections(
  node: ReadinessNode,
  to: ReadinessNode,
  site: FaultSite,
): Promise<void> {
  await asNetworkAdmin(node, ["ss", "--kill", "--tcp", "dst", `${to.address}:${to.port}`], site);
}

function asNetworkAdmin(node: ReadinessNode, command: readonly string[], site: FaultSite): Promise<string> {
  const access = ["--network", `container:${node.container}`, "--cap-add", "NET_ADMIN"];
  return runHelperContainer(node, [...access, site.tools[node.host] ?? "", ...command], site);
}

/** Blocks or unblocks all incoming packets on the selected sockets of a node. */
export async function setSocketsBlocked(
  node: ReadinessNode,
  connections: readonly NodeConnection[],
  state: "on" | "off",
  site: FaultSite,
): Promise<void> {
  const sockets = connections.map(({ port, peer, peerPort }) => `${port}-${peer}:${peerPort}`);
  const command = ["perl", "/opt/mesos-matrix/deafen.pl", state, ...sockets];
  await runHelperContainer(
    node,
    ["--network", "none", ...processesOf(node), site.tools[node.host] ?? "", ...command],
    site,
  );
}

/** Finds the leading master's connections to frameworks. */
export async function findConnections(
  plan: ClusterPlan,
  leader: ReadinessNode,
  site: FaultSite,
): Promise<NodeConnection[]> {
  const shared = plan.network === undefined;
  // A scheduler that Marathon has started shares its agent's address.
  const hasMarathon = plan.readiness.nodes.some(({ role }) => role === "marathon");
  const list = async (node: ReadinessNode): Promise<NodeConnection[]> => {
    const access = [
      "--network",
      `container:${node.container}`,
      ...(shared || node !== leader ? processesOf(node) : []),
    ];
    const ss = ["ss", "--no-header", "--tcp", "--all", "--numeric", "--processes", "--ipv4"];
    return connectionsOf(
      node,
      await runHelperContainer(node, [...access, site.tools[node.host] ?? "", ...ss], site),
    );
  };
  // List the leader's sockets first, so that a node that connects in the meantime is not mistaken for a
  // framework.
  const ofLeader = await list(leader);
  const others = plan.readiness.nodes.filter(
    ({ key, role }) =>
      key !== leader.key && ((shared && role === "master") || ((shared || hasMarathon) && role === "agent")),
  );
  const listed = await Promise.all(others.map(async (node) => [node.key, await list(node)] as const));
  return frameworkConnections(plan, ofLeader, new Map(listed));
}

/**
 * Runs a short-lived helper container on a node's host. The container has the cluster's label, so that `down` can
 * remove it if this process is killed.
 */
export function runHelperContainer(
  node: ReadinessNode,
  args: readonly string[],
  site: FaultSite,
): Promise<string> {
  const own = ["--rm", "--pull", "never", "--label", `${LABEL.cluster}=${site.cluster}`];
  return docker(["run", ...own, ...args], { engine: linkOf(site.links, node.host).engine, timeout: 60 });
}

/**
 * Returns the docker options that let a helper container see a node's processes. For an agent, AppArmor is
 * disabled, because the default profile would hide the sockets of an unconfined agent.
 */
function processesOf({ container, role }: ReadinessNode): string[] {
  const profile = role === "agent" ? ["--security-opt", "apparmor=unconfined"] : [];
  return ["--pid", `container:${container}`, "--cap-add", "SYS_PTRACE", ...profile];
}

import { type DrillName, type DrillSpec, isAtMessage, schedulerContainer } from "../model/spec/drill-spec";
import { majorityOf } from "../mesos/majority";
import type { ClusterPlan, ReadinessNode } from "../model/plan";
import { appsIn, onlyScheduler } from "../model/spec/scheduler-apps";

/** A fault to inject into one node. It is plain data, so that another process can undo it. */
export type NodeFault = { readonly node: ReadinessNode } & (
  | { readonly kind: "kill" }
  /** Pauses the whole container. */
  | { readonly kind: "freeze" }
  /** Kills the Mesos process, but not the tasks that share its container. */
  | { readonly kind: "stop-process" }
  /** Suspends the Mesos process, but not its tasks. */
  | { readonly kind: "suspend-process" }
  /**
   * Kills an agent and its tasks, then erases the agent's id. `volume` holds the work_dir in which the id is stored,
   * and `disks` are the volumes of its PATH and MOUNT disks.
   */
  | { readonly kind: "erase"; readonly volume: string; readonly disks?: readonly string[] }
  /** Drops packets by adding firewall rules to the container's own network namespace. */
  | { readonly kind: "drop-packets"; readonly flows: readonly Flow[] }
  /** Makes the node's sockets drop packets from these peers. This fault is used when the node has host networking. */
  | { readonly kind: "deafen-sockets"; readonly flows: readonly NodeConnection[] }
);

/** The traffic to block: either everything between a node and a peer address, or a single connection. */
export type Flow = { readonly peer: string } | NodeConnection;

/** A TCP connection of a node. */
export interface NodeConnection {
  readonly port: number;
  readonly peer: string;
  readonly peerPort: number;
}

/** The nodes and connections that a drill can target, as observed just before the fault is injected. */
export interface DrillTargets {
  readonly leader: ReadinessNode;
  /** The agent with the most running tasks. */
  readonly agent: ReadinessNode;
  /** The leader's connections to frameworks. Only `connection-cut` needs them. */
  readonly connections: readonly NodeConnection[];
  /** The container that `scheduler-dies` kills. Absent if the scheduler is a process of the test. */
  readonly scheduler?: ReadinessNode | undefined;
}

/**
 * Decides which faults a drill injects into which nodes. If the containers use host networking, they share the host's
 * firewall, which a drill must not change. Network faults are then applied to the Mesos process instead.
 */
export function faultsOf(
  name: DrillName,
  plan: ClusterPlan,
  { leader, agent, connections, scheduler }: DrillTargets,
): NodeFault[] {
  const { nodes } = plan.readiness;
  const ownNetwork = plan.network !== undefined;
  switch (name) {
    case "leader-dies":
      return [{ kind: "kill", node: leader }];
    case "leader-freezes":
      return [{ kind: "freeze", node: leader }];
    case "agent-restarts":
      return [{ kind: "stop-process", node: agent }];
    case "agent-lost":
      return [{ kind: "erase", node: agent, ...volumesOf(plan, agent) }];
    case "agent-partitioned": {
      // Freeze the whole container if the agent does not run under our supervisor. Such an agent is PID 1, so it can
      // only be suspended with `docker kill`. That command would cancel the container's restart policy (moby/moby
      // daemon/kill.go).
      if (!ownNetwork)
        return [{ kind: agent.program === undefined ? "freeze" : "suspend-process", node: agent }];
      const others = nodes.filter(({ role }) => role === "master" || role === "zookeeper");
      return [{ kind: "drop-packets", node: agent, flows: others.map(({ address }) => ({ peer: address })) }];
    }
    case "zookeeper-quorum-lost": {
      const servers = nodes.filter(({ role }) => role === "zookeeper");
      return servers.slice(majorityOf(servers.length) - 1).map((node) => ({ kind: "kill", node }));
    }
    case "connection-cut":
      return [{ kind: ownNetwork ? "drop-packets" : "deafen-sockets", node: leader, flows: connections }];
    case "scheduler-dies":
      return scheduler === undefined ? [] : [{ kind: "kill", node: scheduler }];
    case "message-lost":
      return [];
  }
}

export function schedulerOf(
  { readiness }: ClusterPlan,
  { container, app }: DrillSpec,
): ReadinessNode | undefined {
  if (app !== undefined) return undefined;
  return readiness.nodes.find(
    ({ role, key }) => role === "user" && key === (container ?? schedulerContainer),
  );
}

/** Returns the id of the app that `scheduler-dies` kills if the scheduler is neither a container nor a process of the test. */
export function schedulerAppOf(
  { apps }: Pick<ClusterPlan, "apps">,
  { app, container, ignoresApps }: DrillSpec,
  hasResident = false,
): string | undefined {
  if (app !== undefined || container !== undefined || ignoresApps) return app;
  return onlyScheduler(
    apps.flatMap(({ id, definition }) => appsIn({ ...definition, id })),
    hasResident,
  );
}

/** Whether a drill needs a helper container with network tools in a node's network namespace. */
export function needsNetworkTools(
  { name, when }: Pick<DrillSpec, "name" | "when">,
  ownNetwork: boolean,
): boolean {
  return isAtMessage(when) || name === "connection-cut" || (name === "agent-partitioned" && ownNetwork);
}

const phrases: Readonly<Record<NodeFault["kind"], readonly [done: string, undone: string]>> = {
  kill: ["is killed", "starts again"],
  freeze: ["is frozen", "is thawed"],
  "stop-process": ["is killed, but its tasks keep running", "starts again"],
  "suspend-process": ["is suspended, but its tasks keep running", "is resumed"],
  erase: ["is destroyed with its tasks", "is replaced by a new agent"],
  "drop-packets": ["is cut off from the masters and ZooKeeper", "is connected again"],
  "deafen-sockets": ["silently loses its connections to frameworks", "is connected again"],
};

/** Describes a fault for the progress output: `master-1 is killed`. */
export function faultText(fault: NodeFault): string {
  const ofConnections = fault.kind === "drop-packets" && fault.flows.some((flow) => "port" in flow);
  return `${fault.node.key} ${phrases[ofConnections ? "deafen-sockets" : fault.kind][0]}`;
}

/** Describes how a fault is undone, for the progress output: `master-1 starts again`. */
export function undoText({ kind, node }: NodeFault): string {
  return `${node.key} ${phrases[kind][1]}`;
}

function volumesOf(
  { containers, volumes }: ClusterPlan,
  agent: ReadinessNode,
): { readonly volume: string; readonly disks?: readonly string[] } {
  const mounts = containers.find(({ key }) => key === agent.key)?.mounts ?? [];
  const [volume, ...disks] = mounts.flatMap(
    (mount) => volumes.find(({ key }) => key === mount.volume)?.name ?? [],
  );
  if (volume === undefined) throw new Error(`${agent.key} has no volume in the plan`);
  return { volume, ...(disks.length > 0 && { disks }) };
}

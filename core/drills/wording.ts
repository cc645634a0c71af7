import type { NodeFault } from "./faults";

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

/** Source: apache/mesos docs/executor-http-api.md. */
export const executorRemedy = "an executor must keep running while its agent is down, and subscribe again";

import type { ReadinessNode } from "../model/plan";
import type { ContainerState } from "../engine/container-state";

/** The observed state of one node. */
export interface NodeObservation {
  readonly node: ReadinessNode;
  /** The state of the node's container, or undefined if the container does not exist. */
  readonly container: ContainerState | undefined;
  /** Whether `/health` answered 200. */
  readonly healthy: boolean;
  readonly metrics: Readonly<Record<string, number>>;
  /** The version that the process reports. */
  readonly version: string | undefined;
  /** The commit that the process reports. Only builds from a git checkout have one. */
  readonly commit?: string | undefined;
  /** The git tag that the process reports, if it was built from a checkout of one. */
  readonly tag?: string | undefined;
  /** The build date that the process reports. */
  readonly built?: string | undefined;
  /** Why the node did not respond. */
  readonly error: string | undefined;
  /** The unmet readiness conditions, if the node is a service. */
  readonly unmet: readonly string[];
  readonly marathon?: MarathonInfo | undefined;
}

/** The result of `/v2/info`. A standby Marathon proxies the leader's answer. */
export interface MarathonInfo {
  /** The leader's `host:port`. */
  readonly leader: string | undefined;
  /** Marathon's framework id, set once it has registered with the masters. */
  readonly frameworkId: string | undefined;
  /** The URL of the master that Marathon last registered with. */
  readonly master?: string | undefined;
}

/** An unmet readiness condition, and the node that it applies to. */
export interface Missing {
  readonly node: ReadinessNode | undefined;
  readonly condition: string;
  /**
   * The condition as shown in progress output. It omits details that change on every attempt, such as socket errors.
   */
  readonly goal?: string;
  /** The error text for a condition that could be mistaken for a success message, such as "db is healthy". */
  readonly problem?: string;
}

/** The unmet conditions of a failed wait, and the container that is most likely to blame. */
export interface Unready {
  readonly missing: readonly Missing[];
  readonly culprit: NodeObservation | undefined;
  readonly seconds: number;
  readonly remedy?: string;
}

/** Returns the leading master. Undefined unless exactly one master reports that it is elected. */
export function leaderAmong(seen: readonly NodeObservation[]): NodeObservation | undefined {
  const elected = seen.filter(isElected);
  return elected.length === 1 ? elected[0] : undefined;
}

export function isElected({ metrics }: NodeObservation): boolean {
  return metrics["master/elected"] === 1;
}

/** Returns the leading Marathon instance, or undefined until all instances agree on the leader. */
export function leadingMarathon(marathons: readonly NodeObservation[]): ReadinessNode | undefined {
  const named = new Set(marathons.flatMap(({ marathon }) => marathon?.leader ?? []));
  if (named.size !== 1) return undefined;
  return marathons.find(({ node }) => named.has(`${node.address}:${node.port}`))?.node;
}

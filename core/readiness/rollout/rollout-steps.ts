import { majorityOf } from "../../mesos/majority";
import type { ReadinessNode } from "../../model/plan";
import { waiting } from "../../model/node-paths";

/**
 * A command for the supervisor process in a Mesos container. The first item is the directory that contains libmesos, or
 * an empty string to use the image's library. The remaining items are the program and its flags.
 */
export type Choice = readonly string[];

/** A container that must switch to a different Mesos release or different flags. */
export interface ProgramChange<Node = Pick<ReadinessNode, "key" | "role">> {
  readonly node: Node;
  readonly from: Choice;
  readonly to: Choice;
}

/**
 * One step of a rolling upgrade: the containers that change together. If `copied` is true, the first master's registry
 * is copied to the other masters beforehand.
 */
export interface RolloutStep<Change> {
  readonly changes: readonly Change[];
  readonly copied: boolean;
}

/** One action of a step: copying a master's registry, or switching a container's program. */
export type RolloutAction<Change> =
  | { readonly kind: "copy"; readonly source: Change; readonly change: Change }
  | { readonly kind: "use"; readonly change: Change; readonly choice: Choice };

/**
 * The command that keeps a container idle, for example while a master's registry is copied. The container's previous
 * command is appended as extra arguments, so that it can be restored later.
 */
export const idleCommand: Choice = ["", "sh", "-c", "exec sleep infinity"];

/**
 * Orders the steps of a rolling upgrade. Masters are upgraded before agents (apache/mesos docs/upgrades.md), and
 * downgraded after them. The leader
 * is the last running master to change, so that there is only one election. New masters join one at a time, after the
 * running masters know the new quorum size. If too few masters are running to form that quorum, new masters start from
 * a copy of the registry. Without the copy, the registry would be lost or no leader could be elected.
 * @param cluster the planned number of masters, the current leader, and the first master that needs no change
 */
export function rolloutSteps<Change extends ProgramChange>(
  changes: readonly Change[],
  cluster: {
    readonly masters: number;
    readonly leader: string | undefined;
    readonly agentsFirst?: boolean;
    readonly settled?: Change | undefined;
  },
): RolloutStep<Change>[] {
  const { masters, leader, agentsFirst = false, settled } = cluster;
  const alone = (change: Change): RolloutStep<Change> => ({ changes: [change], copied: false });
  const agents = changes.filter(({ node }) => node.role === "agent").map(alone);
  const withAgents = (steps: readonly RolloutStep<Change>[]): RolloutStep<Change>[] =>
    agentsFirst ? [...agents, ...steps] : [...steps, ...agents];
  const joining = changes.filter(isWaiting);
  const running = changes
    .filter((change) => change.node.role === "master" && !isWaiting(change))
    .toSorted((a, b) => Number(a.node.key === leader) - Number(b.node.key === leader));
  const copies = Math.max(0, majorityOf(masters) - (masters - joining.length));
  if (copies === 0 || joining.length === 0) return withAgents([...running, ...joining].map(alone));
  // A master whose container was replaced has the new quorum size already, but the others still need its registry.
  const [source = settled, ...others] = running;
  const together = {
    changes: [...(source === undefined ? [] : [source]), ...joining.slice(0, copies)],
    copied: source !== undefined,
  };
  return withAgents([together, ...others.map(alone), ...joining.slice(copies).map(alone)]);
}

/** Lists a step's actions in order. A rollout that is interrupted between two actions can be resumed. */
export function actionsOf<Change extends ProgramChange>({
  changes,
  copied,
}: RolloutStep<Change>): RolloutAction<Change>[] {
  const [source, ...joining] = changes;
  const copies: RolloutAction<Change>[] =
    copied && source !== undefined
      ? [
          { kind: "use", change: source, choice: [...idleCommand, ...source.from] },
          ...joining.map((change) => ({ kind: "copy" as const, source, change })),
        ]
      : [];
  return [...copies, ...changes.map((change) => ({ kind: "use" as const, change, choice: change.to }))];
}

/** Extracts the previous command from an idle container's current command. Undefined if the container is not idle. */
export function commandBeforeIdle(shown: Choice): Choice | undefined {
  return idleCommand.every((word, i) => shown[i] === word) ? shown.slice(idleCommand.length) : undefined;
}

/** Whether a change applies to a new master whose Mesos process has not been started yet. */
export function isWaiting({ from }: Pick<ProgramChange, "from">): boolean {
  return from[1] === waiting.program;
}

/**
 * Describes the nodes as they run in the middle of a rollout. A master that waits to join does not run, and one that has
 * yet to change may still keep its registry in memory.
 */
export function runningNodes(
  nodes: readonly ReadinessNode[],
  pending: readonly ProgramChange[],
): ReadinessNode[] {
  return nodes.flatMap((node) => {
    const change = pending.find((one) => one.node.key === node.key);
    if (change === undefined) return node;
    if (isWaiting(change)) return [];
    return change.from.includes("--registry=in_memory") ? { ...node, withoutLog: true } : node;
  });
}

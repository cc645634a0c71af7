// Compares a stack's state with what its engines have, after the state was damaged or an update was interrupted. Pure.
import { listFirst } from "../base/text";
import { byOwner, type Labelled, type OwnIds } from "../model/identity";
import { LABEL } from "../model/labels";

/** A container, network or volume that has the cluster's name. */
export interface SeenObject extends Labelled {
  readonly kind: "container" | "network" | "volume";
  readonly name: string;
}

/** An intact copy of a stack's state. */
interface StateCopy {
  /** The Docker ids of its objects. */
  readonly ids: readonly string[];
  readonly hasPlan: boolean;
}

interface RestoreFacts {
  readonly copy: StateCopy;
  /** The objects on the cluster's engines. */
  readonly seen: readonly SeenObject[];
  /** The places that may have more: hosts that do not answer or are unknown, and a cloud. */
  readonly unseen: readonly string[];
}

/** Returns why a copy must not replace a damaged state, or undefined if it accounts for everything that exists. */
export function restoreObjection({ copy, seen, unseen }: RestoreFacts): string | undefined {
  if (unseen.length > 0) return `cannot be compared with ${unseen.join(", ")}`;
  const parts = seen.filter(isPlanned);
  const missing = parts.filter(({ id }) => !copy.ids.includes(id)).map(({ name }) => name);
  if (missing.length > 0) return `lacks ${listFirst([...new Set(missing)].sort(), 3)}`;
  // Without a plan, the next update could not tell what it endangers.
  return parts.length > 0 && !copy.hasPlan ? "has no plan" : undefined;
}

/**
 * Lists the nodes and networks that an interrupted update created, but Pulumi did not record. Volumes are never among
 * them, so that the nodes can be created again with their data.
 * @param recorded the Docker ids in the state
 */
export function orphansAmong<Seen extends SeenObject>(
  seen: readonly Seen[],
  ownIds: OwnIds,
  recorded: readonly string[],
): Seen[] {
  return byOwner(seen, ownIds).own.filter(
    (one) => one.kind !== "volume" && isPlanned(one) && !recorded.includes(one.id),
  );
}

/** Helper containers, leases and notes are in no state. */
function isPlanned({ kind, labels }: SeenObject): boolean {
  return kind === "network" || (kind === "volume" ? LABEL.role : LABEL.node) in labels;
}

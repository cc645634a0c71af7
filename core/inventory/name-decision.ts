// Pure.
import { byOwner, type Labelled, type OwnIds } from "../model/identity";
import type { Liveness } from "../system/process-name";

/** The label that names the process which made a reservation. */
export const reserverLabel = "mesos-matrix.reserved-by";

/** A failed `pulumi up` may leave its reservation, and another machine cannot see that its process has ended. */
export const untilLabel = "mesos-matrix.reserved-until";

export interface NameFacts<Seen> {
  /** The objects with this cluster name on one engine. */
  readonly seen: readonly Seen[];
  readonly ownIds: OwnIds;
  /** Whether an ISO time has passed. */
  readonly isPast: (time: string) => boolean;
  readonly life: (process: string) => Liveness;
}

export interface NameDecision<Seen> {
  /** The objects that show another stack to have the name. */
  readonly takenBy: readonly Seen[];
  /** Whether to remove another stack's reservation, because it has been abandoned. */
  readonly takesOver: boolean;
  readonly isReservedForUs: boolean;
}

export function judgeName<Seen extends Labelled>({
  seen,
  ownIds,
  isPast,
  life,
}: NameFacts<Seen>): NameDecision<Seen> {
  const isAbandoned = ({ labels }: Labelled): boolean => {
    const reserver = labels[reserverLabel];
    if (reserver === undefined) return false;
    const state = life(reserver);
    return state === "dead" || (state === "elsewhere" && isPast(labels[untilLabel] ?? ""));
  };
  const { own, others } = byOwner(seen, ownIds);
  const takenBy = others.filter((one) => !isAbandoned(one));
  return {
    takenBy,
    takesOver: takenBy.length === 0 && others.length > 0,
    isReservedForUs: own.some(({ labels }) => reserverLabel in labels),
  };
}

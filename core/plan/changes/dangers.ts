import type { Review } from "../../config/compatibility/review";
import { type Danger, dangers } from "../../mesos/dangers";
import { placedPhrase } from "./losses/text";
import type { Loss } from "./losses/types";
import type { Change } from "./types";

/** The compatibility rule that applies if the masters are older than the minimum version that Marathon requires. */
const marathonRule = "marathon-master-too-old";

/**
 * Lists the risks that require the user's confirmation, whether or not they are already confirmed. The order is the
 * same as in core/mesos/dangers.ts.
 * @param review the compatibility findings for the cluster after the changes
 */
export function dangersOf(changes: readonly Change[], { refused, warnings }: Review): Danger[] {
  const found = new Set(changes.flatMap((change) => change.dangers));
  const touched = changes.some(({ subject }) => subject === "masters" || subject === "marathon");
  if (touched && [...refused, ...warnings].some(({ rule }) => rule === marathonRule))
    found.add("marathon-below-minimum");
  return dangers()
    .filter(({ id }) => found.has(id))
    .map((danger) => namingLosses(danger, changes));
}

/** A danger about the user's own data says which. */
export function namingLosses(danger: Danger, changes: readonly Change[]): Danger {
  const own = changes.filter((change) => change.dangers.includes(danger.id));
  const names =
    danger.id === "container-data-loss"
      ? own.map(({ subject }) => subject)
      : danger.id === "data-deleted"
        ? own.flatMap(({ losses }) => losses.filter((loss) => loss.danger === danger.id).map(dataName))
        : [];
  return names.length === 0 ? danger : { ...danger, title: `${danger.title} (${names.join(", ")})` };
}

function dataName(loss: Loss): string {
  return `${placedPhrase(loss)}${loss.certainty === "if-any" ? ", if it has any" : ""}`;
}

import type { Review } from "../../config/compatibility/review";
import { type Danger, dangers } from "../../mesos/dangers";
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
    .map((danger) => (danger.id === "container-data-loss" ? namingSubjects(danger, changes) : danger));
}

function namingSubjects(danger: Danger, changes: readonly Change[]): Danger {
  const subjects = changes
    .filter((change) => change.dangers.includes(danger.id))
    .map(({ subject }) => subject);
  return { ...danger, title: `${danger.title} (${subjects.join(", ")})` };
}

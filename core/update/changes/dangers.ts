import { type Danger, dangers } from "../../mesos/dangers";
import { placedPhrase } from "../losses/text";
import type { Loss } from "../../model/losses";
import type { Change } from "../../model/changes";
import type { Review } from "../../model/spec/rule";

/** The compatibility rule that applies if the masters are older than the minimum version that Marathon requires. */
const marathonRule = "marathon-master-too-old";

/** Lists the dangers of some changes, whether or not they are confirmed, in the order of core/mesos/dangers.ts. */
export function dangersOf(changes: readonly Change[]): Danger[] {
  const found = new Set(changes.flatMap((change) => change.dangers));
  return dangers()
    .filter(({ id }) => found.has(id))
    .map((danger) => namingLosses(danger, changes));
}

export function unconfirmedDangers(
  { confirm }: { readonly confirm: readonly string[] },
  changes: readonly Change[],
): Danger[] {
  return dangersOf(changes).filter(({ id }) => !confirm.includes(id));
}

/**
 * Adds the dangers that the compatibility rules find to the changes that cause them.
 * @param review the findings for the cluster after the changes
 */
export function withRuleDangers(changes: readonly Change[], { refused, warnings }: Review): Change[] {
  const isBelowMinimum = [...refused, ...warnings].some(({ rule }) => rule === marathonRule);
  return changes.map((change) =>
    isBelowMinimum && (change.subject === "masters" || change.subject === "marathon")
      ? { ...change, dangers: [...change.dangers, "marathon-below-minimum"] }
      : change,
  );
}

/** A danger about the user's own data says which. */
function namingLosses(danger: Danger, changes: readonly Change[]): Danger {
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

// Which holds of a cluster may overlap. Pure.
import type { Purpose } from "../record-kinds";

/** `inside` admits only a command that the holder's own test runs. */
type Admission = "always" | "inside";

/** For each purpose of a holder, the purposes that it admits at the same time. It excludes all others. */
const admitted: Readonly<Record<Purpose, Partial<Record<Purpose, Admission>>>> = {
  update: { extension: "always" },
  test: { fault: "always", update: "inside", extension: "always" },
  reset: { extension: "always" },
  fault: { extension: "always" },
  removal: {},
  extension: { update: "always", test: "always", reset: "always", fault: "always", extension: "always" },
};

/**
 * Whether a cluster that is held for one purpose may also be held for another. The order matters: a test may cause
 * a fault, but must not begin on a cluster that is in one.
 * @param inside whether the newcomer belongs to the holder's test
 */
export function admits(held: Purpose, wanted: Purpose, inside: boolean): boolean {
  const admission = admitted[held][wanted];
  return admission === "always" || (admission === "inside" && inside);
}

export function isPurpose(text: string): text is Purpose {
  return Object.hasOwn(admitted, text);
}

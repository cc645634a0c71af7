import { createHash } from "node:crypto";

/**
 * The variable that stands for a command's long stdin in a diff. `hideDiffs` alone is not enough: if it hides a resource's
 * only change, Pulumi 3.259 prints all of the old inputs instead. A command of an earlier release gets the variable only
 * when its stdin changes, so that an update without a change stays empty.
 */
const digestVariable = "MESOS_MATRIX_DIGEST";

export function digestEnvironment(text: string): Record<string, string> {
  return { [digestVariable]: createHash("sha256").update(text).digest("hex").slice(0, 12) };
}

/** Whether a command in the state has the variable. */
export function hasDigest({ outputs }: { readonly outputs?: Readonly<Record<string, unknown>> }): boolean {
  return Object.hasOwn(outputs?.environment ?? {}, digestVariable);
}

// Which Pulumi to run, and against which backend. core/ssh/ needs both to read a login from a stack, and is below core/pulumi/.
import * as path from "node:path";
import { environment } from "./own-environment";

/**
 * The variables that lead Pulumi to each cluster's backend. One process may work on clusters in several backends, so
 * they cannot be in its environment.
 */
export const backendVariables = new Map<string, Readonly<Record<string, string>>>();

/** The Pulumi CLI that was chosen at installation, or else the one on PATH. */
export function pulumiProgram(): string {
  const { MESOS_MATRIX_PULUMI_ROOT: root = "" } = environment();
  return root === "" ? "pulumi" : path.join(root, "bin", "pulumi");
}

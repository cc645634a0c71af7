import * as path from "node:path";
import { type ProgramResult, runProgram } from "../system/program";
import { environment } from "../system/own-environment";

type Variables = Readonly<Record<string, string>>;

/**
 * The variables that lead Pulumi to each cluster's backend. One process may work on clusters in several backends, so
 * they cannot be in its environment.
 */
export const backendVariables = new Map<string, Variables>();

/** The Pulumi CLI that was chosen at installation, or else the one on PATH. */
export function pulumiProgram(): string {
  const { MESOS_MATRIX_PULUMI_ROOT: root = "" } = environment();
  return root === "" ? "pulumi" : path.join(root, "bin", "pulumi");
}

/** Runs a `pulumi stack` command that only reads. Unlike the SDK, this loads nothing and has a time limit. */
export function queryStacks(
  args: readonly string[],
  env: Variables | undefined,
  timeout: number,
): Promise<ProgramResult> {
  return runProgram(pulumiProgram(), ["stack", ...args, "--non-interactive"], { env, timeout });
}

import { acceptsFlag, canonicalFlag, type MesosRole } from "./flags";

/** MESOS_ variables that libmesos and executors read, but that are not master or agent flags. */
export const NO_FLAGS: readonly string[] = ["native_java_library", "native_library", "sandbox", "directory"];

/**
 * Returns the flag that a MESOS_<NAME> variable would set, whether or not Mesos has it. The case of the name does not
 * matter, but that of the prefix does. Source: stout flags/flags.hpp.
 */
export function flagOfVariable(variable: string): string | undefined {
  return /^MESOS_(.+)$/.exec(variable)?.[1]?.toLowerCase();
}

/** Returns the flag that a master or agent of this version reads from a variable, or undefined if it reads none. */
export function flagReadFrom(role: MesosRole, version: string, variable: string): string | undefined {
  const flag = flagOfVariable(variable);
  return flag !== undefined && acceptsFlag(role, version, flag) ? flag : undefined;
}

/**
 * If `variable` is the deprecated name of a flag, returns the one among `variables` that has its current name. Mesos
 * exits if it gets both (see `aliasFatal` in env-rules.ts).
 */
export function successorOf(
  role: MesosRole,
  version: string,
  variable: string,
  variables: readonly string[],
): string | undefined {
  const flag = flagOfVariable(variable) ?? "";
  const current = canonicalFlag(role, version, flag);
  return current === flag ? undefined : variables.find((other) => flagOfVariable(other) === current);
}

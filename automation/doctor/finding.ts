/**
 * The severity of a finding. `block` means that no cluster can start. `warn` means that some clusters will fail or
 * work poorly. `ok` means that the check passed.
 */
export type Level = "ok" | "warn" | "block";

export interface DoctorFinding {
  /** A stable, machine-readable id. */
  readonly check: string;
  readonly level: Level;
  readonly what: string;
  /** Why the finding matters, and which versions it affects. Empty if the check passed. */
  readonly why: string;
  /** A command that fixes the problem. Empty if the check passed or there is none. `doctor --json` prints this key. */
  readonly mend: string;
}

export function good(check: string, what: string): DoctorFinding {
  return { check, level: "ok", what, why: "", mend: "" };
}

export function warning(check: string, what: string, why: string, mend: string): DoctorFinding {
  return { check, level: "warn", what, why, mend };
}

export function blocker(check: string, what: string, why: string, mend: string): DoctorFinding {
  return { check, level: "block", what, why, mend };
}

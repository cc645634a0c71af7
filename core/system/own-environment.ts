import { selectionVariables } from "./machine-selection";

// In a user's process, `process.env` is not ours to change. The variables that we add for Pulumi are kept here instead.
let own: Readonly<Record<string, string>> = {};

export function setOwnVariables(variables: Readonly<Record<string, string>>): void {
  own = variables;
}

/** The environment of the programs that we start. Read Pulumi's variables from this, and not from `process.env`. */
export function environment(): NodeJS.ProcessEnv {
  return { ...process.env, ...addedVariables() };
}

/** The part of `environment()` that we add, for a program that Pulumi's SDK starts. */
export function addedVariables(): Readonly<Record<string, string>> {
  return { ...own, ...selectionVariables() };
}

import { environment, setOwnVariables } from "../system/own-environment";
import { PreconditionError } from "../base/errors";
import { environmentOf, markedAsOurs } from "../launch/environment";
import { readDecision } from "../launch/chosen-tools";
import { prepareState as createState } from "../launch/secrets";
import { ownVariables } from "../system/child-process";

/**
 * Returns the variables that Pulumi needs and this process lacks: the paths of its CLI and plugins, a file backend, and
 * our passphrase. It uses the paths that were found at installation, and falls back to PATH. In a git clone,
 * bin/mesos-matrix has already set them.
 */
export function missingVariables(): Record<string, string> {
  if (process.env[ownVariables] !== undefined) return {};
  return markedAsOurs(environmentOf(readDecision()));
}

/** Gives the missing variables to the programs that we start, except test commands. It leaves `process.env` alone. */
export function setPulumiEnvironment(): void {
  setOwnVariables(missingVariables());
}

/**
 * Creates the backend's folder and our passphrase if they are missing.
 * @throws PreconditionError if they cannot be created
 */
export function prepareState(): void {
  try {
    createState(environment(), (line) => process.stderr.write(`${line}\n`));
  } catch (error) {
    if (!(error instanceof Error) || error.name !== "Precondition") throw error;
    throw new PreconditionError(error.message, { cause: error });
  }
}

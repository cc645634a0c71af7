import { PreconditionError } from "../../../engine/precondition";
import { launchScript } from "../../system/launch";
import { ownVariables } from "../../system/child-process";

/**
 * Sets the environment variables that Pulumi needs: the paths of its CLI and plugins, a file backend, and our
 * passphrase. It uses the paths that were found at installation, and falls back to PATH. The user's own settings
 * take precedence. Test commands do not inherit these variables. In a git clone, bin/mesos-matrix has already set
 * them.
 */
export function setPulumiEnvironment(): void {
  if (process.env[ownVariables] !== undefined) return;
  const { environmentOf, applyEnvironment } = launchScript("environment");
  applyEnvironment(environmentOf(launchScript("decision").readDecision()));
}

/**
 * Creates the backend's folder and our passphrase if they are missing.
 * @throws PreconditionError if they cannot be created
 */
export function prepareState(): void {
  try {
    launchScript("secrets").prepareState(process.env, (line) => process.stderr.write(`${line}\n`));
  } catch (error) {
    if (!(error instanceof Error) || error.name !== "Precondition") throw error;
    throw new PreconditionError(error.message, { cause: error });
  }
}

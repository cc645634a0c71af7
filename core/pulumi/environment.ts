// The environment in which Pulumi runs: its tools, our passphrase, and the user's ssh agent.
import { environment, setOwnVariables } from "../system/own-environment";
import { PreconditionError } from "../base/errors";
import { environmentOf, markedAsOurs } from "../launch/environment";
import { readDecision } from "../launch/chosen-tools";
import { prepareState as createState } from "../launch/secrets";
import { ownVariables } from "../system/child-process";
import { runProgram } from "../system/program";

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

/** The timeout for querying the ssh agent, in seconds. An agent that hangs or prompts its user counts as alive. */
const agentTimeout = 5;

/** Whether SSH_AUTH_SOCK points to the socket of an agent that has exited. */
async function isAgentGone(): Promise<boolean> {
  if ((process.env.SSH_AUTH_SOCK ?? "") === "") return false;
  // ssh-add(1) exits with 2 if it cannot reach the agent.
  return (await runProgram("ssh-add", ["-l"], { timeout: agentTimeout })).code === 2;
}

/**
 * Returns environment overrides that hide a dead ssh agent from Pulumi. Pulumi's command provider fails on a
 * stale SSH_AUTH_SOCK even if it is given a key (pulumi/pulumi-command
 * provider/pkg/provider/remote/connection.go). Its ssh client waits for new Google Cloud machines, and cleans up the
 * hosts of stacks from earlier releases.
 */
export async function withoutDeadAgent(): Promise<Record<string, string>> {
  return (await isAgentGone()) ? { SSH_AUTH_SOCK: "" } : {};
}

/**
 * Fails early if the ssh agent is dead. This is needed when the user runs `pulumi up` directly, because we then
 * cannot remove the stale SSH_AUTH_SOCK from the provider's environment.
 * @throws PreconditionError
 */
export async function refuseDeadAgent(): Promise<void> {
  if (!(await isAgentGone())) return;
  throw new PreconditionError(
    `SSH_AUTH_SOCK points to an ssh agent that does not answer (${process.env.SSH_AUTH_SOCK ?? ""}), which makes Pulumi's command provider fail\nunset SSH_AUTH_SOCK, or start an agent`,
  );
}

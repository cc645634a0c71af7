import type { Deployment, PulumiCommand, Stack } from "@pulumi/pulumi/automation";

/** The `run` method of PulumiCommand, which the SDK's type declarations omit. */
export interface Runner {
  run: (
    args: readonly string[],
    cwd: string,
    env: object,
    ...rest: unknown[]
  ) => Promise<{ readonly stdout: string }>;
}

/**
 * Exports a stack's state for `importStack`, with its secrets still encrypted. `exportStack` would decrypt them, and
 * `importStack` writes the state to a temporary file that every user can read, and leaves it there if it fails.
 */
export async function encryptedState(stack: Stack): Promise<Deployment> {
  return JSON.parse(await runOn(stack, ["stack", "export"])) as Deployment;
}

/** Runs the CLI on a stack, for the options that the SDK lacks. */
export async function runOn({ name, workspace }: Stack, args: readonly string[]): Promise<string> {
  const cli = workspace.pulumiCommand as PulumiCommand & Runner;
  return (await cli.run([...args, "--stack", name], workspace.workDir, workspace.envVars)).stdout;
}

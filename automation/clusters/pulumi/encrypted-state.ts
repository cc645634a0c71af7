import type { Deployment, PulumiCommand, Stack } from "@pulumi/pulumi/automation";

/** The `run` method of PulumiCommand, which the SDK's type declarations omit. */
interface Runner {
  run: (args: readonly string[], cwd: string, env: object) => Promise<{ readonly stdout: string }>;
}

/**
 * Exports a stack's state for `importStack`, with its secrets still encrypted. `exportStack` would decrypt them, and
 * `importStack` writes the state to a temporary file that every user can read, and leaves it there if it fails.
 */
export async function encryptedState({ name, workspace }: Stack): Promise<Deployment> {
  const cli = workspace.pulumiCommand as PulumiCommand & Runner;
  const { stdout } = await cli.run(
    ["stack", "export", "--stack", name],
    workspace.workDir,
    workspace.envVars,
  );
  return JSON.parse(stdout) as Deployment;
}

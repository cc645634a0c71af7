import { docker, DockerError } from "../engine/docker";

/**
 * Commits a container without pausing it. Our containers are idle anyway, and pausing needs the cgroup freezer, which
 * some engines lack.
 */
export async function commit(
  container: string,
  reference: string,
  flags: readonly string[] = [],
): Promise<void> {
  const args = [...flags, container, reference];
  try {
    await docker(["commit", "--no-pause", ...args], { timeout: 300 });
  } catch (error) {
    // Fall back to `--pause=false`. Docker 29 deprecates that flag, but older clients do not know `--no-pause`.
    if (!(error instanceof DockerError) || !error.message.includes("unknown flag")) throw error;
    await docker(["commit", "--pause=false", ...args], { timeout: 300 });
  }
}

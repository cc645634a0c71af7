// Looks into a container without running anything in it, so that it may be stopped, or lack a shell.
import { checkedApiVariable, docker, dockerArgs, dockerFailure } from "./docker";
import { inspectContainers } from "./docker-queries";
import { startProgram } from "./program";

const timeoutSeconds = 30;

/** The errors of Docker and Podman if a container lacks a path. */
const missingPath = /Could not find the file|could not be found on container/i;

/**
 * Finds the first file or folder that is `depth` levels below a folder. The rest of the folder is not read.
 * @returns undefined if there is none, or the folder is missing
 * @throws DockerError if the container cannot be read
 */
export async function firstEntry(
  container: string,
  folder: string,
  depth: number,
  engine: string | undefined,
): Promise<string | undefined> {
  const { Parser } = await import("tar");
  const args = ["cp", "--follow-link", `${container}:${folder.replace(/\/$/, "")}`, "-"];
  const enough = new AbortController();
  const { child, ended } = startProgram("docker", dockerArgs(args, { engine }), {
    env: await checkedApiVariable(engine),
    timeout: timeoutSeconds,
    signal: enough.signal,
  });
  let found: string | undefined;
  const parser = new Parser({
    onReadEntry: (entry) => {
      entry.resume();
      // Each path begins with the name of the folder itself.
      if (entry.path.split("/").filter((part) => part !== "").length <= depth) return;
      found ??= entry.path;
      enough.abort();
    },
  });
  child.stdout?.on("data", (chunk: Buffer) => parser.write(chunk));
  const end = await ended;
  if (found !== undefined || end.code === 0 || missingPath.test(end.stderr)) return found;
  throw dockerFailure(args, end, timeoutSeconds);
}

/** The files that the engine itself adds to a container. */
const enginePaths = ["/sbin/docker-init", "/usr/sbin/docker-init", "/run/.containerenv", "/run/podman-init"];

/**
 * Whether a container has written anything that would be removed with it.
 * @param ours the paths that were mounted or uploaded when it was created
 * @throws DockerError if the container cannot be read
 */
export async function hasWrittenFiles(
  container: string,
  ours: readonly string[],
  engine: string | undefined,
): Promise<boolean> {
  const [diff, [inspected]] = await Promise.all([
    docker(["diff", container], { engine }),
    inspectContainers([container], { engine }),
  ]);
  const given = [...ours, ...enginePaths];
  const isOurs = (path: string): boolean => given.some((one) => `${one}/`.startsWith(`${path}/`));
  const changed = diff.split("\n").flatMap((line) => (line === "" ? [] : line.slice("A ".length)));
  if (!changed.every(isOurs)) return true;
  // A volume that only the image declares is removed with its container, and `docker diff` leaves it out.
  const anonymous = (inspected?.Mounts ?? [])
    .map(({ Destination }) => Destination)
    .filter((path) => !given.includes(path));
  const entries = await Promise.all(anonymous.map((path) => firstEntry(container, path, 1, engine)));
  return entries.some((entry) => entry !== undefined);
}

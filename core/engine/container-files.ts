// Looks into a container without running anything in it, so that it may be stopped, or lack a shell.
import { Readable } from "node:stream";
import { errorMessage } from "../base/errors";
import { visitArchive } from "./archives";
import { checkedApiVariable, docker, dockerArgs, dockerFailure } from "./docker";
import { inspectContainers } from "./docker-queries";
import { startProgram } from "../system/program";

const timeoutSeconds = 30;

/** The errors of Docker and Podman if a container lacks a path. */
const missingPath = /Could not find the file|could not be found on container/i;

/**
 * Finds the first file or folder that is `depth` levels below a folder. The rest of the folder is not read.
 * `docker cp` also reads the volumes of a stopped container, whose contents `docker diff` never lists.
 * @returns undefined if there is none, or the folder is missing
 * @throws DockerError if the container cannot be read
 */
export async function firstEntry(
  container: string,
  folder: string,
  depth: number,
  engine: string | undefined,
): Promise<string | undefined> {
  const args = ["cp", "--follow-link", `${container}:${folder.replace(/\/$/, "")}`, "-"];
  const enough = new AbortController();
  const { child, ended } = startProgram("docker", dockerArgs(args, { engine }), {
    env: await checkedApiVariable(engine),
    timeout: timeoutSeconds,
    signal: enough.signal,
  });
  let found: string | undefined;
  const visited = visitArchive(child.stdout ?? Readable.from([]), ({ path }) => {
    // Each path begins with the name of the folder itself.
    if (path.split("/").filter((part) => part !== "").length <= depth) return false;
    found = path;
    enough.abort();
    return true;
  });
  const unreadable = await visited.then(() => undefined, errorMessage);
  const end = await ended;
  if (found !== undefined || missingPath.test(end.stderr)) return found;
  if (end.code === 0 && unreadable === undefined) return undefined;
  throw dockerFailure(args, { ...end, stderr: end.stderr || (unreadable ?? "") }, timeoutSeconds, engine);
}

/** The files that the engine itself adds to a container. */
const enginePaths = ["/sbin/docker-init", "/usr/sbin/docker-init", "/run/.containerenv", "/run/podman-init"];

/**
 * Whether a container has written anything outside its volumes.
 * @param ours the paths that were mounted or uploaded when it was created
 * @throws DockerError if the container cannot be read
 */
export async function hasWrittenFiles(
  container: string,
  ours: readonly string[],
  engine: string | undefined,
): Promise<boolean> {
  const diff = await docker(["diff", container], { engine });
  const given = [...ours, ...enginePaths];
  const isOurs = (path: string): boolean => given.some((one) => `${one}/`.startsWith(`${path}/`));
  const changed = diff.split("\n").flatMap((line) => (line === "" ? [] : line.slice("A ".length)));
  return !changed.every(isOurs);
}

/** Returns the names of the volumes that a container has only because its image declares them, by path. */
export async function anonymousVolumes(
  container: string,
  engine: string | undefined,
): Promise<Map<string, string>> {
  const [inspected] = await inspectContainers([container], { engine });
  return new Map(
    (inspected?.Mounts ?? []).flatMap(({ Destination, Name = "" }) =>
      /^[0-9a-f]{64}$/.test(Name) ? [[Destination, Name]] : [],
    ),
  );
}

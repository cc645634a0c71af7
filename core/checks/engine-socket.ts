import { readFileSync } from "node:fs";
import * as path from "node:path";
import { bindMountArgs, docker, DockerError, NoEngineError } from "../engine/docker";
import { clientSocket, defaultSocket } from "../engine/docker-address";
import { PreconditionError } from "../base/errors";
import { packageRoot } from "../system/paths";
import { engineFacts } from "./engine-review";
import { perEngine } from "../system/machine-selection";

/** Caches the socket path, because the engine does not change while this process runs. */
const cache = perEngine((): { socket?: string } => ({}));

/**
 * Finds the path of the Docker socket on the engine's machine, which is the path that a bind mount needs. The
 * docker client may use a different path (Docker Desktop, Colima, a CI job in a container) or no socket at all
 * (TCP), so each candidate path is tested in a container.
 * @param nodeImage an image that has Node and a shell
 * @throws PreconditionError if containers cannot reach the engine through any socket
 */
export async function findEngineSocket(nodeImage: string, signal?: AbortSignal): Promise<string> {
  const known = cache();
  if (known.socket !== undefined) return known.socket;
  const run = (args: readonly string[]): Promise<string | undefined> => outputOf(args, signal);
  const tried = new Set<string>();
  // Try the standard path first. Running clusters already mount it, and switching to another path would
  // recreate their agents.
  // Podman would create a folder at that path if the socket is elsewhere.
  const standard = (await engineFacts()).podman === undefined ? [defaultSocket] : [];
  for (const candidates of [() => standard, clientSockets, () => daemonSockets(nodeImage, run)]) {
    for (const socket of await candidates()) {
      if (tried.has(socket)) continue;
      tried.add(socket);
      if ((await run(checkArguments(socket, nodeImage))) !== undefined) return (known.socket = socket);
    }
  }
  throw new PreconditionError(
    `Docker tasks need the engine's Unix socket, but containers cannot reach it at ${[...tried].join(" or ")}\n` +
      `start the engine with --host unix://${defaultSocket} too, or remove docker from containerizers`,
  );
}

function checkArguments(socket: string, image: string): string[] {
  // Use --mount, because --volume would create a folder if the source path is missing.
  const mount = bindMountArgs({ source: socket, target: "/run/docker.sock", readOnly: false });
  const options = ["--network", "none", ...mount, "--entrypoint", "node"];
  return [...options, image, "--eval", program("check-socket.cjs")];
}

/** Returns the socket path that the docker client uses, from DOCKER_HOST or the current context. */
async function clientSockets(): Promise<string[]> {
  const socket = await clientSocket();
  return socket === undefined ? [] : [socket];
}

async function daemonSockets(
  image: string,
  run: (args: readonly string[]) => Promise<string | undefined>,
): Promise<string[]> {
  // Reading another process's file descriptors needs SYS_PTRACE, and is blocked by Docker's AppArmor profile.
  const access = ["--cap-add", "SYS_PTRACE", "--security-opt", "apparmor=unconfined"];
  const options = ["--pid", "host", "--network", "host", ...access, "--entrypoint", "sh"];
  const listed = await run([...options, image, "-c", program("list-sockets.sh")]);
  return (listed ?? "").split("\n").filter((line) => line !== "");
}

/**
 * Reads a helper script so that it can be passed to a container as an argument. The script cannot be run from the
 * image, because running clusters may use older images that lack it.
 */
function program(name: string): string {
  return readFileSync(path.join(packageRoot, "images", "docker-tasks", name), "utf8");
}

/** The output of a container, or undefined if it could not start or failed. */
async function outputOf(args: readonly string[], signal?: AbortSignal): Promise<string | undefined> {
  try {
    return await docker(["run", "--rm", ...args], { timeout: 60, signal });
  } catch (error) {
    signal?.throwIfAborted();
    if (error instanceof DockerError && !(error instanceof NoEngineError)) return undefined;
    throw error;
  }
}

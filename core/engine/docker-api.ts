import { type ClientRequestArgs, request } from "node:http";
import { Duplex } from "node:stream";
import { text } from "node:stream/consumers";
import { DockerError } from "./docker";
import { clientSocket } from "./docker-address";
import { startProgram } from "../system/program";

const timeoutSeconds = 120;

/**
 * Sends a request to the Docker Engine API. This is used for the few operations that have no docker command.
 * @param body JSON, or a tar archive
 * @returns the response body
 * @throws DockerError if the engine rejects the request
 */
export async function engineRequest(
  method: "POST" | "PUT",
  path: string,
  body: object | Buffer | undefined,
): Promise<string> {
  const socketPath = await clientSocket();
  const finished = new AbortController();
  const options = {
    ...(socketPath === undefined ? throughClient(finished.signal) : { socketPath, agent: false }),
    ...{ method, path, signal: AbortSignal.timeout(timeoutSeconds * 1000) },
    headers: { "Content-Type": Buffer.isBuffer(body) ? "application/x-tar" : "application/json" },
  };
  try {
    return await new Promise<string>((resolve, reject) => {
      request(options, (response) => {
        const succeeded = (response.statusCode ?? 500) < 300;
        text(response).then(
          (reply) => (succeeded ? resolve(reply) : reject(new Error(reply.trim()))),
          reject,
        );
      })
        .on("error", reject)
        .end(body === undefined || Buffer.isBuffer(body) ? body : JSON.stringify(body));
    });
  } catch (error) {
    throw new DockerError(`${method} ${path}: ${(error as Error).message}`, { cause: error });
  } finally {
    finished.abort();
  }
}

/** Connects through `docker system dial-stdio`, so that the docker client handles TLS or ssh for a remote engine. */
function throughClient(signal: AbortSignal): ClientRequestArgs {
  return {
    createConnection: () => {
      const { child } = startProgram("docker", ["system", "dial-stdio"], { stdio: "pipe", signal });
      // @ts-expect-error -- Node takes a pair of its own streams too, but its types list only web streams
      return Duplex.from({ readable: child.stdout, writable: child.stdin }).on("error", () => undefined);
    },
  };
}

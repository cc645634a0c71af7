import type { ChildProcessWithoutNullStreams } from "node:child_process";
import { randomInt } from "node:crypto";
import { readFileSync } from "node:fs";
import { connect, type ClientHttp2Session, type ClientHttp2Stream } from "node:http2";
import * as path from "node:path";
import { Duplex, PassThrough } from "node:stream";
import { advise } from "../../base/advice";
import { LABEL } from "../../model/labels";
import { relayAddresses } from "../../model/subnet";
import { apiVariable, checkedApiVariable, docker } from "../../engine/docker";
import { PreconditionError } from "../../base/errors";
import { startProgram } from "../../system/program";
import { within } from "../../base/wait";

/** The repository of the relay image. The image contains only Node, so an image from any mesos-matrix release works. */
export const relayRepository = "mesos-matrix/relay";

/** A cluster's own network on the local engine. */
export interface ClusterNetwork {
  readonly cluster: string;
  readonly name: string;
  readonly gateway: string;
}

/** The HTTP/2 flow control window in bytes, shared by all connections. program.ts uses the same value. */
const connectionWindow = 2 ** 24;
/** How long one caller waits for a relay to start, by default. */
export const startSeconds = 60;
const stopSeconds = 20;
/**
 * How many IP addresses to try for the relay container. Retries are needed because another process may pick the
 * same address for its relay.
 */
const addressTries = 5;

const timedOut = (seconds: number): string => `timed out after ${seconds} s`;

export function notStarted(
  { cluster }: ClusterNetwork,
  why: string = timedOut(startSeconds),
): PreconditionError {
  return new PreconditionError(`the relay into ${cluster} did not start: ${why}\nrun ${advise("doctor")}`);
}

/** The id of a relay image, if the engine has one. */
export async function findRelayImage(): Promise<string | undefined> {
  return (await docker(["image", "ls", "--quiet", relayRepository])).split("\n").find((id) => id !== "");
}

/**
 * A container on a cluster's network that opens connections on behalf of this process. All traffic goes through the
 * Docker API, so the relay works wherever the docker client works. The container stops when this process exits or is
 * killed.
 */
export class Relay {
  private constructor(
    readonly child: ChildProcessWithoutNullStreams,
    readonly session: ClientHttp2Session,
    /** Resolves with the docker client's stderr once the container has exited. */
    readonly ended: Promise<string>,
  ) {}

  /**
   * @param seconds how long the container may take to start, which may be infinite
   * @param signal aborts when the caller gives up
   * @throws PreconditionError if the container does not start
   */
  static async open(
    network: ClusterNetwork,
    image: string,
    seconds: number = startSeconds,
    signal?: AbortSignal,
  ): Promise<Relay> {
    await checkedApiVariable();
    const addresses = relayAddresses(network.gateway);
    for (let attempt = 1; ; attempt++) {
      const relay = Relay.#start(network, image, addresses[randomInt(addresses.length)] ?? "");
      const failure = await within(relay.#handshake(), seconds, () => timedOut(seconds), signal);
      if (failure === undefined) return relay;
      await relay.close();
      signal?.throwIfAborted();
      if (attempt < addressTries && /already (in use|allocated)/i.test(failure)) continue;
      throw notStarted(network, failure);
    }
  }

  static #start({ cluster, name }: ClusterNetwork, image: string, address: string): Relay {
    const args = [
      // The engine closes the input of an interactive container when its client dies, so the relay ends with this process.
      ...["run", "--rm", "--interactive", "--name", `${cluster}-relay-${address.split(".")[3] ?? ""}`],
      ...["--network", name, "--ip", address],
      // The cluster label lets `down` remove the relay like any other container of the cluster.
      ...["--label", `${LABEL.cluster}=${cluster}`, "--label", `${LABEL.role}=relay`],
      // Disable logging, because the container's log would record all relayed traffic, including credentials.
      ...["--log-driver", "none", "--user", "65534:65534", "--cap-drop", "ALL"],
      ...[image, "node", "--eval", readFileSync(path.join(__dirname, "program.js"), "utf8")],
    ];
    // Use a separate process group, because the relay is still needed after Ctrl-C to shut the test down.
    const client = startProgram("docker", args, {
      stdio: "pipe",
      detached: true,
      env: apiVariable(),
      keep: 2000,
    });
    const child = client.child as ChildProcessWithoutNullStreams;
    const ended = client.ended.then(({ startError, stderr }) => startError?.message ?? stderr.trim());
    // Buffer more than the flow control window, so that our writes never block. Node's HTTP/2 stops reading while a
    // write is pending, which would cause a deadlock if both pipes were full.
    const outgoing = new PassThrough({ highWaterMark: 4 * connectionWindow });
    outgoing.pipe(child.stdin);
    const session = connect("http://relay", {
      // @ts-expect-error -- Node takes a pair of its own streams too, but its types list only web streams
      createConnection: () => Duplex.from({ readable: child.stdout, writable: outgoing }),
      settings: { initialWindowSize: 2 ** 20 },
      maxSessionMemory: 256,
    });
    session.on("error", () => undefined);
    session.once("remoteSettings", () => session.setLocalWindowSize(connectionWindow));
    return new Relay(child, session, ended);
  }

  /** Waits for the relay's HTTP/2 handshake. Returns undefined on success, and otherwise the reason for the failure. */
  async #handshake(): Promise<string | undefined> {
    return Promise.race([
      new Promise<undefined>((resolve) => this.session.once("remoteSettings", () => resolve(undefined))),
      this.ended.then((stderr) => stderr.split("\n", 1)[0] ?? ""),
    ]);
  }

  /** Opens a TCP connection from inside the cluster's network. Rejects if the connection fails. */
  async connect(host: string, port: number): Promise<ClientHttp2Stream> {
    const stream = this.session.request({ ":method": "CONNECT", ":authority": `${host}:${port}` });
    return new Promise((resolve, reject) => {
      stream.once("response", () => resolve(stream)).on("error", reject);
      stream.once("close", () => reject(new Error(`cannot connect to ${host}:${port}`)));
    });
  }

  /** Sends one UDP datagram from inside the cluster's network, and returns the answer. */
  async exchange(host: string, port: number, datagram: Buffer): Promise<Buffer> {
    const chunks: Buffer[] = [];
    const request = this.session.request({ ":method": "POST", ":authority": `${host}:${port}` });
    request.on("data", (chunk: Buffer) => chunks.push(chunk)).on("error", () => undefined);
    await new Promise((resolve) => request.end(datagram).once("close", resolve));
    if (chunks.length === 0) throw new Error("no answer over UDP");
    return Buffer.concat(chunks);
  }

  /** Stops the relay. Resolves once its container has been removed, after which the network can be removed too. */
  async close(): Promise<void> {
    this.child.stdin.end();
    const timer = setTimeout(() => this.child.kill("SIGKILL"), stopSeconds * 1000);
    await this.ended;
    clearTimeout(timer);
    this.session.destroy();
  }
}

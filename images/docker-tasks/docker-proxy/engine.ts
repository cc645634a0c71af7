import { request, type IncomingMessage } from "node:http";

/** An error response from the engine. */
export class EngineError extends Error {
  override readonly name = "EngineError";

  constructor(
    message: string,
    readonly status: number,
  ) {
    super(message);
  }
}

/** An entry in the engine's event stream. */
export interface ContainerEvent {
  readonly Action?: string;
  readonly status?: string;
  readonly id?: string;
  readonly Actor?: { readonly ID?: string; readonly Attributes?: Readonly<Record<string, string>> };
}

/** A client that talks to a Docker engine over a socket, using the engine's default API version. */
export class Engine {
  constructor(readonly socketPath: string) {}

  /**
   * Sends a request to the engine.
   * @returns the response body, or undefined if it is empty
   * @throws EngineError
   */
  async request(method: "GET" | "POST" | "DELETE", path: string): Promise<unknown> {
    const body = await this.#text(method, path);
    return body === "" ? undefined : (JSON.parse(body) as unknown);
  }

  /** Runs a command in a container, and returns its output. @throws EngineError */
  async exec(container: string, command: readonly string[]): Promise<string> {
    // With a terminal, the output has no frames.
    const order = { Cmd: command, AttachStdout: true, Tty: true };
    const { Id } = JSON.parse(await this.#text("POST", `/containers/${container}/exec`, order)) as {
      Id: string;
    };
    return this.#text("POST", `/exec/${Id}/start`, { Tty: true });
  }

  /**
   * Streams container events until the engine closes the stream. `onOpen` is called as soon as the subscription is
   * active.
   */
  async follow(onOpen: () => void, onEvent: (event: ContainerEvent) => void): Promise<void> {
    const filters = JSON.stringify({ type: ["container"], event: ["create", "start", "die", "destroy"] });
    const response = await this.#call("GET", `/events?filters=${encodeURIComponent(filters)}`);
    onOpen();
    let rest = "";
    response.setEncoding("utf8");
    for await (const text of response) {
      const lines = (rest + (text as string)).split("\n");
      rest = lines.pop() ?? "";
      for (const line of lines) if (line.trim() !== "") onEvent(JSON.parse(line) as ContainerEvent);
    }
  }

  async #text(method: string, path: string, json?: object): Promise<string> {
    const response = await this.#call(method, path, json);
    const body = await readBody(response);
    const { statusCode = 0 } = response;
    if (statusCode >= 400)
      throw new EngineError(`${method} ${path}: ${statusCode} ${body.trim()}`, statusCode);
    return body;
  }

  #call(method: string, path: string, json?: object): Promise<IncomingMessage> {
    const headers = json && { "content-type": "application/json" };
    return new Promise((resolve, reject) => {
      const call = request({ socketPath: this.socketPath, method, path, headers, agent: false }, resolve);
      call.once("error", reject);
      call.end(json && JSON.stringify(json));
    });
  }
}

/** Reads a message's whole body. */
export async function readBody(message: IncomingMessage): Promise<string> {
  const parts: Buffer[] = [];
  for await (const part of message) parts.push(part as Buffer);
  return Buffer.concat(parts).toString("utf8");
}

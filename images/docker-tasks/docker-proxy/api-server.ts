import {
  createServer as createHttpServer,
  request,
  type IncomingMessage,
  type ServerResponse,
} from "node:http";
import { connect, createServer, type Server, type Socket } from "node:net";
import { readBody } from "./engine";
import { withConnectionClose, atLeastApi, atMostApi, kindOf, onlyTasksOf, type Kind } from "./request-head";

/** The size limit for request headers, in bytes. No Docker client comes close to it. */
const maxHeadBytes = 1024 * 1024;

/** The hooks through which the proxy changes requests and responses. */
export interface ProxyHooks {
  /** Name of the agent's container. */
  readonly agent: string;
  /** The engine's oldest API version, such as `1.44`, or undefined if unknown. */
  readonly oldestApi: string | undefined;
  readonly newestApi: string | undefined;
  /** Rewrites the body of a request to create a container. */
  create(body: string): Promise<string>;
  /** Returns the name or id under which the engine has the image that an agent asks for. */
  imageOf(name: string): Promise<string>;
  /** Called before a container starts. Throws to prevent the start. */
  beforeStart(container: string): Promise<void>;
  /** Called after the engine has refused to start a container. */
  onStartFailed(container: string): void;
  /** Rewrites the engine's response to a container inspection. */
  rewriteContainer(body: string): string;
  /** Rewrites the engine's response to an image inspection. */
  rewriteImage(body: string): string;
}

/**
 * Proxies the Docker API of the engine at the socket `engine`. Requests that need no change pass through byte
 * for byte, so attached terminals, old clients and new endpoints keep working.
 */
export function apiServer(engine: string, hooks: ProxyHooks): Server {
  const httpServer = createHttpServer((request, response) => {
    handleRequest(engine, hooks, request, response).catch((error: unknown) => {
      const message = error instanceof Error ? error.message : String(error);
      if (response.headersSent) response.destroy();
      else response.writeHead(500, errorHeaders).end(JSON.stringify({ message }));
    });
  });
  // Disable the timeout, because a client that is waiting for a container to exit can stay silent indefinitely.
  httpServer.requestTimeout = 0;
  return createServer({ allowHalfOpen: true }, (client) => {
    client.on("error", () => client.destroy());
    onHead(client, (originalHead, rest) => {
      const head = atMostApi(hooks.newestApi, atLeastApi(hooks.oldestApi, originalHead));
      const kind = kindOf(head);
      if (intercepted.has(kind)) {
        client.unshift(Buffer.concat([Buffer.from(head, "latin1"), rest]));
        httpServer.emit("connection", client);
        client.resume();
        return;
      }
      const forwardedHead =
        kind === "hijack"
          ? head
          : withConnectionClose(kind === "list" ? onlyTasksOf(hooks.agent, head) : head);
      pipeToEngine(client, engine, Buffer.concat([Buffer.from(forwardedHead, "latin1"), rest]));
    });
  });
}

/** The kinds of request that the proxy handles itself. All others pass through. */
const intercepted: ReadonlySet<Kind> = new Set<Kind>(["create", "start", "inspect", "image"]);

/** Headers that are not forwarded, because they depend on the connection or on the body's length. */
const unforwardedHeaders = new Set(["connection", "content-length", "transfer-encoding"]);
const errorHeaders = { "Content-Type": "application/json", Connection: "close" };

/** Waits until all the headers of a connection's first request have arrived. */
function onHead(client: Socket, callback: (head: string, rest: Buffer) => void): void {
  let received = Buffer.alloc(0);
  const onData = (part: Buffer): void => {
    received = Buffer.concat([received, part]);
    const end = received.indexOf("\r\n\r\n");
    if (end < 0) {
      if (received.length > maxHeadBytes) client.destroy();
      return;
    }
    client.pause();
    client.off("data", onData);
    client.off("end", onEnd);
    callback(received.toString("latin1", 0, end + 4), received.subarray(end + 4));
  };
  const onEnd = (): void => void client.destroy();
  client.on("data", onData);
  client.once("end", onEnd);
}

/** Pipes the client's connection to the engine, forwarding a half-close in either direction. */
function pipeToEngine(client: Socket, engine: string, initialData: Buffer): void {
  const upstream = connect({ path: engine, allowHalfOpen: true });
  const end = (): void => {
    client.destroy();
    upstream.destroy();
  };
  upstream.on("error", end);
  client.on("error", end);
  client.on("close", () => upstream.destroy());
  upstream.on("close", () => client.end());
  upstream.write(initialData);
  client.pipe(upstream);
  upstream.pipe(client);
}

async function handleRequest(
  engine: string,
  hooks: ProxyHooks,
  incoming: IncomingMessage,
  response: ServerResponse,
): Promise<void> {
  const { method = "", url = "", headers } = incoming;
  const kind = kindOf(`${method} ${url} HTTP/1.1`);
  const container = decodeURIComponent(/\/containers\/([^/?]+)/.exec(url)?.[1] ?? "");
  const text = await readBody(incoming);
  const body = kind === "create" ? await hooks.create(text) : text;
  if (kind === "start") await hooks.beforeStart(container);
  const [, before, image, after] = /^(.*?\/images\/)([^?]+)(\/json(?:\?.*)?)$/.exec(url) ?? [];
  const path =
    kind === "image" && image !== undefined ? `${before}${await hooks.imageOf(image)}${after}` : url;
  const forwardedHeaders = Object.fromEntries(
    Object.entries(headers).filter(([name]) => !unforwardedHeaders.has(name)),
  );
  const upstream = await new Promise<IncomingMessage>((resolve, reject) => {
    const call = request(
      { socketPath: engine, method, path, headers: forwardedHeaders, agent: false },
      resolve,
    );
    call.once("error", reject);
    call.end(body);
  });
  const { statusCode = 500 } = upstream;
  const upstreamBody = await readBody(upstream);
  if (kind === "start" && statusCode >= 400) hooks.onStartFailed(container);
  const responseBody =
    statusCode !== 200
      ? upstreamBody
      : kind === "inspect"
        ? hooks.rewriteContainer(upstreamBody)
        : kind === "image"
          ? hooks.rewriteImage(upstreamBody)
          : upstreamBody;
  const type = upstream.headers["content-type"];
  response.writeHead(statusCode, {
    ...(type === undefined ? {} : { "Content-Type": type }),
    ...("api-version" in upstream.headers ? { "Api-Version": upstream.headers["api-version"] } : {}),
    Connection: "close",
  });
  response.end(responseBody);
}

import {
  createServer as createHttpServer,
  request,
  type IncomingMessage,
  type ServerResponse,
} from "node:http";
import { connect, createServer, type Server, type Socket } from "node:net";
import { textOf } from "./engine";
import { asLast, atLeastApi, atMostApi, kindOf, onlyTasksOf, type Kind } from "./request-head";

/** The size limit for request headers, in bytes. No Docker client comes close to it. */
const longestHead = 1024 * 1024;

/** The hooks through which the proxy changes requests and responses. */
export interface Changes {
  /** Name of the agent's container. */
  readonly agent: string;
  /** The engine's oldest API version, such as `1.44`, or undefined if unknown. */
  readonly oldestApi: string | undefined;
  readonly newestApi: string | undefined;
  /** Rewrites the body of a request to create a container. */
  create(body: string): Promise<string>;
  /** Called before a container starts. Throws to prevent the start. */
  beforeStart(container: string): Promise<void>;
  /** Called after the engine has refused to start a container. */
  notStarted(container: string): void;
  /** Rewrites the engine's response to a container inspection. */
  inspected(body: string): string;
  /** Rewrites the engine's response to an image inspection. */
  imageInspected(body: string): string;
}

/**
 * Proxies the Docker API of the engine at the socket `engine`. Requests that need no change pass through byte
 * for byte, so attached terminals, old clients and new endpoints keep working.
 */
export function apiServer(engine: string, changes: Changes): Server {
  const changed = createHttpServer((request, response) => {
    answer(engine, changes, request, response).catch((error: unknown) => {
      const message = error instanceof Error ? error.message : String(error);
      if (response.headersSent) response.destroy();
      else response.writeHead(500, ownHeaders).end(JSON.stringify({ message }));
    });
  });
  // Disable the timeout, because a client that is waiting for a container to exit can stay silent indefinitely.
  changed.requestTimeout = 0;
  return createServer({ allowHalfOpen: true }, (client) => {
    client.on("error", () => client.destroy());
    onHead(client, (asked, rest) => {
      const head = atMostApi(changes.newestApi, atLeastApi(changes.oldestApi, asked));
      const kind = kindOf(head);
      if (answered.has(kind)) {
        client.unshift(Buffer.concat([Buffer.from(head, "latin1"), rest]));
        changed.emit("connection", client);
        client.resume();
        return;
      }
      const passed =
        kind === "hijack" ? head : asLast(kind === "list" ? onlyTasksOf(changes.agent, head) : head);
      join(client, engine, Buffer.concat([Buffer.from(passed, "latin1"), rest]));
    });
  });
}

/** The kinds of request that the proxy handles itself. All others pass through. */
const answered: ReadonlySet<Kind> = new Set<Kind>(["create", "start", "inspect", "image"]);

/** Headers that are not forwarded, because they depend on the connection or on the body's length. */
const perMessage = new Set(["connection", "content-length", "transfer-encoding"]);
const ownHeaders = { "Content-Type": "application/json", Connection: "close" };

/** Waits until all the headers of a connection's first request have arrived. */
function onHead(client: Socket, then: (head: string, rest: Buffer) => void): void {
  let read = Buffer.alloc(0);
  const look = (part: Buffer): void => {
    read = Buffer.concat([read, part]);
    const end = read.indexOf("\r\n\r\n");
    if (end < 0) {
      if (read.length > longestHead) client.destroy();
      return;
    }
    client.pause();
    client.off("data", look);
    client.off("end", gone);
    then(read.toString("latin1", 0, end + 4), read.subarray(end + 4));
  };
  const gone = (): void => void client.destroy();
  client.on("data", look);
  client.once("end", gone);
}

/** Pipes the client's connection to the engine, forwarding a half-close in either direction. */
function join(client: Socket, engine: string, begin: Buffer): void {
  const upstream = connect({ path: engine, allowHalfOpen: true });
  const end = (): void => {
    client.destroy();
    upstream.destroy();
  };
  upstream.on("error", end);
  client.on("error", end);
  client.on("close", () => upstream.destroy());
  upstream.on("close", () => client.end());
  upstream.write(begin);
  client.pipe(upstream);
  upstream.pipe(client);
}

async function answer(
  engine: string,
  changes: Changes,
  asked: IncomingMessage,
  response: ServerResponse,
): Promise<void> {
  const { method = "", url = "", headers } = asked;
  const kind = kindOf(`${method} ${url} HTTP/1.1`);
  const container = decodeURIComponent(/\/containers\/([^/?]+)/.exec(url)?.[1] ?? "");
  const text = await textOf(asked);
  const body = kind === "create" ? await changes.create(text) : text;
  if (kind === "start") await changes.beforeStart(container);
  const others = Object.fromEntries(Object.entries(headers).filter(([name]) => !perMessage.has(name)));
  const passed = await new Promise<IncomingMessage>((resolve, reject) => {
    const call = request({ socketPath: engine, method, path: url, headers: others, agent: false }, resolve);
    call.once("error", reject);
    call.end(body);
  });
  const { statusCode = 500 } = passed;
  const said = await textOf(passed);
  if (kind === "start" && statusCode >= 400) changes.notStarted(container);
  const told =
    statusCode !== 200
      ? said
      : kind === "inspect"
        ? changes.inspected(said)
        : kind === "image"
          ? changes.imageInspected(said)
          : said;
  const type = passed.headers["content-type"];
  response.writeHead(statusCode, {
    ...(type === undefined ? {} : { "Content-Type": type }),
    ...("api-version" in passed.headers ? { "Api-Version": passed.headers["api-version"] } : {}),
    Connection: "close",
  });
  response.end(told);
}

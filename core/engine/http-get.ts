import { Agent, type ClientRequest, get, type RequestOptions } from "node:http";
import { ownUserAgent } from "../model/own-requests";

/** A loopback port or a Unix socket on this machine. */
export type Route = ({ readonly port: number } | { readonly socketPath: string }) & {
  readonly tls?: TlsAgents;
};

/** The HTTPS agents for one server: one that keeps its connections open, and one that does not. */
export type TlsAgents = Readonly<Record<"pooled" | "single", Agent>>;

export interface HttpAnswer {
  readonly status: number;
  readonly body: string;
}

const httpTimeout = 3000;

/**
 * An HTTP agent that never uses a proxy, even if NODE_USE_ENV_PROXY is set. Its other settings match those of Node's
 * global agent.
 */
export const directAgent = new Agent({ keepAlive: true, timeout: 5000 });

export function requestOptionsOf(route: Route): RequestOptions {
  const protocol = route.tls === undefined ? "http:" : "https:";
  return "port" in route
    ? { protocol, host: "127.0.0.1", port: route.port }
    : { protocol, socketPath: route.socketPath };
}

/** Sends a GET without following redirects. Rejects on timeout. */
export function httpGet(
  route: Route,
  path: string,
  headers: Readonly<Record<string, string>> = {},
  signal = AbortSignal.timeout(httpTimeout),
): Promise<HttpAnswer> {
  const agent = route.tls?.pooled ?? directAgent;
  const all = { "User-Agent": ownUserAgent, ...headers };
  return answerTo(get({ ...requestOptionsOf(route), path, headers: all, signal, agent }));
}

/** Reads the whole answer to a request that has just been sent. */
export function answerTo(request: ClientRequest): Promise<HttpAnswer> {
  return new Promise((resolve, reject) => {
    request.once("response", (response) => {
      let body = "";
      response.setEncoding("utf8");
      response.on("data", (chunk: string) => (body += chunk));
      response.once("error", reject);
      response.once("end", () => {
        resolve({ status: response.statusCode ?? 0, body });
      });
    });
    request.once("error", reject);
  });
}

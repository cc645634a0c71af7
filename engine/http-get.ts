import { Agent, get } from "node:http";

/** A loopback port or a Unix socket on this machine. */
export type Route = { readonly port: number } | { readonly socketPath: string };

export interface HttpAnswer {
  readonly status: number;
  readonly body: string;
}

const httpTimeout = 3000;

/** Marks our own requests, which the record of a cell's exchange leaves out. */
export const ownUserAgent = "mesos-matrix";

/**
 * An HTTP agent that never uses a proxy, even if NODE_USE_ENV_PROXY is set. Its other settings match those of Node's
 * global agent.
 */
export const directAgent = new Agent({ keepAlive: true, timeout: 5000 });

/** Sends a GET without following redirects. Rejects on timeout. */
export function httpGet(
  route: Route,
  path: string,
  headers: Readonly<Record<string, string>> = {},
  signal = AbortSignal.timeout(httpTimeout),
): Promise<HttpAnswer> {
  const place = "port" in route ? { host: "127.0.0.1", ...route } : route;
  return new Promise((resolve, reject) => {
    const all = { "User-Agent": ownUserAgent, ...headers };
    const request = get({ ...place, path, headers: all, signal, agent: directAgent }, (response) => {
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

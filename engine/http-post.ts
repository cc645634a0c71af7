import { type IncomingMessage, request } from "node:http";
import { ownUserAgent, type Route } from "./http-get";

/**
 * Sends a POST request with a JSON body. Resolves as soon as the response headers arrive, because the response may
 * be an endless stream.
 */
export function httpPost(
  route: Route,
  path: string,
  body: object,
  headers: Readonly<Record<string, string>>,
  signal: AbortSignal,
): Promise<IncomingMessage> {
  const place = "port" in route ? { host: "127.0.0.1", ...route } : route;
  const json = { "Content-Type": "application/json", Accept: "application/json", "User-Agent": ownUserAgent };
  return new Promise((resolve, reject) => {
    // `agent: false` bypasses proxies and closes the connection after the response.
    request(
      { ...place, path, method: "POST", headers: { ...json, ...headers }, signal, agent: false },
      resolve,
    )
      .on("error", reject)
      .end(JSON.stringify(body));
  });
}

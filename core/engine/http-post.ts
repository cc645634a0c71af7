import { type IncomingMessage, request } from "node:http";
import { placeOf, type Route } from "./http-get";
import { ownUserAgent } from "../plan/own-requests";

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
  // `false` bypasses proxies and closes the connection after the response.
  const agent = route.tls?.single ?? false;
  const json = { "Content-Type": "application/json", Accept: "application/json", "User-Agent": ownUserAgent };
  return new Promise((resolve, reject) => {
    request(
      { ...placeOf(route), path, method: "POST", headers: { ...json, ...headers }, signal, agent },
      resolve,
    )
      .on("error", reject)
      .end(JSON.stringify(body));
  });
}

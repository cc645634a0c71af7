import { type IncomingMessage, request } from "node:http";
import { requestOptionsOf, type Route } from "./http-get";
import { ownUserAgent } from "../plan/own-requests";

/**
 * Sends a POST request with a JSON body, or a form. Resolves as soon as the response headers arrive, because the response may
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
  const isForm = body instanceof URLSearchParams;
  const type = isForm ? "application/x-www-form-urlencoded" : "application/json";
  const usual = { "Content-Type": type, Accept: "application/json", "User-Agent": ownUserAgent };
  return new Promise((resolve, reject) => {
    request(
      { ...requestOptionsOf(route), path, method: "POST", headers: { ...usual, ...headers }, signal, agent },
      resolve,
    )
      .on("error", reject)
      .end(isForm ? body.toString() : JSON.stringify(body));
  });
}

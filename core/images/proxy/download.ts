import * as http from "node:http";
import * as https from "node:https";
import { text } from "node:stream/consumers";
import { proxySettings } from "./settings";
import { isError } from "../../base/errors";

export interface Download {
  readonly status: number;
  readonly headers: http.IncomingHttpHeaders;
  readonly body: string;
}

const maxRedirects = 5;

/**
 * Sends a GET request, or a POST request if `json` is given, through the user's proxy. `fetch` is not used,
 * because its proxy setting would also apply to this process's requests to clusters. The Authorization header
 * is dropped on a redirect to another origin.
 */
export async function download(
  address: string,
  authorization: string | undefined,
  signal: AbortSignal,
  json?: object,
  method = json === undefined ? "GET" : "POST",
): Promise<Download> {
  const first = new URL(address);
  let url = first;
  for (let redirects = 0; ; redirects++) {
    const answer = await request(
      url,
      url.origin === first.origin ? authorization : undefined,
      signal,
      json,
      method,
    );
    const { location } = answer.headers;
    if (Math.floor(answer.status / 100) !== 3 || location === undefined || redirects === maxRedirects)
      return answer;
    url = new URL(location, url);
  }
}

async function request(
  url: URL,
  authorization: string | undefined,
  signal: AbortSignal,
  json: object | undefined,
  method: string,
): Promise<Download> {
  const client = url.protocol === "https:" ? https : http;
  const proxy = proxySettings(process.env);
  try {
    const agent = new client.Agent({ proxyEnv: proxy.env });
    const headers = {
      "user-agent": "mesos-matrix",
      ...(authorization === undefined ? {} : { authorization }),
      ...(json === undefined ? {} : { "content-type": "application/json" }),
    };
    const response = await new Promise<http.IncomingMessage>((resolve, reject) => {
      client
        .request(url, { method, agent, headers, signal }, resolve)
        .on("error", reject)
        .end(JSON.stringify(json));
      // Handle the abort here, because the request ignores the signal while it waits for the proxy to answer CONNECT.
      signal.addEventListener("abort", () => reject(new Error("timed out")), { once: true });
    });
    return { status: response.statusCode ?? 0, headers: response.headers, body: await text(response) };
  } catch (error) {
    // Redact the message, because Node's errors include the proxy URL, which may contain a password.
    if (isError(error)) error.message = proxy.redact(error.message);
    throw error;
  }
}

// Every request to a master or an agent goes through this file, which knows its scheme, certificate and credentials.
import { text } from "node:stream/consumers";
import { parseCredentials } from "../mesos/flags/credentials";
import type { ReadinessNode } from "../model/plan";
import { flagOfVariable } from "../mesos/flags/variables";
import { docker } from "../engine/docker";
import type { HostLink } from "./host-links";
import { type HttpAnswer, httpGet, requestOptionsOf, type Route, type TlsAgents } from "../engine/http-get";
import { type IncomingMessage, request } from "node:http";
import { ownUserAgent } from "../model/own-requests";
import { inspectContainers } from "../engine/docker-queries";
import { flagFilePath } from "../model/node-paths";

/** The master or agent that a request goes to. */
export interface Asked {
  readonly route: Route;
  readonly node: Pick<ReadinessNode, "role" | "container" | "tls">;
  readonly engine: HostLink["engine"];
}

/** A login for a master's or agent's HTTP endpoints, taken from the first entry of its credentials file. */
export interface HttpLogin {
  readonly principal: string;
  /** The value of the Authorization header. */
  readonly authorization: string;
}

type Headers = Readonly<Record<string, string>>;

const postMilliseconds = 10_000;

// Reading a file from a container is slow, and nodes are polled. These entries last only as long as the node's plan.
const logins = new WeakMap<Asked["node"], HttpLogin>();
const agents = new WeakMap<Asked["node"], Promise<TlsAgents>>();

/** Sends a GET to a master or agent. It carries credentials only if they are among the headers. */
export function getFromNode(to: Asked, path: string, headers: Headers = {}): Promise<HttpAnswer> {
  return withRoute(to, (route) => httpGet(route, path, headers));
}

/** Sends a POST to a master or agent, and resolves as soon as the response's headers arrive. */
export function postToNode(
  to: Asked,
  path: string,
  body: object,
  headers: Headers,
  signal: AbortSignal,
): Promise<IncomingMessage> {
  return withRoute(to, (route) => httpPost(route, path, body, headers, signal));
}

/** Sends a GET to a master or agent, and retries with credentials on 401. */
export function getAsUser(to: Asked, path: string): Promise<HttpAnswer> {
  return asUser(to, (headers) => getFromNode(to, path, headers));
}

/** Sends an operator API call to a master or agent, and retries with credentials on 401. */
export function postAsUser(to: Asked, path: string, call: object, signal?: AbortSignal): Promise<HttpAnswer> {
  return asUser(to, async (headers) => {
    const timeout = AbortSignal.timeout(postMilliseconds);
    const answer = await postToNode(
      to,
      path,
      call,
      headers,
      signal ? AbortSignal.any([signal, timeout]) : timeout,
    );
    return { status: answer.statusCode ?? 0, body: await text(answer) };
  });
}

/**
 * Reads the credentials from the container, which keeps them out of the plan and the state. Returns undefined if the
 * container was not given a credentials file, or the file is unreadable.
 */
export async function loginOf({ node, engine }: Asked): Promise<HttpLogin | undefined> {
  const flag = node.role === "master" ? "credentials" : "http_credentials";
  const read = (file: string): Promise<string> => docker(["exec", node.container, "cat", file], { engine });
  const fromVariable = async (): Promise<string> => {
    const [container] = await inspectContainers([node.container], { engine });
    const setting = container?.Config.Env?.find((one) => flagOfVariable(one.split("=")[0] ?? "") === flag);
    return setting === undefined ? "" : read(setting.replace(/^\w+=(?:file:\/\/)?/, ""));
  };
  try {
    const [first] = parseCredentials(await read(flagFilePath(flag)).catch(fromVariable));
    if (first === undefined) return undefined;
    const { principal, secret } = first;
    return { principal, authorization: `Basic ${Buffer.from(`${principal}:${secret}`).toString("base64")}` };
  } catch {
    // If the file is unreadable, return no credentials. The caller then reports that the request was rejected.
    return undefined;
  }
}

async function asUser(to: Asked, send: (headers: Headers) => Promise<HttpAnswer>): Promise<HttpAnswer> {
  const answer = await send({});
  const login = answer.status === 401 ? (logins.get(to.node) ?? (await loginOf(to))) : undefined;
  if (login === undefined) return answer;
  const second = await send({ authorization: login.authorization });
  if (second.status === 401) logins.delete(to.node);
  else logins.set(to.node, login);
  return second;
}

async function withRoute<T>({ route, node, engine }: Asked, send: (route: Route) => Promise<T>): Promise<T> {
  const { container, tls } = node;
  if (tls === undefined) return send(route);
  const known =
    agents.get(node) ?? import("./node-tls.js").then(({ tlsAgents }) => tlsAgents(container, tls, engine));
  agents.set(node, known);
  try {
    return await send({ ...route, tls: await known });
  } catch (error) {
    const { code = "" } = error as NodeJS.ErrnoException;
    // Read the certificate again next time, unless the node was merely not listening or too slow.
    if (!["ECONNREFUSED", "ECONNRESET", "EPIPE", "ABORT_ERR"].includes(code)) agents.delete(node);
    throw error;
  }
}

/**
 * Sends a POST request with a JSON body, or a form. Resolves as soon as the response headers arrive, because the response may
 * be an endless stream.
 */
function httpPost(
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

import { text } from "node:stream/consumers";
import { parseCredentials } from "../mesos/flags/credentials";
import type { ReadinessNode } from "../plan/types";
import { flagFilePath } from "../plan/containers/user-flags";
import { docker } from "./docker";
import type { HostLink } from "./hosts";
import { httpGet, type HttpAnswer, type Route } from "./http-get";
import { httpPost } from "./http-post";

/** The master or agent that a request goes to. */
export interface Asked {
  readonly route: Route;
  readonly node: Pick<ReadinessNode, "role" | "container">;
  readonly engine: HostLink["engine"];
}

/** A login for a master's or agent's HTTP endpoints, taken from the first entry of the user's credentials file. */
export interface Login {
  readonly principal: string;
  /** The value of the Authorization header. */
  readonly authorization: string;
}

const postMilliseconds = 10_000;

/** Sends a GET to a master or agent, and retries with the user's credentials on 401. */
export function getAsUser(to: Asked, path: string): Promise<HttpAnswer> {
  return asUser(to, (headers) => httpGet(to.route, path, headers));
}

/** Sends an operator API call to a master or agent, and retries with the user's credentials on 401. */
export function postAsUser(to: Asked, path: string, call: object, signal?: AbortSignal): Promise<HttpAnswer> {
  return asUser(to, async (headers) => {
    const timeout = AbortSignal.timeout(postMilliseconds);
    const answer = await httpPost(
      to.route,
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
export async function loginOf({ node, engine }: Asked): Promise<Login | undefined> {
  const file = flagFilePath(node.role === "master" ? "credentials" : "http_credentials");
  try {
    const [first] = parseCredentials(await docker(["exec", node.container, "cat", file], { engine }));
    if (first === undefined) return undefined;
    const { principal, secret } = first;
    return { principal, authorization: `Basic ${Buffer.from(`${principal}:${secret}`).toString("base64")}` };
  } catch {
    // If the file is unreadable, return no credentials. The caller then reports that the request was rejected.
    return undefined;
  }
}

async function asUser(
  to: Asked,
  send: (headers: Readonly<Record<string, string>>) => Promise<HttpAnswer>,
): Promise<HttpAnswer> {
  const answer = await send({});
  const login = answer.status === 401 ? await loginOf(to) : undefined;
  return login === undefined ? answer : send({ authorization: login.authorization });
}

// HTTP requests to a cluster's nodes, with TLS and a login if the node has them.
import assert from "node:assert/strict";
import * as http from "node:http";
import * as https from "node:https";
import { text } from "node:stream/consumers";
import type { Node } from "./site";

/** Returns a node's JSON answer, or undefined if it gives none yet. */
export async function ask<T>(node: Node, path: string): Promise<T | undefined> {
  const answer = await exchange(node, "GET", path).catch(() => undefined);
  return answer?.status === 200 ? (JSON.parse(answer.body) as T) : undefined;
}

/** Sends JSON or a form, and fails unless the node accepts it. */
export async function send(node: Node, method: "POST" | "PUT", path: string, body: object): Promise<void> {
  const answer = await exchange(node, method, path, body);
  assert.ok(answer.status < 300, `${node.key} answered ${path} with ${answer.status}: ${answer.body}`);
}

async function exchange(
  node: Node,
  method: string,
  path: string,
  body?: object,
): Promise<{ status: number; body: string }> {
  const [address, { ca, auth }] = await Promise.all([node.address(), accessTo(node)]);
  const isForm = body instanceof URLSearchParams;
  const headers = { "Content-Type": isForm ? "application/x-www-form-urlencoded" : "application/json" };
  const options = { method, headers, auth, ca, agent: false, signal: AbortSignal.timeout(30_000) };
  const response = await new Promise<http.IncomingMessage>((resolve, reject) => {
    (ca === undefined
      ? http.request(`http://${address}${path}`, options, resolve)
      : https.request(`https://${address}${path}`, options, resolve)
    )
      .on("error", reject)
      .end(isForm ? body.toString() : JSON.stringify(body));
  });
  return { status: response.statusCode ?? 0, body: await text(response) };
}

/** Reads the CA and a password from the node's own files. */
async function accessTo(node: Node): Promise<{ ca: string | undefined; auth: string | undefined }> {
  const file = (name: string): Promise<string> => node.sh('cat "$1"', name);
  const caFile = node.settings.map((one) => /^LIBPROCESS_SSL_CA_FILE=(.+)/.exec(one)?.[1]).find(Boolean);
  const loginFile = node.settings
    .map((one) => /^--(?:http_)?credentials=(?:file:\/\/)?(.+)/.exec(one)?.[1])
    .find(Boolean);
  const logins =
    loginFile === undefined
      ? undefined
      : (JSON.parse(await file(loginFile)) as { credentials: { principal: string; secret: string }[] });
  const [login] = logins?.credentials ?? [];
  return {
    ca: caFile === undefined ? undefined : await file(caFile),
    auth: login && `${login.principal}:${login.secret}`,
  };
}

import { isHosted } from "../../validation/docker-names";
import { errorMessage, isError } from "../../base/errors";
import type { Registry } from "../../model/spec/image-references";
import { download, type Download } from "../proxy/download";
import { basic, hub, loginFor, registryHost } from "./login";

/** A repository's tags, or the reason why they could not be listed. */
export type TagList = { readonly tags: readonly string[] } | { readonly why: string };

/** The timeout for each request, in seconds. */
const httpTimeout = 10;
/** The maximum number of pages of tags to fetch. */
const maxPages = 20;
/**
 * Docker Hub's API server. Source: distribution/reference and moby/moby daemon/pkg/registry/config.go,
 * DefaultV2Registry.
 */
const hubServer = "registry-1.docker.io";

/**
 * Lists a repository's tags. The configured login is used only if it belongs to the repository's registry.
 * Source: https://distribution.github.io/distribution/spec/api/#listing-image-tags and .../spec/auth/token/
 */
export async function listTags(repository: string, registry: Registry | undefined): Promise<TagList> {
  const { host, name } = splitRepository(repository);
  const login = loginFor(host, registry);
  let why = "";
  // Allow plain HTTP for a registry on a loopback address, as Docker does.
  for (const scheme of isLoopback(host) ? ["https", "http"] : ["https"]) {
    try {
      return await pages(`${scheme}://${host === hub ? hubServer : host}`, name, login);
    } catch (error) {
      why = reason(error);
    }
  }
  return { why: `${host} does not answer (${why})` };
}

/**
 * Splits a repository into the registry's host and the name within that registry. Docker Hub's official images are
 * under `library/`.
 */
export function splitRepository(repository: string): { host: string; name: string } {
  if (!isHosted(repository))
    return { host: hub, name: repository.includes("/") ? repository : `library/${repository}` };
  const host = registryHost(repository);
  const name = repository.slice(repository.indexOf("/") + 1);
  return { host, name: host === hub && !name.includes("/") ? `library/${name}` : name };
}

/** Strips the tag or digest from an image reference. */
export function repositoryOf(reference: string): string {
  return reference.replace(/@.*|:[^:/]+$/, "");
}

async function pages(base: string, name: string, login: Registry["login"]): Promise<TagList> {
  const tags: string[] = [];
  let next: string | undefined = `/v2/${name}/tags/list?n=1000`;
  let authorization = login === undefined ? undefined : `Basic ${basic(login)}`;
  for (let page = 0; next !== undefined && page < maxPages; page++) {
    let response = await ask(base + next, authorization);
    if (response.status === 401) {
      const challenge = response.headers["www-authenticate"] ?? "";
      authorization = await token(challenge, base, login);
      if (authorization !== undefined) response = await ask(base + next, authorization);
    }
    if (response.status === 404) return { tags: [] };
    if (response.status !== 200) return { why: `${base} answers ${response.status} for its tags` };
    const body = JSON.parse(response.body) as { tags?: unknown };
    if (Array.isArray(body.tags)) tags.push(...body.tags.filter((tag) => typeof tag === "string"));
    next = /<([^>]+)>; *rel="?next"?/
      .exec(String(response.headers.link ?? ""))?.[1]
      ?.replace(/^https?:\/\/[^/]+/, "");
  }
  return { tags };
}

/**
 * Fetches the token for a `Bearer realm="...",service="...",scope="..."` challenge. The login is sent only to the realm
 * URL that the registry named.
 */
async function token(challenge: string, base: string, login: Registry["login"]): Promise<string | undefined> {
  const field = (name: string): string | undefined => new RegExp(`${name}="([^"]*)"`).exec(challenge)?.[1];
  const realm = field("realm");
  if (!/^bearer /i.test(challenge) || realm === undefined) return undefined;
  const url = new URL(realm);
  const safe = url.protocol === "https:" || base.startsWith("http:");
  if (!safe) return undefined;
  for (const name of ["service", "scope"]) {
    const value = field(name);
    if (value !== undefined) url.searchParams.set(name, value);
  }
  const response = await ask(url.href, login === undefined ? undefined : `Basic ${basic(login)}`);
  if (response.status !== 200) return undefined;
  const { token, access_token } = JSON.parse(response.body) as { token?: string; access_token?: string };
  const found = token ?? access_token;
  return found === undefined ? undefined : `Bearer ${found}`;
}

function ask(url: string, authorization: string | undefined): Promise<Download> {
  return download(url, authorization, AbortSignal.timeout(httpTimeout * 1000));
}

function isLoopback(host: string): boolean {
  return /^(?:127\.|localhost(?::|$)|\[::1\])/.test(host);
}

function reason(error: unknown): string {
  return errorMessage(isError(error) && isError(error.cause) ? error.cause : error);
}

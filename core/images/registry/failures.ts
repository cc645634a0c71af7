import { PreconditionError } from "../../base/errors";
import { editDistance } from "../../base/nearest";
import { byNumbers } from "../../base/text";
import { proxySettings } from "../proxy/settings";
import { registryHost } from "./login";
import { isFailedDownload, type PullFailure, type PullOptions } from "./pull";
import { listTags, splitRepository, repositoryOf } from "./tags";

/**
 * Thrown if no registry has the image, or no registry responds. The caller may then try another image source.
 */
export class MissingImageError extends PreconditionError {}

/**
 * Explains why none of several references could be pulled.
 * @param alternatives other image settings to suggest; they are omitted from the message if the image exists
 * and only its download failed
 * @param subject what needs the image, if that is not obvious
 */
export async function unavailable(
  failures: readonly PullFailure[],
  options: PullOptions,
  alternatives: string,
  subject = "",
): Promise<PreconditionError> {
  const failedDownload = failures.find(isFailedDownload);
  if (failedDownload !== undefined)
    return new PreconditionError(subject + (await sentence(failedDownload, options)));
  // Report only the first "access denied" error, because a registry that denies one tag denies all of them.
  const denied = failures.find(({ why }) => why === "denied");
  const lines = new Set<string>();
  for (const failure of denied === undefined ? failures : [denied])
    lines.add(await sentence(failure, options));
  if (denied === undefined && alternatives !== "") lines.add(alternatives);
  return new MissingImageError(subject + [...lines].join("\n"));
}

async function sentence(
  { reference, why, engineMessage }: PullFailure,
  options: PullOptions,
): Promise<string> {
  const repository = repositoryOf(reference);
  const tag = reference.slice(repository.length + 1);
  switch (why) {
    case "absent":
      return `there is no image ${reference}${await near(repository, tag, options)}`;
    case "denied":
      return `${reference} is not accessible: ${denied(repository, options)}`;
    case "schema-1":
      return `${reference} has a schema 1 manifest, and converting it failed: ${engineMessage}\nConvert it with skopeo on another machine, and name the result as archive:.`;
    case "damaged":
      return `a layer of ${reference} is truncated or does not match its digest, so nothing was loaded\nTry again. If that fails too, the copy in ${splitRepository(repository).host} or in a mirror is damaged.`;
    case "platform":
      return `${reference} has no image for ${options.platform ?? "the engine's platform"} (${engineMessage})`;
    case "limited":
      return `${splitRepository(repository).host} refuses ${reference} because of its rate limit\nWait, log in with docker login, or name a mirror as registry:.`;
    case "unreachable":
      return `no registry answers for ${reference} (${engineMessage})${engineProxyNote()}`;
  }
}

function engineProxyNote(): string {
  return proxySettings(process.env).env.https_proxy === undefined
    ? ""
    : "\nThe Docker engine pulls with its own proxy settings, not with https_proxy (docker info shows them).";
}

async function near(repository: string, tag: string, options: PullOptions): Promise<string> {
  const list = await listTags(repository, options.registry);
  if ("why" in list) return `, and its tags cannot be listed: ${list.why}`;
  if (list.tags.length === 0) return `: ${repository} has no tags at all`;
  const tags = nearTags(tag, list.tags);
  const more = list.tags.length > tags.length ? ` (of ${list.tags.length} tags)` : "";
  return `\nthe tags near ${tag} are ${tags.join(", ")}${more}`;
}

function denied(repository: string, { registry }: PullOptions): string {
  const { host } = splitRepository(repository);
  if (registry?.login !== undefined && registryHost(registry.address) === host) {
    return `${host} refuses the login of ${registry.login.username}\nCheck username and password under registry:.`;
  }
  return `${host} requires a login, or has no such repository\nWrite registry: { address, username, password }, or run docker login ${host}.`;
}

const maxSuggestions = 5;

/** Finds the tags that are most similar to a missing tag. Tags that share the longest prefix with it come first. */
function nearTags(wanted: string, tags: readonly string[]): string[] {
  const ranked = tags
    .filter((tag) => tag.length <= 128)
    .map((tag) => ({ tag, common: commonPrefixLength(wanted, tag), distance: editDistance(wanted, tag) }))
    .sort((a, b) => b.common - a.common || a.distance - b.distance || byNumbers(b.tag, a.tag));
  return ranked.slice(0, maxSuggestions).map(({ tag }) => tag);
}

function commonPrefixLength(a: string, b: string): number {
  let length = 0;
  while (length < a.length && a[length] === b[length]) length++;
  return length;
}

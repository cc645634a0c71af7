// The backends in which a stack without a record may be: first the one that Pulumi would use, then ours.
import { existsSync, readFileSync } from "node:fs";
import { createRequire } from "node:module";
import * as path from "node:path";
import type * as Yaml from "yaml";
import { loginFolder, mayBeLoggedIn } from "../launch/login";
import {
  absoluteBackend,
  backendAt,
  isPrivate,
  isSameBackend,
  localBackend,
  requestedBackend,
} from "./backend-choice";
import { runPulumi } from "./cli";
import { isService } from "./stack-name";
import { type Unknown, unreadable } from "./stack-state";

export type Search<Stack> =
  | { readonly kind: "found"; readonly stack: Stack }
  | { readonly kind: "absent" }
  | Unknown;

/** A user's Pulumi project. */
export interface PulumiProject {
  readonly folder: string;
  readonly name: string;
  /** Its `backend.url`. */
  readonly backend: string | undefined;
}

export function projectAround(folder = process.cwd()): PulumiProject | undefined {
  const file = ["yaml", "yml", "json"].map((type) => path.join(folder, `Pulumi.${type}`)).find(existsSync);
  if (file === undefined)
    return path.dirname(folder) === folder ? undefined : projectAround(path.dirname(folder));
  // Most commands and workers have no other use for the parser, which is slow to load.
  const { parseDocument } = createRequire(__filename)("yaml") as typeof Yaml;
  const document = parseDocument(readFileSync(file, "utf8"));
  const backend = document.hasIn(["backend", "url"]) ? String(document.getIn(["backend", "url"])) : undefined;
  return { folder, name: String(document.get("name")), backend };
}

/** The backends to search, in order. The user's own is `Unknown` if Pulumi cannot open it. */
export async function searchedBackends(project = projectAround()): Promise<(string | Unknown)[]> {
  const requested = requestedBackend();
  if (requested !== undefined) return [requested];
  const own = (await usersBackend(project)) ?? localBackend();
  return typeof own === "string" && isPrivate(own) ? [localBackend()] : [own, localBackend()];
}

/**
 * Looks for a stack in each of those. One in our local backend is found even if the user's login, which may serve quite
 * other projects, does not work.
 */
export async function searchBackends<Stack>(
  look: (url: string) => Promise<Search<Stack>>,
  project = projectAround(),
): Promise<Search<Stack>> {
  let unknown: Unknown | undefined;
  for (const url of await searchedBackends(project)) {
    const answer = typeof url === "string" ? await look(url) : url;
    if (answer.kind === "unknown") {
      if (project?.backend !== undefined) return answer;
      unknown ??= answer;
    }
    if (answer.kind !== "found") continue;
    if (unknown !== undefined) warnOf(unknown, "using the one in the local backend");
    return answer;
  }
  return unknown ?? { kind: "absent" };
}

/** Like `backendAt`, but also takes a password from the user's login. */
export async function backendWithPassword(pointer: string): Promise<string> {
  const url = backendAt(pointer);
  if (!url.startsWith("postgres")) return url;
  const [own] = await searchedBackends();
  return typeof own === "string" && isSameBackend(own, url) ? own : url;
}

/** Asks Pulumi which backend it would use without our default. Undefined if the user has none. */
export async function usersBackend(
  project: PulumiProject | undefined,
): Promise<string | Unknown | undefined> {
  if (project?.backend === undefined && !mayBeLoggedIn()) return undefined;
  const folder = project?.folder ?? process.cwd();
  const env = {
    PULUMI_BACKEND_URL: undefined,
    PULUMI_CONSOLE_DOMAIN: undefined,
    PULUMI_CREDENTIALS_PATH: loginFolder(),
  };
  const ask = async <Answer>(command: string, cwd: string): Promise<Answer> =>
    JSON.parse(await runPulumi([command, "--json"], { folder: cwd, env, timeout: 60 })) as Answer;
  try {
    const shown = backendShownAs((await ask<{ url: string }>("whoami", folder)).url, folder);
    // Inside a project, `about` would also list the program's packages, which is slow.
    const url =
      shown ?? project?.backend ?? (await ask<{ backend?: { name: string } }>("about", "/")).backend?.name;
    if (shown === undefined && !isService(url ?? ""))
      throw new Error("Pulumi does not show the address of its service");
    return url;
  } catch (error) {
    return unreadable("the stacks of your Pulumi backend", undefined, error);
  }
}

/**
 * For Pulumi Cloud, `whoami` shows the user's page, or nothing if the address of a self-hosted service does not begin
 * with `api.`. Source: pulumi/pulumi pkg/backend/httpstate/client/console.go.
 * @returns undefined if the page does not reveal the backend
 */
export function backendShownAs(url: string, folder: string): string | undefined {
  if (url !== "" && !isService(url)) return absoluteBackend(url, folder);
  const [, scheme, domain] = /^(https?):\/\/app\.([^/]+)/.exec(url) ?? [];
  return domain === undefined ? undefined : `${scheme}://api.${domain}`;
}

const warned = new Set<string>();

/** Tells the user, once, what could not be read and what happens instead. */
export function warnOf({ why }: Pick<Unknown, "why">, instead: string): void {
  const text = `warning: ${why.split("\n")[0] ?? ""}\n${instead}\n`;
  if (!warned.has(text)) process.stderr.write(text);
  warned.add(text);
}

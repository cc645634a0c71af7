// Finds the backend of a stack that has no record: first where Pulumi would look, then in ours.
import { existsSync, readFileSync } from "node:fs";
import { createRequire } from "node:module";
import * as path from "node:path";
import type * as Yaml from "yaml";
import {
  absoluteBackend,
  backendAt,
  credentialsFolder,
  isPrivate,
  isSameBackend,
  localBackend,
  requestedBackend,
} from "./backend-choice";
import { runPulumi } from "./cli";
import { type Unknown, unreadable } from "./stack-state";

export type Search<Stack> =
  | { readonly kind: "found"; readonly stack: Stack }
  | { readonly kind: "absent" }
  | Unknown;

/** A user's Pulumi project. */
export interface Project {
  readonly folder: string;
  readonly name: string;
  readonly hasBackend: boolean;
}

export function projectAround(folder = process.cwd()): Project | undefined {
  const file = ["yaml", "yml", "json"].map((type) => path.join(folder, `Pulumi.${type}`)).find(existsSync);
  if (file === undefined)
    return path.dirname(folder) === folder ? undefined : projectAround(path.dirname(folder));
  // Most commands and workers have no other use for the parser, which is slow to load.
  const { parseDocument } = createRequire(__filename)("yaml") as typeof Yaml;
  const document = parseDocument(readFileSync(file, "utf8"));
  return { folder, name: String(document.get("name")), hasBackend: document.hasIn(["backend", "url"]) };
}

/** The backends to search, in order. The user's own is `Unknown` if Pulumi cannot open it. */
export async function searchedBackends(project = projectAround()): Promise<(string | Unknown)[]> {
  const requested = requestedBackend();
  if (requested !== undefined) return [requested];
  const own = project?.hasBackend === true || mayBeLoggedIn() ? await askForBackend(project) : localBackend();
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
      if (project?.hasBackend === true) return answer;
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

/** Asks Pulumi which backend it would use without our default. */
async function askForBackend(project: Project | undefined): Promise<string | Unknown> {
  const folder = project?.folder ?? process.cwd();
  const env = {
    PULUMI_BACKEND_URL: undefined,
    PULUMI_CONSOLE_DOMAIN: undefined,
    PULUMI_CREDENTIALS_PATH: credentialsFolder(),
  };
  try {
    const { url } = JSON.parse(await runPulumi(["whoami", "--json"], { folder, env, timeout: 60 })) as {
      url: string;
    };
    return backendShownAs(url, folder);
  } catch (error) {
    return unreadable("the stacks of your Pulumi backend", undefined, error);
  }
}

/** For Pulumi Cloud, `whoami` shows the user's page. Source: pulumi/pulumi pkg/backend/httpstate/client/console.go. */
export function backendShownAs(url: string, folder: string): string {
  if (url !== "" && !/^https?:/.test(url)) return absoluteBackend(url, folder);
  const [, scheme, domain] = /^(https?):\/\/app\.([^/]+)/.exec(url) ?? [];
  if (domain === undefined) throw new Error("Pulumi does not show the address of its service");
  return `${scheme}://api.${domain}`;
}

/** Without any login, Pulumi would ask for one. Credentials that we cannot read may be encrypted, so those count. */
function mayBeLoggedIn(): boolean {
  if ((process.env.PULUMI_ACCESS_TOKEN ?? "") !== "") return true;
  try {
    const stored = JSON.parse(
      readFileSync(path.join(credentialsFolder(), "credentials.json"), "utf8"),
    ) as object;
    return Object.entries(stored).some(
      ([key, value]) => !["accessTokens", "accounts"].includes(key) && value !== "",
    );
  } catch (error) {
    return error instanceof SyntaxError;
  }
}

const warned = new Set<string>();

/** Tells the user, once, what could not be read and what happens instead. */
export function warnOf({ why }: Pick<Unknown, "why">, instead: string): void {
  const text = `warning: ${why.split("\n")[0] ?? ""}\n${instead}\n`;
  if (!warned.has(text)) process.stderr.write(text);
  warned.add(text);
}

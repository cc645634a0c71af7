// Every command finds a stack here, whether it is the CLI's or that of a user's program.
import { existsSync, readFileSync } from "node:fs";
import { createRequire } from "node:module";
import * as path from "node:path";
import type * as Yaml from "yaml";
import { nameRule } from "../validation/name";
import {
  absoluteBackend,
  backendAt,
  defaultBackend,
  givenFullName,
  isPrivate,
  isSameBackend,
  isService,
  localBackend,
  namesOrganization,
  requestedBackend,
  shortName,
} from "./backend-choice";
import { type Unknown, unreadable, warnOf } from "./failure";
import {
  type FoundState,
  inDefaultOrganization,
  type ListedStack,
  listStacks,
  type ReadOptions,
  readStack,
} from "./stack-state";
import { project as ownProject, type StackState } from "./state";
import { loginFolder, mayBeLoggedIn } from "../launch/login";
import { runPulumi } from "./cli";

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

export interface Located extends Omit<FoundState, "kind"> {
  readonly url: string;
  /** The name to give to Pulumi, which in Pulumi Cloud is the full one. */
  readonly name: string;
  /** Set if the search found the stack in the user's own backend, and our local one has such a stack too. */
  readonly isAlsoLocal?: true;
}

interface StackQuery extends ReadOptions {
  /** The only backend to read. By default, the search goes where Pulumi would, and then to our local backend. */
  readonly url?: string;
  /** Whether a stack that the search comes across is worth finding. By default every one is. */
  readonly counts?: (stack: Located) => boolean;
  /** The full name that the stack had when it was last seen. No namesake in another organization then replaces it. */
  readonly recorded?: string | undefined;
  /** Recognizes the stack by its contents, in whichever organization. */
  readonly isProven?: ((state: StackState) => boolean) | undefined;
}

/** In Pulumi Cloud, `absent` only means that this login sees no such stack. */
export async function locateStack(name: string, query: StackQuery = {}): Promise<Search<Located>> {
  const { url, folder, counts = () => true } = query;
  if (url !== undefined) return inBackend(name, url, query);
  const look = async (backend: string): Promise<Search<Located>> => {
    const answer = await inBackend(name, backend, query);
    return answer.kind === "found" && !counts(answer.stack) ? { kind: "absent" } : answer;
  };
  const answer = await searchBackends(look, projectAround(folder));
  if (answer.kind !== "found" || isSameBackend(answer.stack.url, defaultBackend())) return answer;
  const local = await look(defaultBackend());
  return local.kind === "absent" ? answer : { kind: "found", stack: { ...answer.stack, isAlsoLocal: true } };
}

async function inBackend(name: string, url: string, query: StackQuery): Promise<Search<Located>> {
  const project = query.folder === undefined ? ownProject : (projectAround(query.folder)?.name ?? "");
  if (isService(url)) return inService(name, url, project, query);
  if (namesOrganization(name)) return { kind: "absent" };
  // In our own project and backend, the state can be read without starting Pulumi.
  const isOurs = project === ownProject && isPrivate(url) && nameRule(name) === undefined;
  return read(name, url, isOurs ? { ...query, folder: undefined } : query);
}

/** Pulumi looks for a short name only in the default organization, which differs between colleagues, and over time. */
async function inService(
  name: string,
  url: string,
  project: string,
  query: StackQuery,
): Promise<Search<Located>> {
  const { folder, recorded, isProven } = query;
  const given = givenFullName(name, project, process.env.PULUMI_STACK);
  if (given !== undefined) return read(given, url, query);
  const last = recorded === undefined ? undefined : await read(recorded, url, query);
  if (last !== undefined && last.kind !== "absent") return last;

  const all = await listStacks(url, folder);
  if ("why" in all) return all;
  const namesakes = all.filter((one) => shortName(one.name) === name);
  // The stack may have been transferred, or an earlier release did not record its organization.
  for (const one of isProven === undefined ? [] : namesakes) {
    const answer = await read(one.name, url, query);
    if (answer.kind === "unknown" || (answer.kind === "found" && isProven?.(answer.stack.state) === true))
      return answer;
  }
  if (recorded !== undefined || namesakes.length === 0) return { kind: "absent" };
  const chosen = await chooseAmong(namesakes, url, folder);
  return typeof chosen === "string" ? read(chosen, url, query) : chosen;
}

/** Chooses among stacks that share a short name: the selected stack, or else the one in the default organization. */
async function chooseAmong(
  stacks: readonly ListedStack[],
  url: string,
  folder: string | undefined,
): Promise<string | Unknown> {
  const names = stacks.map(({ name }) => name);
  const [first = ""] = names;
  if (names.length === 1) return first;
  const why = `several organizations have a stack ${shortName(first)}: ${names.join(", ")}`;
  const chosen =
    stacks.find(({ current }) => current)?.name ??
    (await inDefaultOrganization(shortName(first), url, folder));
  if (chosen === undefined) return { kind: "unknown", why: `${why}\nchoose one with PULUMI_STACK=${first}` };
  if (typeof chosen === "string") warnOf({ why }, `using ${chosen}; to choose another, set PULUMI_STACK`);
  return chosen;
}

async function read(name: string, url: string, options: ReadOptions): Promise<Search<Located>> {
  const answer = await readStack(name, url, options);
  if (answer.kind !== "found") return answer;
  const { kind, ...found } = answer;
  return { kind, stack: { ...found, url, name } };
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

/**
 * The backends in which a stack without a record may be: first the one that Pulumi would use, then ours. The user's own
 * is `Unknown` if Pulumi cannot open it.
 */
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
function backendShownAs(url: string, folder: string): string | undefined {
  if (url !== "" && !isService(url)) return absoluteBackend(url, folder);
  const [, scheme, domain] = /^(https?):\/\/app\.([^/]+)/.exec(url) ?? [];
  return domain === undefined ? undefined : `${scheme}://api.${domain}`;
}

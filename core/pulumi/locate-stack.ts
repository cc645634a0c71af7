// Every command finds a stack here, whether it is the CLI's or that of a user's program.
import { nameRule } from "../validation/name";
import { defaultBackend, isPrivate, isSameBackend } from "./backend-choice";
import { projectAround, type Search, searchBackends, warnOf } from "./backend-search";
import { givenFullName, isService, namesOrganization, shortName } from "./stack-name";
import {
  type FoundState,
  inDefaultOrganization,
  type ListedStack,
  listStacks,
  type ReadOptions,
  readStack,
  type Unknown,
} from "./stack-state";
import { project as ownProject, type StackState } from "./state";

export interface Located extends Omit<FoundState, "kind"> {
  readonly url: string;
  /** The name to give to Pulumi, which in Pulumi Cloud is the full one. */
  readonly name: string;
  /** Set if the search found the stack in the user's own backend, and our local one has such a stack too. */
  readonly isAlsoLocal?: true;
}

export interface StackQuery extends ReadOptions {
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

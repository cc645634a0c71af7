// Reads stacks from any backend. This needs no passphrase, and leaves secrets encrypted.
import { existsSync, mkdirSync, readdirSync } from "node:fs";
import * as path from "node:path";
import { nameRule } from "../../../config/fields/name";
import { failureMessage } from "../../../engine/failure";
import { queryStacks } from "../../../engine/pulumi-cli";
import { stateDir } from "../../system/paths";
import { replaceFile } from "../../system/replace-file";
import { backendFolder, copyOfDamagedState, isAbsent, project, readStateFile } from "./backend";
import {
  backendText,
  isSameBackend,
  localBackend,
  projectBackend,
  searchedBackends,
  variablesFor,
} from "./backend-choice";
import { withoutPassword } from "./backend-url";
import { hasProject, stackFolder } from "./stack-folder";
import type { StackState } from "./state";

/** The answer to a question that could not be answered. `why` ends with a remedy. */
export interface Unknown {
  readonly kind: "unknown";
  readonly why: string;
}

export type StackRead =
  | {
      readonly kind: "found";
      readonly state: StackState;
      /** Set if the state is damaged, and this is its last intact copy. */
      readonly isCopy?: true;
    }
  | { readonly kind: "absent" }
  | Unknown;

type Search<Stack> =
  | { readonly kind: "found"; readonly stack: Stack }
  | { readonly kind: "absent" }
  | Unknown;

const timeoutSeconds = 60;

/** @param mayBeNew whether a folder that does not exist is a new backend, rather than one that is not mounted */
export async function readStack(name: string, url: string, mayBeNew: boolean): Promise<StackRead> {
  try {
    if (!mayBeNew) requireFolder(url);
    if (isAbsent(name, url)) return { kind: "absent" };
    const state = readStateFile(name, url);
    if (state !== undefined) return { kind: "found", state };
    const copy = copyOfDamagedState(name, url);
    if (copy !== undefined) return { kind: "found", state: copy, isCopy: true };
    // `file://.` is relative to the stack's own folder.
    const folder = hasProject(stackFolder(name)) ? stackFolder(name) : emptyProject();
    const exported = (await ask(["export", "--stack", name], url, folder)) as {
      deployment?: StackState | null;
    };
    return { kind: "found", state: exported.deployment ?? {} };
  } catch (error) {
    if (/^no stack named .* found/.test(failureMessage(error))) return { kind: "absent" };
    return unreadable(`the stack ${name}`, url, error);
  }
}

/**
 * Looks for a stack that has no record. A stack in our local backend is found even if the user's login, which may
 * serve quite other projects, does not work.
 */
export async function searchBackends<Stack>(
  look: (url: string) => Promise<Search<Stack>>,
): Promise<Search<Stack>> {
  let unknown: Unknown | undefined;
  for (const url of searchedBackends()) {
    const answer = await look(url);
    if (answer.kind === "unknown") {
      if (url === projectBackend()) return answer;
      unknown ??= answer;
    }
    if (answer.kind !== "found") continue;
    if (unknown !== undefined) warnOf(unknown, "using the one in the local backend");
    return answer;
  }
  return unknown ?? { kind: "absent" };
}

const warned = new Set<string>();

/** Tells the user, once, what could not be read and what happens instead. */
export function warnOf({ why }: Pick<Unknown, "why">, instead: string): void {
  const text = `warning: ${why.split("\n")[0] ?? ""}\n${instead}\n`;
  if (!warned.has(text)) process.stderr.write(text);
  warned.add(text);
}

/** Lists the names of our project's stacks in a backend. */
export async function listStacks(url: string): Promise<readonly string[] | Unknown> {
  try {
    requireFolder(url);
    return (await namesIn(url)).filter((name) => nameRule(name) === undefined);
  } catch (error) {
    return unreadable("the stacks", url, error);
  }
}

async function namesIn(url: string): Promise<string[]> {
  const folder = backendFolder(url);
  if (folder === undefined) {
    const stacks = (await ask(["ls", "--json"], url, emptyProject())) as readonly { name: string }[];
    return stacks.map(({ name }) => name);
  }
  const stacks = path.join(folder, "stacks", project);
  const files = existsSync(stacks) ? readdirSync(stacks) : [];
  return files.flatMap((file) => /^(.*)\.json(?:\.gz|\.zst)?$/.exec(file)?.[1] ?? []);
}

function requireFolder(url: string): void {
  const folder = backendFolder(url);
  if (folder !== undefined && !existsSync(path.dirname(folder)) && !isSameBackend(url, localBackend()))
    throw new Error("its folder does not exist");
}

async function ask(args: readonly string[], url: string, folder: string): Promise<unknown> {
  const end = await queryStacks([...args, "--cwd", folder], variablesFor(url), timeoutSeconds);
  if (end.code === 0) return JSON.parse(end.stdout);
  if (end.timedOut) throw new Error(`timed out after ${timeoutSeconds} s`);
  if (end.startError !== undefined) throw new Error((await import("./plugins.js")).noPulumi());
  throw new Error(/^error: (.*(?:\n\s+\S.*)?)/m.exec(end.stderr)?.[1] ?? "Pulumi failed without a message");
}

/** Returns a folder in which Pulumi takes a bare name for a stack of our project. */
function emptyProject(): string {
  const folder = path.join(stateDir(), "lookups", project);
  if (hasProject(folder)) return folder;
  mkdirSync(folder, { recursive: true });
  replaceFile(path.join(folder, "Pulumi.yaml"), `name: ${project}\nruntime: nodejs\n`);
  return folder;
}

export function unreadable(what: string, url: string, error: unknown): Unknown {
  const lines = [
    `cannot read ${what} in ${backendText(url)}: ${withoutPassword(failureMessage(error))}`,
    "check your login and connection, or check --backend and PULUMI_BACKEND_URL",
  ];
  return { kind: "unknown", why: lines.join("\n") };
}

// The interface to a stack's state. It asks Pulumi, in whichever backend, and leaves secrets encrypted. Only our private
// backend has shortcuts, because we choose Pulumi's settings for it.
import { existsSync } from "node:fs";
import * as path from "node:path";
import { withoutOverrides } from "../../legacy/data/docker-providers";
import { withPresentHelpers } from "../../legacy/data/moved-helpers";
import { failureMessage } from "../connection/failure";
import { isNearlyFull } from "../system/full-disk";
import { stateDir } from "../system/paths";
import { backendOf, isPrivate, isService, nameInPulumi, shortName, variablesFor } from "./backend-choice";
import { runPulumi } from "./cli";
import { prepareState, withoutDeadAgent } from "./environment";
import { reasonOf, type Unknown, unreadable } from "./failure";
import { prepareStackFolder, type ProgramStack, projectFolder } from "./stack-folder";
import { withStackLock } from "./stack-lock";
import type { StackState } from "./state";
import { privateStacks, StateFiles } from "./state-files";
import { PreconditionError } from "../base/errors";

export interface FoundState {
  readonly kind: "found";
  readonly state: StackState;
  /** Set if the state is damaged, and this is its newest intact copy. Without one, `state` is empty. */
  readonly copy?: { readonly file: string | undefined };
}

type StackRead = FoundState | { readonly kind: "absent" } | Unknown;

export interface ListedStack {
  /** In Pulumi Cloud, the full name. */
  readonly name: string;
  /** Whether it is the selected stack. */
  readonly current: boolean;
}

/** An existing stack of the CLI, in the backend that `backendOf` gives. */
export interface KnownStack {
  readonly name: string;
  readonly state: StackState;
  /** Set if it is the stack of a user's program instead, which only `editState` accepts. */
  readonly program?: ProgramStack | undefined;
}

export interface ReadOptions {
  /** Whether a folder that does not exist is a new backend, rather than one that is not mounted. */
  readonly mayBeNew?: boolean;
  /** Whether the backend had a stack before. */
  readonly wasUsed?: boolean;
  /** The folder of a user's project, if the stack is one of those. */
  readonly folder?: string | undefined;
}

const fullNames = "--fully-qualify-stack-names";
const unattended = ["--yes", "--skip-preview", "--suppress-outputs"];
const readSeconds = 60;
const changeSeconds = 7200;

/** Reads the stack of exactly this name. To find a stack, use `locateStack`. */
export async function readStack(name: string, url: string, options: ReadOptions = {}): Promise<StackRead> {
  const { folder } = options;
  const files = folder === undefined ? StateFiles.of(url, name) : undefined;
  try {
    if (isNewFolder(url, options)) return { kind: "absent" };
    const known = isPrivate(url) ? files?.read() : undefined;
    if (known !== undefined) return known === "absent" ? { kind: "absent" } : { kind: "found", state: known };
    // `file://.` is relative to the stack's own folder.
    const cwd = folder ?? projectFolder(shortName(name));
    const exported = await ask(["stack", "export", "--stack", name], url, cwd);
    return { kind: "found", state: (exported as { deployment?: StackState | null }).deployment ?? {} };
  } catch (error) {
    if (isNotFound(error)) return { kind: "absent" };
    const copies = /checkpoint|JSON|EOF/.test(reasonOf(error)) ? files?.copies() : undefined;
    if (copies === undefined) return unreadable(`the stack ${name}`, url, error);
    const [newest] = copies;
    return { kind: "found", state: newest?.state ?? {}, copy: { file: newest?.file } };
  }
}

/** Reads a state without starting Pulumi. Undefined unless it is in our private backend. */
export function privateState(name: string): StackState | undefined {
  const state = isPrivate(backendOf(name)) ? StateFiles.of(backendOf(name), name)?.read() : undefined;
  return state === "absent" ? undefined : state;
}

/** Lists the stacks of our project, or of the one in `folder`, in every organization that the login may read. */
export async function listStacks(url: string, folder?: string): Promise<readonly ListedStack[] | Unknown> {
  try {
    if (isNewFolder(url, {})) return [];
    if (isPrivate(url) && folder === undefined)
      return privateStacks(url).map((name) => ({ name, current: false }));
    const args = ["stack", "ls", "--json", ...(isService(url) ? [fullNames] : [])];
    const stacks = (await ask(args, url, folder ?? projectFolder())) as ListedStack[];
    return stacks.map(({ name, current }) => ({ name, current }));
  } catch (error) {
    return unreadable("the stacks", url, error);
  }
}

/** Returns the full name of the stack that Pulumi takes a short name for, or undefined if there is none. */
export async function inDefaultOrganization(
  name: string,
  url: string,
  folder = projectFolder(),
): Promise<string | Unknown | undefined> {
  try {
    const args = ["stack", "--show-name", fullNames, "--stack", name];
    return (await runPulumi(args, { folder, env: variablesFor(url), timeout: readSeconds })).trim();
  } catch (error) {
    return isNotFound(error) ? undefined : unreadable(`the stack ${name}`, url, error);
  }
}

/**
 * Takes a stack's lock once and checks its passphrase, by a refresh of nothing. It fails as an update would.
 * @param clearsPending whether to drop the creations that an interrupted update has left pending
 */
export async function claimStack(stack: KnownStack, clearsPending = false): Promise<void> {
  await refreshStack(stack, "**::no-such-resource", clearsPending ? ["--clear-pending-creates"] : []);
}

export async function refreshStack(
  stack: KnownStack,
  target: string,
  more: readonly string[] = [],
): Promise<void> {
  await change(stack, ["refresh", ...unattended, "--target", target, ...more]);
}

/** Reads the state as it is now, also in our private backend. */
export async function exportState(
  name: string,
  program?: ProgramStack,
): Promise<{ readonly deployment: StackState }> {
  const args = ["stack", "export", "--stack", program?.stack ?? nameInPulumi(name)];
  const exported = await ask(args, backendOf(name), program?.folder ?? projectFolder(name));
  const { deployment, ...rest } = exported as { readonly deployment?: StackState | null };
  return { ...rest, deployment: deployment ?? {} };
}

/**
 * Reads the state with its secrets in clear text, which must stay in this process.
 * @throws PreconditionError if Pulumi cannot decrypt them
 */
export async function exportWithSecrets({ name, state }: KnownStack): Promise<StackState> {
  const args = ["stack", "export", "--show-secrets", "--stack", nameInPulumi(name)];
  try {
    const exported = await ask(args, backendOf(name), prepareStackFolder(name, state));
    return (exported as { readonly deployment?: StackState | null }).deployment ?? {};
  } catch (error) {
    throw new PreconditionError(failureMessage(error), { cause: error });
  }
}

/**
 * Exports the state, and imports the result of `edit` unless that is undefined.
 * @returns whether it imported a state
 */
export async function editState(
  stack: KnownStack,
  edit: (state: StackState) => StackState | undefined,
): Promise<boolean> {
  const exported = await exportState(stack.name, stack.program);
  const deployment = edit(exported.deployment);
  if (deployment !== undefined)
    await change(stack, ["stack", "import"], JSON.stringify({ ...exported, deployment }));
  return deployment !== undefined;
}

/**
 * Makes an earlier release's state work here, because Pulumi refreshes and deletes with the settings in the state. Its
 * commands may name a Node or a helper program that is gone, and its providers may follow Docker's variables.
 */
export async function migrateState(stack: KnownStack): Promise<void> {
  for (const migrate of [withPresentHelpers, withoutOverrides])
    if (migrate(stack.state) !== undefined) await editState(stack, migrate);
}

/** Replaces a damaged state with the copy that `readStack` gave. */
export async function restoreState(stack: KnownStack): Promise<void> {
  await change(stack, ["stack", "import"], JSON.stringify({ version: 3, deployment: stack.state }));
}

/**
 * Destroys a stack's resources.
 * @param isLocal whether they are all on the local engine
 * @param excluded the URNs of resources that the caller deletes itself, which only our private backend allows
 * @returns whether the stack is gone too
 */
export async function destroyStack(
  stack: KnownStack,
  isLocal = false,
  excluded: readonly string[] = [],
): Promise<boolean> {
  // `--remove` saves a call, but leaves the backups, which we can delete only in a folder. Ours needs no call anyway.
  const url = backendOf(stack.name);
  const files = isLocal && !isPrivate(url) ? StateFiles.of(url, stack.name) : undefined;
  // An unreachable host must not prevent the cleanup of the others.
  const how = isLocal ? ["--parallel", "64"] : ["--continue-on-error"];
  const exclusions = excluded.flatMap((urn) => ["--exclude", urn]);
  await change(stack, ["destroy", ...unattended, ...how, ...exclusions, ...(files ? ["--remove"] : [])]);
  files?.removeBackups();
  return files !== undefined;
}

/** Deletes a stack with its history and backups, whatever it has. The caller has checked the locks that it can see. */
export async function removeStack(stack: KnownStack, isDamaged = false): Promise<void> {
  const url = backendOf(stack.name);
  const files = StateFiles.of(url, stack.name);
  // Pulumi deletes no stack that it cannot read, and needs room for its lock.
  if (files !== undefined && (isPrivate(url) || isDamaged || lacksRoom(stack.name))) {
    files.remove();
    return;
  }
  const backups = isService(url) ? [] : ["--remove-backups"];
  await change(stack, ["stack", "rm", "--yes", "--force", ...backups]).catch((error: unknown) => {
    if (!isNotFound(error)) throw error;
  });
}

/** Whether a disk is too full for Pulumi to change a stack in a folder. */
export function lacksRoom(name: string): boolean {
  const files = StateFiles.of(backendOf(name), name);
  return files !== undefined && [files.root, stateDir()].some(isNearlyFull);
}

function isNotFound(error: unknown): boolean {
  return /^no stack named .* found/.test(reasonOf(error));
}

/** @throws if a backend's folder should exist. Pulumi would take an empty mount point for a new backend. */
function isNewFolder(url: string, { mayBeNew = false, wasUsed = false }: ReadOptions): boolean {
  const root = StateFiles.of(url, "")?.root;
  if (root === undefined || existsSync(root)) return false;
  if (isPrivate(url)) return true;
  if (wasUsed) throw new Error("its folder is missing or empty");
  if (existsSync(path.dirname(root))) return false;
  if (mayBeNew) return true;
  throw new Error("its folder does not exist");
}

async function ask(args: readonly string[], url: string, folder: string): Promise<unknown> {
  return JSON.parse(await runPulumi(args, { folder, env: variablesFor(url), timeout: readSeconds }));
}

/** @throws StackLockedError, or an error with Pulumi's reason */
async function change(
  { name, state, program }: KnownStack,
  args: readonly string[],
  input?: string,
): Promise<void> {
  prepareState();
  const env = {
    GOGC: process.env.GOGC ?? "400",
    ...variablesFor(backendOf(name)),
    ...(await withoutDeadAgent()),
  };
  const call = { folder: program?.folder ?? prepareStackFolder(name, state), env, timeout: changeSeconds };
  const stack = ["--stack", program?.stack ?? nameInPulumi(name)];
  const run = (): Promise<string> => runPulumi([...args, ...stack], { ...call, input });
  const cancel = (): Promise<string> => runPulumi(["cancel", "--yes", ...stack], call);
  await (program === undefined ? withStackLock(name, run, cancel) : run());
}

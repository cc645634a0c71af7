// The Pulumi project in which the CLI runs a stack: a folder in our state folder.
import { createHash } from "node:crypto";
import { existsSync, mkdirSync, readFileSync, realpathSync, rmSync, statSync, symlinkSync } from "node:fs";
import * as path from "node:path";
import { nameRule } from "../validation/name";
import { helperVariables } from "../system/helper-command";
import { pulumiProgram } from "../system/pulumi-program";
import { shellWord } from "../base/shell";
import { unlessDiskFull } from "../system/full-disk";
import { accountHome } from "../launch/login";
import { stateDir } from "../system/paths";
import { replaceFile } from "../system/replace-file";
import { backendOf, nameInPulumi, useBackend, variablesFor, withoutPassword } from "./backend-choice";
import { project, type StackState } from "./state";
import { environment } from "../system/own-environment";
import { namesIn } from "../system/try-read";
import { machineFile, selectedMachine } from "../system/machine-selection";

/** A stack of a user's own Pulumi project. */
export interface ProgramStack {
  readonly folder: string;
  readonly project: string;
  readonly stack: string;
}

const records = ["cluster.json", "stack.json", "warm.json"];

/** The folder for a stack's settings and its cluster's record. It is removed with the stack. */
export function stackFolder(name: string): string {
  if (nameRule(name) !== undefined) throw new Error(`${name} is not a valid cluster name`);
  return path.join(stateDir(), "stacks", name);
}

/** Returns a folder in which Pulumi takes a bare name for a stack of our project. Reading must not create the stack's own. */
export function projectFolder(name?: string): string {
  if (name !== undefined && hasProject(stackFolder(name))) return stackFolder(name);
  return withProject(path.join(stateDir(), "lookups", project));
}

/**
 * Prepares a stack's folder for a change, and returns it. Pulumi takes the secrets provider from the settings there, and
 * would re-key the stack if they had another one or none. So they always come from the state.
 * @param state undefined for a new stack
 */
export function prepareStackFolder(name: string, state: StackState | undefined): string {
  const folder = withProject(stackFolder(name));
  const { salt, url, encryptedkey } = state?.secrets_providers?.state ?? {};
  const text = Object.entries({ encryptionsalt: salt, secretsprovider: encryptedkey && url, encryptedkey })
    .flatMap(([key, value]) => (value === undefined ? [] : `${key}: ${value}\n`))
    .join("");
  const file = path.join(folder, `Pulumi.${name}.yaml`);
  if (state === undefined) rmSync(file, { force: true });
  else if (!existsSync(file) || readFileSync(file, "utf8") !== text) replaceFile(file, text);
  linkToEngine(folder);
  return folder;
}

/**
 * The engine's address in the stack of a cluster on another machine. The state stores it, and each login has another
 * socket. So this names a link in the stack's folder, which is where Pulumi runs its providers.
 */
export const linkedEngine = "unix://engine.sock";

function linkToEngine(folder: string): void {
  const machine = selectedMachine();
  if (machine === undefined) return;
  const link = path.join(folder, linkedEngine.replace("unix://", ""));
  rmSync(link, { force: true });
  symlinkSync(machineFile(machine, "engine"), link);
}

function withProject(folder: string): string {
  if (hasProject(folder)) return folder;
  mkdirSync(folder, { recursive: true });
  replaceFile(path.join(folder, "Pulumi.yaml"), `name: ${project}\nruntime: nodejs\n`);
  return folder;
}

function hasProject(folder: string): boolean {
  return (statSync(path.join(folder, "Pulumi.yaml"), { throwIfNoEntry: false })?.size ?? 0) > 0;
}

/** Spells out a Pulumi command on a cluster's stack, so that it works as typed in any folder. */
export function pulumiCommandLine(name: string, args: string, program?: ProgramStack): string {
  const url = backendOf(name);
  const { PULUMI_CONFIG_PASSPHRASE_FILE, PULUMI_HOME } = environment();
  const { MESOS_MATRIX_NODE, MESOS_MATRIX_PACKAGE } = helperVariables();
  const variables = Object.entries({
    PULUMI_BACKEND_URL: withoutPassword(url) === url ? url : "YOUR_URL",
    PULUMI_CREDENTIALS_PATH: variablesFor(url).PULUMI_CREDENTIALS_PATH,
    ...(!args.startsWith("cancel") && { PULUMI_CONFIG_PASSPHRASE_FILE }),
    ...(args === "destroy" && { PULUMI_HOME, MESOS_MATRIX_NODE, MESOS_MATRIX_PACKAGE }),
  }).flatMap(([variable, value = ""]) => (value === "" ? [] : `${variable}=${shellWord(value)}`));
  const folder = program?.folder ?? unlessDiskFull(() => projectFolder()) ?? stackFolder(name);
  const place = `--cwd ${shellWord(folder)} --stack ${shellWord(program?.stack ?? nameInPulumi(name))}`;
  return [...variables, shellWord(pulumiProgram()), args, place].join(" ");
}

/** Names of the stacks that the CLI created on this machine. */
export function stackNames(): string[] {
  return namesIn(path.join(stateDir(), "stacks"));
}

/** Deletes this machine's folder for a stack, with its cluster's record. */
export function removeStackFolder(name: string): void {
  useBackend(name, undefined);
  const folder = stackFolder(name);
  deleteSelection(folder);
  // Delete the cluster's records last. If this process is killed, they tell `gc` to finish the removal.
  const rest = namesIn(folder).filter((file) => !records.includes(file));
  for (const file of rest) rmSync(path.join(folder, file), { recursive: true, force: true });
  rmSync(folder, { recursive: true, force: true });
}

/**
 * Deletes the file in Pulumi's home that records which stack is selected in this project folder. Source:
 * pulumi/pulumi pkg/workspace/workspace.go.
 */
function deleteSelection(folder: string): void {
  if (!existsSync(folder)) return;
  const { PULUMI_HOME = "" } = environment();
  const home = PULUMI_HOME === "" ? path.join(accountHome(), ".pulumi") : PULUMI_HOME;
  const hash = createHash("sha1")
    .update(path.join(realpathSync(folder), "Pulumi.yaml"))
    .digest("hex");
  rmSync(path.join(home, "workspaces", `${project}-${hash}-workspace.json`), { force: true });
}

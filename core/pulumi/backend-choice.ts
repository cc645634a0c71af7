// Says where a stack is: in which backend, and under which name. It also remembers where each stack was found.
import { existsSync } from "node:fs";
import * as path from "node:path";
import { backendVariables } from "../system/pulumi-program";
import { ownVariables } from "../system/child-process";
import { backendUrl, folderOf } from "../launch/backend";
import { accountHome, loginFolder } from "../launch/login";
import { stateDir } from "../system/paths";

/** How a record names our own backend, whose folder moves with the record. */
const local = "local";

/** Keeps the files of our own backend as state-files.ts expects them, whatever the user's shell has set. */
const privateSettings = Object.fromEntries(
  ["GZIP", "ZSTD", "LEGACY_LAYOUT", "RETAIN_CHECKPOINTS", "DISABLE_CHECKPOINT_BACKUPS"].map((name) => [
    `PULUMI_DIY_BACKEND_${name}`,
    "false",
  ]),
);

/** Our own backend, in the state folder. */
export function localBackend(): string {
  return backendUrl(path.join(stateDir(), "pulumi"));
}

/** The backend of `--backend` or PULUMI_BACKEND_URL, unless we set that variable as a default. */
export function requestedBackend(): string | undefined {
  const { PULUMI_BACKEND_URL: url = "" } = process.env;
  if (url === "" || (isOurs("PULUMI_BACKEND_URL") && url === localBackend())) return undefined;
  // A folder in the user's project. Any other relative path starts at the stack's folder, as in earlier releases.
  if (!/^file:\/\/(?![/~])/.test(url) || url.includes("..")) return url;
  const absolute = absoluteBackend(url, process.cwd());
  return existsSync(path.join(folderOf(absolute) ?? "", ".pulumi")) ? absolute : url;
}

/** The backend in which a new cluster's stack is created. */
export function defaultBackend(): string {
  return requestedBackend() ?? localBackend();
}

export function isPrivate(url: string): boolean {
  return isSameBackend(url, localBackend());
}

/** Makes a `file://` URL absolute, because we run Pulumi in other folders than the user does. */
export function absoluteBackend(url: string, base: string): string {
  const [, folder, query = ""] = /^file:\/\/(?!\/)([^?]*)(.*)$/.exec(url) ?? [];
  if (folder === undefined) return url;
  const start = (folder.startsWith("~") ? accountHome() : base).replaceAll(/[%#?]/g, encodeURIComponent);
  return `file://${path.join(start, folder.replace(/^~/, ""))}${query}`;
}

export function isSameBackend(one: string, other: string): boolean {
  const normalized = (url: string): string => {
    const folder = folderOf(url);
    return folder === undefined ? withoutPassword(url) : path.resolve(folder);
  };
  return normalized(one) === normalized(other);
}

/** Returns what a record or a job stores of a backend. */
export function pointerTo(url: string): string {
  return isPrivate(url) ? local : withoutPassword(url);
}

/** Undoes `pointerTo`. The password comes from the requested backend, if that is the same. */
export function backendAt(pointer: string): string {
  if (pointer === local) return localBackend();
  const requested = requestedBackend();
  return requested !== undefined && isSameBackend(requested, pointer) ? requested : pointer;
}

/** Names a backend in a message. */
export function backendText(url: string): string {
  return pointerTo(url) === local ? "the local backend" : `the backend ${withoutPassword(url)}`;
}

// A password may contain unescaped characters, so it reaches to the last `@`. A port is not the start of one.
const inLogin = /(\b[a-z][a-z0-9+.-]*:\/\/[^\s:/@?]*):(?!\d+[/?&])\S*@/g;
const inQuery = /([?&])\w*(?:password|secret|token)\w*=[^&\s"']*(&?)/gi;

/** Removes the password from every URL in a text. PostgreSQL's has one, which only Pulumi's environment may get. */
export function withoutPassword(text: string): string {
  const shorter = text
    .replaceAll(inLogin, "$1@")
    .replaceAll(inQuery, (_, before: string, after: string) => (after === "" ? "" : before));
  return shorter === text ? text : withoutPassword(shorter);
}

/** The variables that lead Pulumi to a backend. */
export function variablesFor(url: string): Record<string, string> {
  const login = isService(url) ? { PULUMI_CREDENTIALS_PATH: loginFolder() } : {};
  return { PULUMI_BACKEND_URL: url, ...login, ...(isPrivate(url) && privateSettings) };
}

const namesInPulumi = new Map<string, string>();

/**
 * Makes this process use a backend for a stack. With undefined, it uses the default one again.
 * @param inPulumi the name under which the stack was found there
 */
export function useBackend(stack: string, url: string | undefined, inPulumi = stack): void {
  if (url === undefined || (url === defaultBackend() && !isService(url))) backendVariables.delete(stack);
  else backendVariables.set(stack, variablesFor(url));
  if (inPulumi === stack) namesInPulumi.delete(stack);
  else namesInPulumi.set(stack, inPulumi);
}

/** The name to give to Pulumi for one of the CLI's stacks. In Pulumi Cloud it is the full one. */
export function nameInPulumi(stack: string): string {
  return namesInPulumi.get(stack) ?? stack;
}

export function backendOf(stack: string): string {
  return backendVariables.get(stack)?.PULUMI_BACKEND_URL ?? defaultBackend();
}

/** Whether a backend is Pulumi Cloud, or a self-hosted copy of it. */
export function isService(url: string): boolean {
  return /^https?:/.test(url);
}

export function shortName(stack: string): string {
  return stack.slice(stack.lastIndexOf("/") + 1);
}

/** Whether only Pulumi Cloud can have a stack of this name. */
export function namesOrganization(stack: string): boolean {
  return stack.includes("/") && !stack.startsWith("organization/");
}

/** Completes `organization/name`. A short name stays as it is. */
function withProject(stack: string, project: string): string {
  return stack.replace(
    /^([^/]+)\/([^/]+)$/,
    (_, owner: string, name: string) => `${owner}/${project}/${name}`,
  );
}

/**
 * Returns the full name, `organization/project/name`, for the one that Pulumi was given. Only Pulumi Cloud has
 * organizations. In every other backend the first part is the word `organization`, and Pulumi gets the short name,
 * which is all that an old layout accepts.
 */
export function fullName(stack: string, project: string): string {
  return withProject(stack.includes("/") ? stack : `organization/${stack}`, project);
}

/**
 * Returns the full name that the user has given for a stack: in the name itself, or else in PULUMI_STACK.
 * @param variable the value of PULUMI_STACK, which may be meant for another stack or project
 */
export function givenFullName(stack: string, project: string, variable = ""): string | undefined {
  if (stack.includes("/")) return withProject(stack, project);
  const named = withProject(variable, project);
  return named.endsWith(`/${project}/${stack}`) ? named : undefined;
}

function isOurs(variable: string): boolean {
  return (process.env[ownVariables] ?? "").split(",").includes(variable);
}

// Names backends, and remembers where a stack was found.
import { existsSync } from "node:fs";
import * as path from "node:path";
import { backendVariables } from "../engine/pulumi-cli";
import { ownVariables } from "../system/child-process";
import { backendUrl, folderOf } from "../launch/backend";
import { accountHome, loginFolder } from "../launch/login";
import { stateDir } from "../system/paths";
import { withoutPassword } from "./backend-url";
import { isService } from "./stack-name";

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

function isOurs(variable: string): boolean {
  return (process.env[ownVariables] ?? "").split(",").includes(variable);
}

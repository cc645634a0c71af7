// Names backends, and remembers in which one a stack was found.
import { existsSync } from "node:fs";
import * as os from "node:os";
import * as path from "node:path";
import { backendVariables } from "../engine/pulumi-cli";
import { ownVariables } from "../system/child-process";
import { launchScript } from "../system/launch";
import { stateDir } from "../system/paths";
import { withoutPassword } from "./backend-url";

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
  return launchScript("backend").backendUrl(path.join(stateDir(), "pulumi"));
}

/** The backend of `--backend` or PULUMI_BACKEND_URL, unless we set that variable as a default. */
export function requestedBackend(): string | undefined {
  const { PULUMI_BACKEND_URL: url = "" } = process.env;
  if (url === "" || (isOurs("PULUMI_BACKEND_URL") && url === localBackend())) return undefined;
  // A folder in the user's project. Any other relative path starts at the stack's folder, as in earlier releases.
  if (!/^file:\/\/(?![/~])/.test(url) || url.includes("..")) return url;
  const absolute = absoluteBackend(url, process.cwd());
  return existsSync(path.join(launchScript("backend").folderOf(absolute) ?? "", ".pulumi")) ? absolute : url;
}

/** The backend in which a new cluster's stack is created. */
export function defaultBackend(): string {
  return requestedBackend() ?? localBackend();
}

export function isPrivate(url: string): boolean {
  return isSameBackend(url, localBackend());
}

export function credentialsFolder(): string {
  const { PULUMI_CREDENTIALS_PATH: given = "", PULUMI_HOME: home = "" } = process.env;
  if (given !== "") return given;
  return home === "" || isOurs("PULUMI_HOME") ? path.join(os.homedir(), ".pulumi") : home;
}

/** Makes a `file://` URL absolute, because we run Pulumi in other folders than the user does. */
export function absoluteBackend(url: string, base: string): string {
  const [, folder, query = ""] = /^file:\/\/(?!\/)([^?]*)(.*)$/.exec(url) ?? [];
  if (folder === undefined) return url;
  const start = (folder.startsWith("~") ? accountHome() : base).replaceAll(/[%#?]/g, encodeURIComponent);
  return `file://${path.join(start, folder.replace(/^~/, ""))}${query}`;
}

/** Pulumi takes `~` for the account's home folder, even if HOME names another. */
function accountHome(): string {
  try {
    return os.userInfo().homedir;
  } catch {
    return os.homedir();
  }
}

export function isSameBackend(one: string, other: string): boolean {
  const [a, b] = [one, other].map((url) => {
    const folder = launchScript("backend").folderOf(url);
    return folder === undefined ? withoutPassword(url) : path.resolve(folder);
  });
  return a === b;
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
  // Our PULUMI_HOME, which has the plugins, would hide the user's login to Pulumi Cloud.
  const login = /^https?:/.test(url) ? { PULUMI_CREDENTIALS_PATH: credentialsFolder() } : {};
  return { PULUMI_BACKEND_URL: url, ...login, ...(isPrivate(url) && privateSettings) };
}

/** Makes this process use a backend for a stack. With undefined, it uses the default one again. */
export function useBackend(stack: string, url: string | undefined): void {
  if (url === undefined || (url === defaultBackend() && !/^https?:/.test(url)))
    backendVariables.delete(stack);
  else backendVariables.set(stack, variablesFor(url));
}

export function backendOf(stack: string): string {
  return backendVariables.get(stack)?.PULUMI_BACKEND_URL ?? defaultBackend();
}

function isOurs(variable: string): boolean {
  return (process.env[ownVariables] ?? "").split(",").includes(variable);
}

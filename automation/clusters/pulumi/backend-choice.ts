// Decides which backends may have a stack, and remembers in which one it was found.
import { existsSync, readFileSync } from "node:fs";
import { createRequire } from "node:module";
import * as os from "node:os";
import * as path from "node:path";
import type * as Yaml from "yaml";
import { backendVariables } from "../../../engine/pulumi-cli";
import { ownVariables } from "../../system/child-process";
import { launchScript } from "../../system/launch";
import { stateDir } from "../../system/paths";
import { withoutPassword } from "./backend-url";

/** How a record names our own backend, whose folder moves with the record. */
const local = "local";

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

/** The backends in which to look for a stack that has no record, in order: first where Pulumi would, then in ours. */
export function searchedBackends(): string[] {
  const requested = requestedBackend();
  if (requested !== undefined) return [requested];
  const own = projectBackend() ?? loginBackend();
  return own === undefined || isSameBackend(own, localBackend()) ? [localBackend()] : [own, localBackend()];
}

/** The `backend.url` of the Pulumi project that the working directory is in. */
export function projectBackend(folder = process.cwd()): string | undefined {
  const file = ["yaml", "yml", "json"].map((type) => path.join(folder, `Pulumi.${type}`)).find(existsSync);
  if (file === undefined)
    return path.dirname(folder) === folder ? undefined : projectBackend(path.dirname(folder));
  const text = readFileSync(file, "utf8");
  if (!text.includes("backend")) return undefined;
  // Most commands and workers have no other use for the parser, which is slow to load.
  const { parseDocument } = createRequire(__filename)("yaml") as typeof Yaml;
  const url = parseDocument(text).getIn(["backend", "url"]);
  return typeof url === "string" && url !== "" ? absoluteBackend(url, folder) : undefined;
}

/** The backend of the user's last `pulumi login`. */
function loginBackend(): string | undefined {
  try {
    const text = readFileSync(path.join(credentialsFolder(), "credentials.json"), "utf8");
    const { current = "" } = JSON.parse(text) as { readonly current?: string };
    return current === "" ? undefined : absoluteBackend(current, process.cwd());
  } catch {
    return undefined;
  }
}

function credentialsFolder(): string {
  const { PULUMI_CREDENTIALS_PATH: given = "", PULUMI_HOME: home = "" } = process.env;
  if (given !== "") return given;
  return home === "" || isOurs("PULUMI_HOME") ? path.join(os.homedir(), ".pulumi") : home;
}

/** Makes a `file://` URL absolute, because we run Pulumi in other folders than the user does. */
function absoluteBackend(url: string, base: string): string {
  const [, folder, query = ""] = /^file:\/\/(?!\/)([^?]*)(.*)$/.exec(url) ?? [];
  if (folder === undefined) return url;
  const start = (folder.startsWith("~") ? os.homedir() : base).replaceAll(/[%#?]/g, encodeURIComponent);
  return `file://${path.join(start, folder.replace(/^~/, ""))}${query}`;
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
  return isSameBackend(url, localBackend()) ? local : withoutPassword(url);
}

/** Undoes `pointerTo`. The password comes from the user's current settings, if they name the same backend. */
export function backendAt(pointer: string): string {
  if (pointer === local) return localBackend();
  return searchedBackends().find((url) => isSameBackend(url, pointer)) ?? pointer;
}

/** Names a backend in a message. */
export function backendText(url: string): string {
  return pointerTo(url) === local ? "the local backend" : `the backend ${withoutPassword(url)}`;
}

/** The variables that lead Pulumi to a backend. */
export function variablesFor(url: string): Record<string, string> {
  // Our PULUMI_HOME, which has the plugins, would hide the user's login to Pulumi Cloud.
  const login = /^https?:/.test(url) ? { PULUMI_CREDENTIALS_PATH: credentialsFolder() } : {};
  return { PULUMI_BACKEND_URL: url, ...login };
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

import { readdirSync, readFileSync } from "node:fs";
import * as path from "node:path";
import type { Json } from "../../../helpers/framework";

/** A task or task group, what a framework did with it, and what it received from Mesos' own programs. */
export interface Case {
  readonly name: string;
  /** Extra fields for the FrameworkInfo, with capabilities given by name. */
  readonly framework: Json & { readonly capabilities?: readonly string[] };
  readonly operation: string;
  readonly tasks: readonly Json[];
  /** Each step has one key, which names an action in player.ts. */
  readonly steps: readonly Json[];
  readonly hold_acknowledgements?: boolean;
  readonly recorded: {
    readonly timeline: readonly { readonly at: number; readonly status?: Json; readonly resent?: boolean }[];
    /** The events that the recording framework gave up waiting for. */
    readonly notes?: readonly string[];
  };
}

/** The attribute of an agent in cluster.yaml. */
export type AgentKind = "plain" | "restarted" | "docker" | "http";

export interface PlannedCase {
  readonly title: string;
  readonly agent: AgentKind;
  /** Whether the case restarts its agent, and therefore cannot share it. */
  readonly alone: boolean;
  readonly definition: Case;
}

/**
 * Reads FOLDER/VERSION/*.json, each an array of cases. The cases of a file whose name starts with "http" were
 * recorded with --http_command_executor.
 */
export function readCases(folder: string, version: string): PlannedCase[] {
  const files = readdirSync(path.join(folder, version)).filter((name) => name.endsWith(".json"));
  return files.toSorted().flatMap((file) => {
    const cases = JSON.parse(readFileSync(path.join(folder, version, file), "utf8")) as Case[];
    return cases.map((definition) => planCase(definition, file.startsWith("http")));
  });
}

function planCase(definition: Case, http: boolean): PlannedCase {
  const alone = definition.steps.some((step) => "restart_agent" in step);
  const planned = { title: definition.name, alone, definition };
  if (http) return { ...planned, title: `http/${definition.name}`, agent: "http" };
  const docker = definition.tasks.some(({ container }) => (container as Json | undefined)?.type === "DOCKER");
  if (docker) return { ...planned, agent: "docker" };
  return { ...planned, agent: alone ? "restarted" : "plain" };
}

/** The values of a definition's placeholders. */
export interface Placeholders {
  readonly files: string;
  readonly ftp: string;
  readonly image: string;
  /** A port that no other case uses. */
  readonly port: number;
}

/**
 * Fills in a definition's placeholders. Any other URL, IPv4 address or image is redirected to loopback, and
 * passed to `onRedirect`, so that a recording cannot make the cluster contact another machine.
 */
export function fillIn<Value>(
  definition: Value,
  { files, ftp, image, port }: Placeholders,
  onRedirect: (address: string) => void,
): Value {
  const redirect = (address: string, replacement: string): string => {
    onRedirect(address);
    return replacement;
  };
  const local = (text: string): string =>
    text
      .replaceAll(
        /(?<=:\/\/)([^\s/]*@)?(\[[^\]]*\]|[^\s/:"'?#]+)(:[^\s/"']+)?/g,
        (all, login: string | undefined, host: string) =>
          isLoopback(host) ? all : redirect(host, `${login ?? ""}127.0.0.1:{port}`),
      )
      .replaceAll(/\b\d{1,3}(?:\.\d{1,3}){3}\b/g, (ip) => (isLoopback(ip) ? ip : redirect(ip, "127.0.0.1")));
  const localImage = (name: string): string =>
    /^(?:\{image\}$|127\.0\.0\.1:)/.test(name) ? name : redirect(name, `127.0.0.1:{port}/${name}`);
  const texts: Json = {
    files,
    ftp,
    image,
    port,
    port_text: port,
    login: files.replace("//", "//jane:p%40ss@"),
  };
  return JSON.parse(JSON.stringify(definition), (key, value: unknown) => {
    if (value === "{port}") return port;
    if (isLongText(value)) return (value.prefix ?? "") + value.repeat[0].repeat(value.repeat[1]);
    if (key === "docker" && (value as Json).force_pull_image === true)
      return { ...(value as Json), image: redirect("a forced pull", `127.0.0.1:${port}/image`) };
    if (typeof value !== "string") return value;
    const text = key === "image" ? localImage(value) : local(value);
    return text.replaceAll(/\{(files|ftp|image|port|port_text|login)\}/g, (_, name: string) =>
      String(texts[name]),
    );
  }) as Value;
}

function isLoopback(host: string): boolean {
  return /^(?:localhost|127(?:\.\d+){3}|0\.0\.0\.0|\[::1\])$/.test(host);
}

function isLongText(value: unknown): value is { prefix?: string; repeat: [string, number] } {
  return typeof value === "object" && value !== null && "repeat" in value;
}

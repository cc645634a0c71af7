import { readFileSync } from "node:fs";
import * as os from "node:os";
import * as path from "node:path";
import { httpGet } from "./http-get";

/** Whom to ask, and how long. */
export interface QuestionOptions {
  /** Address of the engine; default: the one that the user set up (DOCKER_HOST, context, socket). */
  readonly engine?: string | undefined;
  /** Folder with the client's settings and logins; default: the user's. */
  readonly config?: string | undefined;
  /** Seconds; default 30. */
  readonly timeout?: number;
  readonly signal?: AbortSignal | undefined;
  /** An error text with which the answer counts all the same. */
  readonly despite?: RegExp;
  /** Variables for the client, beside our own: it hands those to a container that `--env NAME` names. */
  readonly env?: Readonly<Record<string, string>>;
}

/**
 * Most that is asked of an engine are the same few questions, and each start of the docker client costs 20 ms of processor
 * time. These are asked over the engine's socket, and answered in the client's words. Undefined: the client has to do it,
 * which also knows best what to say where something is wrong.
 */
export async function answerOf(
  args: readonly string[],
  { engine, config, timeout = 30, signal, despite, env }: QuestionOptions,
): Promise<string | undefined> {
  const socket = config === undefined && env === undefined ? socketOf(engine) : undefined;
  const question = socket === undefined ? undefined : questionOf(args);
  if (socket === undefined || question === undefined) return undefined;
  const within = AbortSignal.any([
    AbortSignal.timeout(timeout * 1000),
    ...(signal === undefined ? [] : [signal]),
  ]);
  const answers = question.paths.map((path) => ask(socket, path, within));
  try {
    const known = (await Promise.all(answers)).filter((one) => one !== undefined);
    // Who is content with those that are there says so.
    return known.length < answers.length && despite === undefined ? undefined : question.told(known);
  } catch {
    return undefined;
  }
}

/** Where an engine listens, unless somebody says otherwise. */
export const usualSocket = "/var/run/docker.sock";

/** Path of the socket at which the client would ask; undefined: it asks in another way, or nobody knows. */
function socketOf(engine = process.env.DOCKER_HOST ?? ""): string | undefined {
  if (engine !== "") return /^unix:\/\/(\/.+)$/.exec(engine)?.[1];
  return usesDefaultContext() ? usualSocket : undefined;
}

/** Whether the docker client would use the usual socket, if DOCKER_HOST is not set. */
export function usesDefaultContext(): boolean {
  const { DOCKER_CONTEXT = "", DOCKER_CONFIG = path.join(os.homedir(), ".docker") } = process.env;
  if (DOCKER_CONTEXT !== "") return DOCKER_CONTEXT === "default";
  try {
    const { currentContext = "default" } = JSON.parse(
      readFileSync(path.join(DOCKER_CONFIG, "config.json"), "utf8"),
    ) as { readonly currentContext?: string };
    return ["", "default"].includes(currentContext);
  } catch (error) {
    return (error as NodeJS.ErrnoException).code === "ENOENT";
  }
}

interface Question {
  readonly paths: readonly string[];
  /** @param answers those of the paths that exist, in their order */
  readonly told: (answers: readonly unknown[]) => string | undefined;
}

function questionOf([kind = "", verb = "", ...words]: readonly string[]): Question | undefined {
  if ([kind, verb, ...words].join(" ") === "version --format {{.Server.Version}}")
    return { paths: ["/version"], told: ([one]) => `${(one as { readonly Version: string }).Version}\n` };
  if (verb === "inspect") return inspecting(kind, words);
  return verb === "ls" ? listing(kind, words) : undefined;
}

const folders: Readonly<Record<string, readonly [before: string, after: string]>> = {
  container: ["/containers/", "/json"],
  image: ["/images/", "/json"],
  network: ["/networks/", ""],
};

function inspecting(kind: string, names: readonly string[]): Question | undefined {
  const folder = Object.hasOwn(folders, kind) ? folders[kind] : undefined;
  if (folder === undefined || names.some((name) => name.startsWith("-"))) return undefined;
  return {
    paths: names.map((name) => folder.join(name.split("/").map(encodeURIComponent).join("/"))),
    told: (answers) => JSON.stringify(answers),
  };
}

/** What the client calls the parts of a row; undefined: it has no such part. */
type Row = (part: string) => string | undefined;

interface Listed {
  readonly Labels?: Readonly<Record<string, string>> | null;
}

interface ListedContainer extends Listed {
  readonly Id: string;
  readonly Names: readonly string[];
  readonly Image: string;
  readonly State: string;
  /** Seconds since 1970. */
  readonly Created: number;
  readonly NetworkSettings?: { readonly Networks?: Readonly<Record<string, unknown>> | null } | null;
}

interface ListedNetwork extends Listed {
  readonly Id: string;
  readonly Name: string;
  readonly Created: string;
}

interface ListedVolume extends Listed {
  readonly Name: string;
}

const byName = (a: { readonly Name: string }, b: { readonly Name: string }): number =>
  a.Name < b.Name ? -1 : 1;

const lists: Readonly<
  Record<
    string,
    { readonly path: string; readonly rows: (answer: unknown, whole: boolean) => readonly Row[] }
  >
> = {
  container: {
    path: "/containers/json",
    rows: (answer, whole) =>
      (answer as readonly ListedContainer[]).map((one) =>
        row(one, {
          ID: whole ? one.Id : one.Id.slice(0, 12),
          Names: one.Names.map((name) => name.replace(/^\//, "")).join(","),
          Image: one.Image,
          State: one.State,
          CreatedAt: timeOf(new Date(one.Created * 1000).toISOString()),
          Networks: Object.keys(one.NetworkSettings?.Networks ?? {}).join(","),
        }),
      ),
  },
  network: {
    path: "/networks",
    rows: (answer, whole) =>
      (answer as readonly ListedNetwork[]).toSorted(byName).map((one) =>
        row(one, {
          ID: whole ? one.Id : one.Id.slice(0, 12),
          Name: one.Name,
          CreatedAt: timeOf(new Date(one.Created).toISOString()),
        }),
      ),
  },
  volume: {
    path: "/volumes",
    rows: (answer) =>
      ((answer as { readonly Volumes: readonly ListedVolume[] | null }).Volumes ?? [])
        .toSorted(byName)
        .map((one) => row(one, { Name: one.Name })),
  },
};

/** `2026-11-23 15:46:36 +0000 UTC` */
const timeOf = (iso: string): string => iso.replace("T", " ").replace(/\.\d+Z$/, " +0000 UTC");

function row({ Labels }: Listed, parts: Readonly<Record<string, string>>): Row {
  return (part) => {
    const label = /^\.Label "([^"]+)"$/.exec(part)?.[1];
    if (label !== undefined) return Labels?.[label] ?? "";
    const name = part.slice(1);
    return part.startsWith(".") && Object.hasOwn(parts, name) ? parts[name] : undefined;
  };
}

function listing(kind: string, words: readonly string[]): Question | undefined {
  const list = Object.hasOwn(lists, kind) ? lists[kind] : undefined;
  if (list === undefined) return undefined;
  const filters: Record<string, string[]> = {};
  let [all, whole, format] = [false, false, ""];
  for (let i = 0; i < words.length; i += 1) {
    const word = words[i];
    if (word === "--all") all = true;
    else if (word === "--no-trunc") whole = true;
    else if (word === "--quiet") format = "{{.ID}}";
    else if (word === "--format") format = words[++i] ?? "";
    else if (word === "--filter") {
      const [, name = "", value = ""] = /^([^=]+)=(.*)$/s.exec(words[++i] ?? "") ?? [];
      filters[name] = [...(filters[name] ?? []), value];
    } else return undefined;
  }
  if (format === "") return undefined;
  const query = new URLSearchParams({ filters: JSON.stringify(filters), ...(all ? { all: "1" } : {}) });
  return {
    paths: [`${list.path}?${query.toString()}`],
    told: ([answer]) => filled(format, list.rows(answer, whole)),
  };
}

const part = /\{\{(.*?)\}\}/g;

/** The client's template with the parts of each row; undefined: there is more in it than parts. */
function filled(format: string, rows: readonly Row[]): string | undefined {
  const parts = [...format.matchAll(part)].map(([, name = ""]) => name);
  if (rows.some((partOf) => parts.some((name) => partOf(name) === undefined))) return undefined;
  const lineOf = (partOf: Row): string => format.replace(part, (_, name: string) => partOf(name) ?? "");
  return rows.map((partOf) => `${lineOf(partOf)}\n`).join("");
}

/** Undefined: there is no such thing. Anything else that is no answer is an error. */
async function ask(socketPath: string, path: string, signal: AbortSignal): Promise<unknown> {
  const { status, body } = await httpGet({ socketPath }, path, { "User-Agent": "mesos-matrix" }, signal);
  if (status === 404) return undefined;
  if (status !== 200) throw new Error(String(status));
  return JSON.parse(body);
}

import { servesEndpoint } from "../../../../core/mesos/api/endpoints";
import type { MesosRole } from "../../../../core/mesos/flags/flags";
import { httpHas } from "../releases/http-wording";

/** Paths that belong to a libprocess process of their own, not to the master or the agent. */
const OWN_PROCESS = [
  ...["/metrics/", "/version", "/files/", "/registrar(1)/", "/system/", "/logging/"],
  ...["/profiler/", "/help", "/__processes__"],
];

/** Processes with one handler: there is nothing below it. */
const ALONE = new Set(["/version", "/__processes__"]);

const MAIN_PROCESS: Readonly<Record<MesosRole, string>> = { master: "master", agent: "slave(1)" };

/** The id of the libprocess process that serves an endpoint. */
export function processOf(role: MesosRole, path: string): string {
  const own = OWN_PROCESS.find((start) => path.startsWith(start));
  return own === undefined ? MAIN_PROCESS[role] : own.replaceAll("/", "");
}

/**
 * The path of an endpoint without the id of its process (`/master/state` and `/state` are one), or undefined where this
 * version serves no such path. What lies below an endpoint is that endpoint: `/state/anything` is `/state`. Source:
 * ProcessManager::handle, ProcessBase::consume (before 1.4: visit) in 3rdparty/libprocess/src/process.cpp.
 */
export function endpointOf(role: MesosRole, version: string, path: string): string | undefined {
  if (!path.startsWith("/") || path.includes("/..")) return undefined;
  const id = `/${MAIN_PROCESS[role]}`;
  const whole = path.replace(/^\/+/, "/");
  const prefixed = whole === id || whole.startsWith(`${id}/`);
  const own = prefixed ? whole.slice(id.length).replace(/^\/*/, "/") : whole;
  if (prefixed && OWN_PROCESS.some((process) => own.startsWith(process))) return undefined;
  const name = withoutTrailingSlash(own, version);
  if (servesEndpoint(role, version, name)) return name;
  for (let above = parentOf(name); above !== undefined; above = parentOf(above)) {
    if (!ALONE.has(above) && servesEndpoint(role, version, above)) return above;
  }
  return undefined;
}

function withoutTrailingSlash(path: string, version: string): string {
  const trimmed = path.replace(/\/+$/, "");
  if (trimmed === "") return "/";
  return ALONE.has(trimmed) || httpHas("ignoresTrailingSlash", version) ? trimmed : path;
}

function parentOf(path: string): string | undefined {
  const end = path.replace(/\/+$/, "").lastIndexOf("/");
  return end > 0 ? path.slice(0, end).replace(/\/+$/, "") : undefined;
}

/** Names of libprocess processes that requests may go to. */
const PROCESSES = new Set([
  ...Object.values(MAIN_PROCESS),
  ...OWN_PROCESS.map((path) => path.replaceAll("/", "")),
]);

/** A path as libprocess reads it: of its parts only the name of a process is decoded. */
export function withProcessDecoded(path: string): string {
  return path.replace(/^\/([^/]*)/, (whole, encoded: string) => {
    const name = decoded(encoded);
    return name !== undefined && PROCESSES.has(name) ? `/${name}` : whole;
  });
}

function decoded(text: string): string | undefined {
  try {
    return decodeURIComponent(text);
  } catch {
    return undefined;
  }
}

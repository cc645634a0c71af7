import { everyEndpoint, servesEndpoint } from "../../../../core/mesos/api/endpoints";
import type { MesosRole } from "../../../../core/mesos/flags/flags";
import { httpHas } from "../releases/http-wording";
import { badRequest, json, notFound, type HttpReply, type HttpRequest } from "../http/message";
import { processOf } from "../http/routing";

/** Endpoints by process, each without the process' id. */
type Help = ReadonlyMap<string, readonly string[]>;

/** Answers what libprocess itself serves, whatever program it is part of; undefined where an endpoint is none of these. */
export function answerLibprocess(
  role: MesosRole,
  tag: string,
  endpoint: string,
  request: HttpRequest,
): HttpReply | undefined {
  switch (endpoint) {
    case "/__processes__": {
      const ids = [...helpOf(role, tag).keys(), "help", "__processes__"].sort();
      // What waits in their queues is dealt with by the time anybody could read of it.
      return json(ids.map((id) => ({ id, events: [] })));
    }
    case "/help":
      return answerHelp(tag, helpOf(role, tag), request);
    case "/profiler/start":
    case "/profiler/stop":
      return badRequest(
        "Perftools is disabled. To enable perftools, configure libprocess with --enable-perftools.\n",
      );
    default:
      return undefined;
  }
}

/** Source: Help::help in 3rdparty/libprocess/src/help.cpp. The pages tell how an endpoint is asked, not what for. */
function answerHelp(tag: string, help: Help, { path, query, headers }: HttpRequest): HttpReply {
  const [, id, ...rest] = path.split("/").filter((part) => part !== "");
  const names = id === undefined ? undefined : help.get(id);
  if (id === undefined) {
    if (query.get("format") === "json" && httpHas("helpsInJson", tag)) return json(allHelp(help));
    return page(headers["user-agent"], "## HELP", [...help.keys()], "help/");
  }
  if (names === undefined) return notFound();
  if (rest.length === 0) {
    const paths = names.map((name) => `${id}${name === "/" ? "" : name}`);
    return page(headers["user-agent"], `## \`/${id}\` ##`, paths, "");
  }
  const name = `/${rest.join("/")}`;
  if (!names.includes(name)) return badRequest(`No help available for '/${id}${name}'.\n`);
  return page(headers["user-agent"], usage(id, name), [], "");
}

function allHelp(help: Help): object {
  const processes = [...help].map(([id, names]) => ({
    id,
    endpoints: names.map((name) => ({ name, text: usage(id, name) })),
  }));
  return { processes };
}

function usage(id: string, name: string): string {
  return `### USAGE ###\n>        /${id}${name === "/" ? "" : name}\n`;
}

/** Markdown for who reads text, a page for browsers. */
function page(agent = "", title: string, links: readonly string[], below: string): HttpReply {
  const lines = links.map((link) => `> [/${link}][${link}]`);
  const references = links.map((link) => `[${link}]: ${below}${link}`);
  const markdown = `${[title, ...lines, "", ...references].join("\n")}\n`;
  if (/^(curl|HTTPie)/.test(agent)) {
    return { status: 200, headers: { "Content-Type": "text/x-markdown" }, body: markdown };
  }
  const body = `<html><head><title>Help</title></head><body><pre>${markdown.replaceAll(">", "&gt;")}</pre></body></html>`;
  return { status: 200, headers: { "Content-Type": "text/html" }, body };
}

function helpOf(role: MesosRole, tag: string): Help {
  const help = new Map<string, string[]>();
  const served = everyEndpoint.filter((row) => row.role === role || row.role === "both");
  for (const { path } of served) {
    const id = processOf(role, path);
    if (id === "help" || id === "__processes__" || !servesEndpoint(role, tag, path)) continue;
    const own = path.startsWith(`/${id}`) ? path.slice(id.length + 1) : path;
    help.set(id, [...(help.get(id) ?? []), own === "" ? "/" : own].sort());
  }
  return new Map([...help].sort(([a], [b]) => (a < b ? -1 : 1)));
}

import { createHash } from "node:crypto";
import type { Service } from "./services";

/** An HAProxy configuration, with the service that each line belongs to. */
export interface HaproxyConfig {
  readonly text: string;
  /** An id embedded in the configuration, so that we can ask HAProxy which configuration it is running. */
  readonly id: string;
  /** Returns the service that a line (1-based) belongs to, or undefined for lines common to every configuration. */
  ownerOf(line: number): Service | undefined;
}

export interface HaproxySettings {
  /** The HTTP port shared by all apps that have a virtual host. */
  readonly httpPort: number;
  /** The port of HAProxy's statistics page. */
  readonly statsPort: number;
  /** The local port of the bridge's status page. */
  readonly pagePort: number;
  /** HAProxy's command socket. */
  readonly socket: string;
}

/** The prefix of a configuration's id in HAProxy's status output. */
export const idPrefix = "mesos-matrix-";

/** Configuration lines, each paired with the service it belongs to. */
type Lines = readonly { readonly line: string; readonly owner: Service | undefined }[];

/** Generates the configuration for these services. The output is deterministic. */
export function haproxyConfig(services: readonly Service[], settings: HaproxySettings): HaproxyConfig {
  const body: Lines = [
    ...ownedBy(undefined, base(settings)),
    ...virtualHosts(services, settings.httpPort),
    ...services.flatMap((service) => ownedBy(service, sections(service))),
  ];
  const id = createHash("sha256")
    .update(body.map(({ line }) => line).join("\n"))
    .digest("hex")
    .slice(0, 12);
  const all = [...ownedBy(undefined, ["global", `  description ${idPrefix}${id}`]), ...body];
  return {
    text: `${all.map(({ line }) => line).join("\n")}\n`,
    id,
    ownerOf: (line) => all[line - 1]?.owner,
  };
}

function base({ statsPort, pagePort, socket }: HaproxySettings): string[] {
  return [
    "  log stdout format raw local0 notice",
    "  maxconn 8192",
    "  user haproxy",
    "  group haproxy",
    // Hand the listening sockets over to the next process, so that no connections are refused during a reload.
    `  stats socket ${socket} mode 600 level admin expose-fd listeners`,
    "  hard-stop-after 10m",
    "",
    "defaults",
    "  log global",
    "  option dontlognull",
    "  option redispatch 1",
    "  retries 5",
    "  timeout connect 3s",
    "  timeout client 60s",
    "  timeout server 60s",
    "  timeout tunnel 1h",
    "  timeout http-request 15s",
    "",
    "frontend stats",
    `  bind *:${statsPort}`,
    "  mode http",
    "  monitor-uri /_haproxy_health_check",
    "  stats enable",
    "  stats uri /haproxy?stats",
    "  use_backend page if { path /_haproxy_getconfig }",
    "",
    "backend page",
    "  mode http",
    `  server page 127.0.0.1:${pagePort}`,
  ];
}

/** Builds the frontend for all apps with a virtual host. Longer paths come first, so that `/` is the fallback. */
function virtualHosts(services: readonly Service[], port: number): Lines {
  const routes = services
    .flatMap((service) => service.labels.vhosts.map((host) => ({ service, host, path: service.labels.path })))
    .sort((a, b) => b.path.length - a.path.length || compare(a.host, b.host) || compare(a.path, b.path));
  return [
    ...ownedBy(undefined, ["", "frontend apps", `  bind *:${port}`, "  mode http", ...forwarded]),
    ...routes.flatMap(({ service, host, path }) =>
      ownedBy(service, [
        `  use_backend ${backendName(service)} if { req.hdr(host),field(1,:),lower -m str ${host} }` +
          (path === "/" ? "" : ` { path_beg ${path} }`),
      ]),
    ),
  ];
}

function sections(service: Service): string[] {
  const { port, labels, servers } = service;
  const name = backendName(service);
  const http = labels.mode === "http";
  return [
    "",
    `frontend ${name}`,
    `  bind *:${port}`,
    `  mode ${labels.mode}`,
    ...(http ? forwarded : []),
    `  default_backend ${name}`,
    "",
    `backend ${name}`,
    `  mode ${labels.mode}`,
    `  balance ${labels.balance}`,
    // If a task dies during a request that is safe to repeat, retry it on another task.
    ...(http
      ? ["  retry-on conn-failure empty-response", "  http-request disable-l7-retry unless METH_GET"]
      : []),
    ...(http && labels.sticky ? ["  cookie mesos_matrix_server insert indirect nocache"] : []),
    ...(!http && labels.sticky ? ["  stick-table type ip size 10k expire 30m", "  stick on src"] : []),
    // Mark a task as down after refused connections, without waiting for Marathon, and then recheck it frequently.
    "  default-server check inter 2s fastinter 500ms downinter 500ms fall 3 rise 1 observe layer4 error-limit 3 on-error mark-down",
    ...servers.map(({ host, port: serverPort }) => {
      const server = `${host.replaceAll(/[^\w.-]/g, "_")}_${serverPort}`;
      const address = host.includes(":") ? `[${host}]:${serverPort}` : `${host}:${serverPort}`;
      return `  server ${server} ${address}${http && labels.sticky ? ` cookie ${server}` : ""}`;
    }),
  ];
}

const forwarded = ["  option forwardfor", "  http-request set-header X-Forwarded-Port %[dst_port]"];

/** `/shop/web` on port 10000 becomes `shop_web_10000`. App ids cannot contain `_`, so names are unique. */
function backendName({ app, port }: Service): string {
  return `${app
    .replace(/^\//, "")
    .replaceAll("/", "_")
    .replaceAll(/[^\w.-]/g, "-")}_${port}`;
}

function compare(a: string, b: string): number {
  return a < b ? -1 : a > b ? 1 : 0;
}

function ownedBy(owner: Service | undefined, lines: readonly string[]): Lines {
  return lines.map((line) => ({ line, owner }));
}

import { agentLabel } from "./tasks";

/** How the proxy handles a request. `pass` means that the request is forwarded unchanged. */
export type Kind = "create" | "start" | "inspect" | "image" | "list" | "hijack" | "pass";

const kinds: readonly (readonly [Kind, RegExp])[] = [
  ["create", /^POST (?:\/v[\d.]+)?\/containers\/create(?:\?| )/],
  ["start", /^POST (?:\/v[\d.]+)?\/containers\/[^/?]+\/start(?:\?| )/],
  ["inspect", /^GET (?:\/v[\d.]+)?\/containers\/[^/?]+\/json(?:\?| )/],
  ["image", /^GET (?:\/v[\d.]+)?\/images\/[^? ]+\/json(?:\?| )/],
  ["list", /^GET (?:\/v[\d.]+)?\/containers\/json(?:\?| )/],
  // After the HTTP response, these requests reuse the connection for a container's streams or for another protocol.
  [
    "hijack",
    /^\S+ (?:\/v[\d.]+)?\/(?:containers\/[^/?]+\/attach|exec\/[^/?]+\/start|session|grpc)(?:[/?]| )/,
  ],
];

/** Classifies a request. `head` is the request line and the headers. */
export function kindOf(head: string): Kind {
  return kinds.find(([, pattern]) => pattern.test(head))?.[0] ?? "pass";
}

/** Requests from API 1.40 onwards can be relabelled with a newer version, because newer engines understand them. */
const minUpgradableMinor = 40;

/**
 * Raises the request's API version to the engine's minimum if the client is only slightly too old. For example, Debian
 * 12's client uses 1.41, but Engine 29.0 to 29.2 require at least 1.44.
 * @param oldest the engine's oldest version, such as `1.44`, or undefined if unknown
 */
export function atLeastApi(oldest: string | undefined, head: string): string {
  const minMinor = Number(oldest?.split(".")[1]);
  return head.replace(/^(\S+ \/v1\.)(\d+)(?=\/)/, (all: string, prefix: string, minor: string) =>
    Number(minor) >= minUpgradableMinor && Number(minor) < minMinor ? `${prefix}${minMinor}` : all,
  );
}

/**
 * Lowers the request's API version to the engine's maximum. Docker clients 29.0 to 29.2 need this to talk to engines
 * older than version 25.
 * @param newest the engine's newest version, such as `1.41`, or undefined if unknown
 */
export function atMostApi(newest: string | undefined, head: string): string {
  const maxMinor = Number(newest?.split(".")[1]);
  return head.replace(/^(\S+ \/v1\.)(\d+)(?=\/)/, (all: string, prefix: string, minor: string) =>
    Number(minor) > maxMinor ? `${prefix}${maxMinor}` : all,
  );
}

/** Adds `Connection: close`, because the next request on the same connection might need different handling. */
export function withConnectionClose(head: string): string {
  const [first = "", ...headers] = head.split("\r\n");
  return [first, "Connection: close", ...headers.filter((line) => !/^connection:/i.test(line))].join("\r\n");
}

/** Filters a container list request down to one agent's tasks. */
export function onlyTasksOf(agent: string, head: string): string {
  const [first = "", ...headers] = head.split("\r\n");
  const [method = "", target = "", protocol = ""] = first.split(" ");
  const url = new URL(target, "http://engine");
  const filters = JSON.parse(url.searchParams.get("filters") ?? "{}") as Record<string, unknown>;
  const label = `${agentLabel}=${agent}`;
  // Clients up to API 1.21 send filters as lists, newer ones as objects. The engine rejects a mix of both.
  filters.label = Object.values(filters).some(Array.isArray)
    ? [...((filters.label ?? []) as string[]), label]
    : { ...(filters.label as object | undefined), [label]: true };
  url.searchParams.set("filters", JSON.stringify(filters));
  return [`${method} ${url.pathname}${url.search} ${protocol}`, ...headers].join("\r\n");
}

/** Parses app labels as marathon-lb defines them. Source: mesosphere/marathon-lb Longhelp.md. */

/** The settings for one of an app's ports, as read from the app's labels. */
export interface PortLabels {
  readonly groups: readonly string[];
  readonly vhosts: readonly string[];
  /** The URL path prefix to route. `/` matches every path. */
  readonly path: string;
  readonly mode: "http" | "tcp";
  /** Overrides the app's service port. */
  readonly port: number | undefined;
  readonly balance: string;
  readonly sticky: boolean;
  readonly enabled: boolean;
}

/** A label with an invalid value. */
export interface LabelFault {
  readonly label: string;
  readonly why: string;
}

type Labels = Readonly<Record<string, string>>;

/** The supported per-port labels, without the prefix `HAPROXY_0_`. */
const perPort = ["GROUP", "VHOST", "PATH", "MODE", "PORT", "BALANCE", "STICKY", "ENABLED"];

const balances = ["roundrobin", "static-rr", "leastconn", "first", "source", "uri"];

/** A host name (case-insensitive) that is safe to put into HAProxy's configuration. */
const hostName = /^(?:[a-z0-9](?:[a-z0-9-]{0,61}[a-z0-9])?\.)*[a-z0-9](?:[a-z0-9-]{0,61}[a-z0-9])?$/i;

/** Reads the labels for the app's `n`th port (0-based), and reports the invalid ones. */
export function portLabels(labels: Labels, n: number): { parsed: PortLabels; faults: LabelFault[] } {
  const faults: LabelFault[] = [];
  const name = (key: string): string => `HAPROXY_${n}_${key}`;
  const get = <T>(key: string, parse: (text: string) => T | undefined, expected: string, fallback: T): T => {
    const text = labels[name(key)];
    if (text === undefined) return fallback;
    const value = parse(text.trim());
    if (value === undefined)
      faults.push({ label: name(key), why: `${JSON.stringify(text)} is not ${expected}` });
    return value ?? fallback;
  };
  const vhosts = get("VHOST", readHosts, "a comma-separated list of host names", []);
  const group = labels[name("GROUP")] ?? labels.HAPROXY_GROUP ?? "";
  return {
    parsed: {
      groups: group.split(",").map((entry) => entry.trim()),
      vhosts,
      path: get("PATH", readPath, "a path such as /shop", "/"),
      mode: get("MODE", oneOf("http", "tcp"), "http or tcp", vhosts.length > 0 ? "http" : "tcp"),
      port: get("PORT", readPort, "a port from 1 to 65535", undefined),
      balance: get("BALANCE", oneOf(...balances), `one of ${balances.join(", ")}`, "roundrobin"),
      sticky: get("STICKY", readFlag, "true or false", false),
      enabled: get("ENABLED", readFlag, "true or false", true),
    },
    faults,
  };
}

/** Lists the HAPROXY_ labels that the bridge does not support. They do not prevent the app from being served. */
export function unknownLabels(labels: Labels): string[] {
  return Object.keys(labels)
    .filter((label) => label.startsWith("HAPROXY_") && label !== "HAPROXY_GROUP")
    .filter((label) => !perPort.includes(/^HAPROXY_\d{1,3}_(\w+)$/.exec(label)?.[1] ?? ""))
    .sort();
}

function readHosts(text: string): string[] | undefined {
  const hosts = text.split(",").map((host) => host.trim().toLowerCase());
  return hosts.every((host) => host.length <= 253 && hostName.test(host)) ? hosts : undefined;
}

function readPath(text: string): string | undefined {
  // Allow only path characters that have no meaning in HAProxy's syntax.
  return /^\/[\w.~!*+,;=:@/-]{0,200}$/.test(text) ? text : undefined;
}

function readPort(text: string): number | undefined {
  return /^\d{1,5}$/.test(text) && Number(text) >= 1 && Number(text) <= 65_535 ? Number(text) : undefined;
}

function readFlag(text: string): boolean | undefined {
  if (/^(?:true|yes|on|1)$/i.test(text)) return true;
  return /^(?:false|no|off|0)$/i.test(text) ? false : undefined;
}

function oneOf<T extends string>(...choices: readonly T[]): (text: string) => T | undefined {
  return (text) => choices.find((choice) => choice === text.toLowerCase());
}

// Reads the short forms of a Compose service. Source: compose-spec/compose-spec, 05-services.md.
import type { Finding } from "../problems/fault";
import { show } from "../problems/wording";

/** Splits a command into arguments as Compose does, without a shell. Returns undefined if a quote is left open. */
export function splitCommand(line: string): string[] | undefined {
  const word = /(?:[^\s"'\\]|\\[^]|'[^']*'|"(?:[^"\\]|\\[^])*")+/g;
  if (line.replaceAll(word, "").trim() !== "") return undefined;
  const unquoted = (_: string, escaped?: string, single?: string, double?: string): string =>
    escaped ?? single ?? double?.replaceAll(/\\(["\\$`])/g, "$1") ?? "";
  return (line.match(word) ?? []).map((one) =>
    one.replaceAll(/\\([^])|'([^']*)'|"((?:[^"\\]|\\[^])*)"/g, unquoted),
  );
}

const units: Readonly<Record<string, number>> = { us: 0.001, ms: 1, s: 1000, m: 60_000, h: 3_600_000 };

/** Converts a duration such as `1m30s` or `500ms` to milliseconds. Returns undefined if it is invalid. */
export function milliseconds(text: string): number | undefined {
  const part = /(\d{1,6}(?:\.\d{1,6})?)(us|ms|s|m|h)/g;
  if (text === "" || text.replaceAll(part, "") !== "") return undefined;
  const parts = [...text.matchAll(part)].map(([, amount, unit = ""]) => Number(amount) * (units[unit] ?? 0));
  return Math.ceil(parts.reduce((sum, one) => sum + one, 0));
}

/** Returns the container's port in `[[IP:]HOST_PORT:]PORT[/tcp]`, or what is wrong with it. */
export function portIn(text: string): number | Finding {
  const [, address, port, protocol = "tcp"] =
    /^(?:(?:(\[[^\]]*\]|[^:]+):)?\d*:)?(\d{1,5})(?:\/(\w+))?$/.exec(text) ?? [];
  if (port === undefined || Number(port) < 1 || Number(port) > 65_535)
    return { message: `${show(text)} is not one port from 1 to 65535`, cure: 'write each port like "5432"' };
  return (
    protocolRule(protocol) ?? (address === undefined ? undefined : loopbackRule(address)) ?? Number(port)
  );
}

export function protocolRule(protocol: string): Finding | undefined {
  if (protocol === "tcp") return undefined;
  return {
    message: `${show(protocol)} ports cannot be published, because tunnels carry only TCP`,
    cure: "remove it: the other containers reach every port without it",
  };
}

export function loopbackRule(address: string): Finding | undefined {
  if (["127.0.0.1", "[::1]", "::1"].includes(address)) return undefined;
  return {
    message: `${show(address)} is not loopback: ports are published on 127.0.0.1, or behind the firewall of an ssh host`,
    cure: "remove the address",
  };
}

/** An entry of `volumes`, in the long form. */
export interface VolumeEntry {
  readonly type: string;
  readonly source?: string | undefined;
  readonly target: string;
  readonly read_only?: boolean | undefined;
}

/** Reads `[SOURCE:]TARGET[:MODES]`. Returns undefined if it is invalid. */
export function volumeIn(text: string): VolumeEntry | undefined {
  const [, source, target, options] = /^(?:([^:]+):)?(\/[^:]*)(?::([\w,]+))?$/.exec(text) ?? [];
  const modes = options?.split(",") ?? [];
  // Only the first two have an effect. Docker ignores the next three, and we relabel nothing for SELinux.
  const known = ["ro", "rw", "cached", "delegated", "consistent", "z", "Z"];
  if (target === undefined || modes.some((mode) => !known.includes(mode))) return undefined;
  const type = source !== undefined && /^[./~]/.test(source) ? "bind" : "volume";
  const readOnly = modes.includes("ro") ? true : modes.includes("rw") ? false : undefined;
  return { type, source, target, read_only: readOnly };
}

/** Reads a mapping that may be written as a list of `NAME=value`. A name without a value maps to null. */
export function entriesOf<T>(
  written: Readonly<Record<string, T>> | readonly string[] = [],
): [name: string, value: T | string | null][] {
  if (!Array.isArray(written)) return Object.entries(written);
  return (written as readonly string[]).map((line) => {
    const at = line.indexOf("=");
    return at < 0 ? [line, null] : [line.slice(0, at), line.slice(at + 1)];
  });
}

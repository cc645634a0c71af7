// Reads the short forms of a Compose service. Source: compose-spec/compose-spec, 05-services.md.
import { type Finding, show } from "../../validation/fault";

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

/** Converts a size such as `512m` or `1.5G` to bytes. Returns undefined if it is invalid. */
export function bytes(size: string | number): number | undefined {
  const [, amount, unit = ""] = /^(-1|\d{1,15}(?:\.\d{1,6})?) ?([kmgt]?)(?:i?b)?$/i.exec(String(size)) ?? [];
  if (amount === undefined) return undefined;
  return Number(amount) * 1024 ** (unit === "" ? 0 : "kmgt".indexOf(unit.toLowerCase()) + 1);
}

/** An entry of `ports`. */
export interface PortEntry {
  /** The ports in the container. */
  readonly ports: readonly number[];
  readonly protocol: string;
  /** Whether it asks for a particular port or address of the machine. */
  readonly isFixed: boolean;
}

/** Each published port is a process of the engine's, and a variable. */
const longestRange = 100;

/** Reads `[[IP:]HOST_PORTS:]PORTS[/PROTOCOL]`, or returns what is wrong with it. */
export function portIn(text: string): PortEntry | Finding {
  const [, address, published, first = "", last = first, protocol = "tcp"] =
    /^(?:(?:(\[[^\]]*\]|[^:]+):)?([\d-]*):)?(\d{1,5})(?:-(\d{1,5}))?(?:\/(\w+))?$/.exec(text) ?? [];
  const from = Number(first);
  const to = Number(last);
  if (from < 1 || to < from || to > 65_535)
    return { message: `${show(text)} is not a port from 1 to 65535`, remedy: 'write each port like "5432"' };
  if (to - from >= longestRange)
    return {
      message: `${show(text)} has more than ${longestRange} ports`,
      remedy: "list only those that the test needs: the other containers reach every port",
    };
  const ports = Array.from({ length: to - from + 1 }, (_, i) => from + i);
  return { ports, protocol, isFixed: isFixedPort(address, published) };
}

export function isFixedPort(address = "127.0.0.1", published: string | number = ""): boolean {
  return !["", "0"].includes(String(published)) || !["127.0.0.1", "[::1]", "::1"].includes(address);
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
  const here = text.replace(/^\$(?:PWD|\{PWD\})(?=[/:])/, ".");
  const [, source, target, options] = /^(?:([^:]+):)?(\/[^:]*)(?::([\w,]+))?$/.exec(here) ?? [];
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

/** Reads `extra_hosts`: a mapping, or a list of `name=address` or `name:address`. An IPv6 address may be in brackets. */
export function hostEntries(
  written: Readonly<Record<string, string>> | readonly string[] = [],
): { host: string; ip: string }[] {
  return entriesOf(written).map(([name, value]) => {
    const [host = "", ip = ""] = value === null ? name.split(/:(.*)/) : [name, value];
    return { host, ip: ip.replace(/^\[(.*)\]$/, "$1") };
  });
}

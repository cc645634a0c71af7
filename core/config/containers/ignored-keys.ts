import { advise } from "../../base/advice";
import { isMapping } from "../../base/json";
import type { Path } from "../../validation/fault";
import { isExtension, withoutUnknownKeys } from "../../validation/schema-walk";
import { printable } from "../../base/text";
import { isFixedPort, portIn, type PortEntry } from "../../model/spec/compose-syntax";
import type { ClusterSpec, ContainerSpec } from "../../model/spec/spec";
import { containerSchema, type ContainerInput } from "./container-schema";
import { ignoredShape } from "./container-settings";
import { readLogging } from "../../model/spec/container-logging";
import { variablePrefix } from "../../model/spec/container-variables";

const hostPorts = "host ports";

/** Lists a container's keys that have no effect. */
export function ignoredKeys(one: ContainerInput, all: readonly ContainerInput[]): string[] {
  const ports = portEntries(one);
  const dependencies = Array.isArray(one.depends_on) ? [] : Object.values(one.depends_on ?? {});
  const conditions = {
    [hostPorts]: ports.some(({ isFixed }) => isFixed),
    "ports other than TCP": ports.some(({ protocol }) => protocol !== "tcp"),
    container_name: one.container_name !== undefined,
    // The containers share one network, which differs only if Compose would keep some of them apart.
    networks: one.networks !== undefined && new Set(all.map(networksOf)).size > 1,
    "healthcheck.start_interval": one.healthcheck?.start_interval !== undefined,
    // Compose sets it for each link.
    "depends_on.restart": one.links === undefined && dependencies.some(({ restart }) => restart === true),
  };
  const harmless = new Set(["expose", "privileged", ...(one.scale === 1 ? ["scale"] : [])]);
  return [
    ...Object.entries(conditions).flatMap(([key, holds]) => (holds ? key : [])),
    ...Object.keys(one).filter((key) => Object.hasOwn(ignoredShape, key) && !harmless.has(key)),
    ...readLogging(one.logging).ignored,
    ...withKnownKeys(one).unknown,
  ];
}

/** Removes the keys that we do not know, and names those that make a difference. */
export function withKnownKeys(container: unknown): { known: unknown; unknown: string[] } {
  const unknown = new Set<string>();
  const known = withoutUnknownKeys(container, containerSchema, (path, child) => {
    if (!isExtension(path) && !isDefault(path, child))
      unknown.add(
        path.filter((key, i) => typeof key === "string" && (path[0] !== "networks" || i !== 1)).join("."),
      );
    return true;
  });
  return { known, unknown: [...unknown] };
}

export function portEntries({ ports = [] }: ContainerInput): PortEntry[] {
  return ports.flatMap((port) => {
    const entry = portIn(String(typeof port === "object" ? port.target : port));
    if ("message" in entry) return [];
    if (typeof port !== "object") return entry;
    return { ...entry, protocol: port.protocol ?? "tcp", isFixed: isFixedPort(port.host_ip, port.published) };
  });
}

/** Returns one note about everything in which the user's containers differ from Compose's, if there is anything. */
export function containerNotes(spec: ClusterSpec): string[] {
  const { replaced = [], notes = [] } = spec.composeReview ?? {};
  return [...asNote([replaced, notes, ignoredLines(spec), remarksOf(spec)].flat()), ...addressWarnings(spec)];
}

/** The part of that note which lists the ignored keys. */
export function ignoredKeyNotes(spec: ClusterSpec): string[] {
  return asNote(ignoredLines(spec));
}

/** The rest of that note, such as the variables that are not set. */
export function containerRemarks(spec: ClusterSpec): string[] {
  const { replaced = [], fixes } = spec.composeReview ?? {};
  const remedy =
    fixes === undefined ? [] : [`${advise("check", "FILE")} prints the lines that correct these addresses`];
  return [...asNote([replaced, remarksOf(spec)].flat()), ...addressWarnings(spec), ...remedy];
}

function addressWarnings({ composeReview }: ClusterSpec): string[] {
  return (composeReview?.warnings ?? []).map((line) => `warning: ${printable(line)}`);
}

function asNote(lines: readonly string[]): string[] {
  return lines.length === 0 ? [] : [`containers: ${lines.map(printable).join("\n  ")}`];
}

function remarksOf({ containers = [] }: ClusterSpec): string[] {
  return [...new Set(containers.flatMap(({ remarks = [] }) => remarks))];
}

function ignoredLines(spec: ClusterSpec): string[] {
  const { containers = [] } = spec;
  const ignoredBy = (one: ContainerSpec): readonly string[] => [
    ...(one.ignored ?? []),
    ...(one.settings?.read_only === true && getsFiles(one, spec) ? ["read_only"] : []),
  ];
  const keys = [...new Set(containers.flatMap(ignoredBy))];
  const having = (key: string): ContainerSpec[] => containers.filter((one) => ignoredBy(one).includes(key));
  const ignored = keys.map((key) => {
    const names = having(key).map(({ name }) => name);
    return `${key} (${names.length > 3 ? `${names.length} containers` : names.join(", ")})`;
  });
  const [published, ...more] = having(hostPorts).filter(({ ports }) => ports.length > 0);
  const prefix = variablePrefix(published?.name ?? "");
  return [
    ...(ignored.length === 0 ? [] : [`ignored: ${ignored.join(", ")}`]),
    ...(published === undefined
      ? []
      : [
          `instead of a host port, use ${prefix}_HOST and ${prefix}_PORT${more.length > 0 ? ", and so on" : ""}`,
        ]),
  ];
}

/** Whether we copy files into a container, which Docker refuses if its root is read-only. */
function getsFiles({ env, privateEnv, files }: ContainerSpec, { tls, authentication }: ClusterSpec): boolean {
  const hasSecrets = Object.values(env).some((value) => typeof value !== "string");
  return hasSecrets || (privateEnv ?? files ?? tls ?? authentication) !== undefined;
}

function networksOf({ networks = ["default"] }: ContainerInput): string {
  return (Array.isArray(networks) ? networks : Object.keys(networks)).toSorted().join();
}

/** Compose writes some defaults out. */
function isDefault(path: Path, value: unknown): boolean {
  if (path.at(-1) === "replicas") return value === 1;
  return value === null || (isMapping(value) && Object.keys(value).length === 0);
}

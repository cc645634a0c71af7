// Applies the keys that a config file writes under a service's name.
import { containerSchema } from "../containers/container-schema";
import { dependenciesOf, portsOf } from "../containers/containers";
import { isMapping, type Mapping, nonEmpty, stringsOf, valueAt } from "../../base/json";
import { entriesOf, volumeIn } from "../../model/spec/compose-syntax";
import { hasDockerSocket } from "../files/mounted-paths";

/** Merges variables by name, volumes by target, and other mappings by key. Null unsets a key or an entry. */
export function overridden(service: Mapping, own: unknown): unknown {
  if (!isMapping(own)) return own ?? service;
  const { build, ...withoutBuild } = service;
  const keys = {
    ...withoutBuild,
    ...(build === undefined || (own.image ?? undefined) !== undefined ? {} : { build }),
    ...Object.fromEntries(Object.entries(own).map(([key, mine]) => [key, merged(key, service[key], mine)])),
  };
  return Object.fromEntries(Object.entries(keys).filter(([key]) => own[key] !== null));
}

function merged(key: string, theirs: unknown, mine: unknown): unknown {
  const isList = Array.isArray(mine);
  if (key === "volumes" && isList && Array.isArray(theirs)) {
    const kept: unknown[] = theirs.filter((one) => !mine.map(targetOf).includes(targetOf(one)));
    return [mine.filter((one) => valueAt(one, ["source"]) !== null), kept].flat();
  }
  if (!isMapping(theirs)) return mine;
  if (key === "environment" && isList && mine.every((line) => typeof line === "string"))
    return { ...theirs, ...Object.fromEntries(entriesOf(mine)) };
  if (!isMapping(mine)) return mine;
  // For a network and for one of our variables, null is an ordinary value.
  const isUnset = (name: string): boolean =>
    mine[name] === null && name in theirs && key !== "networks" && !name.startsWith("MESOS_MATRIX_");
  return Object.fromEntries(Object.entries({ ...theirs, ...mine }).filter(([name]) => !isUnset(name)));
}

/** Lists what a second Compose file would have kept, but these keys replace. */
export function droppedEntries(
  service: Mapping,
  own: unknown,
  path = "",
): { key: string; entries: string[] }[] {
  return Object.entries(isMapping(own) ? own : {}).flatMap(([key, mine]) => {
    const theirs = service[key];
    const isExpected = /^(?:command|entrypoint|healthcheck\.test|environment|volumes)$/.test(path + key);
    if (isExpected || mine === null || typeof theirs !== "object") return [];
    if (path === "" && isMapping(theirs) && isMapping(mine)) return droppedEntries(theirs, mine, `${key}.`);
    const kept = [...entryNames(key, mine), "context", "default"];
    const entries = entryNames(key, theirs).filter((entry) => !kept.includes(entry));
    return entries.length === 0 ? [] : { key: path + key, entries };
  });
}

function entryNames(key: string, value: unknown): string[] {
  const parsed = containerSchema.safeParse({ [key]: value }).data ?? {};
  if (key === "ports") return portsOf(parsed).map(String);
  if (key === "depends_on") return Object.keys(dependenciesOf(parsed));
  if (isMapping(value)) return Object.keys(nonEmpty(value)).filter((name) => value[name] !== "Dockerfile");
  return stringsOf(value).map((entry) => entry.replace(/=.*/s, ""));
}

/** Returns the keys that unset whatever we refuse in a container, if it can run without. */
export function unsettingRefused(container: unknown): Mapping {
  const refused = ["network_mode", "pid", "ipc", "privileged", "hostname", "container_name"].filter(
    (key) => !containerSchema.safeParse({ [key]: valueAt(container, [key]) }).success,
  );
  const volumes = [valueAt(container, ["volumes"])]
    .flat()
    .filter((one) => stringsOf(valueAt(one, ["source"])).some(hasDockerSocket))
    .map((one) => ({ target: targetOf(one), source: null }));
  return { ...Object.fromEntries(refused.map((key) => [key, null])), ...nonEmpty({ volumes }) };
}

/** Adds keys to a service's entry in a config file. */
export function withKeys(entry: unknown, keys: Mapping): Mapping {
  const own = isMapping(entry) ? entry : {};
  const both = ([key, value]: [string, unknown]): [string, unknown] => {
    const old = own[key] as Mapping | string[] | null | undefined;
    if (old === undefined || old === null) return [key, value];
    return [key, isMapping(value) ? { ...Object.fromEntries(entriesOf(old)), ...value } : value];
  };
  return { ...own, ...Object.fromEntries(Object.entries(keys).map(both)) };
}

/** Removes a container's dependencies on services that nodes replace, which are ready before it starts. */
export function withoutDependencies(container: unknown, met: readonly string[]): unknown {
  if (!isMapping(container)) return container;
  const isOpen = (name: unknown): boolean => typeof name !== "string" || !met.includes(name);
  const open = ([key, value]: [string, unknown]): [string, unknown] => {
    if (key !== "depends_on" && key !== "links") return [key, value];
    if (isMapping(value))
      return [key, Object.fromEntries(Object.entries(value).filter(([name]) => isOpen(name)))];
    return [key, Array.isArray(value) ? value.filter(isOpen) : value];
  };
  return Object.fromEntries(Object.entries(container).map(open));
}

function targetOf(volume: unknown): unknown {
  return typeof volume === "string" ? volumeIn(volume)?.target : valueAt(volume, ["target"]);
}

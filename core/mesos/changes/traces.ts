import { everyCall, knowsCall, type CallApi } from "../api/calls";
import { everyEndpoint, servesEndpoint } from "../api/endpoints";
import { defines, everyField, type FieldRow } from "../api/fields";
import { metrics } from "../api/metrics";
import type { Fact } from "../fact";
import { allVersions, isVersion, rulesOf, inRange } from "../versions";
import { hasWireChange, wireChange } from "./wire";

/** The versions of a cluster's nodes. */
export interface Releases {
  readonly masters: string;
  readonly agents: readonly string[];
}

/** Something that a client can observe. */
export type Trace =
  | { readonly kind: "call"; readonly api: CallApi; readonly type: string }
  | { readonly kind: "endpoint"; readonly role: "master" | "agent"; readonly path: string }
  /** A key of a JSON object. The object's other keys identify its message type. */
  | { readonly kind: "field"; readonly name: string; readonly siblings: readonly string[] }
  /** An enum value, such as a task state or an event type. */
  | { readonly kind: "value"; readonly name: string; readonly siblings?: readonly string[] }
  | { readonly kind: "text"; readonly text: string }
  | { readonly kind: "empty list" };

/** The change that makes a trace appear in one release but not in another. */
export interface TracedChange extends Fact {
  /** The first release with the new behaviour. */
  readonly since: string;
  /** Whether the trace appeared or disappeared in that release. */
  readonly effect: "new" | "removed";
  /** The qualified name of a field or value, such as `TaskInfo.limits`. */
  readonly name?: string;
}

/** How a row of `wire.ts` shows on the wire. Rows about the API's definitions need no entry here. */
interface Sign {
  readonly change: Parameters<typeof hasWireChange>[0];
  readonly of?: "agents";
  readonly adds?: Trace;
  readonly removes?: Trace;
}

const allocationInfo: Trace = { kind: "field", name: "allocation_info", siblings: [] };
const text = (part: string): Trace => ({ kind: "text", text: part });

const signs: readonly Sign[] = [
  { change: "streamId", adds: text("Mesos-Stream-Id") },
  { change: "totalResources", adds: text("Total resources"), removes: text("Task uses more resources") },
  { change: "allocationInfo", adds: allocationInfo },
  { change: "stripsAllocationInfo", removes: allocationInfo },
  { change: "taskStarting", of: "agents", adds: { kind: "value", name: "TASK_STARTING" } },
  {
    change: "reregisterInOneWord",
    of: "agents",
    adds: text("did not reregister within"),
    removes: text("did not re-register within"),
  },
  { change: "writesEmptyLists", adds: { kind: "empty list" } },
];

/** A row of any table, with a test for the versions that have its trace. */
interface Rule extends Fact {
  readonly holds: (version: string) => boolean;
  /** The fact to state if the trace was removed. A row that describes a change, and not a trace, needs none. */
  readonly ifRemoved?: string;
  readonly of?: "agents" | undefined;
  readonly name?: string;
}

/** Finds the known reason why `trace` occurs with the releases `present`, but not with `absent`. */
export function changeBehind(trace: Trace, present: Releases, absent: Releases): TracedChange | undefined {
  for (const { holds, of, ifRemoved, ...about } of [
    ...signRules(trace),
    ...tableRules(trace, present, absent),
  ]) {
    const versionsOf = ({ masters, agents }: Releases): readonly string[] =>
      of === "agents" ? agents : [masters];
    const here = versionsOf(present);
    const there = versionsOf(absent);
    if (![...here, ...there].every(isVersion)) continue;
    const has = here.find(holds);
    const [lacks] = there;
    if (has === undefined || lacks === undefined || there.some(holds)) continue;
    const turn = turningPoint(holds, has, lacks);
    return { ...about, ...turn, fact: turn.effect === "removed" ? (ifRemoved ?? about.fact) : about.fact };
  }
  return undefined;
}

/** The names of the fields and enum values that exactly one of the two masters knows. */
export function namesThatDiffer(one: Releases, other: Releases): Set<string> {
  if (!isVersion(one.masters) || !isVersion(other.masters)) return new Set();
  const differs = (row: FieldRow): boolean => defines(row, one.masters) !== defines(row, other.masters);
  return new Set(everyField.filter(differs).map(({ name }) => name));
}

function signRules(trace: Trace): Rule[] {
  const matches = (sign: Trace | undefined): boolean =>
    sign?.kind === trace.kind &&
    (!("name" in sign && "name" in trace) || sign.name === trace.name) &&
    (!("text" in sign && "text" in trace) || trace.text.includes(sign.text));
  return signs
    .filter(({ adds, removes }) => matches(adds) || matches(removes))
    .map(({ change, of, adds }) => {
      const { fact, source } = wireChange(change);
      return { fact, source, of, holds: (tag) => hasWireChange(change, tag) === matches(adds) };
    });
}

function tableRules(trace: Trace, present: Releases, absent: Releases): Rule[] {
  switch (trace.kind) {
    case "call":
      return everyCall
        .filter(({ api, type }) => api === trace.api && type === trace.type)
        .map(({ api, type, source }) => ({
          of: api === "agent" ? ("agents" as const) : undefined,
          fact: `the ${api === "master" ? "operator" : api} API has the call ${type}`,
          ifRemoved: `the call ${type} no longer exists`,
          source,
          holds: (tag) => knowsCall(api, tag, type),
        }));
    case "endpoint":
      return everyEndpoint
        .filter(
          ({ path, role }) => path === trace.path && role !== (trace.role === "agent" ? "master" : "agent"),
        )
        .map(({ path, source }) => ({
          of: trace.role === "agent" ? ("agents" as const) : undefined,
          fact: `${trace.role}s serve ${path}`,
          ifRemoved: `${trace.role}s no longer serve ${path}`,
          source,
          holds: (tag) => servesEndpoint(trace.role, tag, path),
        }));
    case "field":
      return [...metricRules(trace.name), ...fieldRules(trace, present, absent)];
    case "value":
      return fieldRules(trace, present, absent);
    case "text":
    case "empty list":
      return [];
  }
}

function metricRules(name: string): Rule[] {
  return metrics()
    .filter(({ key }) => name === key || (/[/_]$/.test(key) && name.startsWith(key)))
    .toSorted((a, b) => b.key.length - a.key.length)
    .slice(0, 1)
    .map(({ key, range, source }) => ({
      fact: `the metrics include ${key}`,
      ifRemoved: `the metrics no longer include ${key}`,
      source,
      holds: (tag) => inRange(tag, range),
    }));
}

const qualifiedNames = new Set(everyField.map(({ of, name }) => `${of}.${name}`));
const allNames = new Set(everyField.map(({ name }) => name));

/**
 * JSON does not name its message types, so this considers every type that has all of the object's keys. It
 * returns nothing if those types disagree.
 */
function fieldRules(
  { kind, name, siblings = [] }: Extract<Trace, { name: string }>,
  present: Releases,
  absent: Releases,
): Rule[] {
  if (!isVersion(present.masters) || !isVersion(absent.masters)) return [];
  const known = siblings.filter((sibling) => allNames.has(sibling));
  const fits = (message: string): boolean =>
    known.every((sibling) => qualifiedNames.has(`${message}.${sibling}`));
  const owner = ({ of }: FieldRow): string => (kind === "value" ? of.replace(/\.[^.]+$/, "") : of);
  const named = everyField.filter((row) => row.name === name && !row.of.startsWith("executor."));
  const fitting = named.filter((row) => fits(owner(row)));
  // An enum may be defined outside the message that uses it.
  const rows = kind === "value" && fitting.length === 0 ? named : fitting;
  const [row] = rows;
  if (
    row === undefined ||
    !rows.every((one) => defines(one, present.masters) && !defines(one, absent.masters))
  )
    return [];
  const qualified = rows.length === 1 && kind === "field" ? `${row.of}.${name}` : name;
  const fact = `the v1 API has the ${kind} ${qualified}`;
  const ifRemoved = `the v1 API no longer has the ${kind} ${qualified}`;
  return [{ fact, ifRemoved, source: row.source, name: qualified, holds: (tag) => defines(row, tag) }];
}

/** Finds the release from which on Mesos behaves like the newer of the two versions. */
function turningPoint(
  holds: Rule["holds"],
  has: string,
  lacks: string,
): Pick<TracedChange, "since" | "effect"> {
  const tags = allVersions().map(({ tag }) => tag);
  const placeOf = (tag: string): number => tags.indexOf(rulesOf(tag)?.tag ?? tag);
  const newer = Math.max(placeOf(has), placeOf(lacks));
  const isNew = newer === placeOf(has);
  const last = tags.slice(0, newer).findLastIndex((tag) => holds(tag) !== isNew);
  return { since: (tags[last + 1] ?? has).replace(/-rc\d+$/, ""), effect: isNew ? "new" : "removed" };
}

import { isMapping } from "../../base/json";
import { type Finding, type Rule, show } from "../../validation/fault";
import { oneOf } from "../../base/text";

/**
 * An agent resource, parsed from the text or JSON form. Both are described in Mesos'
 * docs/attributes-resources.md.
 */
export interface OfferedResource {
  /** The resource's name without its role, such as `cpus` or `ports`. */
  readonly name: string;
  /** The resource's value in text form: `2`, `[31000-31099]`, `{a,b}`. */
  readonly value: string;
  /** The role that the resource is reserved for. Undefined means the agent's default_role. */
  readonly role: string | undefined;
}

/** The field that holds the value, for each resource type. */
const MEMBERS: Readonly<Record<string, string>> = { SCALAR: "scalar", RANGES: "ranges", SET: "set" };

const EXAMPLE = "{ name: cpus, type: SCALAR, scalar: { value: 2 } }";

/**
 * Checks the JSON form of `--resources`. Unlike the text form, it can specify disk sources and reservation principals.
 */
export const resourceListRule: Rule<readonly unknown[]> = (list) => {
  if (list.length === 0)
    return { message: "the list names no resource", remedy: `write [${EXAMPLE}], or leave resources out` };
  for (const resource of list) {
    const finding = memberFault(resource);
    if (finding !== undefined) return finding;
  }
  return undefined;
};

function memberFault(resource: unknown): Finding | undefined {
  if (!isMapping(resource) || typeof resource.name !== "string")
    return { message: `${show(resource)} is not a resource with a name`, remedy: `write it like ${EXAMPLE}` };
  const { name, type } = resource;
  const known = Object.keys(MEMBERS);
  const member = typeof type === "string" ? MEMBERS[type] : undefined;
  if (member === undefined) {
    return {
      message: `${show(name)} has the type ${show(type ?? "")}, which Mesos does not know`,
      remedy: `write type: ${oneOf(known)}`,
    };
  }
  if (valueOf(resource[member]) !== undefined) return undefined;
  return {
    message: `${show(name)} is of the type ${String(type)}, and has no amount in ${member}:`,
    remedy: {
      scalar: "write scalar: { value: 2 }",
      ranges: "write ranges: { range: [{ begin: 31000, end: 31099 }] }",
      set: "write set: { item: [a, b] }",
    }[member as "scalar" | "ranges" | "set"],
  };
}

/** Parses an agent's resources from the text or JSON form. */
export function offeredResources(text = ""): OfferedResource[] {
  if (text.trimStart().startsWith("[")) {
    return (JSON.parse(text) as Record<string, unknown>[]).map((resource) => ({
      name: String(resource.name),
      value: valueOf(resource[MEMBERS[String(resource.type)] ?? ""]) ?? "",
      role: roleOf(resource),
    }));
  }
  return text
    .split(";")
    .map((part) => part.replace(/\s+/g, ""))
    .filter((part) => part !== "")
    .map((part) => {
      const colon = part.indexOf(":");
      const [, name = "", role] = /^([^(]*)(?:\((.*)\))?$/.exec(part.slice(0, colon)) ?? [];
      return { name, value: part.slice(colon + 1), role };
    });
}

/** Whether the text is a `file://` URL, which `--resources` accepts in place of a list of resources. */
export function isResourceFile(text: string): boolean {
  return /^file:\/\/./.test(text);
}

/**
 * Returns the role that a resource is reserved for. If the resource has several (refined) reservations, the last
 * reservation determines the role.
 */
function roleOf({ role, reservations }: Record<string, unknown>): string | undefined {
  const inner: unknown = Array.isArray(reservations) ? reservations.at(-1) : undefined;
  const reserved = isMapping(inner) ? inner.role : role;
  return typeof reserved === "string" ? reserved : undefined;
}

/** Converts `{ value: 2 }`, `{ range: [...] }` or `{ item: [...] }` to text form. */
function valueOf(amount: unknown): string | undefined {
  if (!isMapping(amount)) return undefined;
  const { value, range, item } = amount;
  if (typeof value === "number" && value >= 0) return String(value);
  if (Array.isArray(item) && item.length > 0 && item.every((one) => typeof one === "string"))
    return `{${item.join(",")}}`;
  if (!Array.isArray(range) || range.length === 0) return undefined;
  const ends = range.map((one: unknown) => (isMapping(one) ? [one.begin, one.end] : []));
  const right = ends.every(([begin, end]) => Number.isInteger(begin) && Number(end) >= Number(begin));
  return right ? `[${ends.map((pair) => pair.join("-")).join(",")}]` : undefined;
}

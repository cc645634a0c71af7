import { aclRow, aclsHave, enforcedAcls, type AclAction } from "../../../../core/mesos/changes/acls";
import { inRange } from "../../../../core/mesos/versions";
import type { Identity } from "../http/message";
import type { Log } from "../log";
import { isObject, stringOf, type Json, type JsonObject } from "../wire/json";

/** Whom or what a rule is about: some by name, anybody, or nobody. */
interface Entity {
  readonly type: "SOME" | "ANY" | "NONE";
  readonly values: readonly string[];
  /** `a/` for all roles below `a`. */
  readonly above: readonly string[];
}

interface Rule {
  readonly subjects: Entity;
  readonly objects: Entity;
}

/** What `--acls` allows, as the local authorizer of a version reads it. */
export interface Acls {
  /** What counts where no rule fits. */
  readonly permissive: boolean;
  /** Of every action that the version asks about. */
  readonly rules: ReadonlyMap<AclAction, readonly Rule[]>;
}

/** Reads ACLs. Throws on what is none. */
export function readAcls(tag: string, json: Json, log: Log): Acls {
  if (!isObject(json)) throw new Error("Expecting a JSON object");
  const { permissive = true, ...lists } = json;
  if (typeof permissive !== "boolean") throw new Error("Not expecting a value of that type for 'permissive'");
  const below = aclsHave("reachesBelow", tag);
  const known = enforcedAcls.filter(({ range }) => inRange(tag, range));
  const rules = new Map<AclAction, readonly Rule[]>(known.map(({ action }) => [action, []]));
  // By name shutdown_frameworks comes before teardown_frameworks.
  for (const [name, list] of Object.entries(lists).sort(([a], [b]) => (a < b ? -1 : 1))) {
    const row = aclRow(name, tag);
    if (row === undefined) {
      log(`ACL '${name}' is accepted but not enforced`, "W");
      continue;
    }
    const read = ruleList(name, list).map((rule) => readRule(name, rule, row.objects, below));
    const older = rules.get(row.action) ?? [];
    const replaces = read.length > 0 && aclsHave("prefersTeardown", tag);
    rules.set(row.action, replaces ? read : [...older, ...read]);
  }
  return { permissive, rules };
}

/**
 * Whether a principal may do something: the first rule that fits both says so. Undefined stands for a request that names
 * none. Source: LocalAuthorizerProcess in src/authorizer/local/authorizer.cpp.
 */
export function isAllowed(
  acls: Acls | undefined,
  action: AclAction,
  principal: string | undefined,
  object: string | undefined,
): boolean {
  const rules = acls?.rules.get(action);
  if (acls === undefined || rules === undefined) return true;
  const rule = rules.find(({ subjects, objects }) => fits(subjects, principal) && fits(objects, object));
  if (rule === undefined) return acls.permissive;
  return rule.subjects.type !== "NONE" && rule.objects.type !== "NONE";
}

/**
 * The same for who sends a request. ACLs know principals only: where there are any, who has none but claims may nothing.
 */
export function mayDo(
  acls: Acls | undefined,
  action: AclAction,
  { principal, claims }: Identity,
  object?: string,
): boolean {
  return claims === undefined ? isAllowed(acls, action, principal, object) : acls === undefined;
}

/** Whether there is a rule about an action. */
export function names(acls: Acls | undefined, action: AclAction): boolean {
  return (acls?.rules.get(action)?.length ?? 0) > 0;
}

/** Whether anybody may be refused an action. */
export function mayRefuse(acls: Acls, action: AclAction): boolean {
  return acls.rules.has(action) && (!acls.permissive || names(acls, action));
}

/** One that fits allows unless it is NONE: that fits everybody, to refuse them. */
function fits({ type, values, above }: Entity, value: string | undefined): boolean {
  if (type !== "SOME") return true;
  return value !== undefined && (values.includes(value) || above.some((start) => value.startsWith(start)));
}

function ruleList(name: string, list: Json | undefined): readonly JsonObject[] {
  if (Array.isArray(list) && list.every(isObject)) return list;
  throw new Error(`Not expecting a value of that type for '${name}'`);
}

function readRule(name: string, rule: JsonObject, objects: string, below: boolean): Rule {
  const entity = (member: string): Entity =>
    readEntity(`${name}.${member}`, rule[member], below && member === "roles");
  return { subjects: entity("principals"), objects: entity(objects) };
}

function readEntity(path: string, entity: Json | undefined, below: boolean): Entity {
  if (!isObject(entity)) throw new Error(`Missing required field '${path}'`);
  const { type = "SOME", values = [] } = entity;
  if (type !== "SOME" && type !== "ANY" && type !== "NONE")
    throw new Error(`Failed to find enum for '${stringOf(type)}'`);
  if (!Array.isArray(values) || !values.every((value) => typeof value === "string")) {
    throw new Error(`Not expecting a value of that type for '${path}.values'`);
  }
  const above = below ? values.filter((one) => one.endsWith("/%")).map((one) => one.slice(0, -1)) : [];
  return { type, values, above };
}

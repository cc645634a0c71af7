import { atLeast } from "../../mesos/versions";
import { isMapping, parseJson } from "../../base/json";
import { type Finding, show } from "../../validation/fault";

/** Maps each flag that contains role names to a function that extracts the roles from the flag's value. */
const FLAGS: Readonly<Record<string, (text: string) => string[]>> = {
  roles: (text) => text.split(","),
  default_role: (text) => [text],
  weights: (text) => text.split(",").map((pair) => pair.split("=")[0] ?? ""),
};

/**
 * Reports an invalid role name in a flag, because the master or agent would exit. Role names may contain slashes if the
 * Mesos version has hierarchical roles. Source: apache/mesos docs/roles.md, src/common/roles.cpp.
 * @param key the flag or variable, as the user wrote it
 */
export function roleFinding(flag: string, text: string, version: string, key = flag): Finding | undefined {
  const names = Object.hasOwn(FLAGS, flag) ? FLAGS[flag]?.(text) : undefined;
  const message = refusalOf(names ?? [], version);
  if (message === undefined) return undefined;
  const trimmed = text.replace(/\s+/g, "");
  const works = trimmed !== text && roleFinding(flag, trimmed, version) === undefined;
  return {
    message,
    remedy: works
      ? `write ${key}: ${show(trimmed)}`
      : `write it like ${key}: ${flag === "weights" ? "web=2" : "web"}`,
  };
}

/**
 * Reports an invalid role name in an agent's resources (text or JSON), because the agent would exit.
 * Source: apache/mesos src/common/resources.cpp.
 */
export function resourceRoleFinding(resources: unknown, version: string): Finding | undefined {
  if (!checksRoleNames(version)) return undefined;
  const list = listOf(resources);
  const stacks = list.map(({ reservations }) => (Array.isArray(reservations) ? rolesIn(reservations) : []));
  const message = refusalOf([...rolesIn(list), ...stacks.flat()], version);
  if (message !== undefined) return { message, remedy: "name the role like web or team-a" };
  if (stacks.flat().includes("*")) {
    return { message: 'resources cannot be reserved for the role "*"', remedy: "remove this reservation" };
  }
  const [unrelated] = stacks.flatMap((roles) =>
    roles
      .slice(1)
      .flatMap((role, i) => (role.startsWith(`${roles[i] ?? ""}/`) ? [] : { role, parent: roles[i] ?? "" })),
  );
  if (unrelated === undefined) return undefined;
  return {
    message: `the reservation for ${show(unrelated.role)} does not refine the one before it, for ${show(unrelated.parent)}`,
    remedy: `name a role below that one, such as ${show(`${unrelated.parent}/web`)}`,
  };
}

/** Whether this version validates the names of roles. Source: apache/mesos src/common/resources.cpp. */
export function checksRoleNames(version: string): boolean {
  return atLeast(version, "0.27.0-rc1");
}

/**
 * Parses an agent's resources into a list. If they are in text form, only their roles are extracted. Invalid input is
 * ignored here, because it is reported by other checks.
 */
function listOf(resources: unknown): Readonly<Record<string, unknown>>[] {
  if (Array.isArray(resources)) return resources.filter(isMapping);
  if (typeof resources !== "string" || resources.startsWith("file://")) return [];
  if (!resources.trimStart().startsWith("[")) {
    return [...resources.matchAll(/(?:^|;)[^;:(]*\(([^;:)]*)\)/g)].map(([, role = ""]) => ({
      role: role.trim(),
    }));
  }
  return listOf(parseJson(resources));
}

function rolesIn(list: readonly unknown[]): string[] {
  return list.flatMap((one) => (isMapping(one) && typeof one.role === "string" ? one.role : []));
}

function refusalOf(roles: readonly string[], version: string): string | undefined {
  const nested = roles.find((role) => role.includes("/") && isRole(role));
  if (nested !== undefined && !atLeast(version, "1.3.0-rc1")) {
    return `${show(nested)} is not a role that Mesos ${version} accepts: roles with a slash need 1.3.0 or newer`;
  }
  const wrong = roles.find((role) => !isRole(role));
  return wrong === undefined
    ? undefined
    : `${show(wrong)} is not a role that Mesos accepts: no spaces, no - in front, and no name that is empty, . or ..${wrong.includes("*") ? "; * only by itself" : ""}`;
}

function isRole(role: string): boolean {
  return role === "*" || role.split("/").every((part) => /^(?!-|\.{1,2}$|\*$)[^\s\p{Cc}]+$/u.test(part));
}

import { atLeast } from "../../mesos/versions";
import type { Finding } from "../problems/fault";
import { show } from "../problems/wording";

/** Flags that name roles, and how their text is parted into names. */
const FLAGS: Readonly<Record<string, (text: string) => string[]>> = {
  roles: (text) => text.split(","),
  default_role: (text) => [text],
  weights: (text) => text.split(",").map((pair) => pair.split("=")[0] ?? ""),
};

/**
 * A role in a flag that master or agent refuses: they exit. Slashes came with hierarchical roles.
 * Source: apache/mesos docs/roles.md, src/common/roles.cpp.
 */
export function roleFinding(flag: string, text: string, version: string): Finding | undefined {
  const names = Object.hasOwn(FLAGS, flag) ? FLAGS[flag]?.(text) : undefined;
  const wrong = names?.find((name) => !isRole(name, atLeast(version, "1.3.0-rc1")));
  if (wrong === undefined) return undefined;
  const trimmed = text.replace(/\s+/g, "");
  const works = trimmed !== text && roleFinding(flag, trimmed, version) === undefined;
  return {
    message: `${show(wrong)} is not a role that Mesos accepts: no spaces, no - in front, and no name that is empty, . or ..`,
    cure: works
      ? `write ${flag}: ${show(trimmed)}`
      : `write it like ${flag}: ${flag === "weights" ? "web=2" : "web"}`,
  };
}

function isRole(role: string, mayBeBelow: boolean): boolean {
  const parts = mayBeBelow ? role.split("/") : [role];
  return parts.every((part) => /^(?!-|\.{1,2}$)[^\s/\p{Cc}]+$/u.test(part));
}

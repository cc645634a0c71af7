import { flagStatus } from "../../mesos/flags/flag-history";
import { acceptsFlag, flagNames, type MesosRole } from "../../mesos/flags/flags";
import { nearest } from "../../base/nearest";

/** Suggests what to write instead of a flag that the master or agent does not have in this Mesos version. */
export function suggestFlag(role: MesosRole, version: string, name: string): string {
  const standing = flagStatus(role, version, name);
  if (standing.kind === "renamed") return `write ${variable(standing.to)}, as this version calls it`;
  if (standing.kind === "absent") {
    const { before, after } = standing;
    if (before === undefined) return `remove it: --${name} was added in ${after ?? "a later version"}`;
    return `remove it: the last version with --${name} before this one is ${before}`;
  }
  const other: MesosRole = role === "master" ? "agent" : "master";
  if (acceptsFlag(other, version, name)) {
    return `write it under ${other}s: --${name} is a flag of the ${other}`;
  }
  const near = nearest(name, flagNames(role, version));
  return near === undefined ? "remove it" : `did you mean ${variable(near)}?`;
}

function variable(flag: string): string {
  return `MESOS_${flag.toUpperCase()}`;
}

import type { Fact } from "../../../../core/mesos/fact";
import { inRange } from "../../../../core/mesos/versions";

/** A part of the registry beside the master and its agents. */
export type RegistryPart =
  | "machines"
  | "schedules"
  | "quotas"
  | "weights"
  | "unreachable"
  | "gone"
  | "minimum_capabilities"
  | "quota_configs"
  | "deactivated";

export interface RegistryRow extends Fact {
  readonly part: RegistryPart;
  readonly range: readonly [first: string, last: string];
}

const NEWEST = "master";

/** Read from message Registry at every release. */
const rows: readonly RegistryRow[] = [
  row("machines", "0.25.0-rc1"),
  row("schedules", "0.25.0-rc1"),
  row("quotas", "0.27.0-rc1"),
  row("weights", "1.0.0-rc1"),
  row("unreachable", "1.1.0-rc1"),
  row("gone", "1.5.0-rc1"),
  row("minimum_capabilities", "1.7.3-rc1"),
  row("quota_configs", "1.9.0-rc1"),
  row("deactivated", "1.9.0-rc1"),
];

/** Every part that came with a version. */
export function registryParts(): readonly RegistryRow[] {
  return rows;
}

/** Whether the registry of this version has the part. */
export function registryKeeps(part: RegistryPart, version: string): boolean {
  return rows.some((one) => one.part === part && inRange(version, one.range));
}

function row(part: RegistryPart, since: string): RegistryRow {
  return {
    part,
    range: [since, NEWEST],
    fact: `Registry.${part} from ${since}`,
    source: "apache/mesos src/master/registry.proto",
  };
}

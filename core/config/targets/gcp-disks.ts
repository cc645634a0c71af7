import type { Finding } from "../../validation/fault";
import { oneOf } from "../../base/text";

const hyperdisk = "hyperdisk-balanced";
const solidState = ["pd-balanced", "pd-ssd"];

export const diskTypes = [...solidState, "pd-standard", hyperdisk];

/**
 * The disks that a machine series can boot from, with our default first. Google decides for a series that is not
 * listed. Source: its answer "... disk type cannot be used by ... machine type" in public bug reports.
 */
const disksBySeries: readonly (readonly [series: RegExp, disks: readonly string[]])[] = [
  [/^(?:e2|n1|n2|n2d|t2d)-/, [...solidState, "pd-standard"]],
  [/^(?:c3|c3d)-/, [...solidState, hyperdisk]],
  // Since the fourth generation (N4, C4, M4), no series has Persistent Disk.
  [/^[a-z][4-9][a-z]?-/, [hyperdisk]],
];

export function defaultDisk(machineType: string): string {
  return disksOf(machineType)[0] ?? "";
}

export function diskFinding(machineType: string, disk: string): Finding | undefined {
  const disks = disksOf(machineType);
  if (disks.includes(disk)) return undefined;
  return {
    message: `${machineType} machines cannot use a ${disk} disk`,
    remedy: `write ${oneOf(disks)}, or leave the type out`,
  };
}

function disksOf(machineType: string): readonly string[] {
  return disksBySeries.find(([series]) => series.test(machineType))?.[1] ?? diskTypes;
}

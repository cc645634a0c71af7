import { list, plural } from "../../../core/base/text";
import type { CellResult } from "../../report/run-report";
import { isInside } from "../../../core/base/paths";

type Compared = Pick<CellResult, "coordinates" | "simulated" | "setup" | "machine"> &
  Partial<Pick<CellResult, "attempts">>;

/**
 * Lists what we know of that could explain why one cell failed and another passed, apart from what they were meant to
 * compare. Each entry has its remedy on further lines.
 */
export function confoundersOf(failed: Compared, passed: Compared): string[] {
  return [...sharedFiles(failed, passed), ...otherSettings(failed, passed), ...otherMachine(failed, passed)];
}

/** A failure on two machines, or on the one where the other cell passed, rules the machine out. */
function otherMachine({ machine, attempts = [] }: Compared, passed: Compared): string[] {
  const failedOn = new Set([
    machine,
    ...attempts.flatMap((one) => (one.verdict === "failed" ? [one.machine] : [])),
  ]);
  if (failedOn.size > 1 || failedOn.has(passed.machine)) return [];
  const [here, there] = [machine, passed.machine].map((name) => name ?? "this machine");
  return [
    `this cell ran on ${here}, and the one that passed on ${there}\n  to rule out the machine, run both on one, or pass --retry 1 to try another`,
  ];
}

function sharedFiles(failed: Compared, passed: Compared): string[] {
  const [here = [], there = []] = [failed, passed].map(({ setup }) => setup?.writable);
  const shared = here.filter((one) => there.some((other) => isInside(one, other) || isInside(other, one)));
  if (shared.length === 0) return [];
  return [
    `the cells share the writable ${plural(shared.length, "mount")} ${list(shared, 3)}\n` +
      "  one may have found another's data: mount it read-only, or leave it out\n" +
      "  a named volume, or a disk without a mount, is a cell's own",
  ];
}

/** Two cells of one version may differ in anything, because their comparison blames no version. */
function otherSettings(failed: Compared, passed: Compared): string[] {
  if (failed.coordinates.mesos === passed.coordinates.mesos) return [];
  const others = [
    ...Object.entries(passed.coordinates).flatMap(([axis, value]) =>
      axis === "mesos" || failed.coordinates[axis] === value ? [] : `${axis}=${value}`,
    ),
    ...(failed.simulated === passed.simulated ? [] : [passed.simulated ? "the simulator" : "real Mesos"]),
  ];
  if (others.length === 0) return [];
  return [
    `the cell that passed also differs in having ${list(others)}\n  compare two cells that differ only in their version`,
  ];
}

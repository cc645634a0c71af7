// Chooses other zones for a run's machines if Google has none left in the usual one. Pure.
import { numbers } from "../../../core/base/collections";
import type { GcpTargetSpec } from "../../../core/model/spec/spec";
import { zoneOf } from "../../../core/placement/gcp";
import type { Placements } from "../../../components/hosts/declare-machines";

/**
 * Places each missing machine in its usual zone, or else in the next one that is not exhausted.
 * @param existing the machines that must stay as they are
 * @param ttl the lifetime of a new machine
 * @returns undefined if a machine is missing and every zone is exhausted
 */
export function placeMachines(
  target: GcpTargetSpec,
  existing: Placements,
  exhausted: readonly string[],
  ttl: number,
): Placements | undefined {
  const placements = { ...existing };
  for (const n of numbers(target.count).filter((one) => !(`h${one}` in existing))) {
    const zone = target.zones.map((_, i) => zoneOf(target, n + i)).find((one) => !exhausted.includes(one));
    if (zone === undefined) return undefined;
    placements[`h${n}`] = { zone, ttl };
  }
  return placements;
}

// Chooses other zones for a run's machines if Google has none left in the usual one. Pure.
import { numbers } from "../base/collections";
import type { GcpTargetSpec } from "../model/spec/spec";
import { type GcpMachinePlan, zoneOf } from "../placement/gcp";

/** The settings in which a pool's machines may differ from their target, by the machines' keys. */
export type Placements = Readonly<Record<string, Pick<GcpMachinePlan, "zone" | "ttl">>>;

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

/** Returns the zone that an error of Google's reports as out of machines. */
export function exhaustedZone(error: string): string | undefined {
  const [, usual, detailed] =
    /The zone '(?:[^']*\/)?([\w-]+)' does\s+not have enough resources|is\s+currently unavailable in the ([\w-]+) zone/.exec(
      error,
    ) ?? [];
  return usual ?? detailed;
}

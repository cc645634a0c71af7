import { clusterDrills, type DrillSpec, isAtMessage } from "../model/spec/drill-spec";
import type { CellSpec } from "../model/spec/spec";

/** Whether a cell's test first runs twice without a fault. */
export function needsBaseline({ drill, refused }: CellSpec): boolean {
  if (drill === undefined || refused.length > 0) return false;
  return drill.when === "every" || (isAtMessage(drill.when) && drill.waive?.includes("outcome") !== true);
}

/** Roughly how long a step goes on after its fault, apart from the scheduler's start. */
const stepSeconds = { ofCluster: 45, ofScheduler: 15 };

/**
 * How many seconds a baseline goes on after its framework's last change. A step lasts longer than the work does, and
 * what it does in that time can be held against it only if a baseline has shown that it does not happen anyway.
 */
export function lingerSeconds({ name, for: lasts = 0 }: DrillSpec): number {
  return (
    lasts + (clusterDrills.some((one) => one === name) ? stepSeconds.ofCluster : stepSeconds.ofScheduler)
  );
}

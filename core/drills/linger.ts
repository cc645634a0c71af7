import { clusterDrills, type DrillSpec } from "../model/spec/drill-spec";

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

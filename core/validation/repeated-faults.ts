import type { Fault } from "./fault";

/**
 * Merges errors from different matrix cells that have the same location and remedy. For example, a flag that forty
 * Mesos versions lack is reported once rather than forty times.
 */
export function mergeSimilar(faults: readonly Fault[]): Fault[] {
  const groups = new Map<string, { first: Fault; messages: Set<string> }>();
  for (const fault of faults) {
    // The known keys depend on the cell's version, and so does the remedy for an unknown one.
    const key = JSON.stringify([fault.path, fault.at, fault.kind === "unknown-key" ? "" : fault.remedy]);
    const group = groups.get(key) ?? { first: fault, messages: new Set() };
    group.messages.add(fault.message);
    groups.set(key, group);
  }
  return [...groups.values()].map(({ first, messages }) => {
    const others = messages.size - 1;
    return others === 0
      ? first
      : { ...first, message: `${first.message} (and ${others} more like this in other cells)` };
  });
}

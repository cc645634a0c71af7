import type { CellSpec, GcpTargetSpec } from "../model/spec/spec";
import { hostNeeds } from "./needs";

/** Google Cloud machines that cells of a matrix share. */
export interface MachinePool {
  /** The pool's settings. The pool has as many machines as its largest cell needs. */
  readonly target: GcpTargetSpec;
  /** Whether any of the cells needs cgroup v1. */
  readonly cgroupV1: boolean;
}

/** Groups cells into pools. Cells share a pool if their targets differ only in the number of machines. */
export function machinePools(cells: readonly Pick<CellSpec, "cluster">[]): MachinePool[] {
  const pools = new Map<string, MachinePool>();
  for (const { cluster } of cells) {
    const { target } = cluster;
    if (target.kind !== "gcp") continue;
    const earlier = pools.get(poolKey(target));
    pools.set(poolKey(target), {
      target: { ...target, count: Math.max(earlier?.target.count ?? 0, target.count) },
      cgroupV1: earlier?.cgroupV1 === true || hostNeeds(cluster).cgroupV1,
    });
  }
  return [...pools.values()];
}

export function poolKey(target: GcpTargetSpec): string {
  return JSON.stringify({ ...target, count: 0 });
}

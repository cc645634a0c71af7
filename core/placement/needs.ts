// Works out the cgroup and Docker versions that clusters need on their hosts, and the number of cloud machines.
import { refusedRules } from "../config/compatibility/review";
import type { HostFacts } from "../model/spec/rule";
import type { CellSpec, ClusterSpec, GcpTargetSpec } from "../model/spec/spec";
import type { HostNeeds } from "../model/plan";

/** The major Docker versions that removed features needed by old Mesos images (see core/mesos/host-needs.ts). */
const engineSteps = [26, 28];

/**
 * Determines which cgroup and Docker versions a cluster needs on its hosts, by checking each possible version against
 * the compatibility rules.
 */
export function hostNeeds(spec: ClusterSpec): HostNeeds {
  const settled = { cgroup: "v1", engine: "20.10.24" } as const;
  const usual = refusedRules(spec, settled);
  const refuses = (host: HostFacts): boolean =>
    refusedRules(spec, { ...settled, ...host }).some((rule) => !usual.includes(rule));
  return {
    cgroupV1: refuses({ cgroup: "v2" }),
    engineBelow: engineSteps.find((major) => refuses({ engine: `${major}.0.0` })),
  };
}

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

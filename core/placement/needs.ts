import { reviewCluster } from "../config/compatibility/review";
import type { HostFacts } from "../model/spec/rule";
import type { ClusterSpec } from "../model/spec/spec";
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

function refusedRules(spec: ClusterSpec, host: HostFacts): string[] {
  return reviewCluster(spec, host).refused.map(({ rule }) => rule);
}

// Pure.
import type { GcpTargetSpec } from "../../../core/model/spec/spec";

/** A Compute Engine quota, as `regions.get` and `projects.get` list it. */
export interface Quota {
  readonly metric: string;
  readonly limit: number;
  readonly usage: number;
}

/** The resources that an update adds to a Google Cloud project. */
interface Addition {
  readonly machines: number;
  /** The number of vCPUs per machine. */
  readonly cpus: number;
  readonly network: boolean;
}

/**
 * Lists the Google Cloud quotas that the new machines would exceed. Quotas that Google does not list are not checked.
 * Source of the metrics: https://cloud.google.com/compute/resource-usage
 */
export function exceededQuotas(
  { machineType, spot, disk }: GcpTargetSpec,
  { machines, cpus, network }: Addition,
  quotas: readonly Quota[],
): (Quota & { readonly needed: number })[] {
  const family = /^(?:custom|e2|n1)-/.test(machineType) ? "" : `${machineType.split("-")[0] ?? ""}_`;
  // Spot machines count against the regular CPU quota unless the project has a separate PREEMPTIBLE_CPUS quota.
  const ownQuota = spot && quotas.some(({ metric, limit }) => metric === "PREEMPTIBLE_CPUS" && limit > 0);
  const needs: Readonly<Record<string, number>> = {
    [ownQuota ? "PREEMPTIBLE_CPUS" : `${family.toUpperCase()}CPUS`]: machines * cpus,
    CPUS_ALL_REGIONS: machines * cpus,
    INSTANCES: machines,
    IN_USE_ADDRESSES: machines,
    [diskMetrics[disk.type] ?? ""]: machines * disk.size,
    ...(network ? { NETWORKS: 1, SUBNETWORKS: 1, FIREWALLS: 2 } : {}),
  };
  return quotas
    .map((quota) => ({ ...quota, needed: needs[quota.metric] ?? 0 }))
    .filter(({ limit, usage, needed }) => needed > 0 && limit >= 0 && usage + needed > limit);
}

const diskMetrics: Readonly<Record<string, string>> = {
  "pd-balanced": "SSD_TOTAL_GB",
  "pd-ssd": "SSD_TOTAL_GB",
  "pd-standard": "DISKS_TOTAL_GB",
};

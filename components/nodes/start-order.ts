import type * as pulumi from "@pulumi/pulumi";
import type { ClusterPlan, Role } from "../../core/plan/types";
import { imageDelivery } from "../container";
import type { ClusterInfrastructure } from "../infrastructure";
import { knownValue } from "../known-value";

/** These exit if they wait too long for ZooKeeper, a quorum or a leader: Mesos-DNS after 30 seconds. */
const impatientRoles: readonly Role[] = ["master", "marathon", "mesos-dns"];

/**
 * Returns options that hold a node back until the hosts have every image that an election needs, which can take
 * minutes. No dependency is stored, because the loss of one host must not affect the resources on another.
 */
export function startOrder(
  role: Role,
  { containers }: ClusterPlan,
  infrastructure: ClusterInfrastructure,
): { readonly dependsOn?: Promise<pulumi.Resource[]> } {
  if (!impatientRoles.includes(role)) return {};
  const uploads = containers
    .filter((one) => one.role === "zookeeper" || one.role === "master")
    .flatMap((one) => imageDelivery(one, infrastructure) ?? []);
  if (uploads.length === 0) return {};
  return {
    dependsOn: Promise.allSettled(uploads.map(({ id }) => knownValue(id))).then(() => []),
  };
}

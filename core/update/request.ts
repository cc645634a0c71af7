// The first step of `planChange`: adjusts the request to the deployed cluster, and checks that it is allowed.
import { withLeaderDecided } from "../model/spec/leader-address";
import { zookeeperPathOf } from "../model/spec/zookeeper-path";
import type { ClusterSpec } from "../model/spec/spec";
import type { HeldBack } from "./changes/stages";
import type { Deployed, Snapshot } from "../model/cluster-change";
import { existingCluster } from "./existing/existing";
import { withTimeLimits } from "../placement/gcp";
import { withDeployedHosts } from "../placement/placed-nodes";
import { type OwnIds, ownIdsWith, withIdentity } from "../model/identity";
import type { Ownership } from "../model/inputs";
import { composeMesosRefusal } from "./compose-mesos";
import { withLeaderUrl } from "./keep/leader-url";
import { keepingWithoutLeader, keepingWithoutNames } from "./keep/withheld-features";
import { type InStack, withStoredContents } from "./existing/stored-contents";
import { pathChangeRefusal } from "./changes/zookeeper-path";

/** The choices of the caller that affect the plan. */
export interface RequestOptions {
  /** The existing cluster from `readDeployed`, or undefined for a new cluster. */
  readonly deployed: Deployed | undefined;
  /** An existing cluster keeps its identity, whichever one this has. */
  readonly ownership: Ownership;
  /** How the stack knows the cluster, if `deployed` does not say. */
  readonly stored?: Pick<Deployed, "identity" | "ownIds">;
  /** The cluster's resources in the stack of a Pulumi program. `planChange` reads those of the CLI's stack itself. */
  readonly snapshot?: Snapshot | undefined;
  /** Whether the cluster belongs to the user's own Pulumi program, which reads its outputs. Default: false. */
  readonly isOfProgram?: boolean;
  /** Whether Pulumi may apply the change without a refresh, and so repair nothing. Default: false. */
  readonly skipsRefresh?: boolean;
  /** Resolve every image again, and recreate containers that would otherwise be kept. Default: false. */
  readonly refresh?: boolean;
  /**
   * Whether to publish the cluster on the standard Mesos ports. Defaults to the setting that the cluster was
   * created with.
   */
  readonly fixedPorts?: boolean | undefined;
  /** Plan the change even if the compatibility rules refuse it, for callers that only display it. Default: false. */
  readonly reportOnly?: boolean;
  /** Whether the caller applies the change with `applyInStages`. Default: false. */
  readonly inStages?: boolean;
  /** The nodes that this stage of an upgrade does not change yet. */
  readonly heldBack?: HeldBack;
}

/** A requested change, adjusted to the cluster's deployed state. */
export interface ChangeRequest extends RequestOptions {
  /** The user's spec with the hosts in their deployed order, and without the features that the cluster does not get. */
  readonly spec: ClusterSpec;
  /** Undefined if none of the cluster's resources exist any more. It then has no images to keep and no data to lose. */
  readonly running: Deployed | undefined;
  readonly ownIds: OwnIds;
}

export function requestFor(wanted: ClusterSpec, options: RequestOptions): ChangeRequest {
  const { deployed, stored } = options;
  const before = deployed?.plan;
  const { target } = wanted;
  const limited =
    target.kind === "gcp"
      ? { ...wanted, target: withTimeLimits(target, options.ownership, deployed) }
      : wanted;
  const withHosts = withDeployedHosts(limited, before);
  const { identity = options.ownership, ownIds = { identities: [] } } = stored ?? deployed ?? {};
  const ownership = withIdentity(options.ownership, identity);
  const spec = keepingWithoutLeader(keepingWithoutNames(withHosts, before), before);
  return {
    ...options,
    spec: withLeaderDecided(options.isOfProgram === true ? withLeaderUrl(spec, before) : spec),
    running: deployed?.ownership === undefined ? undefined : deployed,
    ownership,
    ownIds: ownIdsWith(ownIds, ownership),
  };
}

/**
 * Lets the planner see which containers have outdated files, so that it does not plan to keep those, and which of the
 * user's volumes a failed update has created.
 */
export function withStackContents(request: ChangeRequest, inStack: InStack): ChangeRequest {
  const { deployed, running } = request;
  if (deployed?.plan === undefined) return request;
  const { plan } = deployed;
  const { containers } = withStoredContents(plan, inStack);
  const leftovers = existingCluster(deployed, plan, inStack).plan.volumes.filter(
    ({ key, role, host }) =>
      role === "user" &&
      plan.hosts.some((one) => one.key === host) &&
      plan.volumes.every((one) => one.key !== key),
  );
  const seen = { ...deployed, plan: { ...plan, containers, volumes: [...plan.volumes, ...leftovers] } };
  return { ...request, deployed: seen, running: running && seen };
}

/** Returns the reason why the running cluster cannot take the new settings, if it has one. */
export function requestRefusal({ spec, running, reportOnly }: ChangeRequest): string | undefined {
  if (running?.plan === undefined) return undefined;
  const ofCompose = reportOnly === true ? undefined : composeMesosRefusal(spec, running.applied);
  return ofCompose ?? pathChangeRefusal(running.plan, zookeeperPathOf(spec));
}

import type { Review } from "../config/compatibility/review";
import { zookeeperPathOf } from "../config/fields/zookeeper-path";
import type { ClusterSpec } from "../config/spec";
import type { WorkOptions } from "../engine/docker-stream";
import { PreconditionError } from "../base/errors";
import { withSharedLogins } from "../engine/ssh/link";
import {
  keepingWithoutNames,
  lacksResolver,
  keepingWithoutLeader,
  keptImages,
} from "../../legacy/data/plans/withheld-features";
import { majorityOf } from "../mesos/majority";
import { changesBetween, emptyPlan } from "../plan/changes/changes";
import { dangersOf } from "../plan/changes/dangers";
import { same } from "../base/same";
import { type HeldBack, holdingBack, stagesOf } from "../plan/changes/stages";
import type { ClusterChange, Deployed } from "../plan/cluster-change";
import { withLeaderDecided } from "../plan/containers/leader-proxy";
import { contentsOf } from "../plan/contents";
import { portablePlan } from "../plan/hosts/logins";
import { onlyOn } from "../plan/hosts/moves";
import { withDeployedHosts } from "../plan/hosts/placement";
import type { Ownership, PlanInputs } from "../plan/inputs";
import type { PreparedCluster } from "../plan/prepared-cluster";
import type { ClusterPlan } from "../plan/types";
import { pathChangeRefusal } from "../plan/zookeeper-path";
import { hostsWithImages } from "../images/on-hosts";
import { isFullyRunning } from "../inventory/engine-labels";
import { checkCertificates } from "../system/certificates";
import { requireOpenssl } from "../security/authority";
import { throwIfRefused, reviewForLocalEngine } from "../checks/engine-review";
import { requireWrittenRoles } from "../../legacy/data/compose-mesos";
import { withClusterPasswords } from "../security/passwords";
import { reachLeavingHosts, requireCleanNewHosts, withWayPastDeadHosts } from "./leaving-hosts";
import { findImages, placeAndPlan } from "./prepare";
import { inspectLosses } from "../checks/holdings";
import { withAppRevisions } from "../plan/app-revisions";
import { withIdResets } from "../plan/work-dirs";
import { localHost } from "../plan/host-choice";
import { proofWith, withIdentity } from "../plan/identity";
import { hasUniqueName, requireFreeName } from "../inventory/name-reservation";
import type { StoredIdentity } from "../inventory/stored-identity";
import { hostId } from "../plan/logical-names";
import { forgottenHostWarnings } from "../hosts/forgotten-hosts";

export interface ChangeOptions extends WorkOptions {
  /** The existing cluster from `readDeployed`, or undefined for a new cluster. */
  readonly deployed: Deployed | undefined;
  /** An existing cluster keeps its identity, whichever one this has. */
  readonly ownership: Ownership;
  /** How the stack knows the cluster, if `deployed` does not say. */
  readonly stored?: StoredIdentity;
  /** Images that the caller has already resolved, as a matrix run does for its cells. */
  readonly images?: PlanInputs["images"];
  /** Resolve every image again, and recreate containers that would otherwise be kept. Default: false. */
  readonly refresh?: boolean;
  /**
   * Whether to publish the cluster on the standard Mesos ports. Defaults to the setting that the cluster was
   * created with.
   */
  readonly fixedPorts?: boolean | undefined;
  /** The libraries with which nodes log their TLS keys, if the cluster's exchange is to be recorded. */
  readonly keyLogs?: PlanInputs["keyLogs"];
  /** Called with the findings of the compatibility rules, before any slow step begins. */
  readonly onReview?: (review: Review) => void;
  /** Plan the change even if the compatibility rules refuse it, for callers that only display it. Default: false. */
  readonly reportOnly?: boolean;
  /** Whether the caller applies the change with `applyInStages`. Default: false. */
  readonly inStages?: boolean;
  /** The nodes that this stage of an upgrade does not change yet. */
  readonly heldBack?: HeldBack;
}

/**
 * Plans the creation or update of a cluster: checks that this machine can run it, resolves images, builds the
 * plan and lists the risky changes that need the user's confirmation. All entry points plan through this
 * function. It does not modify the cluster, and the caller decides what to do about the returned `dangers`
 * and `tasksAtRisk`.
 * @throws PreconditionError if this machine cannot run the cluster, an image is unavailable, or another stack has its name
 */
export function planChange(wanted: ClusterSpec, options: ChangeOptions): Promise<ClusterChange> {
  const spec = withDeployedHosts(wanted, options.deployed?.plan);
  return withSharedLogins(() => changeTo(spec, options)).catch(async (error: unknown) => {
    throw await withWayPastDeadHosts(error, options.deployed);
  });
}

async function changeTo(wanted: ClusterSpec, options: ChangeOptions): Promise<ClusterChange> {
  const { deployed: before, refresh = false, fixedPorts, say, signal } = options;
  const spec = withLeaderDecided(
    keepingWithoutLeader(keepingWithoutNames(wanted, before?.plan), before?.plan),
  );
  const { identity = options.ownership, proof: known = { identities: [] } } = options.stored ?? before ?? {};
  const ownership = withIdentity(options.ownership, identity);
  const proof = proofWith(known, ownership);
  const review = await reviewForLocalEngine(spec);
  options.onReview?.(review);
  if (options.reportOnly !== true) {
    throwIfRefused(spec.name, review);
    if (before?.ownership !== undefined) requireWrittenRoles(spec, before.applied);
    for (const warning of checkCertificates([spec])) say(warning);
    await requireOpenssl([spec]);
  }
  // For a stack that the CLI manages, `readDeployed` has checked the local engine.
  if (spec.target.kind === "local" && options.stored !== undefined)
    await requireFreeName(spec.name, proof, [{ kind: "local", key: localHost }]);

  // If none of the cluster's resources exist any more, treat it as new: it has no images to keep and no data
  // to lose.
  const running = before?.ownership === undefined ? undefined : before;
  const refusal = running?.plan && pathChangeRefusal(running.plan, zookeeperPathOf(spec));
  if (refusal !== undefined) throw new PreconditionError(refusal);
  const kept = keptImages(spec, running?.plan);
  const hosts = hostsWithImages(spec, running?.plan);
  const resolver = refresh || !lacksResolver(running?.plan);
  const images = options.images ?? (await findImages(spec, { say, signal, refresh, kept, hosts, resolver }));
  const prepared = await placeAndPlan(spec, ownership, images, {
    say,
    signal,
    refresh,
    fixedPorts,
    before: before?.plan,
    running,
    keyLogs: options.keyLogs,
  });
  if (spec.target.kind === "ssh" && !hasUniqueName(prepared))
    await requireFreeName(spec.name, proof, prepared.plan.hosts);
  if (running !== undefined)
    await Promise.all([
      reachLeavingHosts(running, prepared.plan),
      requireCleanNewHosts(running, prepared.plan, proof),
    ]);
  if (running?.plan !== undefined && running.hosts !== undefined)
    for (const warning of await forgottenHostWarnings(running.plan, running.hosts, prepared.plan))
      say(warning);
  const staged =
    options.heldBack === undefined ? prepared.plan : holdingBack(prepared.plan, options.heldBack);
  const plan =
    before?.plan === undefined
      ? staged
      : withAppRevisions(withIdResets(staged, before.plan, before.applied), before.plan);
  const after = await withClusterPasswords({ ...prepared, plan }, running !== undefined);

  const planned = changesBetween(
    portablePlan(stillInStack(before) ?? emptyPlan(after.plan)),
    portablePlan(after.plan),
    after.lost,
  );
  const { changes, tasksAtRisk } =
    running === undefined
      ? { changes: planned.changes, tasksAtRisk: [] }
      : await inspectLosses(running, after.plan, planned.changes);
  const diff = { ...planned, changes };
  const dangers = running?.applied === undefined ? [] : dangersOf(diff.changes, review);
  const keepsQuorum =
    options.inStages === true &&
    running?.applied !== undefined &&
    spec.masters.count > majorityOf(spec.masters.count) &&
    stagesOf(portablePlan(running.applied), portablePlan(after.plan)).length > 0;
  const needsRefresh = await mayDifferFromState(spec, before);
  return {
    before,
    after,
    proof,
    review,
    diff,
    dangers: dangers.filter(({ id }) => !spec.confirm.includes(id) && !(keepsQuorum && id === "quorum-loss")),
    tasksAtRisk,
    unchanged: !refresh && !needsRefresh && isApplied(before, after),
    needsRefresh,
  };
}

/** Returns the applied plan without what `forget-host` has dropped. Its nodes still show what the cluster should have. */
function stillInStack(before: Deployed | undefined): ClusterPlan | undefined {
  if (before?.applied === undefined) return undefined;
  const { applied, hosts, untrackedApps = [] } = before;
  const left = onlyOn(applied, (host) => hosts?.includes(hostId(host)) !== false);
  if (left === applied) return applied;
  const apps = applied.apps.filter(({ key }) => untrackedApps.every((app) => app.key !== key));
  return { ...left, apps, readiness: applied.readiness };
}

/**
 * Decides whether Pulumi needs a refresh. A refresh is the slowest part of a small update, but Pulumi needs it to
 * notice containers that were removed or stopped by hand. For a local cluster, the refresh can be skipped if all
 * containers are still running.
 */
async function mayDifferFromState({ target }: ClusterSpec, before: Deployed | undefined): Promise<boolean> {
  if (
    target.kind !== "local" ||
    before?.applied === undefined ||
    before.interrupted ||
    before.attempted !== undefined
  )
    return true;
  return !(await isFullyRunning(before.plan ?? before.applied));
}

/**
 * Whether the plan is already deployed. Always false if the plan includes secrets or files, because only Pulumi
 * can tell whether their contents have changed.
 */
function isApplied(before: Deployed | undefined, { spec, plan }: PreparedCluster): boolean {
  return before?.doubts.length === 0 && same(before.applied, plan) && contentsOf(spec).length === 0;
}

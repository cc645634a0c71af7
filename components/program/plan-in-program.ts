import * as pulumi from "@pulumi/pulumi";
import { noteLine } from "../../core/config/compatibility/review";
import type { ClusterSpec } from "../../core/config/spec";
import { PreconditionError } from "../../core/base/errors";
import { recoveryRefusal } from "../../legacy/data/plans/lost-plan";
import { earlierCredentials } from "../../legacy/data/credentials";
import { contentChanges } from "../../core/plan/changes/contents";
import { reconciled } from "../../core/plan/changes/losses/impacts";
import { dangersOf } from "../../core/plan/changes/dangers";
import type { ClusterChange } from "../../core/plan/cluster-change";
import { contentsOf } from "../../core/plan/contents";
import { billingNotes, buildNotes, ttlNotes } from "../../core/plan/notes";
import type { PreparedCluster } from "../../core/plan/prepared-cluster";
import { readApps, readDeployed, readIdentity, readRemains } from "../../core/inventory/deployed";
import { recordProgramPlan, recordProgramRegistry } from "../../core/inventory/program-record";
import { recordOwnPlace } from "../../core/inventory/program-stack";
import { refuseDeadAgent } from "../../core/pulumi/ssh-agent";
import { readContents } from "../../core/system/secrets";
import { type ChangeOptions, planChange } from "../../core/change/change";
import { changeSummary, dangerWarning } from "../../core/change/danger-text";
import { inspectRemoval } from "../../core/checks/holdings";
import { renamingInStack } from "../../core/plan/changes/removal";
import { failingNodes } from "../../core/checks/failing-nodes";
import { killForgottenProcesses } from "../../core/change/forgotten-processes";
import { recovered } from "../../core/change/lost-plan";
import type { ProgramUpdate } from "../update-start";
import { programUpdate } from "./update-steps";
import { ownStack } from "../hosts/connections";
import { restoreFirewalls } from "../../core/hosts/restore-firewalls";
import { newIdentity } from "../../core/inventory/ownership";
import { openPortsOf } from "../../core/hosts/open-ports";
import { restoreImages } from "../../core/change/restore-images";
import { driftWarning } from "../../core/change/drift";
import { crowdingNotes } from "../../core/plan/hosts/crowding";
import type { Displaced } from "./declared-clusters";

/**
 * If this environment variable is set and not empty, the Pulumi program resolves its images again. A variable
 * is needed because `pulumi up` does not accept our command-line flags.
 */
export const refreshVariable = "MESOS_MATRIX_REFRESH_IMAGES";

/**
 * The ownership labels of a cluster in a Pulumi program. Changing them between updates replaces every
 * container.
 */
export interface ProgramOwner {
  /** Defaults to `stack-<name of the cluster>`. */
  readonly run?: string | undefined;
  /** Defaults to the name of the cluster. */
  readonly cell?: string | undefined;
  /** The ISO time after which `mesos-matrix gc` may remove the cluster. By default it never expires. */
  readonly expires?: string | undefined;
}

/** A cluster that a Pulumi program has planned. */
export interface ProgramCluster extends PreparedCluster {
  readonly update: ProgramUpdate;
}

/**
 * Plans the change to one cluster from inside a Pulumi program, logs a summary, and warns if data or tasks could be
 * lost. The caller declares the resources of the returned `after` cluster. A program may call this for several clusters
 * with different names.
 * @param displaced lists the clusters that Pulumi deletes in favour of this one, if it is new
 * @throws PreconditionError if the change cannot begin
 */
export async function changeInProgram(
  spec: ClusterSpec,
  owner: ProgramOwner,
  displaced: () => Promise<readonly Displaced[]>,
): Promise<ClusterChange & { readonly after: ProgramCluster }> {
  const { run = `stack-${spec.name}`, cell = spec.name, expires } = owner;
  const say = (line: string): void => void pulumi.log.info(line);
  if (spec.target.kind === "gcp") await refuseDeadAgent();
  const deployed = await readDeployed(spec.name, "program");
  const options = {
    ownership: { ...newIdentity(ownStack()), run, cell, expires },
    stored: await readIdentity(spec.name, deployed?.plan),
    refresh: (process.env[refreshVariable] ?? "") !== "",
    say,
    signal: undefined,
  };
  const planned = await planChange(spec, {
    ...options,
    deployed,
    onReview: ({ warnings }) => warnings.forEach((note) => void pulumi.log.warn(noteLine(note))),
  });
  const change = await withContents(
    deployed === undefined ? await withRecoveredPlan(planned, options) : planned,
  );
  [...buildNotes(spec), ...billingNotes(spec), ...(expires === undefined ? ttlNotes(change) : [])].forEach(
    say,
  );
  const { lines: open } = openPortsOf(change.after.plan);
  if (open.length > 0) say(open.join("\n"));
  const [summary, warning] = [changeSummary(change), dangerWarning(change)];
  if (summary !== undefined) await pulumi.log.info(summary);
  if (warning !== undefined) await pulumi.log.warn(warning);
  if (change.before?.applied === undefined) await warnOfRenaming(change, await displaced());
  for (const note of crowdingNotes(change.after.plan)) await pulumi.log.warn(note);
  const update = await programUpdate(change, say);
  const drift = await driftWarning(change, update.isRetry);
  if (drift !== undefined) await pulumi.log.warn(drift);
  if (!pulumi.runtime.isDryRun()) {
    await recordOwnPlace(spec.name, ownStack());
    await restoreFirewalls(change.after.plan, change.before?.applied, say);
    await restoreImages(change, say);
    if (options.refresh) await refreshApps(change, say);
    // After a refresh, Pulumi may replace a stopped container even though the plan is the same.
    if (change.before !== undefined && update.begin === undefined) await killForgottenProcesses(spec.name);
    if (deployed?.plan !== undefined) recordProgramPlan(deployed.plan);
    recordProgramRegistry(spec.name, spec.registry?.address);
  }
  return { ...change, after: { ...change.after, update } };
}

/** The earlier cluster's resources are no longer declared, so no plan of this program would mention them. */
async function warnOfRenaming(change: ClusterChange, displaced: readonly Displaced[]): Promise<void> {
  const { spec } = change.after;
  const all = await Promise.all(
    displaced.map(({ plan }) => inspectRemoval(plan, renamingInStack(plan, spec.name))),
  );
  void Promise.all(displaced.map(({ isDeleted }) => isDeleted)).then(async (areDeleted) => {
    const changes = all.filter((_, i) => areDeleted[i]);
    const dangers = dangersOf(changes, change.review).filter(({ id }) => !spec.confirm.includes(id));
    const warning = dangerWarning({ ...change, diff: { ...change.diff, changes }, dangers });
    if (warning !== undefined) await pulumi.log.warn(warning);
  });
}

/** No resource changes when an app restarts, so Pulumi would not wait for it. */
async function refreshApps(change: ClusterChange, say: (line: string) => void): Promise<void> {
  const { pullOnHosts, restartOutdatedApps } = await import("../../core/change/app-images.js");
  const work = { say, signal: new AbortController().signal };
  await pullOnHosts(change.after, work);
  const running = change.before?.applied;
  const problem = running && (await restartOutdatedApps(change, running, work));
  if (problem !== undefined) await pulumi.log.warn(problem);
}

/** Adds the containers whose secrets or files have changed. Only a program sees the earlier contents, in its state. */
async function withContents(change: ClusterChange): Promise<ClusterChange> {
  const { before, after, diff, review } = change;
  const remains = before?.applied && (await readRemains(after.spec.name));
  if (remains === undefined) return change;
  const { secrets, files } = readContents(contentsOf(after.spec));
  const contents = { ...files, ...secrets, ...(await earlierCredentials(after, secrets)) };
  const changes = reconciled([
    ...diff.changes,
    ...contentChanges(after.plan, diff.operations, remains, contents),
  ]);
  const dangers = dangersOf(changes, review).filter(({ id }) => !after.spec.confirm.includes(id));
  return { ...change, diff: { ...diff, changes }, dangers };
}

/** Plans a seemingly new cluster again if the stack already has its containers. */
async function withRecoveredPlan(
  asNew: ClusterChange,
  options: Omit<ChangeOptions, "deployed">,
): Promise<ClusterChange> {
  const { spec, plan } = asNew.after;
  const remains = await readRemains(spec.name);
  const deployed =
    remains === undefined ? undefined : recovered({ ...plan, apps: await readApps(spec.name) }, remains);
  if (remains === undefined || deployed === undefined) return asNew;
  const change = await planChange(spec, { ...options, deployed, images: plan.images });
  if (recoveryRefusal(change, remains, new Set()) !== undefined) {
    // The failed update may have left containers that only a replacement can repair.
    const before = deployed.plan ?? plan;
    const failing = await failingNodes(before, new Set(before.containers.map(({ key }) => key)));
    const refusal = recoveryRefusal(change, remains, failing);
    if (refusal !== undefined) throw new PreconditionError(refusal);
  }
  options.say(`the stack has no plan of ${spec.name}, so it was rebuilt from the containers`);
  return change;
}

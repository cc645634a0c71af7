// Takes the steps of core/change/apply.ts inside a Pulumi program, each once the resources before it are done.
import * as pulumi from "@pulumi/pulumi";
import { knownValue, unknownOutput } from "../known-value";
import type { ProgramUpdate } from "../update-start";
import { expectedFailure } from "../../core/connection/failure";
import { linkOf, withHosts } from "../../core/connection/host-links";
import {
  beginCreation,
  endCreation,
  newNoteName,
  removeOrphanedNetworks,
  removeOrphans,
} from "../../core/engine/orphans";
import { type HostEngine, onHosts } from "../../core/inventory/all-engines";
import { sshHostsOf } from "../../core/model/host-moves";
import { abandonedApps } from "../../core/change/abandoned-apps";
import { appliedPlan } from "../../core/inventory/applied-plan";
import { type ClusterChange, readdressedIn } from "../../core/model/cluster-change";
import { changingPrograms } from "../../core/plan/living-containers";
import type { ClusterPlan, HostPlan } from "../../core/model/plan";
import { hostNetworks } from "../../core/model/host-networks";
import { readSnapshot, readUpdates } from "../../core/inventory/deployed";
import { deleteDrillJournal } from "../../core/records/fault-log";
import { located } from "../../core/records/host-record";
import { recordProgramPlan } from "../../core/records/program-record";
import { refusal } from "./refusal";
import { deletesData } from "../../core/mesos/dangers";
import { PreconditionError, refuseWith } from "../../core/base/errors";
import { same } from "../../core/base/same";
import { list, plural } from "../../core/base/text";
import type * as apply from "../../core/change/apply";
import { downLinesNow, type DownNode } from "../../core/checks/stopped-nodes";
import { releaseName } from "../../core/inventory/name-reservation";

/** A preview takes no step, and need not load them. */
const steps = (): Promise<typeof apply> => import("../../core/change/apply.js");

/** @param down the nodes that were down when the change was planned */
export async function programUpdate(
  change: ClusterChange,
  down: readonly DownNode[],
  given: Pick<apply.UpdateOptions, "onProgress" | "refreshesApps">,
): Promise<ProgramUpdate> {
  const { onProgress, refreshesApps } = given;
  const { plan } = change.after;
  const snapshot = await readSnapshot(plan.cluster);
  const { begun, finished, dockerIds, note: storedNote } = await readUpdates(plan.cluster);
  const note = storedNote ?? newNoteName(plan.cluster);
  const isRetry = begun !== finished && change.before?.applied !== undefined;
  if (isRetry)
    onProgress(`the last update of ${plan.cluster} did not finish, so its nodes may differ from its plan`);
  const stopped = down.flatMap(({ node, state }) => (state === "stopped" ? node.key : []));
  if (stopped.length > 0)
    onProgress(
      `${list(stopped)} of ${plan.cluster} ${plural(stopped.length, "is", "are")} stopped, and the update starts ${plural(stopped.length, "it", "them")}`,
    );
  const isDue =
    begun !== finished ||
    stopped.length > 0 ||
    (refreshesApps === true && plan.apps.length > 0) ||
    needsSteps(change);
  const number = isDue ? begun + 1 : begun;
  const options = { ...given, isRetry, signal: new AbortController().signal };
  if (!pulumi.runtime.isDryRun()) await (await steps()).repairCluster(change, options);

  let hasBegun = false;
  let reserved: readonly HostPlan[] = [];
  const noted: string[] = [];
  const clear = async ({ engine }: HostEngine): Promise<void> => {
    for (const name of await removeOrphans(plan.cluster, note, dockerIds, engine))
      onProgress(`removed ${name}, which an interrupted update had left`);
    const networks = (plan.network === undefined ? hostNetworks(plan) : [plan.network]).map(
      ({ name }) => name,
    );
    await removeOrphanedNetworks(plan, networks, dockerIds, engine);
  };
  const begin = async (): Promise<void> => {
    reserved = await (await steps()).beginUpdate(change, options).catch(report);
    // Record a new cluster's plan now, so that `logs` finds the cluster if its first update fails.
    if (change.before?.applied === undefined) {
      recordProgramPlan(plan);
      // `pulumi destroy` leaves the journal of an earlier cluster with this name.
      deleteDrillJournal(plan.cluster);
    }
    // A machine that has yet to be created has no address.
    const hosts = sshHostsOf(located(plan)).filter(({ login }) => login.address !== "");
    if (begun > 0) await onHosts(hosts, clear, plan.network !== undefined).catch(report);
    hasBegun = true;
  };
  return {
    number,
    id: change.after.ownership.id,
    begin: isDue ? begin : undefined,
    // A new name is random, so a saved plan must not contain it.
    note: storedNote === undefined && pulumi.runtime.isDryRun() ? unknownOutput() : note,
    async noteContainers(key) {
      if (!hasBegun) return;
      noted.push(key);
      await onHost(plan, key, (engine) => beginCreation(plan, note, dockerIds, engine));
      await releaseName(
        plan.cluster,
        reserved.filter((host) => host.key === key),
      ).catch(report);
    },
    async containersRecorded() {
      await Promise.all(noted.map((key) => onHost(plan, key, (engine) => endCreation(note, engine))));
    },
    async applied(declared, outcome) {
      const applied = appliedPlan(declared, change.diff.operations, snapshot, outcome);
      // The update has left out no node if its check covers them all.
      if (hasBegun && same(outcome.checked, declared.readiness.nodes))
        await finishNodes(change, stopped.length > 0, options).catch(report);
      return applied && { ...applied, update: number };
    },
    stored(apps) {
      recordProgramPlan(plan);
      // No resource or output may wait for this, because the program may create something that an app needs.
      if (hasBegun && apps !== undefined)
        void finishApps(change, apps, options).catch(report).finally(pulumi.runtime.rpcKeepAlive());
    },
  };
}

async function finishNodes(
  change: ClusterChange,
  hadStopped: boolean,
  options: apply.UpdateOptions,
): Promise<void> {
  const { settleNodes, checkNodes } = await steps();
  // `settleNodes` checks a retry itself.
  const mayBeUnchecked =
    !options.isRetry && (hadStopped || change.diff.operations.every(({ kind }) => kind !== "readiness"));
  const end =
    (await settleNodes(change, options)) ?? (mayBeUnchecked ? await checkNodes(change, options) : undefined);
  if (end === undefined || "ready" in end) return;
  const { cluster, readiness } = located(change.after.plan);
  throw new PreconditionError([end.message, ...(await downLinesNow(cluster, readiness))].join("\n"));
}

async function finishApps(
  change: ClusterChange,
  { id }: pulumi.CustomResource,
  options: apply.UpdateOptions,
): Promise<void> {
  // If the command has failed, Pulumi reports that.
  if ((await knownValue(id).catch(() => undefined)) !== undefined)
    refuseWith(await (await steps()).finishApps(change, options));
}

/** Whether the change affects a container, its Mesos or an app. */
function needsSteps({ before, after, diff, dangers }: ClusterChange): boolean {
  return (
    // Such an update must be counted, or the code that confirmed it would fit the next one too.
    dangers.some(({ id }) => deletesData(id)) ||
    (before?.plan !== undefined && changingPrograms(before.plan, after.plan).size > 0) ||
    before?.untrackedApps !== undefined ||
    abandonedApps({ before, after }).length > 0 ||
    diff.endsMarathon === true ||
    after.lost !== undefined ||
    readdressedIn({ before, after }).length > 0 ||
    diff.operations.some(({ kind }) => kind === "app") ||
    diff.changes.some(({ touched }) => touched.some(({ kind }) => kind === "container"))
  );
}

function onHost(
  plan: ClusterPlan,
  key: string,
  work: (engine: string | undefined) => Promise<void>,
): Promise<void> {
  const hosts = located(plan).hosts.filter((host) => host.key === key);
  return withHosts(hosts, (links) => work(linkOf(links, key).engine)).catch(report);
}

/** These steps run after the program has returned, so nothing else can keep the stack trace from the user. */
function report(error: unknown): never {
  const expected = expectedFailure(error);
  throw expected === undefined ? error : refusal(expected.message);
}

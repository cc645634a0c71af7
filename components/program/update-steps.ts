import * as pulumi from "@pulumi/pulumi";
import { unknownOutput } from "../known-value";
import type { ProgramUpdate } from "../update-start";
import { expectedFailure } from "../../core/connection/failure";
import { linkOf, withHosts } from "../../core/connection/host-links";
import {
  beginCreation,
  endCreation,
  newNoteName,
  removeOrphanedNetwork,
  removeOrphans,
} from "../../core/engine/orphans";
import { abandonedApps } from "../../core/change/abandoned-apps";
import { appliedPlan } from "../../core/inventory/applied-plan";
import { type ClusterChange, readdressedIn } from "../../core/model/cluster-change";
import { localHost } from "../../core/placement/host-choice";
import { changingPrograms } from "../../core/plan/living-containers";
import type { ClusterPlan, HostPlan } from "../../core/model/plan";
import { hostNetworks } from "../../core/placement/host-networks";
import { readSnapshot, readUpdates } from "../../core/inventory/deployed";
import { deleteDrillJournal } from "../../core/records/fault-log";
import { located } from "../../core/records/host-addresses";
import { recordProgramPlan } from "../../core/records/program-record";
import { refusal } from "../../core/pulumi/program-refusal";
import { deletesData } from "../../core/mesos/dangers";
import { reserveName, releaseName } from "../../core/inventory/name-reservation";

export async function programUpdate(
  change: ClusterChange,
  onProgress: (line: string) => void,
): Promise<ProgramUpdate & { readonly isRetry: boolean }> {
  const { plan } = change.after;
  const snapshot = await readSnapshot(plan.cluster);
  const { begun, finished, dockerIds, note: storedNote } = await readUpdates(plan.cluster);
  const note = storedNote ?? newNoteName(plan.cluster);
  const isRetry = begun !== finished && change.before?.applied !== undefined;
  if (isRetry)
    onProgress(`the last update of ${plan.cluster} did not finish, so its nodes may differ from its plan`);
  const isDue = begun !== finished || needsSteps(change);
  const number = isDue ? begun + 1 : begun;

  let hasBegun = false;
  let reserved: readonly HostPlan[] = [];
  const cleared = new Map<string, Promise<void>>();
  const noted: string[] = [];
  const clear = async (engine: string | undefined): Promise<void> => {
    for (const name of await removeOrphans(plan.cluster, note, dockerIds, engine))
      onProgress(`removed ${name}, which an interrupted update had left`);
    const networks = plan.network === undefined ? hostNetworks(plan) : [plan.network];
    for (const name of new Set(networks.map((network) => network.name)))
      await removeOrphanedNetwork(plan, name, dockerIds, engine);
  };
  const clearHost = async (key: string): Promise<void> => {
    if (hasBegun && !cleared.has(key)) cleared.set(key, onHost(plan, key, clear));
    await cleared.get(key);
  };
  const begin = async (): Promise<void> => {
    reserved = await reserveName(change).catch(report);
    // Record a new cluster's plan now, so that `logs` finds the cluster if its first update fails.
    if (change.before?.applied === undefined) {
      recordProgramPlan(plan);
      // `pulumi destroy` leaves the journal of an earlier cluster with this name.
      deleteDrillJournal(plan.cluster);
    }
    const { readyToChange } = await import("../../core/change/before-change.js");
    await readyToChange(change, { onProgress, isRetry }).catch(report);
    hasBegun = true;
    // The network of a local cluster waits for nothing else.
    if (plan.network !== undefined) await clearHost(localHost);
  };
  return {
    number,
    isRetry,
    id: change.after.ownership.id,
    begin: isDue ? begin : undefined,
    // A new name is random, so a saved plan must not contain it.
    note: storedNote === undefined && pulumi.runtime.isDryRun() ? unknownOutput() : note,
    clearHost,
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
      if (applied === undefined) return undefined;
      if (hasBegun && change.before?.applied !== undefined) {
        const { finishUpdate } = await import("../../core/change/after-change.js");
        await finishUpdate(change, { isRetry, onProgress }).catch(report);
      }
      return { ...applied, update: number };
    },
    stored: () => recordProgramPlan(plan),
  };
}

/** Whether the change affects a container or its Mesos, or may have to remove an app that Pulumi does not know. */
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

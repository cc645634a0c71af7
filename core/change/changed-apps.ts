import { appDrift, outdatedApps } from "../apps/apply";
import { marathonOf } from "../apps/client";
import { allApps } from "../apps/guard";
import { AppError, tryRequest } from "../apps/requests";
import { appIds } from "../model/spec/app-definition";
import { expectedFailure } from "../connection/failure";
import { withHosts } from "../connection/host-links";
import {
  type AppDrift,
  type AppUpdate,
  editedEntries,
  entriesToCompare,
  entriesToCheck,
  type InMarathon,
  withLiveApps,
} from "../update/losses/live-apps";
import type { Change } from "../model/changes";
import type { PreparedCluster } from "../model/cluster-change";
import { withSecrets } from "../plan/containers/app-secrets";
import type { ClusterPlan } from "../model/plan";
import { secretsOfApps } from "./apps";

/**
 * Adds what an update does to the apps that were added or changed in Marathon, or by an update that failed.
 * @param running the part of the cluster that can be reached
 */
export async function inspectApps(
  running: ClusterPlan,
  after: PreparedCluster,
  update: AppUpdate,
  changes: readonly Change[],
): Promise<readonly Change[]> {
  const hasApps = [update.applied, update.attempted, update.wanted].some((apps) => apps.length > 0);
  const isAffected =
    (hasApps && (update.restores || update.operations.length > 0 || update.attempted.length > 0)) ||
    entriesToCheck(update).length > 0 ||
    changes.some(({ losses }) => losses.some(({ what }) => what === "marathon-state"));
  if (!isAffected || running.readiness.nodes.every(({ role }) => role !== "marathon")) return changes;
  const found = await queryMarathon(running, after, update).catch((error: unknown) => {
    if (error instanceof AppError || expectedFailure(error) !== undefined) return undefined;
    throw error;
  });
  return withLiveApps(changes, update, found);
}

function queryMarathon(
  running: ClusterPlan,
  after: PreparedCluster,
  update: AppUpdate,
): Promise<InMarathon | undefined> {
  return withHosts(running.readiness.hosts, async (links) => {
    const client = marathonOf(running.readiness, links);
    const answer = await tryRequest(client, "GET", "/v2/leader");
    if (answer instanceof Error || answer.status !== 200) return undefined;
    const entries = entriesToCompare(update);
    const unsure = entriesToCheck(update);
    const secrets = await secretsOfApps({ ...after, plan: { ...running, apps: [...entries, ...unsure] } });
    const drift = new Map<string, AppDrift>();
    for (const entry of entries) {
      const found = await appDrift(client, withSecrets(entry, secrets));
      if (found !== undefined) drift.set(entry.id, found);
    }
    const outdated = new Set<string>();
    for (const entry of unsure)
      for (const id of await outdatedApps(client, withSecrets(entry, secrets))) outdated.add(id);
    const untouched = new Set<string>();
    // The earlier values of secrets are not known, so an entry that has any cannot be compared.
    for (const entry of editedEntries(update).filter(({ secretEnv }) => secretEnv === undefined))
      if ((await appDrift(client, entry)) === undefined)
        for (const id of appIds(entry.definition)) untouched.add(id);
    return { apps: await allApps(client, "/"), drift, outdated, untouched };
  });
}

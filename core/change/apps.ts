import { applyApps, restoreApps } from "../apps/apply";
import { marathonOf } from "../apps/client";
import { deleteLeftApps } from "../apps/remove";
import { AppError, tryRequest, type AppClient } from "../apps/requests";
import { abandonedApps } from "./abandoned-apps";
import type { ClusterChange, PreparedCluster } from "../model/cluster-change";
import { type AppSecrets, needsPassword, secretNamesOf, withSecrets } from "../plan/containers/app-secrets";
import { contentsOf } from "../plan/contents";
import type { AppPlan } from "../model/plan";
import { withHosts } from "../connection/host-links";
import { PreconditionError } from "../base/errors";
import { remainingPlan } from "../inventory/deployed";
import { located } from "../records/host-record";
import { fileOfNode, hasGeneratedLogins, passwordsIn } from "../security/passwords";
import { readContents } from "../system/secrets";
import { flagFilePath } from "../model/node-paths";

type OnProgress = (line: string) => void;

/**
 * Restores Marathon apps that were changed by hand, because Pulumi only redeploys an app when the config
 * changes.
 * @returns the message for the user, or undefined if all apps match the config and are healthy
 */
export function keepApps(cluster: PreparedCluster, onProgress: OnProgress): Promise<string | undefined> {
  return withApps(cluster, (client, apps) => restoreApps(client, apps, onProgress));
}

/**
 * Deploys the apps of a cluster that has been reset.
 * @returns the message for the user, or undefined if all apps are healthy
 */
export function deployApps(cluster: PreparedCluster, onProgress: OnProgress): Promise<string | undefined> {
  return withApps(cluster, (client, apps) => applyApps(client, apps, () => true, onProgress));
}

/**
 * Sends the apps that Marathon lacks, as after an update that ended it and was undone.
 * @returns the message for the user, or undefined if all apps are healthy
 */
export function sendLostApps(cluster: PreparedCluster, onProgress: OnProgress): Promise<string | undefined> {
  return withApps(cluster, (client, apps) => applyApps(client, apps, () => false, onProgress));
}

async function withApps(
  cluster: PreparedCluster,
  work: (client: AppClient, apps: readonly AppPlan[]) => Promise<void>,
): Promise<string | undefined> {
  const { apps: planned, readiness } = located(cluster.plan);
  if (planned.length === 0) return undefined;
  const secrets = await secretsOfApps(cluster);
  const apps = planned.map((app) => withSecrets(app, secrets));
  try {
    await withHosts(readiness.hosts, (links) =>
      work(marathonOf(readiness, links, cluster.accepted?.apps), apps),
    );
    return undefined;
  } catch (error) {
    if (error instanceof AppError) return `${cluster.plan.cluster} is not ready: ${error.message}`;
    throw error;
  }
}

/** Reads the password from a master, because the spec of a warm cluster does not have the one in use. */
export async function secretsOfApps({ spec, plan }: PreparedCluster): Promise<AppSecrets> {
  const names = plan.apps.flatMap(secretNamesOf);
  const { secrets } = readContents(contentsOf(spec).filter(({ name }) => names.includes(name)));
  const master = plan.apps.some(needsPassword) ? plan.containers.find(hasGeneratedLogins) : undefined;
  const { test = "" } =
    master === undefined ? {} : passwordsIn(await fileOfNode(plan, master, flagFilePath("credentials")));
  return { secrets, password: test };
}

/**
 * Removes apps that failed their first deployment and were then deleted from the config. Marathon still runs these
 * apps, but Pulumi cannot delete them because it never recorded them. Does nothing if Marathon is down, so as not
 * to block an update that might repair Marathon.
 * @throws PreconditionError if Marathon fails to remove an app
 */
export async function removeAbandonedApps(
  { before, after }: ClusterChange,
  onProgress: OnProgress,
): Promise<void> {
  const abandoned = abandonedApps({ before, after });
  const running = before && remainingPlan(before);
  if (running === undefined || abandoned.length === 0) return;
  await withHosts(running.readiness.hosts, async (links) => {
    const client = marathonOf(running.readiness, links, after.accepted?.apps);
    const answer = await tryRequest(client, "GET", "/v2/leader");
    if (answer instanceof Error || answer.status !== 200) return;
    try {
      await deleteLeftApps(client, abandoned, after.plan.apps, onProgress);
    } catch (error) {
      throw error instanceof AppError ? new PreconditionError(error.message) : error;
    }
  });
}

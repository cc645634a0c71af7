import { keepApp } from "../../../components/apps/apply";
import { MarathonClient } from "../../../components/apps/client";
import { appIds, groupIds } from "../../../components/apps/definition";
import { appInput } from "../../../components/apps/input";
import { deleteApp } from "../../../components/apps/remove";
import { AppError, tryRequest } from "../../../components/apps/requests";
import type { ClusterChange } from "../../../plan/cluster-change";
import type { ClusterPlan } from "../../../plan/types";
import { withHosts } from "../../../engine/hosts";
import { PreconditionError } from "../../../engine/precondition";
import { located } from "../inventory/host-addresses";

/**
 * Restores Marathon apps that were changed by hand, because Pulumi only redeploys an app when the config
 * changes.
 * @returns a description of the problem, or undefined if all apps match the config and are healthy
 */
export async function keepApps(
  { apps, readiness }: Pick<ClusterPlan, "apps" | "readiness">,
  say: (line: string) => void,
): Promise<string | undefined> {
  if (apps.length === 0) return undefined;
  try {
    await withHosts(readiness.hosts, async (links) => {
      for (const app of apps) {
        const { marathons } = appInput(app, readiness);
        await keepApp(new MarathonClient(marathons, links), app, say);
      }
    });
    return undefined;
  } catch (error) {
    if (error instanceof AppError) return error.message;
    throw error;
  }
}

/**
 * Removes apps that failed their first deployment and were then deleted from the config. Marathon still runs these
 * apps, but Pulumi cannot delete them because it never recorded them. Does nothing if Marathon is down, so as not
 * to block an update that might repair Marathon.
 * @throws PreconditionError if Marathon fails to remove an app
 */
export async function removeAbandonedApps(
  { before, after }: ClusterChange,
  say: (line: string) => void,
): Promise<void> {
  const apps = after.plan.apps.flatMap(({ definition }) => appIds(definition));
  const groups = after.plan.apps.flatMap(({ definition }) => groupIds(definition));
  const abandoned = (before?.untrackedApps ?? []).filter(
    ({ id, kind }) => !(kind === "app" ? apps : groups).includes(id),
  );
  if (before?.plan === undefined || abandoned.length === 0) return;
  const { hosts, nodes } = located(before.plan).readiness;
  await withHosts(hosts, async (links) => {
    const client = new MarathonClient(
      nodes.filter(({ role }) => role === "marathon"),
      links,
    );
    const answer = await tryRequest(client, "GET", "/v2/leader");
    if (answer instanceof Error || answer.status !== 200) return;
    try {
      for (const app of abandoned) {
        const nested = [...apps, ...groups].filter((id) => id.startsWith(`${app.id}/`));
        await deleteApp(client, { ...app, nested }, say);
      }
    } catch (error) {
      throw error instanceof AppError ? new PreconditionError(error.message) : error;
    }
  });
}

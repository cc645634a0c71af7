import type { SentApps } from "../model/app-input";
import type { AppPlan } from "../model/plan";
import { applyApps } from "./apply";
import { deleteLeftApps } from "./remove";
import type { AppClient } from "./requests";

/**
 * Takes Marathon from the apps of the last successful deployment to these. Without such a record, as in a stack of an
 * earlier release, an app without a revision counts as sent if Marathon has it.
 */
export async function updateApps(
  client: AppClient,
  apps: readonly AppPlan[],
  { sent }: SentApps,
  onProgress: (line: string) => void,
): Promise<SentApps> {
  // Removing comes first, because a new app may need the id or the resources of an old one.
  await deleteLeftApps(client, sent, apps, onProgress);
  const revisions = new Map(sent.map(({ id, revision }) => [id, revision]));
  await applyApps(client, apps, ({ id, revision }) => revisions.get(id) !== revision, onProgress);
  return {
    sent: apps.map(({ id, kind, revision }) => ({ id, kind, ...(revision !== undefined && { revision }) })),
  };
}

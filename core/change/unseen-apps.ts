import { marathonOf } from "../apps/client";
import { allApps, unnamedAppsText } from "../apps/guard";
import { AppError, pauseMilliseconds, tryRequest } from "../apps/requests";
import { PreconditionError } from "../base/errors";
import { waitFor } from "../base/wait";
import { downNodes } from "../checks/stopped-nodes";
import { appIds } from "../model/spec/app-definition";
import { withHosts } from "../connection/host-links";
import type { ClusterChange } from "../model/cluster-change";
import type { ClusterPlan } from "../model/plan";
import type { StepOptions } from "./step";

/** How long a Marathon that has just been started gets to answer. */
const timeoutSeconds = 60;

/**
 * Looks into the groups that could not be inspected when the update was planned, now that the stopped nodes run. Does nothing
 * if Marathon stays silent, because the update may be what repairs it. `requireDeletable` then still guards the apps.
 * @throws PreconditionError if the update would delete an app that its losses did not include
 */
export async function requireNoUnseenApps(
  { after, diff }: ClusterChange,
  { readiness }: ClusterPlan,
  { signal, onProgress }: StepOptions,
): Promise<void> {
  if (after.accepted === undefined) return;
  const groups = diff.changes
    .flatMap(({ losses }) => losses)
    .flatMap(({ what, node }) => (what === "anything" ? (node ?? []) : []));
  if (groups.length === 0) return;
  const known = [...after.accepted.apps, ...after.plan.apps.flatMap(({ definition }) => appIds(definition))];
  const nodes = readiness.nodes.filter(({ role }) => role === "marathon");
  onProgress("asking Marathon for the apps in its groups");
  const ids = await withHosts(readiness.hosts, async (links) => {
    const client = marathonOf(readiness, links);
    const { value: answers } = await waitFor(
      async () => {
        const answer = await tryRequest(client, "GET", "/v2/leader");
        if (!(answer instanceof Error) && answer.status === 200) return { state: "ready", value: true };
        const isDown = (await downNodes({ ...readiness, nodes }, links)).length === nodes.length;
        return { state: isDown ? "ready" : "waiting", value: false };
      },
      { timeoutSeconds, pauseMilliseconds, signal },
    );
    return answers ? [...(await allApps(client, "/")).keys()] : [];
  }).catch((error: unknown) => {
    if (error instanceof AppError) return [];
    throw error;
  });
  const unseen = ids.filter(
    (id) => !known.includes(id) && groups.some((group) => id.startsWith(`${group}/`)),
  );
  if (unseen.length > 0) throw new PreconditionError(unnamedAppsText(unseen));
}

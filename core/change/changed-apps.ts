import { appDrift, type Drift } from "../apps/apply";
import { marathonOf } from "../apps/client";
import { straysOf } from "../apps/remove";
import { tryRequest } from "../apps/requests";
import { appIds } from "../config/services/app-definition";
import { withHosts } from "../engine/hosts";
import { livingPlan } from "../inventory/deployed";
import { withImpact } from "../plan/changes/losses/impacts";
import type { Loss } from "../plan/changes/losses/types";
import { same } from "../base/same";
import type { Change } from "../plan/changes/types";
import type { ClusterChange } from "../plan/cluster-change";
import { withSecrets } from "../plan/containers/app-secrets";
import type { AppPlan } from "../plan/types";
import { secretsOfApps } from "./apps";
import { lossesOfRestoring } from "../plan/changes/losses/unseen";

/**
 * Describes the apps that `mesos-matrix up` restores although the file leaves them alone, because they were changed in
 * Marathon. If Marathon does not answer, any app may have been.
 */
export async function changedApps({ before, after }: ClusterChange): Promise<Change[]> {
  const running = before && livingPlan(before);
  const staying = after.plan.apps.filter((app) =>
    running?.apps.some((old) => same(old.definition, app.definition)),
  );
  if (running === undefined || staying.length === 0) return [];
  return withHosts(running.readiness.hosts, async (links) => {
    const client = marathonOf(running.readiness, links);
    const answer = await tryRequest(client, "GET", "/v2/leader");
    if (answer instanceof Error || answer.status !== 200) return staying.map(unseen);
    const secrets = await secretsOfApps({ ...after, plan: { ...running, apps: staying } });
    const changes: Change[] = [];
    for (const app of staying) {
      changes.push(...(await straysOf(client, app)).map(({ id }) => removing(id, app)));
      const drift = await appDrift(client, withSecrets(app, secrets));
      if (drift !== undefined) changes.push(restoring(app, drift));
    }
    return changes;
  });
}

function restoring(entry: AppPlan, { id, text: what, changed }: Drift): Change {
  const loss = { node: id, why: "mesos-matrix up restores the app as the file has it" };
  const isReplaced = changed.some((setting) => setting !== "instances");
  const losses: Loss[] = [
    ...(changed.includes("instances") ? [{ ...loss, what: "app-scale", certainty: "certain" } as const] : []),
    ...(changed.length === 0
      ? []
      : [{ ...loss, what: "app-tasks", certainty: isReplaced ? "certain" : "possible" } as const]),
    // The whole group is sent again, and its other apps were not compared.
    ...appIds(entry.definition)
      .filter((other) => other !== id)
      .flatMap((node) =>
        (["app-scale", "app-tasks"] as const).map((held): Loss => ({
          ...loss,
          node,
          what: held,
          certainty: "possible",
        })),
      ),
  ];
  const reasons = [{ what, key: "nothing: done in Marathon" }];
  return withImpact(
    { subject: `app ${id}`, reasons, touched: [], consequences: [], dangers: [] },
    { losses, kept: [] },
  );
}

function unseen(entry: AppPlan): Change {
  const reasons = [
    { what: "Marathon does not answer, so the app cannot be compared", key: "nothing: done in Marathon" },
  ];
  return withImpact(
    { subject: `app ${entry.id}`, reasons, touched: [], consequences: [], dangers: [] },
    { losses: lossesOfRestoring(entry), kept: [] },
  );
}

function removing(stray: string, group: AppPlan): Change {
  const reasons = [
    { what: `${stray} was added to ${group.id} in Marathon`, key: "nothing: done in Marathon" },
  ];
  const why = "mesos-matrix up removes what the file's group does not list";
  return withImpact(
    { subject: `app ${stray}`, reasons, touched: [], consequences: [], dangers: [] },
    { losses: [{ what: "app-tasks", node: stray, certainty: "certain", why }], kept: [] },
  );
}

import { shortDigest } from "../base/short-digest";
import { same } from "../base/same";
import type { ClusterPlan } from "../model/plan";

/**
 * Gives a new revision to each app that is new or has another definition. The revision comes from the earlier plan rather
 * than from the definition, so that undoing an edit whose update failed halfway sends the app again.
 */
export function withAppRevisions(plan: ClusterPlan, before: ClusterPlan): ClusterPlan {
  const earlier = new Map(before.apps.map((app) => [app.id, app]));
  const next = shortDigest(JSON.stringify(before.apps.map(({ id, revision }) => [id, revision]).sort()));
  const apps = plan.apps.map((app) => {
    const old = earlier.get(app.id);
    const revision = old !== undefined && same(old.definition, app.definition) ? old.revision : next;
    return revision === undefined ? app : { ...app, revision };
  });
  return { ...plan, apps };
}

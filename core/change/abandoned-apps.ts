// Pure.
import type { ClusterChange } from "../model/cluster-change";
import type { AppPlan } from "../model/plan";

/**
 * Lists the entries that the command which deploys the apps may not know that it must remove: those that were never
 * recorded, those that an earlier release has deployed, and those whose id passes from an app to a group, or back.
 */
export function abandonedApps({ before, after }: Pick<ClusterChange, "before" | "after">): AppPlan[] {
  const kindOf = ({ id }: AppPlan): AppPlan["kind"] | undefined =>
    after.plan.apps.find((app) => app.id === id)?.kind;
  return [
    ...[...(before?.untrackedApps ?? []), ...(before?.inheritedApps ?? [])].filter(
      (old) => kindOf(old) === undefined,
    ),
    ...(before?.plan?.apps ?? []).filter((old) => (kindOf(old) ?? old.kind) !== old.kind),
  ];
}

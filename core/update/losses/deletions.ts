// The last guard of `mesos-matrix up`: it deletes no volume and no app that the user has not seen it plan to delete.
import { advise } from "../../base/advice";
import { list, plural } from "../../base/text";
import { same } from "../../base/same";
import type { ClusterChange, Deletions, Snapshot } from "../../model/cluster-change";
import { logicalName } from "../../model/logical-names";
import type { ClusterPlan } from "../../model/plan";

/** Lists what the user lets an update delete by going ahead with it. */
export function deletionsOf({
  diff,
  protectedVolumes = [],
}: Pick<ClusterChange, "diff" | "protectedVolumes">): Deletions {
  const operations = [...diff.operations, ...diff.changes.flatMap(({ touched }) => touched)];
  const volumes = operations.flatMap(({ kind, key, operation }) =>
    kind === "volume" &&
    (operation === "delete" || operation === "replace") &&
    !protectedVolumes.includes(key)
      ? key
      : [],
  );
  const apps = diff.changes
    .flatMap(({ losses }) => losses)
    .flatMap(({ what, node, certainty }) =>
      what.startsWith("app") && certainty === "certain" ? (node ?? []) : [],
    );
  return { volumes: [...new Set(volumes)], apps: [...new Set(apps)] };
}

/**
 * Returns the reason to refuse a plan that would delete another volume. It reads only the state and the plan, and so
 * depends on none of the rules that found the losses.
 * @param snapshot the stack's resources, read while the cluster is held
 */
export function deletionRefusal(
  plan: ClusterPlan,
  accepted: Deletions,
  snapshot: Pick<Snapshot, "volumes" | "labels"> | undefined,
): string | undefined {
  const stays = (resource: string, name: string): boolean =>
    same(snapshot?.labels, plan.labels) &&
    plan.volumes.some((volume) => logicalName(plan, volume) === resource && volume.name === name);
  const others = [...(snapshot?.volumes ?? [])].flatMap(([resource, name]) =>
    stays(resource, name) || accepted.volumes.includes(resource) ? [] : name,
  );
  if (others.length === 0) return undefined;
  return [
    `nothing changed: the update would delete the ${plural(others.length, "volume", "volumes")} ${list(others)}, which its losses did not include`,
    `review the update with ${advise("preview", "FILE")}, and run it again`,
  ].join("\n");
}

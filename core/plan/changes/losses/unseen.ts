// A comparison of two files cannot see the cluster, on which two decisions of the planner depend.
import { logicalName } from "../../logical-names";
import { movesBetween } from "../../hosts/moves";
import type { ClusterPlan } from "../../types";
import { shrinkingAgents } from "../../work-dirs";
import { ownerName } from "../owners";
import type { Change } from "../types";
import { heldIn } from "./holdings";
import { withImpact, withLosses } from "./impacts";
import { heldBy } from "./nodes";
import type { Holding, Loss } from "./types";

/**
 * Adds the losses that only a preview of the deployed cluster can rule out.
 * @param restoresApps whether the update undoes changes that were made to apps in Marathon, as `mesos-matrix up` does
 */
export function withUnseenLosses(
  changes: readonly Change[],
  before: ClusterPlan,
  after: ClusterPlan,
  restoresApps: boolean,
): Change[] {
  const unseen = new Map<string, Loss[]>();
  const add = (subject: string, losses: readonly Loss[]): void =>
    void unseen.set(subject, [...(unseen.get(subject) ?? []), ...losses]);
  const possible = (
    node: ClusterPlan["containers"][number],
    holdings: readonly Holding[],
    why: string,
  ): void =>
    add(
      ownerName(node),
      holdings.map((what) => ({ ...heldBy(what, node, after), certainty: "possible", why })),
    );
  for (const agent of shrinkingAgents(before, after)) possible(agent, heldIn("agent", "volume"), outgrown);
  const movesVoters = movesBetween(before, after).some(
    ({ role }) => role === "master" || role === "zookeeper",
  );
  const existing = new Set(before.containers.map((container) => logicalName(before, container)));
  for (const container of movesVoters ? after.containers : [])
    if (container.role === "user" && existing.has(logicalName(after, container)))
      possible(container, heldIn("user", "container"), outdated);
  for (const { id } of restoresApps && changes.length > 0 ? before.apps : [])
    add(
      `app ${id}`,
      (["app-scale", "app-tasks"] as const).map((what) => ({
        what,
        node: id,
        certainty: "possible",
        why: restored,
      })),
    );

  const announced = changes.flatMap(({ losses }) => losses);
  const isNew = ({ what, node }: Loss): boolean =>
    announced.every((one) => one.what !== what || one.node !== node);
  const unchanged = [...unseen]
    .filter(
      ([subject, losses]) => losses.some(isNew) && changes.every((change) => change.subject !== subject),
    )
    .map(([subject]) => withImpact({ subject, reasons: [], touched: [], consequences: [], dangers: [] }));
  return [...changes, ...unchanged].map((change) =>
    withLosses(change, (unseen.get(change.subject) ?? []).filter(isNew)),
  );
}

const outgrown =
  "an agent needs an empty work_dir if it has any reservations that no longer fit in its resources";
const outdated = "the container is recreated if none of the masters or servers in its variables stays";
const restored = "mesos-matrix up undoes the changes that were made to the app in Marathon";

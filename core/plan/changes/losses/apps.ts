// Marathon holds each app's scale, and keeps it in ZooKeeper. The app's tasks run for as long as Marathon wants them.
import { COMMAND } from "../../logical-names";
import type { AppPlan } from "../../types";
import { changedFields } from "../apps";
import type { Owner } from "../owners";
import type { Transition } from "./nodes";
import type { Impact, Loss } from "./types";

type Verdicts = Readonly<Partial<Record<"app-tasks" | "app-scale", Pick<Loss, "certainty" | "why">>>>;

/**
 * Returns the impact on each app, with the part of the cluster whose change causes it.
 * @param mayLoseState whether ZooKeeper may lose its data
 */
export function impactsOnApps(
  { before, after, operations }: Transition,
  owners: readonly Owner[],
  mayLoseState: boolean,
): (Impact & { readonly subject: string })[] {
  const marathon = owners.find(({ role }) => role === "marathon");
  const doubt = mayLoseState ? zookeeperDoubt : marathon && marathonDoubt(marathon);
  return before.apps.flatMap((old) => {
    const isSent = operations.some(({ kind, key }) => kind === "app" && key === COMMAND.app(old.key));
    const now = after.apps.find(({ id }) => id === old.id);
    // Only a changed secret sends an app again although the plan stays.
    const own = isSent ? whenSent(old, now, before === after) : {};
    const impact = (subject: string, verdicts: Verdicts): Impact & { readonly subject: string } => ({
      subject,
      losses: (["app-tasks", "app-scale"] as const).flatMap((what) =>
        verdicts[what] === undefined ? [] : [{ what, node: old.id, ...verdicts[what] }],
      ),
      kept: [],
    });
    if (doubt === undefined) return [impact(`app ${old.id}`, own)];
    const unknown = { certainty: "possible", why: doubt.why } as const;
    return [impact(doubt.subject, { "app-tasks": unknown, "app-scale": unknown })];
  });
}

const zookeeperDoubt = { subject: "zookeeper", why: "Marathon keeps its apps in ZooKeeper" };

/** A Marathon of the same image takes over the state in ZooKeeper. No rule says so for another one. */
function marathonDoubt({ name, before: [old], after: [now] }: Owner): typeof zookeeperDoubt | undefined {
  if (old === undefined || old.image === now?.image) return undefined;
  const why =
    now === undefined
      ? "Marathon is removed"
      : "it is not known whether the new Marathon reads the state of the old one";
  return { subject: name, why };
}

function whenSent(old: AppPlan, now: AppPlan | undefined, hasNewSecret: boolean): Verdicts {
  if (now?.kind !== old.kind) {
    const removed = { certainty: "certain", why: "the app is removed" } as const;
    return { "app-tasks": removed, "app-scale": removed };
  }
  const scale = { certainty: "possible", why: "Marathon gets the file's number of instances again" } as const;
  const isReplaced = hasNewSecret || changedFields(old, now).some((name) => name !== "instances");
  const tasks = isReplaced
    ? ({ certainty: "certain", why: "Marathon replaces them, within the app's upgradeStrategy" } as const)
    : scale;
  return { "app-scale": scale, "app-tasks": tasks };
}

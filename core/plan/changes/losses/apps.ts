// Marathon holds each app's scale, and keeps it in ZooKeeper. The app's tasks run for as long as Marathon wants them.
import { appDefinitions, appIds } from "../../../config/services/app-definition";
import { COMMAND } from "../../logical-names";
import { marathonEnd } from "../../marathon-end";
import type { AppPlan } from "../../types";
import type { Owner } from "../owners";
import { same } from "../../../base/same";
import type { Transition } from "./nodes";
import type { Held, Impact, Loss } from "./types";

type Verdict = Omit<Loss, keyof Held>;

const removed: Verdict = { certainty: "certain", why: "the app is removed" };
const replaced: Verdict = {
  certainty: "certain",
  why: "Marathon replaces them, within the app's upgradeStrategy",
};
const rescaled: Verdict = {
  certainty: "possible",
  why: "Marathon gets the file's number of instances again",
};

/**
 * Returns the impact on Marathon and its apps, with the part of the cluster whose change causes it.
 * @param mayLoseState whether ZooKeeper may lose its data
 */
export function impactsOnApps(
  { before, after, operations }: Transition,
  owners: readonly Owner[],
  mayLoseState: boolean,
): (Impact & { readonly subject: string })[] {
  if (before.readiness.nodes.every(({ role }) => role !== "marathon")) return [];
  const everything: Held[] = [
    { what: "marathon-state" },
    ...before.apps.flatMap(({ definition }) => appIds(definition)).flatMap(heldFor),
  ];
  const all = (subject: string, verdict: Verdict): (Impact & { subject: string })[] => [
    { subject, losses: everything.map((held) => ({ ...held, ...verdict })), kept: [] },
  ];
  const end = marathonEnd(before, after);
  if (end !== undefined)
    return all("marathon", {
      certainty: "certain",
      why: end.why,
      ...(end.hasSuccessor && { danger: "marathon-state-loss" }),
    });
  if (mayLoseState)
    return all("zookeeper", { certainty: "possible", why: "Marathon keeps its state in ZooKeeper" });
  const touched = new Set(operations.flatMap(({ kind, key }) => (kind === "app" ? key : [])));
  const isRestarted = owners.some(
    ({ role, replaced, deleted }) => role === "marathon" && replaced.length + deleted.length > 0,
  );
  return [
    // Whether the tasks stay also depends on their agents.
    {
      subject: "marathon",
      losses: [],
      kept: isRestarted ? everything.filter(({ what }) => what !== "app-tasks") : [],
    },
    ...before.apps
      .filter(({ key }) => touched.has(COMMAND.app(key)))
      .map((old) => {
        const now = after.apps.find(({ id }) => id === old.id);
        // Only a changed secret updates an app although the plan stays.
        return { subject: `app ${old.id}`, losses: lossesOf(old, now, before === after), kept: [] };
      }),
  ];
}

function heldFor(id: string): [tasks: Held, scale: Held] {
  return [
    { what: "app-tasks", node: id },
    { what: "app-scale", node: id },
  ];
}

/** Judges each app of an entry by itself, because Marathon leaves the unchanged apps of a group alone. */
function lossesOf(old: AppPlan, now: AppPlan | undefined, hasNewSecret: boolean): Loss[] {
  if (
    now !== undefined &&
    same(old.definition, now.definition) &&
    old.revision === now.revision &&
    !hasNewSecret
  )
    return [];
  const successors = new Map(now === undefined ? [] : appDefinitions(now.definition));
  return appDefinitions(old.definition).flatMap(([id, definition]): Loss[] => {
    const [successor, [tasks, scale]] = [successors.get(id), heldFor(id)];
    if (successor === undefined) return [tasks, scale].map((held) => ({ ...held, ...removed }));
    const usesNewSecret = hasNewSecret && old.kind === "app";
    const isReplaced =
      usesNewSecret || !same({ ...definition, instances: 0 }, { ...successor, instances: 0 });
    return [
      { ...tasks, ...(isReplaced ? replaced : rescaled) },
      { ...scale, ...rescaled },
    ];
  });
}

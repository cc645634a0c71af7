// Marathon holds each app's scale, and keeps it in ZooKeeper. The app's tasks run for as long as Marathon wants them.
import { valueAt } from "../../base/json";
import { appDefinitions } from "../../model/spec/app-definition";
import { objects } from "../../model/spec/app-json";
import type { JsonObject, JsonValue } from "../../model/spec/spec";
import { COMMAND } from "../../model/logical-names";
import { marathonEnd } from "../changes/marathon-end";
import type { AppPlan } from "../../model/plan";
import type { Owner } from "../changes/owners";
import { same } from "../../base/same";
import { count } from "../../base/text";
import type { Transition } from "./nodes";
import type { Held, Impact, Loss } from "../../model/losses";

type Verdict = Omit<Loss, keyof Held>;

export const whyOfApp: Readonly<Record<"replaced" | "resent" | "restored" | "newSecret", string>> = {
  replaced: "Marathon replaces them, within the app's upgradeStrategy",
  resent: "Marathon gets the file's number of instances again",
  restored: "the update restores the app as the file has it",
  newSecret: "Marathon gets the app again, with the present secret",
};

const removed: Verdict = { certainty: "certain", why: "the app is removed" };
const replaced: Verdict = { certainty: "certain", why: whyOfApp.replaced };
const rescaled: Verdict = { certainty: "possible", why: whyOfApp.resent };

/** Whether something is lost only because an app was changed in Marathon, which no file shows. */
export function undoesMarathonEdit({ why }: Loss): boolean {
  return why === whyOfApp.resent || why === whyOfApp.restored;
}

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
    ...before.apps
      .flatMap(({ definition }) => appDefinitions(definition))
      .flatMap(([id, definition]) => [...heldFor(id), ...volumesOfApp(id, definition)]),
  ];
  const all = (subject: string, verdict: Verdict): (Impact & { subject: string })[] => [
    { subject, losses: everything.map((held) => withMarathonState(held, verdict)), kept: [] },
  ];
  const end = marathonEnd(before, after);
  if (end !== undefined)
    return all("marathon", { certainty: "certain", why: end.why, danger: "marathon-state-loss" });
  const touched = new Set(operations.flatMap(({ kind, key }) => (kind === "app" ? key : [])));
  const ofEntries = before.apps
    .filter(({ key }) => touched.has(COMMAND.app(key)))
    .map((old) => ({ subject: `app ${old.id}`, losses: lossesOf(old, after.apps), kept: [] }));
  // If the state survives after all, the update still removes and replaces apps.
  if (mayLoseState)
    return [
      ...all("zookeeper", { certainty: "possible", why: "Marathon keeps its state in ZooKeeper" }),
      ...ofEntries,
    ];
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
    ...ofEntries,
  ];
}

export function heldFor(id: string): [tasks: Held, scale: Held] {
  return [
    { what: "app-tasks", node: id },
    { what: "app-scale", node: id },
  ];
}

/** Describes a holding that is lost with Marathon's state. Mesos keeps the persistent volumes of a removed framework. */
export function withMarathonState(held: Held, verdict: Verdict): Loss {
  const orphaned =
    held.what === "app-volume" ? "; the files stay on their agents, but no app gets them again" : "";
  return { ...verdict, ...held, why: verdict.why + orphaned };
}

/** An app has its volumes under `container`, and a pod at the top. */
export function volumesOfApp(id: string, definition: JsonObject): Held[] {
  const volumes = (valueAt(definition, ["container", "volumes"]) ?? definition.volumes) as
    | JsonValue
    | undefined;
  return objects(volumes)
    .filter(({ persistent }) => (persistent ?? undefined) !== undefined)
    .map(({ containerPath, name }) => containerPath ?? name)
    .map((volume) => ({ what: "app-volume", node: id, ...(typeof volume === "string" && { volume }) }));
}

/** Marathon destroys an app's persistent volumes with it. Source: mesosphere/marathon docs/docs/persistent-volumes.md. */
export function lossesOfRemovedApp(id: string, definition: JsonObject): Loss[] {
  return [
    ...heldFor(id).map((held) => ({ ...held, ...removed })),
    ...volumesOfApp(id, definition).map((held): Loss => ({ ...held, ...removed, danger: "data-deleted" })),
  ];
}

/** Judges each app of an entry by itself, because Marathon leaves the unchanged apps of a group alone. */
function lossesOf(old: AppPlan, entries: readonly AppPlan[]): Loss[] {
  const now = entries.find(({ id }) => id === old.id);
  if (now !== undefined && same(old.definition, now.definition) && old.revision === now.revision) return [];
  // An app stays if it moves to another entry, such as a new group around it.
  const successors = new Map(entries.flatMap(({ definition }) => appDefinitions(definition)));
  return appDefinitions(old.definition).flatMap(([id, definition]): Loss[] => {
    const successor = successors.get(id);
    if (successor === undefined) return lossesOfRemovedApp(id, definition);
    const [tasks, scale] = heldFor(id);
    const isReplaced = !same({ ...definition, instances: 0 }, { ...successor, instances: 0 });
    const verdicts = [
      scaledDown(definition, successor) ?? [],
      isReplaced && successor.instances !== 0 ? replaced : [],
    ].flat();
    return [
      ...(verdicts.length > 0 ? verdicts : [rescaled]).map((verdict) => ({ ...tasks, ...verdict })),
      { ...scale, ...rescaled },
    ];
  });
}

function scaledDown(
  { instances: from = 1 }: JsonObject,
  { instances: to = 1 }: JsonObject,
): Verdict | undefined {
  if (typeof from !== "number" || typeof to !== "number" || to >= from) return undefined;
  const why = `the app is scaled from ${from} to ${count(to, "instance")}`;
  return { certainty: "certain", why, ...(to > 0 && { instances: from - to }) };
}

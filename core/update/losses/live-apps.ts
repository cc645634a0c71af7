// Marathon may have apps that no file lists, and may have changed those that it does. This settles the losses of apps with
// what Marathon showed.
import { appDefinitions, appIds, groupIds } from "../../model/spec/app-definition";
import type { JsonObject } from "../../model/spec/spec";
import { same } from "../../base/same";
import { COMMAND } from "../../model/logical-names";
import type { AppPlan } from "../../model/plan";
import type { Change, ResourceOperation } from "../../model/changes";
import { heldFor, lossesOfRemovedApp, volumesOfApp, whyOfApp, withMarathonState } from "./apps";
import { revised, withImpact } from "./impacts";
import type { Held, Loss } from "../../model/losses";
import { lossesOfRestoring } from "./unseen";

/** The entries of `apps` before and after an update. */
export interface AppUpdate {
  /** The entries as the stack has them. */
  readonly applied: readonly AppPlan[];
  /** The entries of an update that did not finish, which Marathon may have got. */
  readonly attempted: readonly AppPlan[];
  readonly wanted: readonly AppPlan[];
  readonly operations: readonly ResourceOperation[];
  /** Whether the update also undoes what was changed in Marathon, as `mesos-matrix up` does. */
  readonly restores: boolean;
  /** Whether the update sends the entries that Marathon lacks, although they have not changed. */
  readonly resends: boolean;
}

/** How the first changed app of an entry differs from its definition. */
export interface AppDrift {
  readonly id: string;
  readonly text: string;
  /** The settings that differ. Empty if the app is missing. */
  readonly changed: readonly string[];
}

export interface InMarathon {
  /** The definitions of all apps and pods, by id. */
  readonly apps: ReadonlyMap<string, JsonObject>;
  /** By the id of the entry, for those of `entriesToCompare`. */
  readonly drift: ReadonlyMap<string, AppDrift>;
  /** The ids of the apps of `entriesToCheck` that Marathon lacks, or has with another secret. */
  readonly outdated: ReadonlySet<string>;
  /** The ids of the apps of `editedEntries` that Marathon has just as the stack does. */
  readonly untouched?: ReadonlySet<string>;
}

const inMarathon = "nothing: done in Marathon";

/** Lists the entries that the update sends again if Marathon has changed them, although the file has not. */
export function entriesToCompare(update: AppUpdate): AppPlan[] {
  return sentEntries(update).filter((app) =>
    update.applied.some((old) => same(old.definition, app.definition)),
  );
}

/** Lists the stack's entries that the file changes or removes. */
export function editedEntries({ applied, wanted }: AppUpdate): AppPlan[] {
  return applied.filter((old) => wanted.every((app) => !same(old.definition, app.definition)));
}

/** Lists the entries for which `pulumi up` does more than their definitions show, if Marathon lacks an app or a secret. */
export function entriesToCheck(update: AppUpdate): AppPlan[] {
  const sent = sentEntries(update);
  return update.wanted.filter((entry) =>
    entry.secretEnv === undefined
      ? update.resends && entry.kind === "group" && !sent.includes(entry)
      : !update.restores,
  );
}

/** @param found undefined if Marathon does not answer */
export function withLiveApps(
  changes: readonly Change[],
  update: AppUpdate,
  found: InMarathon | undefined,
): Change[] {
  const listed = new Map(
    [...update.applied, ...update.attempted].flatMap(({ definition }) => appDefinitions(definition)),
  );
  const apps = found?.apps ?? listed;
  const heldBy = (id: string): Held[] => [
    { what: "app", node: id },
    ...heldFor(id),
    ...volumesOfApp(id, apps.get(id) ?? {}),
  ];
  const settled = changes.map((change) =>
    revised(change, (loss) => {
      const { what, node = "" } = loss;
      if (what === "marathon-state") {
        const others = [...apps.keys()].filter((id) => !listed.has(id));
        return [loss, ...others.flatMap(heldBy).map((held) => withMarathonState(held, loss))];
      }
      if (loss.why === whyOfApp.resent && found?.untouched?.has(node) === true) return [];
      return what.startsWith("app") && found?.apps.has(node) === false ? [] : [loss];
    }),
  );
  const losses = settled.flatMap((change) => change.losses);
  if (losses.some(({ what, certainty }) => what === "marathon-state" && certainty === "certain"))
    return settled;

  const announced = (one: Loss): boolean =>
    losses.some((loss) =>
      (["what", "node", "volume", "certainty", "danger"] as const).every((key) => loss[key] === one[key]),
    );
  const deleted = [...apps].flatMap(([id, definition]) => {
    const why = whyDeleted(id, listed.has(id), update, found);
    if (why === undefined) return [];
    const own: Loss[] = [
      // No file can bring back an app that only Marathon knows.
      ...(listed.has(id)
        ? []
        : [{ what: "app", node: id, certainty: "certain", why, danger: "data-deleted" } as const]),
      ...lossesOfRemovedApp(id, definition).map((loss) => ({ ...loss, why })),
    ].filter((loss) => !announced(loss));
    const reason = listed.has(id)
      ? { what: `Marathon still has ${id}`, key: "apps", edit: { action: `Remove the app ${id}` } }
      : {
          what: `${id} was added in Marathon`,
          key: inMarathon,
          edit: { action: `Remove the app ${id}`, note: `It was added in Marathon, and ${why}.` },
        };
    return own.length === 0 ? [] : [appChange(id, reason, own)];
  });
  return [
    ...settled,
    ...deleted,
    ...(found === undefined
      ? unseen(update)
      : [
          ...overwritten(update, found),
          ...restored(update, found),
          ...withNewSecrets(update, found, losses),
        ]),
  ];
}

/** Mirrors `deleteLeftApps` and `removeStrays` in core/apps/remove.ts. */
function whyDeleted(
  id: string,
  isListed: boolean,
  update: AppUpdate,
  found: InMarathon | undefined,
): string | undefined {
  if (update.wanted.some(({ definition }) => appIds(definition).includes(id))) return undefined;
  if (isListed) return "the app is removed";
  const contains = (group: AppPlan): boolean => id.startsWith(`${group.id}/`);
  const removed = removedGroups(update).find(contains);
  if (removed !== undefined) return `the group ${removed.id} is removed with all that is in it`;
  const isSent = (entry: AppPlan): boolean =>
    sentEntries(update).includes(entry) || appIds(entry.definition).some((one) => found?.outdated.has(one));
  const group = update.wanted.find((entry) => entry.kind === "group" && contains(entry) && isSent(entry));
  return group && `the file's group ${group.id} does not list it`;
}

function removedGroups({ applied, attempted, wanted }: AppUpdate): AppPlan[] {
  const staying = wanted.flatMap(({ definition }) => groupIds(definition));
  return [...applied, ...attempted].filter(({ id, kind }) => kind === "group" && !staying.includes(id));
}

function sentEntries({ wanted, operations, restores }: AppUpdate): AppPlan[] {
  return wanted.filter((app) => restores || operations.some(({ key }) => key === COMMAND.app(app.key)));
}

/** A new app of the file may exist already, because it was deployed by hand or by an update that failed. */
function overwritten({ applied, wanted }: AppUpdate, { apps }: InMarathon): Change[] {
  const known = applied.flatMap(({ definition }) => appIds(definition));
  const why = "Marathon gets the file's definition of it";
  return wanted
    .flatMap(lossesOfRestoring)
    .filter(({ what, node = "" }) => what === "app-tasks" && apps.has(node) && !known.includes(node))
    .map(({ node = "", ...loss }) =>
      appChange(
        node,
        {
          what: `Marathon has ${node} already`,
          key: "apps",
          edit: { action: `Add the app ${node}`, note: "Marathon already has an app with this id." },
        },
        [
          { ...loss, node, why },
          { ...loss, node, why, what: "app-scale" },
        ],
      ),
    );
}

function restored(update: AppUpdate, { drift }: InMarathon): Change[] {
  return entriesToCompare(update).flatMap((entry) => {
    const found = drift.get(entry.id);
    if (found === undefined) return [];
    const { id, text, changed } = found;
    const why = whyOfApp.restored;
    const isReplaced = changed.some((setting) => setting !== "instances");
    const losses: Loss[] = [
      ...(changed.includes("instances")
        ? [{ what: "app-scale", node: id, certainty: "certain", why } as const]
        : []),
      ...(changed.length === 0
        ? []
        : [{ what: "app-tasks", node: id, certainty: isReplaced ? "certain" : "possible", why } as const]),
      // The whole group is sent again, and its other apps were not compared.
      ...lossesOfRestoring(entry).flatMap((loss) => (loss.node === id ? [] : { ...loss, why })),
    ];
    const edit = { action: `Restore the app ${id}`, note: `No edit causes this: ${text}.` };
    return appChange(id, { what: text, key: inMarathon, edit }, losses);
  });
}

/** If nothing else makes the update send its apps, the difference may also be an edit in Marathon, which then stays. */
function withNewSecrets(update: AppUpdate, { apps, outdated }: InMarathon, named: readonly Loss[]): Change[] {
  const isNamed = (id: string): boolean =>
    named.some(({ what, node, certainty }) => what === "app-tasks" && node === id && certainty === "certain");
  const hasNewSecret = (id: string): boolean => outdated.has(id) && apps.has(id) && !isNamed(id);
  const why = whyOfApp.newSecret;
  return entriesToCheck(update).flatMap((entry) => {
    const [first] = appIds(entry.definition).filter(hasNewSecret);
    if (first === undefined) return [];
    // The whole group is sent again, which may undo the scaling of its other apps.
    const losses = lossesOfRestoring(entry).map((loss): Loss => {
      const isCertain = update.resends && loss.what === "app-tasks" && hasNewSecret(loss.node ?? "");
      return { ...loss, why, certainty: isCertain ? "certain" : "possible" };
    });
    return appChange(
      first,
      {
        what: `Marathon has another value of a secret of ${first}`,
        key: "apps",
        edit: { action: `Update the app ${first}`, settings: [{ key: "secret", how: "changed" }] },
      },
      losses,
    );
  });
}

/** `mesos-matrix up` deletes no app that it has not named, whereas `pulumi up` needs consent for each group that it may send. */
function unseen(update: AppUpdate): Change[] {
  const edit = {
    action: "Send the apps again",
    note: "Marathon does not answer, so they cannot be compared.",
  };
  const reason = { what: "Marathon does not answer, so the app cannot be compared", key: inMarathon, edit };
  const restorable = update.restores
    ? entriesToCompare(update)
    : update.wanted.filter(({ secretEnv }) => secretEnv !== undefined);
  const sent = [...sentEntries(update), ...(update.resends ? entriesToCheck(update) : [])];
  const groups = [...removedGroups(update), ...sent.filter(({ kind }) => kind === "group")];
  const verdict: Pick<Loss, "why" | "danger"> = update.restores
    ? { why: "apps may have been added to this group in Marathon; the update stops if it finds any" }
    : { why: "apps that were added to this group in Marathon are deleted", danger: "data-deleted" };
  const groupIdsAtRisk = groups.map(({ id }) => id);
  return [...new Set([...restorable.map(({ id }) => id), ...groupIdsAtRisk])].map((id) =>
    appChange(id, reason, [
      ...restorable.filter((entry) => entry.id === id).flatMap(lossesOfRestoring),
      ...(groupIdsAtRisk.includes(id)
        ? [{ what: "anything", node: id, certainty: "possible", ...verdict } as const]
        : []),
    ]),
  );
}

function appChange(id: string, reason: Change["reasons"][number], losses: readonly Loss[]): Change {
  const change = { subject: `app ${id}`, reasons: [reason], touched: [], consequences: [], dangers: [] };
  return withImpact(change, { losses, kept: [] });
}

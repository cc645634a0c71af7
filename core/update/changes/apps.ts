import { valueAt } from "../../base/json";
import { same } from "../../base/same";
import { clip, list } from "../../base/text";
import { appDefinitions } from "../../model/spec/app-definition";
import type { JsonObject } from "../../model/spec/spec";
import type { SecretFilter } from "../../redaction/filter";
import { redactJson } from "../../redaction/in-json";
import { COMMAND } from "../../model/logical-names";
import type { AppPlan, ClusterPlan } from "../../model/plan";
import type { Edits } from "./edits";
import { indirectKeys } from "./causes";
import { changedValues } from "./changed-values";
import { differingParts, changedKeysOf } from "../rows/values";
import type {
  Consequence,
  Described,
  Edit,
  Operation,
  Reason,
  ResourceOperation,
  ChangedKey,
} from "../../model/changes";

/** Predicts the Pulumi operation for an app that is in both plans. */
export function appOperation(old: AppPlan, now: AppPlan): Operation | undefined {
  if (old.id !== now.id || old.kind !== now.kind) return "replace";
  return same(old, now) ? undefined : "update";
}

/** An app, and the entry of `apps` that has it: the app itself, or a group. */
interface Listed {
  readonly entry: AppPlan;
  readonly definition: JsonObject;
}

interface Comparison {
  /** All apps by id, because an app that moves to another entry is still the same app. */
  readonly before: ReadonlyMap<string, Listed>;
  readonly after: ReadonlyMap<string, Listed>;
  readonly filter: SecretFilter;
}

/** Describes the apps that are added to Marathon, changed or removed. */
export function appChanges(
  before: ClusterPlan,
  after: ClusterPlan,
  operations: readonly ResourceOperation[],
  edits: Edits,
): Described[] {
  const { filter } = edits;
  const comparison = { before: appsOf(before), after: appsOf(after), filter };
  const entries = [
    ...after.apps,
    ...before.apps.filter(({ key }) => after.apps.every((app) => app.key !== key)),
  ];
  return entries.flatMap((entry): Described[] => {
    const touched = operations.filter(({ kind, key }) => kind === "app" && key === COMMAND.app(entry.key));
    if (touched.length === 0) return [];
    const old = before.apps.find(({ key }) => key === entry.key);
    const i = after.apps.findIndex(({ key }) => key === entry.key);
    const now = after.apps[i];
    const place = i < 0 ? "apps" : `apps[${i}]`;
    const ids = new Set(
      [now, old].flatMap((one) => (one ? appDefinitions(one.definition) : [])).map(([id]) => id),
    );
    const ofApps = [...ids]
      .flatMap((id) => appReasons(id, place, comparison))
      .map((reason) =>
        onlyVariablesChange(edits, i)
          ? { ...reason, edit: { ...reason.edit, follows: indirectKeys } }
          : reason,
      );
    const reasons =
      old !== undefined && now !== undefined
        ? [...ofApps, ...entryReasons(old, now, place, filter)]
        : entry.kind === "group"
          ? asOneGroup(ofApps, entry, now !== undefined, place)
          : ofApps;
    return [
      {
        subject: `app ${entry.id}`,
        reasons: reasons.length > 0 ? reasons : [resent(entry, old, now, place)],
        touched,
        consequences: [...ids].flatMap((id) => scaling(id, comparison)),
        dangers: [],
      },
    ];
  });
}

/** Whether an entry was not edited, but uses variables such as `${MESOS_MATRIX_ZK}`, which other edits change. */
function onlyVariablesChange({ before, after }: Edits, index: number): boolean {
  const written = after.apps[index] ?? {};
  return JSON.stringify(written).includes("${MESOS_MATRIX_") && before.apps.some((old) => same(old, written));
}

function appsOf({ apps }: ClusterPlan): Map<string, Listed> {
  return new Map(
    apps.flatMap((entry) =>
      appDefinitions(entry.definition).map(([id, definition]) => [id, { entry, definition }]),
    ),
  );
}

function appReasons(id: string, place: string, { before, after, filter }: Comparison): Reason[] {
  const old = before.get(id);
  const now = after.get(id);
  const nodes = [id];
  if (now === undefined)
    return [{ what: `the app ${id} is gone`, key: place, edit: { action: `Remove the app ${id}`, nodes } }];
  if (old === undefined) {
    const edit = { action: `Add the app ${id}`, settings: outline(now.definition, filter), nodes };
    return [{ what: `the app ${id} is new`, key: place, edit }];
  }
  const isInGroup = now.entry.kind === "group";
  const fields = fieldChanges(old.definition, now.definition, filter);
  const verb = fields.every(({ field }) => field === "instances") ? "Scale" : "Update";
  if (fields.length > 0)
    return fields.map(({ field, what, settings }) => ({
      what: isInGroup ? `${id}: ${what}` : what,
      key: isInGroup ? place : `${place}.${field}`,
      edit: { action: `${verb} the app ${id}`, settings, nodes },
    }));
  if (old.entry.id === now.entry.id) return [];
  const where = isInGroup ? `into the group ${now.entry.id}` : `out of the group ${old.entry.id}`;
  const edit = { action: `Move the app ${id} ${where}`, nodes, note: "The app stays as it is." };
  return [{ what: `the app ${id} moves ${where}`, key: place, edit }];
}

/** A group that is added or removed with its apps is one edit. */
function asOneGroup(ofApps: readonly Reason[], { id }: AppPlan, isNew: boolean, place: string): Reason[] {
  const verb = isNew ? "Add" : "Remove";
  const own = ofApps.filter(({ edit }) => edit?.action?.startsWith(verb));
  const nodes = own.flatMap(({ edit }) => edit?.nodes ?? []);
  const settings = nodes.length === 0 ? [] : [{ key: "apps", to: list(nodes, 3) }];
  const edit: Edit = { action: `${verb} the group ${id}`, settings, nodes };
  if (ofApps.length === 0)
    return [{ what: `the group ${id} is ${isNew ? "new" : "gone"}`, key: place, edit }];
  return ofApps.map((reason) => (own.includes(reason) ? { ...reason, edit } : reason));
}

/** Lists what changes in an entry besides its apps. */
function entryReasons(old: AppPlan, now: AppPlan, place: string, filter: SecretFilter): Reason[] {
  const withoutApps = ({ kind, definition }: AppPlan): JsonObject =>
    kind === "group" ? { ...definition, apps: [], groups: [] } : {};
  const reasons: Reason[] = fieldChanges(withoutApps(old), withoutApps(now), filter).map(
    ({ field, what, settings }) => ({
      what,
      key: `${place}.${field}`,
      edit: { action: `Update the group ${now.id}`, settings },
    }),
  );
  const from = `${old.timeoutSeconds} s`;
  const to = `${now.timeoutSeconds} s`;
  if (from !== to) {
    const edit = { action: "Change the apps' deadline", settings: [{ key: "appsTimeout", from, to }] };
    reasons.push({ what: `deadline ${from} -> ${to}`, key: "appsTimeout", edit });
  }
  if (!same(old.nested, now.nested))
    reasons.push({ what: `other entries below ${now.id}`, key: "apps", edit: { follows: ["apps"] } });
  return reasons;
}

/** Explains an entry that is sent again although none of its apps has changed. */
function resent(
  { id, kind }: AppPlan,
  old: AppPlan | undefined,
  now: AppPlan | undefined,
  key: string,
): Reason {
  if (!same(old?.definition, now?.definition))
    return { what: "its apps are listed in another way", key, edit: { action: `Update the ${kind} ${id}` } };
  const edit = {
    action: `Send the ${kind} ${id} again`,
    note: "An update that did not finish may have changed it.",
  };
  return { what: "an update that did not finish may have changed it", key, edit };
}

/** The settings by which a reader recognises a new app. */
function outline(definition: JsonObject, filter: SecretFilter): ChangedKey[] {
  const shown = redactJson(definition, filter);
  const values = {
    instances: valueAt(shown, ["instances"]),
    image: valueAt(shown, ["container", "docker", "image"]),
    cmd: valueAt(shown, ["cmd"]),
  };
  return Object.entries(values).flatMap(([key, value]) =>
    value === undefined ? [] : changedKeysOf(key, undefined, value),
  );
}

/** Lists the innermost values in which two definitions differ, each with its top-level field. */
function fieldChanges(
  old: JsonObject,
  now: JsonObject,
  filter: SecretFilter,
): { field: string; what: string; settings: ChangedKey[] }[] {
  return changedFields(old, now).flatMap((field) =>
    changedValues([old[field], now[field]], filter, field).map(({ path, shown, how }) => {
      if (shown === undefined) return { field, what: `${path} ${how}`, settings: [{ key: path, how }] };
      const { from, to } = differingParts(asJson(shown[0]), asJson(shown[1]), longestValue);
      return { field, what: `${path} ${from} -> ${to}`, settings: changedKeysOf(clip(path, 60), ...shown) };
    }),
  );
}

/** The number of instances comes first, so that a row always has room for it. */
function changedFields(old: JsonObject, now: JsonObject): string[] {
  const names = new Set(["instances", ...Object.keys({ ...old, ...now }).sort()]);
  return [...names].filter((name) => !same(old[name], now[name]));
}

function scaling(id: string, { before, after }: Comparison): Consequence[] {
  const old = before.get(id);
  const now = after.get(id);
  if (old === undefined || now === undefined) return [];
  if (!same(changedFields(old.definition, now.definition), ["instances"])) return [];
  const text = `Marathon starts or ends tasks of ${id} until their number is right; the others keep running`;
  return [{ about: "tasks", text }];
}

const longestValue = 60;

function asJson(value: unknown): string {
  return value === undefined ? "none" : JSON.stringify(value);
}

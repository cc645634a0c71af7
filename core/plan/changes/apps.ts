import type { SecretFilter } from "../hidden/filter";
import { hideInJson } from "../hidden/in-json";
import type { AppPlan, ClusterPlan } from "../types";
import { changedValues } from "./changed-values";
import { same } from "../../base/same";
import type { Consequence, Described, Operation, Reason, ResourceOperation } from "./types";
import { COMMAND } from "../logical-names";

/** Predicts the Pulumi operation for an app that is in both plans. */
export function appOperation(old: AppPlan, now: AppPlan): Operation | undefined {
  if (old.id !== now.id || old.kind !== now.kind) return "replace";
  return same(old, now) ? undefined : "update";
}

/** Describes the apps that are added to Marathon, changed or removed. */
export function appChanges(
  before: ClusterPlan,
  after: ClusterPlan,
  operations: readonly ResourceOperation[],
  filter: SecretFilter,
): Described[] {
  const keys = [
    ...after.apps,
    ...before.apps.filter(({ key }) => after.apps.every((app) => app.key !== key)),
  ];
  return keys.flatMap((app): Described[] => {
    const touched = operations.filter(({ kind, key }) => kind === "app" && key === COMMAND.app(app.key));
    if (touched.length === 0) return [];
    const old = before.apps.find(({ key }) => key === app.key);
    const i = after.apps.findIndex(({ key }) => key === app.key);
    const place = i < 0 ? "apps" : `apps[${i}]`;
    const now = after.apps[i];
    return [
      {
        subject: `app ${app.id}`,
        reasons: reasonsOf(old, now, place, filter),
        touched,
        consequences: consequencesOf(old, now),
        dangers: [],
      },
    ];
  });
}

function reasonsOf(
  old: AppPlan | undefined,
  now: AppPlan | undefined,
  place: string,
  filter: SecretFilter,
): Reason[] {
  if (old === undefined) return [{ what: `the ${now?.kind ?? "app"} ${now?.id ?? ""}`, key: place }];
  if (now === undefined) return [{ what: `the ${old.kind} ${old.id} is gone`, key: place }];
  const differing = changedFields(old, now);
  const deadline =
    old.timeoutSeconds === now.timeoutSeconds
      ? []
      : [{ what: `deadline ${old.timeoutSeconds} s -> ${now.timeoutSeconds} s`, key: "appsTimeout" }];
  const reasons = differing.flatMap((name) =>
    fieldChanges(name, [old.definition[name], now.definition[name]], filter).map((what) => ({
      what,
      key: `${place}.${name}`,
    })),
  );
  const nested = same(old.nested, now.nested) ? [] : [{ what: `other entries below ${now.id}`, key: "apps" }];
  const all = [...reasons, ...deadline, ...nested];
  return all.length > 0 ? all : [{ what: "an update that did not finish may have changed it", key: place }];
}

/** Shows a field as a whole, unless something in it is hidden. Then it names the parts that changed. */
function fieldChanges(name: string, sides: readonly [unknown, unknown], filter: SecretFilter): string[] {
  if (sides.every((side) => same(side, hideInJson(side, filter, name))))
    return [`${name} ${shown(sides[0])} -> ${shown(sides[1])}`];
  return changedValues(sides, filter, name).map(({ path, shown: values, how }) =>
    values === undefined ? `${path} ${how}` : `${path} ${shown(values[0])} -> ${shown(values[1])}`,
  );
}

/** Lists the top-level fields in which two definitions differ. */
function changedFields(old: AppPlan, now: AppPlan): string[] {
  const names = new Set([...Object.keys(old.definition), ...Object.keys(now.definition)]);
  return [...names].filter((name) => !same(old.definition[name], now.definition[name])).sort();
}

function consequencesOf(old: AppPlan | undefined, now: AppPlan | undefined): Consequence[] {
  if (old === undefined || now === undefined || !same(changedFields(old, now), ["instances"])) return [];
  return [
    {
      about: "tasks",
      text: `Marathon starts or ends tasks of ${now.id} until their number is right; the others keep running`,
    },
  ];
}

/** Formats a value from an app definition as one short line. */
function shown(value: unknown): string {
  if (value === undefined) return "none";
  const text = JSON.stringify(value);
  return text.length > 60 ? `${text.slice(0, 60)}...` : text;
}

import { posix } from "node:path";
import { isDeepStrictEqual } from "node:util";
import { withTextValues } from "../config/services/app-values";
import type { JsonObject, JsonValue } from "../config/spec";
import { DEFAULTS, defaultUpgradeStrategy } from "./defaults";
import { isList } from "../config/services/app-json";
import { isMapping } from "../base/json";
import { inNewNotation } from "./notation";

type Value = JsonValue | undefined;

/** Matches the app settings whose keys are user-defined, such as `env`. Drift detection compares all of their keys. */
const FREE_FORM = /(?:^|\.)(?:env|labels|secrets)$/;
/** The app settings that Marathon stores as sets, and may therefore return in a different order. */
const SETS = new Set(["constraints", "healthChecks", "acceptedResourceRoles"]);
/** Matches the port settings for which Marathon picks a port if the app specifies 0. */
const CHOSEN_PORT = /^portDefinitions\.port$|\.servicePort$/;

/** Lists the settings in which a deployed app differs from its definition, such as `container.docker.image`. */
export function changedSettings(shown: JsonObject, given: JsonObject): string[] {
  const comparable = (app: JsonObject): JsonObject => ({
    ...inNewNotation(withTextValues(app)),
    upgradeStrategy: app.upgradeStrategy ?? defaultUpgradeStrategy(app),
    dependencies: [],
  });
  return [
    ...new Set(differences(comparable(shown), comparable(given), "")),
    ...(hasSameDependencies(shown, given) ? [] : ["dependencies"]),
  ];
}

/**
 * Returns the default values of the given settings. To reset a setting, its default must be sent explicitly, because
 * before Marathon 1.4 a PUT leaves omitted settings unchanged.
 */
export function resetsFor(settings: readonly string[]): JsonObject {
  return Object.fromEntries(
    settings.flatMap((setting) => {
      const [value = null, ...others] = DEFAULTS.get(setting) ?? [];
      return value === null || others.length > 0 || setting.includes(".") ? [] : [[setting, value]];
    }),
  );
}

function differences(shown: Value, given: Value, path: string): string[] {
  if (FREE_FORM.test(path)) return isDeepStrictEqual(shown ?? {}, given ?? {}) ? [] : [path];
  const [left, right] = [shown ?? {}, given ?? {}];
  if (isMapping(left) && isMapping(right)) {
    const keys = new Set([...Object.keys(left), ...Object.keys(right)]);
    return [...keys].flatMap((key) =>
      differences(left[key], right[key], path === "" ? key : `${path}.${key}`),
    );
  }
  if (isEmpty(shown) || isEmpty(given)) {
    const other = isEmpty(shown) ? given : shown;
    const isDefault = DEFAULTS.get(path)?.some((value) => isDeepStrictEqual(value, other)) ?? true;
    return isEmpty(other) || isDefault ? [] : [path];
  }
  if (isList(shown) && isList(given)) {
    const matches = (item: JsonValue, i: number): boolean =>
      (SETS.has(path) ? shown : [shown[i]]).some((other) =>
        isList(item) ? isDeepStrictEqual(other, item) : differences(other, item, path).length === 0,
      );
    return shown.length === given.length && given.every(matches) ? [] : [path];
  }
  return shown === given || (given === 0 && CHOSEN_PORT.test(path)) ? [] : [path];
}

function isEmpty(value: Value): boolean {
  return (value ?? "") === "" || (isList(value) && value.length === 0);
}

/**
 * Whether a deployed app has the same dependencies as its definition. Marathon may return a relative id unchanged,
 * resolved against the app, or resolved against the app's group, depending on the release and the endpoint. All
 * three forms count as a match.
 */
function hasSameDependencies(shown: JsonObject, given: JsonObject): boolean {
  const ids = ({ dependencies }: JsonObject): string[] =>
    isList(dependencies) ? dependencies.filter((id) => typeof id === "string") : [];
  const own = typeof given.id === "string" ? given.id : "/";
  const wanted = ids(given).map((id) => [
    id,
    ...[own, posix.dirname(own), "/"].map((base) => posix.resolve(base, id)),
  ]);
  const found = ids(shown);
  return (
    wanted.every((forms) => forms.some((id) => found.includes(id))) &&
    found.every((id) => wanted.flat().includes(id))
  );
}

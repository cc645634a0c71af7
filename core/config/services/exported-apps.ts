import type { Path } from "../../validation/fault";
import { isMapping, type Mapping } from "../../base/json";
import type { JsonObject } from "../../model/spec/spec";
import { withTypedValues } from "../../model/spec/app-values";

/** An app or group, with its path inside the entry that contains it. */
export interface WrittenApp {
  readonly path: Path;
  readonly app: Mapping;
}

/**
 * Read-only fields that Marathon adds to an app in its responses. Source: mesosphere/marathon
 * docs/docs/rest-api/public/api/v2/types/appInfo.raml and app.raml.
 */
const ADDED = new Set([
  ...["tasks", "tasksStaged", "tasksRunning", "tasksHealthy", "tasksUnhealthy", "taskStats"],
  ...["deployments", "readinessCheckResults", "lastTaskFailure", "version", "versionInfo"],
]);

/**
 * Extracts the apps from an entry of `apps:`. The entry may be a plain definition, or a saved response from
 * `GET /v2/apps/ID` or `GET /v2/apps`.
 */
export function writtenApps(entry: Mapping): WrittenApp[] {
  const keys = Object.keys(entry);
  if (keys.length === 1 && isMapping(entry.app)) return [{ path: ["app"], app: entry.app }];
  if (keys.length === 1 && Array.isArray(entry.apps)) {
    return entry.apps.flatMap((app: unknown, i) => (isMapping(app) ? [{ path: ["apps", i], app }] : []));
  }
  return [{ path: [], app: entry }];
}

/** Converts a valid entry to app specs. */
export function appSpecs(entry: Mapping): { readonly definition: JsonObject }[] {
  return writtenApps(entry).map(({ app }) => ({
    definition: withTypedValues(withoutAdded(app) as JsonObject),
  }));
}

/** Recursively removes Marathon's read-only fields from an app or group. */
function withoutAdded(app: Mapping): Mapping {
  const below = (key: string, value: unknown): unknown =>
    (key === "apps" || key === "groups") && Array.isArray(value)
      ? value.map((child: unknown) => (isMapping(child) ? withoutAdded(child) : child))
      : value;
  return Object.fromEntries(
    Object.entries(app).flatMap(([key, value]) => (ADDED.has(key) ? [] : [[key, below(key, value)]])),
  );
}

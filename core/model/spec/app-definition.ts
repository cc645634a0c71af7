import { withTextValues } from "./app-values";
import type { ClusterSpec, JsonObject } from "./spec";
import { objects } from "./app-json";

/** The absolute ids of all apps in an app or group definition. */
export function appIds(definition: JsonObject): string[] {
  return appDefinitions(definition).map(([id]) => id);
}

/** All apps in an app or group definition, with their absolute ids. */
export function appDefinitions(definition: JsonObject, parent = "/"): [id: string, definition: JsonObject][] {
  const id = idOf(definition, parent);
  if (!isGroup(definition)) return [[id, { ...definition, id }]];
  // A subgroup counts as a group even if it has neither `apps` nor `groups`.
  const groups = objects(definition.groups).map((group) => ({ apps: [], ...group }));
  return [...objects(definition.apps), ...groups].flatMap((child) => appDefinitions(child, id));
}

/** Returns the ids of a group and all its subgroups, or an empty list for an app. */
export function groupIds(definition: JsonObject, parent = "/"): string[] {
  if (!isGroup(definition)) return [];
  const id = idOf(definition, parent);
  return [id, ...objects(definition.groups).flatMap((group) => groupIds({ apps: [], ...group }, id))];
}

/**
 * Builds the PUT body for an app or a group. The definition is adjusted here rather than in the plan, so that
 * existing stacks do not show a change.
 */
export function requestBody(definition: JsonObject): JsonObject {
  return isGroup(definition) ? groupBody(definition) : withTextValues(definition);
}

function groupBody(group: JsonObject): JsonObject {
  const apps = objects(group.apps).map((app) => withPortIndex(withTextValues(app)));
  return {
    // Send an empty list by default, because Marathon keeps the old value of any field that a PUT omits.
    dependencies: [],
    ...group,
    ...(Array.isArray(group.apps) ? { apps } : {}),
    ...(Array.isArray(group.groups) ? { groups: objects(group.groups).map(groupBody) } : {}),
  };
}

/**
 * Sets `portIndex: 0` on health checks that do not specify a port. Marathon applies this default to standalone apps
 * only, so the health check of an app inside a group would otherwise never pass.
 */
function withPortIndex(app: JsonObject): JsonObject {
  if (!Array.isArray(app.healthChecks)) return app;
  const healthChecks = objects(app.healthChecks).map((check) =>
    check.protocol === "COMMAND" || (check.port ?? check.portIndex ?? null) !== null
      ? check
      : { ...check, portIndex: 0 },
  );
  return { ...app, healthChecks };
}

function idOf({ id }: JsonObject, parent: string): string {
  return absoluteId(typeof id === "string" ? id : "/", parent);
}

/** The placeholder for a Docker image that we build and send to the agents' hosts. Only apps can use it. */
export const TASK_IMAGE = "MESOS_MATRIX_TASK_IMAGE";

/** Whether an entry is a group, which is sent to /v2/groups instead of /v2/apps. */
export function isGroup(app: Readonly<Record<string, unknown>>): boolean {
  return Array.isArray(app.apps) || Array.isArray(app.groups);
}

/** Makes an app id absolute: `web` becomes `/web`. */
export function absoluteId(id: string, parent = "/"): string {
  const joined = id.startsWith("/") ? id : `${parent === "/" ? "" : parent}/${id}`;
  return joined.length > 1 ? joined.replace(/\/+$/, "") : joined;
}

/** The absolute id of an app or group, as Marathon stores it. */
export function appId(definition: JsonObject): string {
  return absoluteId(typeof definition.id === "string" ? definition.id : "/");
}

/** Whether an app names our image for Docker tasks. */
export function usesTaskImage({ apps }: Pick<ClusterSpec, "apps">): boolean {
  return JSON.stringify(apps).includes(`\${${TASK_IMAGE}}`);
}

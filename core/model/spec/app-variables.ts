// The secrets in the variables of apps. They are written as everywhere else, `{ secret: { env: NAME } }`. Marathon's own
// `{ secret: NAME }` refers to a secret store, and is passed through.
import { isMapping, type Mapping } from "../../base/json";
import type { Path } from "../../validation/fault";
import type { JsonObject, SecretValue } from "./spec";

/** One variable of an app. `path` leads to it from the entry of `apps`. */
export interface AppVariable {
  readonly name: string;
  readonly value: unknown;
  readonly path: Path;
}

/** Copies an app or a group, and gives each variable the value that `change` returns. */
export function mapVariables(
  app: Mapping,
  change: (variable: AppVariable) => unknown,
  at: Path = [],
): JsonObject {
  const below = (key: string, value: unknown): unknown => {
    if (key === "env" && isMapping(value)) {
      const changed = Object.entries(value).map(([name, one]) => [
        name,
        change({ name, value: one, path: [...at, key, name] }),
      ]);
      return Object.fromEntries(changed);
    }
    if ((key !== "apps" && key !== "groups") || !Array.isArray(value)) return value;
    return value.map((child: unknown, i) =>
      isMapping(child) ? mapVariables(child, change, [...at, key, i]) : child,
    );
  };
  return Object.fromEntries(
    Object.entries(app).map(([key, value]) => [key, below(key, value)]),
  ) as JsonObject;
}

/** Lists the variables of an app, or of all apps in a group. */
export function appVariables(app: Mapping): AppVariable[] {
  const found: AppVariable[] = [];
  mapVariables(app, (variable) => found.push(variable));
  return found;
}

export function isAppSecret(value: unknown): value is SecretValue {
  return isMapping(value) && isMapping(value.secret);
}

/** Whether a path inside an entry of `apps` leads to the value of a variable. */
export function isVariablePath(path: Path): boolean {
  const [key, second] = path;
  if (key === "env") return path.length === 2 && typeof second === "string";
  return (key === "apps" || key === "groups") && typeof second === "number" && isVariablePath(path.slice(2));
}

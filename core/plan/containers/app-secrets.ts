// Keeps the secrets of apps out of the plan, which has a placeholder for each until the app is sent to Marathon.
import { formatPath } from "../../validation/fault";
import type { AppSpec, JsonObject, SecretValue } from "../../model/spec/spec";
import { passwordIn, withPasswords } from "../generated";
import type { AppPlan } from "../../model/plan";
import { appId } from "../../model/spec/app-definition";
import { isAppSecret, mapVariables, appVariables, type AppVariable } from "../../model/spec/app-variables";

/** The values that an app's placeholders stand for. */
export interface AppSecrets {
  /** The user's secrets, by the names that the plan uses for them. */
  readonly secrets: Readonly<Record<string, string>>;
  /** The password of the principal `test`. */
  readonly password: string;
}

const placeholder = /^<secret (app .+)>$/s;

/** Lists the user's secrets in an entry of `apps`. */
export function appSecretSources(app: AppSpec): { name: string; source: SecretValue }[] {
  if (!("definition" in app)) return [];
  return appVariables(app.definition).flatMap((variable) =>
    isAppSecret(variable.value) ? [{ name: nameOf(app.definition, variable), source: variable.value }] : [],
  );
}

/** Replaces the secrets in a definition, whose tokens have been substituted, with placeholders. */
export function withPlaceholders(written: JsonObject): Pick<AppPlan, "definition" | "secretEnv"> {
  const names = appVariables(written)
    .filter(({ value }) => isAppSecret(value) || hasPassword(value))
    .map(({ name }) => name);
  const definition = mapVariables(written, (variable) =>
    isAppSecret(variable.value) ? `<secret ${nameOf(written, variable)}>` : variable.value,
  );
  return { definition, ...(names.length === 0 ? {} : { secretEnv: [...new Set(names)] }) };
}

/** Lists the names of the user's secrets that an app needs. */
export function secretNamesOf(app: AppPlan): string[] {
  return secretTexts(app).flatMap((text) => placeholder.exec(text)?.[1] ?? []);
}

/** Changes the names in an app's placeholders. */
export function withRenamedSecrets(app: AppPlan, rename: (name: string) => string): AppPlan {
  if (secretNamesOf(app).every((name) => rename(name) === name)) return app;
  const definition = mapVariables(app.definition, ({ value }) => {
    const name = typeof value === "string" ? placeholder.exec(value)?.[1] : undefined;
    return name === undefined ? value : `<secret ${rename(name)}>`;
  });
  return { ...app, definition };
}

export function needsPassword(app: AppPlan): boolean {
  return secretTexts(app).some(hasPassword);
}

/** Fills in an app's placeholders. The result must go only to Marathon. */
export function withSecrets(app: AppPlan, { secrets, password }: AppSecrets): AppPlan {
  const definition = mapVariables(app.definition, ({ name, value }) => {
    if (typeof value !== "string" || app.secretEnv?.includes(name) !== true) return value;
    return secrets[placeholder.exec(value)?.[1] ?? ""] ?? withPasswords(value, () => password);
  });
  return { ...app, definition };
}

function secretTexts({ definition, secretEnv = [] }: AppPlan): string[] {
  return appVariables(definition).flatMap(({ name, value }) =>
    secretEnv.includes(name) && typeof value === "string" ? [value] : [],
  );
}

function hasPassword(value: unknown): boolean {
  return typeof value === "string" && value.includes(passwordIn("test"));
}

function nameOf(entry: JsonObject, { path }: AppVariable): string {
  return `app ${appId(entry)}.${formatPath(path)}`;
}

import { appFindings } from "./apps";
import { inexactTexts } from "../../model/spec/app-values";
import { locatedSecrets, type Locate } from "../files/files-beside";
import { appSpecs } from "./exported-apps";
import { type Fault, show } from "../../validation/fault";
import { ConfigError, problemAt } from "../../validation/problem";
import { readSource } from "../yaml/source";
import type { AppSpec, ClusterSpec, JsonObject } from "../../model/spec/spec";
import { isMapping } from "../../base/json";
import { absoluteId } from "../../model/spec/app-definition";

/** Inlines the files listed under `apps:`. Throws a ConfigError that lists the problems in all of them. */
export function withAppFiles(
  spec: ClusterSpec,
  read: (file: string) => string,
  locate: Locate = (path) => path,
): ClusterSpec {
  if (spec.apps.every((app) => "definition" in app)) return spec;
  const seen = new Map<string, string>();
  const written = spec.apps.flatMap((app) =>
    "definition" in app
      ? [{ definition: app.definition, where: "the cluster" }]
      : appsIn(app.file, readApps(app.file, read)).map(({ definition }) => ({
          definition: locatedSecrets(definition, locate),
          where: app.file,
        })),
  );
  const apps = written.map(({ definition, where }): AppSpec => {
    const id = absoluteId(typeof definition.id === "string" ? definition.id : "/");
    const other = seen.get(id);
    if (other !== undefined) {
      throw problem(where, `the app ${show(id)} is in ${other} too`, "give each an id of its own");
    }
    seen.set(id, where);
    return { definition };
  });
  return { ...spec, apps };
}

function readApps(file: string, read: (file: string) => string): string {
  try {
    return read(file);
  } catch (error) {
    if (!(error instanceof ConfigError)) throw error;
    throw new ConfigError(
      error.problems.map((one) => ({ ...one, path: "apps" })),
      { cause: error },
    );
  }
}

function appsIn(file: string, text: string): { readonly definition: JsonObject }[] {
  const source = readSource(text, file);
  const { value } = source;
  if (!isMapping(value)) {
    throw problem(
      file,
      `${show(value)} was given, but an app or a group must be an object`,
      'write {"id": "/web", ...}',
    );
  }
  const faults = appFindings(value).map(({ path, at, finding }): Fault => ({ path, at, ...finding }));
  faults.push(...inexactTexts(source));
  if (source.faults.length + faults.length > 0) {
    throw new ConfigError(source.problems([...source.faults, ...faults]));
  }
  return appSpecs(value);
}

function problem(file: string, message: string, remedy: string): ConfigError {
  return new ConfigError([problemAt({ file, line: 1, column: 1 }, "apps", { message, remedy })]);
}

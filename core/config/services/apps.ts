import { type Finding, type Path, show } from "../../validation/fault";
import { isMapping } from "../../base/json";
import { yamlText } from "../../base/yaml-text";
import { unknownToken, unknownTokens } from "../fields/tokens";
import { envNameRule } from "../../validation/env-names";
import { filePathRule } from "../../validation/field-rules";
import { writtenApps } from "./exported-apps";
import { appTokenNames } from "../../model/spec/container-variables";
import { absoluteId, TASK_IMAGE } from "../../model/spec/app-definition";
import { isAppSecret, isVariablePath, appVariables } from "../../model/spec/app-variables";

/** A problem in one entry of `apps:`, with its path relative to the entry. */
export interface AppFinding {
  readonly path: (string | number)[];
  readonly at: "key" | "value";
  readonly finding: Finding;
}

/**
 * Matches one segment of an app id. Source: mesosphere/marathon src/main/scala/mesosphere/marathon/state/PathId.scala.
 */
const ID_PART = /^(?:(?:[a-z0-9]|[a-z0-9][a-z0-9-]*[a-z0-9])\.)*(?:[a-z0-9]|[a-z0-9][a-z0-9-]*[a-z0-9])$/;

/** Checks one entry of `apps:`, which is an app, a group, or a file that contains either. */
export function appFindings(app: Readonly<Record<string, unknown>>): AppFinding[] {
  if (app.file !== undefined) {
    const beside = Object.keys(app).filter((key) => key !== "file");
    if (beside.length === 0) return [];
    const message = `${show(beside[0])} is used with file:, which holds the whole app`;
    const remedy = "write it in the file, or the app here without file:";
    return [{ path: [beside[0] ?? ""], at: "key", finding: { message, remedy } }];
  }
  return writtenApps(app).flatMap(({ path, app: written }) => [
    ...idFindings(written, path),
    ...[...tokenFindings(written, []), ...secretFindings(written)].map((one) => ({
      ...one,
      path: [...path, ...one.path],
    })),
  ]);
}

/** Finds duplicate ids across all entries, and reports each at its second occurrence. */
export function duplicateIdFindings(apps: readonly unknown[]): AppFinding[] {
  const seen = new Set<string>();
  const written = apps.flatMap((entry, i) =>
    isMapping(entry) ? writtenApps(entry).map(({ path, app }) => ({ path: [i, ...path], app })) : [],
  );
  return written.flatMap(({ path, app }) => {
    if (typeof app.id !== "string") return [];
    const id = absoluteId(app.id);
    if (!seen.has(id)) {
      seen.add(id);
      return [];
    }
    return [
      valueAt([...path, "id"], `two entries of apps have the id ${show(id)}`, "give each an id of its own"),
    ];
  });
}

function idFindings(app: Readonly<Record<string, unknown>>, path: Path): AppFinding[] {
  const own = idFinding(app, [...path, "id"]);
  const below = ["apps", "groups"].flatMap((key) =>
    (Array.isArray(app[key]) ? app[key] : []).flatMap((child: unknown, i) =>
      isMapping(child) ? idFindings(child, [...path, key, i]) : [],
    ),
  );
  return [...(own === undefined ? [] : [own]), ...commandFindings(app, path), ...below];
}

/** Finds other tools' ways to say what an app runs and needs. Marathon would refuse such an app. */
function commandFindings(app: Readonly<Record<string, unknown>>, path: Path): AppFinding[] {
  const { cmd, args, container, command, image } = app;
  const at = (key: string, message: string, remedy: string): AppFinding =>
    valueAt([...path, key], message, remedy);
  const found = ["mem", "disk"]
    .filter((key) => typeof app[key] === "string" && /\d\s*[kmgt]i?b?$/i.test(app[key]))
    .map((key) =>
      at(key, `${show(app[key])} has a unit, but Marathon counts megabytes`, `write it like ${key}: 128`),
    );
  if (Array.isArray(cmd))
    found.push(at("cmd", "a list was given, but cmd must be one line for a shell", "rename cmd to args"));
  for (const key of ["healthChecks", "portDefinitions"].filter((one) => isMapping(app[one])))
    found.push(
      at(key, `a mapping was given, but ${key} must be a list`, `put it in a list, as in ${key}: [{ ... }]`),
    );
  if (isMapping(container) && typeof container.image === "string" && container.docker === undefined) {
    const docker = `{ type: DOCKER, docker: { image: ${yamlText(container.image)} } }`;
    found.push(at("container", 'a container of Marathon has no field "image"', `write container: ${docker}`));
  }
  if ((cmd ?? args ?? container) !== undefined) return found;
  if (command !== undefined) {
    const remedy = `rename command to ${Array.isArray(command) ? "args" : "cmd"}`;
    found.push(at("command", 'Marathon has no field "command"', remedy));
  }
  if (typeof image === "string") {
    const docker = `container: { type: DOCKER, docker: { image: ${yamlText(image)} } }`;
    const remedy = `write ${docker} instead, and give the agents containerizers: "docker,mesos"`;
    found.push(at("image", 'Marathon has no field "image"', remedy));
  }
  return found;
}

function idFinding({ id }: Readonly<Record<string, unknown>>, path: Path): AppFinding | undefined {
  const remedy = "write it like /web or /shop/web: words of a-z, 0-9 and hyphens";
  if (id === undefined) return valueAt(path, "an app has no id", "add id: /web");
  if (typeof id !== "string")
    return valueAt(path, `${show(id)} was given, but an app's id must be text`, remedy);
  const parts = id.replace(/^\//, "").replace(/\/$/, "").split("/");
  return parts.every((part) => ID_PART.test(part)) && id.length <= 256
    ? undefined
    : valueAt(path, `${show(id)} is not an id that Marathon accepts`, remedy);
}

/** Finds unknown `${MESOS_MATRIX_...}` tokens, which would otherwise be sent to Marathon unreplaced. */
function tokenFindings(value: unknown, path: Path): AppFinding[] {
  if (Array.isArray(value)) return value.flatMap((item, i) => tokenFindings(item, [...path, i]));
  if (isMapping(value)) {
    return Object.entries(value).flatMap(([key, item]) => tokenFindings(item, [...path, key]));
  }
  if (typeof value !== "string") return [];
  if (value.includes("${MESOS_MATRIX_SECRET}") && !isVariablePath(path)) {
    const message =
      "${MESOS_MATRIX_SECRET} is replaced only in env, because anywhere else it would show in arguments and logs";
    return [valueAt(path, message, "set a variable to it under env, and let the program read that")];
  }
  const known = [...appTokenNames, TASK_IMAGE];
  return unknownTokens(value, known).map((name) => {
    if (name === "MESOS_MATRIX_MASTER") {
      const message = `${show(`\${${name}}`)} is the leading master, which may change before the app runs`;
      return valueAt(path, message, "write ${MESOS_MATRIX_ZK}, or ${MESOS_MATRIX_MASTERS}");
    }
    return { path: [...path], at: "value", finding: unknownToken(name, known, "a token of an app") };
  });
}

function secretFindings(app: Readonly<Record<string, unknown>>): AppFinding[] {
  return appVariables(app).flatMap(({ value, path }): AppFinding[] => {
    if (!isAppSecret(value)) return [];
    const [[key, source] = [], ...others] = Object.entries(value.secret);
    const rule = key === "env" ? envNameRule : key === "file" ? filePathRule : undefined;
    if (
      rule === undefined ||
      typeof source !== "string" ||
      others.length > 0 ||
      Object.keys(value).length > 1
    )
      return [
        {
          path: [...path],
          at: "key",
          finding: {
            message: "the secret does not name exactly one place to read it from",
            remedy: "write { secret: { env: NAME } } or { secret: { file: PATH } }",
          },
        },
      ];
    const finding = rule(source);
    return finding === undefined ? [] : [{ path: [...path, "secret", key ?? ""], at: "value", finding }];
  });
}

function valueAt(path: Path, message: string, remedy: string): AppFinding {
  return { path: [...path], at: "value", finding: { message, remedy } };
}

// Runs Docker Compose. Config files are loaded synchronously, so this cannot go through core/system/program.ts. Impure.
import { spawnSync, type SpawnSyncReturns } from "node:child_process";
import { existsSync, mkdtempSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { basename, dirname, join, resolve } from "node:path";
import {
  givenVariables,
  isAddressVariable,
  optionalVariables,
  unescaped,
} from "../../model/spec/container-variables";
import { locatorFor, type Locate } from "../files/files-beside";
import { ConfigError, type Problem, problemIn } from "../../validation/problem";
import { printable } from "../../base/text";
import {
  filesNamedIn,
  documentOf,
  hasSyntaxError,
  mappingAt,
  parsed,
  profilesOf,
  variablesNamedIn,
  type NamedFile,
} from "./file-text";
import { fromFormat1, isFormat1 } from "./format-1";
import { exceededLimit } from "./limits";
import { orUndefined } from "../../base/errors";
import { valueAt } from "../../base/json";
import type { ComposeProject, ComposeRequest, RunCompose } from "./request";

/** Begins a message that quotes Compose, and so may have a value from an env file. */
export const composeSays = "Compose cannot read the file";

/** Thrown if a Compose file names another file that does not exist. */
export class MissingFileError extends ConfigError {
  constructor(
    readonly missing: NamedFile,
    shown: string,
  ) {
    super([refusal(shown, `${missing.path} does not exist`, "create it, or correct its path")]);
  }
}

const timeoutSeconds = 30;
const largestFile = 1024 * 1024;
/** The key under which Compose fills in the variables whose values we must hide. */
const probe = "x-mesos-matrix-values";

/** Runs Compose on the files on disk. A relative path is first looked up in the config file's folder. */
export function composeOnDisk(config: string): RunCompose {
  return (request) => runCompose(request, locatorFor(dirname(config), existsSync, process.env.HOME ?? "~"));
}

/**
 * @param root a folder that stands for `/`, because it has copies of the files. The result does not mention it.
 * @throws ConfigError
 */
export function runCompose(request: ComposeRequest, locate: Locate, root = ""): ComposeProject {
  const paths = request.files.map((file) => resolve(locate(file)));
  const { texts, files } = readAll(paths, root);
  const missing = request.files.filter((_, i) => !texts.has(paths[i] ?? ""));
  if (missing.length > 0) throw new ConfigError(missing.map(missingFile));
  const yaml = [...texts.values()];
  const ours = placeholders(files.map((file) => textOf(root + file) ?? "").join("\n"), request.empty);
  const names = yaml.flatMap(variablesNamedIn).filter((name) => name !== "PWD" && !(name in ours));
  const wanted = [request.services ?? [], request.test ?? []].flat();
  const profiles = [...request.profiles, ...yaml.flatMap((text) => profilesOf(wanted, text))];
  const shown = request.files[0] ?? "";
  if (yaml.every(isEmpty))
    throw new ConfigError([
      problem(shown, "the Compose file has no services", "add them under services:, or remove containers"),
    ]);
  // A team runs Compose in the file's folder, so `${PWD}` is that, wherever we were started.
  const cwd = root + dirname(paths[0] ?? "");
  using copies = convertedCopies(texts, paths, root);
  const [program = "", ...args] = [
    ...composeCommand(shown),
    ...[...paths.map((path) => copies.paths.get(root + path) ?? root + path), "-"].flatMap((path) => [
      "--file",
      path,
    ]),
    ...["--project-directory", cwd],
    ...profiles.map((profile) => `--profile=${profile}`),
    ...["config", "--format", "json"],
  ];
  const ended = spawnSync(program, args, {
    cwd,
    env: { ...process.env, ...ours, PWD: cwd },
    input: JSON.stringify({ [probe]: Object.fromEntries(names.map((name) => [name, `\${${name}-}`])) }),
    encoding: "utf8",
    timeout: timeoutSeconds * 1000,
    maxBuffer: 64 * largestFile,
  });
  const restored = (output: string): string => {
    const text = [...copies.paths].reduce(
      (result, [path, copy]) => result.replaceAll(copy, () => path),
      output,
    );
    return (root === "" ? text : text.replaceAll(root, "")).replaceAll(
      /__(MESOS_MATRIX_\w+?)__END__/g,
      "$${$1}",
    );
  };
  if (ended.status !== 0) {
    const output = ended.error === undefined ? restored(ended.stderr) : "";
    const [said, path] = /^.*(?:stat|open) (\/.+): no such file or directory/m.exec(output) ?? [];
    if (said === undefined || path === undefined) throw new ConfigError(problemsOf(ended, restored, shown));
    throw new MissingFileError({ path, kind: /(?:env|label) file /.test(said) ? "env" : "compose" }, shown);
  }
  const model: unknown = JSON.parse(restored(ended.stdout));
  const values = Object.entries(mappingAt(model, probe)).map(
    ([name, value]) => [name, unescaped(String(value))] as const,
  );
  const remarks = [...unsetVariables(ended.stderr), ...unreadOverrides(paths, root)];
  if (copies.paths.size > 0)
    remarks.push("the file is in Compose's format 1, but its links set no variables such as DB_PORT here");
  const configs = new Map<string, [string, string][]>();
  const configsIn = (source: string): [string, string][] => {
    const found = configs.get(source) ?? configFiles(root + source);
    configs.set(source, found);
    return found;
  };
  return { model, texts, files, values: Object.fromEntries(values), remarks, configsIn };
}

function isEmpty(text: string): boolean {
  const document = documentOf(text);
  if (
    hasSyntaxError(text) ||
    typeof document !== "object" ||
    Object.keys(valueAt(document, ["services"]) ?? {}).length > 0
  )
    return false;
  return Object.keys(document ?? {}).every((key) => /^(?:services|version|name)$/.test(key));
}

/** Writes a copy that Compose can read of each file in format 1. */
function convertedCopies(
  texts: ComposeProject["texts"],
  requested: readonly string[],
  root: string,
): Disposable & { readonly paths: ReadonlyMap<string, string> } {
  const old = [...texts].flatMap(([path, text]) => {
    // Compose reports a syntax error, which a copy would hide.
    const document = hasSyntaxError(text) ? undefined : parsed(text);
    return isFormat1(document) ? { path, document } : [];
  });
  if (old.length === 0) return { paths: new Map(), [Symbol.dispose]: () => undefined };
  const folder = mkdtempSync(join(tmpdir(), "mesos-matrix-compose-"));
  const paths = new Map(old.map(({ path }, i) => [root + path, join(folder, `${i}.json`)]));
  for (const [i, { path, document }] of old.entries()) {
    const base = root + dirname(requested.includes(path) ? (requested[0] ?? "") : path);
    const copy = fromFormat1(document, base, (other) => paths.get(other) ?? other);
    writeFileSync(join(folder, `${i}.json`), JSON.stringify(copy));
  }
  return { paths, [Symbol.dispose]: () => rmSync(folder, { recursive: true, force: true }) };
}

/** Reads a mounted file, or the settings at the top of a mounted folder, which may have Mesos' address. */
function configFiles(source: string): [string, string][] {
  const isSettings = (name: string): boolean =>
    /\.(?:json|ya?ml|toml|ini|conf|cfg|properties|edn)$/.test(name);
  try {
    const names = statSync(source).isDirectory() ? readdirSync(source) : undefined;
    // A whole project has files for many purposes.
    if (names?.some((name) => /^\.git$|compose.*\.ya?ml$/.test(name))) return [];
    return (names?.filter(isSettings).map((name) => `/${name}`) ?? [""])
      .slice(0, 20)
      .map((path): [string, string] => [path, textOf(source + path) ?? ""])
      .filter(([, text]) => text.length < 64 * 1024 && !text.includes("\0"));
  } catch {
    return [];
  }
}

/** Gives each of the cluster's variables a value that we recognise in Compose's output. */
function placeholders(text: string, empty: readonly string[]): Record<string, string> {
  const addresses = (text.match(/MESOS_MATRIX_\w+/g) ?? []).filter(isAddressVariable);
  return Object.fromEntries(
    [...givenVariables, ...optionalVariables, ...addresses].map((name) => [
      name,
      empty.includes(name) ? "" : `__${name}__END__`,
    ]),
  );
}

function readAll(paths: readonly string[], root: string): Pick<ComposeProject, "texts" | "files"> {
  const named = new Map<string, NamedFile["kind"]>(paths.map((path) => [path, "compose"]));
  const texts = new Map<string, string>();
  for (const [path, kind] of named) {
    const text = kind === "compose" ? composeText(path, root) : undefined;
    if (text === undefined) continue;
    texts.set(path, text);
    for (const one of filesNamedIn(path, text, dirname(paths[0] ?? "")))
      if (!named.has(one.path)) named.set(one.path, one.kind);
  }
  return { texts, files: [...named.keys()] };
}

/** Returns undefined if the file cannot be read. @throws ConfigError if it exceeds a limit */
function composeText(path: string, root: string): string | undefined {
  const text = textOf(root + path);
  const excess = text === undefined ? undefined : exceededLimit(text);
  if (excess !== undefined) throw new ConfigError([problem(path, excess.message, excess.remedy)]);
  if ((orUndefined(() => statSync(root + path).size) ?? 0) <= largestFile) return text;
  const message = `the file is larger than ${largestFile / 2 ** 20} MiB, the limit for a Compose file`;
  throw new ConfigError([problem(path, message, "check whether it is the right file")]);
}

/** Returns undefined unless the path is a readable file of a sensible size. A named pipe would block. */
function textOf(path: string): string | undefined {
  try {
    const stat = statSync(path);
    return stat.isFile() && stat.size <= largestFile ? readFileSync(path, "utf8") : undefined;
  } catch {
    return undefined;
  }
}

/** Finds an installed Docker Compose that is new enough. */
export function findCompose(): string[] | undefined {
  // Version 1 cannot write JSON. Some distributions' builds do not know their version.
  return [["docker", "compose"], ["docker-compose"]].find(([program = "", ...args]) => {
    const options = { encoding: "utf8", timeout: timeoutSeconds * 1000 } as const;
    const { status, stdout } = spawnSync(program, [...args, "version", "--short"], options);
    return status === 0 && !/^v?1\./.test(stdout);
  });
}

function composeCommand(file: string): string[] {
  const found = findCompose();
  if (found !== undefined) return found;
  const remedy =
    "install it (https://docs.docker.com/compose/install/), or write the services under containers";
  throw new ConfigError([
    problem(file, "reading it needs Docker Compose 2 or later, which is not installed", remedy),
  ]);
}

function problemsOf(
  ended: SpawnSyncReturns<string>,
  restored: (text: string) => string,
  file: string,
): Problem[] {
  if (ended.error !== undefined) {
    const isLate = (ended.error as NodeJS.ErrnoException).code === "ETIMEDOUT";
    const why = isLate ? `it timed out after ${timeoutSeconds} s` : ended.error.message;
    return [refusal(file, why, "try docker compose config on it")];
  }
  const lines = restored(ended.stderr)
    .split("\n")
    .filter((line) => line.trim() !== "" && !/level=warning|^WARN/.test(line));
  const required = new Set(
    lines.flatMap((line) => /required variable (\w+) is missing/.exec(line)?.[1] ?? []),
  );
  if (required.size > 0)
    return [...required].map((name) =>
      problem(file, `the variable ${name} is required, but has no value`, "export it, or set it in .env"),
    );
  // Compose quotes the rest of an env file from its first mistake on.
  const [, envFile, line] = /failed to read (.+?): line (\d+):/.exec(lines.join("\n")) ?? [];
  if (envFile !== undefined)
    return [problem(file, `line ${line ?? ""} of ${envFile} is not NAME=value`, "correct that line")];
  return [
    refusal(
      file,
      lines.join("; ").slice(0, 400),
      ["correct it until docker compose config accepts it", ...unsetVariables(ended.stderr)].join("; "),
    ),
  ];
}

function refusal(file: string, why: string, remedy: string): Problem {
  return { ...problem(file, `${composeSays}: ${why}`, remedy), kind: "compose" };
}

function missingFile(file: string): Problem {
  return problem(
    file,
    "there is no such Compose file, or it cannot be read",
    "correct its path under containers",
  );
}

function problem(file: string, message: string, remedy: string): Problem {
  return problemIn(file, "", printable(message), remedy);
}

function unsetVariables(warnings: string): string[] {
  const names = new Set(
    [...warnings.matchAll(/The \\?"(\w+)\\?" variable is not set/g)].map(([, name]) => name),
  );
  return names.size === 0 ? [] : [`not set, and so empty: ${[...names].sort().join(", ")}`];
}

/** A plain `docker compose up` would merge these. */
function unreadOverrides(paths: readonly string[], root: string): string[] {
  const [, stem] = /^(.*\/(?:docker-)?compose)\.ya?ml$/.exec(paths[0] ?? "") ?? [];
  return (stem === undefined ? [] : [`${stem}.override.yaml`, `${stem}.override.yml`])
    .filter((path) => !paths.includes(path) && existsSync(root + path))
    .map((path) => `${basename(path)} is not read, because file does not list it`);
}

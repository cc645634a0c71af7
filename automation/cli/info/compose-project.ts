// What `init` takes from a project's Compose file.
import { existsSync } from "node:fs";
import * as path from "node:path";
import { parse } from "yaml";
import { advise } from "../../../core/base/advice";
import { nodeSettings } from "../../../core/config/compose/node-settings";
import { unsettingRefused } from "../../../core/config/compose/overrides";
import type { ComposeProject, ComposeRequest } from "../../../core/config/compose/request";
import { runCompose } from "../../../core/config/compose/run";
import { rolesOf, selectServices, type ServiceSelection } from "../../../core/config/compose/selection";
import { fixedVersionWarnings } from "../../../core/config/compose/version-variables";
import { documentOf, mappingAt } from "../../../core/config/compose/file-text";
import { isMapping, type Mapping, nonEmpty } from "../../../core/base/json";
import { parseAny } from "../../../core/config/files/load";
import { ConfigError } from "../../../core/validation/problem";
import { printableLines } from "../../../core/base/text";
import type { ClusterSpec } from "../../../core/model/spec/spec";
import { yamlLines } from "../../../core/config/yaml/flow-text";
import { newestRelease } from "../../../core/mesos/versions";
import { Project } from "./build-tools/project";

/** A Compose file that starts a Mesos of its own. */
export interface FoundCompose {
  readonly request: ComposeRequest;
  readonly project: ComposeProject;
  readonly selection: ServiceSelection;
}

const anyName = /(?:^|\/)(?:[^/]*compose(?:[-._][^/]*)?|fig)\.ya?ml$/;
const usualName = /(?:^|\/)(?:docker-)?compose\.ya?ml$/;
const testName = /^(?:sut|e2e|(?:i|e2e[-_]|integration[-_]?)?tests?)$/;

/** Compose takes a moment for each file, and a repository of examples may have hundreds. */
const mostFiles = 8;

/** Looks for the Compose file with the project's Mesos. Prefers one with a test, then one with more than Mesos, then the usual name. */
export function findComposeFile(
  folder: string,
  config: string,
  hasTest = true,
): { found?: FoundCompose; notes: string[] } {
  const tree = new Project(folder);
  const files = tree
    .files(anyName)
    .filter((file) => !isLeftAlone(tree, file))
    .toSorted((a, b) => Number(usualName.test(b)) - Number(usualName.test(a)));
  const unnamed = tree.files(/\.ya?ml$/).filter((file) => !anyName.test(file) && !isLeftAlone(tree, file));
  const read = [...files, ...unnamed]
    .filter((file) =>
      /mesos(?![_-]matrix)|\b5050\b|zk:\/\//i.test(
        tree.text(file).replaceAll(/^\s*#.*|\$\{MESOS_MATRIX_.*/gm, ""),
      ),
    )
    .filter((file) => files.includes(file) || hasServices(tree.text(file)))
    .slice(0, mostFiles)
    .map((file) => orProblems(() => readCompose(tree, withOverrides(tree, file), hasTest)));
  const withMesos = read.flatMap((one) =>
    one instanceof ConfigError || one.selection.replaced.length === 0 ? [] : one,
  );
  const found =
    withMesos.find(({ request }) => request.test !== undefined) ??
    withMesos.find(({ selection }) => selection.chosen.length > 0) ??
    withMesos[0];
  const [first] = read;
  const unread =
    first instanceof ConfigError
      ? [`nothing was taken from ${first.message}\n  then remove ${config}, and run init again`]
      : [];
  if (found === undefined) {
    const hints = files
      .slice(0, 1)
      .map(
        (file) =>
          `to start the services of ${file} too, write "containers: ${file}" under "cluster:" in ${config}\n  they do not get the test's "env:", so use \${MESOS_MATRIX_MASTER} in ${file}\n  if some of them are Mesos, list those under masters, agents and zookeeper (docs/containers.md)`,
      );
    return { notes: (unread.length > 0 ? unread : hints).map(printableLines) };
  }
  const [used = ""] = found.request.files;
  const beside = files.filter(
    (file) =>
      path.dirname(file) === path.dirname(used) && !found.project.texts.has(path.resolve(folder, file)),
  );
  const others = new Set(
    [...withMesos.map(({ request }) => request.files[0]), ...beside].filter((file) => file !== used),
  );
  const unused = others.size === 0 ? [] : [`not used: ${[...others].join(", ")}`];
  return { found, notes: [...unread, ...unused].map(printableLines) };
}

/**
 * Reads the files that the user has named, as `docker compose -f` does.
 * @throws ConfigError if Compose cannot read them
 */
export function givenComposeFiles(
  folder: string,
  files: readonly string[],
  hasTest: boolean,
): { found: FoundCompose; notes: string[] } {
  const relative = files.map((file) => path.relative(folder, path.resolve(folder, file)));
  return { found: readCompose(new Project(folder), relative, hasTest), notes: [] };
}

function isLeftAlone(tree: Project, file: string): boolean {
  return /\.override\.|(?:^|\/)testdata\//.test(file) || /^apiVersion:/m.test(tree.text(file));
}

/** Recognises a Compose file by its contents. The services of CI systems are lists, or are not at the top. */
function hasServices(text: string): boolean {
  const services = Object.values(mappingAt(documentOf(text), "services"));
  return services.some((one) => isMapping(one) && (typeof one.image === "string" || "build" in one));
}

/** A plain `docker compose up` would merge these files too. */
function withOverrides(tree: Project, file: string): string[] {
  const overrides = ["yaml", "yml"].map((end) => file.replace(/ya?ml$/, `override.${end}`));
  return [file, ...overrides.filter((one) => tree.has(one))];
}

function readCompose(tree: Project, files: readonly string[], hasTest: boolean): FoundCompose {
  const test = files
    .flatMap((file) => Object.keys(mappingAt(documentOf(tree.text(file)), "services")))
    .find((name) => hasTest && testName.test(name));
  const request = { files, test, services: undefined, profiles: [], empty: [] };
  const project = runCompose(request, (one) => path.join(tree.folder, one));
  const { likely } = selectServices(project, request, { roles: {}, inline: {} });
  const none = { masters: [], agents: [], zookeeper: [] };
  const selection = selectServices(project, request, { roles: { ...none, ...rolesOf(likely) }, inline: {} });
  return { request, project, selection: { ...selection, all: likely } };
}

/**
 * Writes the settings of the file's Mesos, and its other services, into the text of a new config file.
 * @param config that file's path
 */
export function withComposeKeys(
  text: string,
  config: string,
  found: FoundCompose,
): { text: string; notes: string[] } {
  const { request, project, selection } = found;
  const pathOf = (file: string): string | undefined =>
    existsSync(file) ? path.relative(path.dirname(config), file) : undefined;
  const start = parse(text) as { cluster: Mapping; axes?: { mesos: string[] }; test?: Mapping };
  /** Returns the clusters that no rule refuses, if the config file has these keys. */
  const tried = (keys: Mapping): ClusterSpec[] | ConfigError =>
    orProblems(() => {
      const test =
        start.test && ("containers" in keys && "service" in start.test ? start.test : { command: ["true"] });
      const file = parseAny(
        JSON.stringify({ ...start, test, cluster: { ...start.cluster, ...keys } }),
        config,
      );
      if (file.kind === "Cluster") return [file.cluster];
      const { cells } = file.matrix;
      return cells.some(({ refused }) => refused.length > 0) ? [] : cells.map(({ cluster }) => cluster);
    });
  const { keys, dropped } = nodeSettings(selection.all, {
    pathOf,
    versions: start.axes?.mesos ?? [newestRelease()],
    accepts: (some) => {
      const result = tried(some);
      return !(result instanceof ConfigError) && result.length > 0;
    },
    isWritten: (value) => [...project.texts.values()].some((one) => one.includes(value)),
  });
  const [name = ""] = request.files;
  const leftOut = new Map([...dropped].map(([service, one]) => [service, one.leftOut]));
  const replaced = [...new Set([...dropped.values()].flatMap((one) => one.replaced))];
  const notes = [
    selection.replaced.length === 0
      ? `no service of ${name} was recognised as Mesos\n  if some are, list them under masters, agents and zookeeper (docs/containers.md)`
      : `our nodes replace ${selection.replaced.join(", ")} of ${name}, and take over their settings`,
    ...grouped([...leftOut].map(([service, names]) => [service, names.join(", ")])).map(
      ([services, names]) => `  left out of ${services}: ${names}`,
    ),
    ...(replaced.length === 0
      ? []
      : [`  our nodes do not use their ${replaced.join(", ").replaceAll("the mount", "mount")}`]),
    ...(selection.all.some(({ role, flags }) => role === "agents" && flags.containerizers === "docker")
      ? ["  our agents have the mesos containerizer beside docker"]
      : []),
    ...(selection.all.some(
      ({ role, service }) => role === "agents" && /the mount|Dockerfile/.test(String(leftOut.get(service))),
    )
      ? ["  if tasks need those files, give the agents mounts: or install:"]
      : []),
    ...([...leftOut.values()].flat().includes("--credentials")
      ? ["  if your framework logs in, add credentials: { file: PATH } to the masters' flags"]
      : []),
  ];
  const result = (more: Mapping, ...lines: string[]): { text: string; notes: string[] } => ({
    text: withClusterKeys(text, { ...keys, ...more }),
    notes: [notes.join("\n"), lines.join("\n  ")].map(printableLines),
  });
  if (selection.chosen.length === 0)
    return result({}, `${name} has nothing but Mesos, so ${config} does not need it`);

  const files = request.files.map(pathOf);
  const unset = selection.all.flatMap((one) =>
    one.role === undefined ? [[one.service, unsettingRefused(one.keys)] as const] : [],
  );
  // An empty list keeps a service that only its Dockerfile shows to be no node.
  const { all: guessed } = selectServices(project, request, { roles: {}, inline: {} });
  const none = Object.fromEntries(Object.keys(rolesOf(guessed)).map((role) => [role, []]));
  const changes = nonEmpty(Object.fromEntries(unset));
  const containers = {
    file: files.length === 1 ? files[0] : files,
    ...none,
    ...rolesOf(selection.all),
    ...changes,
  };
  const first = tried({ ...keys, containers });
  const fixes = first instanceof ConfigError ? {} : first[0]?.composeReview?.fixes;
  const last = tried({ ...keys, containers: { ...containers, ...fixes } });
  const fixedVersions = fixedVersionWarnings(project, selection);
  const isClean =
    !(last instanceof ConfigError) &&
    last[0] !== undefined &&
    (last[0].composeReview?.warnings ?? []).every((warning) => fixedVersions.includes(warning));
  return result(
    { containers: { ...containers, ...fixes } },
    `the cluster also starts ${selection.chosen.join(", ")}`,
    ...Object.entries({ ...changes, ...fixes }).map(
      ([service, entry]) => `${service}: ${changesIn(entry as Mapping)}`,
    ),
    ...(last instanceof ConfigError ? [] : (last[0]?.composeReview?.notes ?? [])),
    ...fixedVersions,
    ...(isClean ? [] : [`before you go on, see what else needs changing: ${advise("check", config)}`]),
  );
}

function changesIn({ environment, volumes, ...rest }: Mapping): string {
  const entries = Object.entries({ ...rest, ...(environment as Mapping | undefined) });
  if (volumes !== undefined) entries.push(["the mount of Docker's socket", null]);
  return grouped(entries.map(([key, value]) => [key, value === null ? "unset" : "corrected the address in"]))
    .map(([keys, what]) => `${what} ${keys}`)
    .join("; ");
}

/** Joins the names that have the same text. */
function grouped(pairs: readonly (readonly [name: string, text: string])[]): [names: string, text: string][] {
  const namesWith = (text: string): string[] => pairs.flatMap(([name, own]) => (own === text ? name : []));
  return [...new Set(pairs.map(([, text]) => text))].map((text) => [namesWith(text).join(", "), text]);
}

/** Replaces keys of `cluster:` in a template, and puts `containers` after the agents. */
function withClusterKeys(template: string, { containers, ...keys }: Mapping): string {
  const block = (key: string): RegExp => new RegExp(`^ {2}${key}:.*\\n(?: {4}.*\\n)*`, "m");
  const lines = (mapping: Mapping): string => `${yamlLines(mapping, "  ").join("\n")}\n`;
  const withJava = (groups: unknown, old: string): unknown =>
    /^ +java: true/m.test(old) ? (groups as Mapping[]).map((group) => ({ ...group, java: true })) : groups;
  const text = Object.entries(keys).reduce(
    (result, [key, value]) => result.replace(block(key), (old) => lines({ [key]: withJava(value, old) })),
    template,
  );
  if (containers === undefined) return text;
  const comment =
    "  # Our nodes replace the services under masters, agents and zookeeper. Other keys change a service; null unsets.\n";
  return text.replace(block("agents"), (agents) => agents + comment + lines({ containers }));
}

function orProblems<T>(read: () => T): T | ConfigError {
  try {
    return read();
  } catch (error) {
    if (error instanceof ConfigError) return error;
    throw error;
  }
}

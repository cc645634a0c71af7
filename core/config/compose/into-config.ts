// Takes a project's Compose file over into the config file that `init` writes. Impure.
import { existsSync } from "node:fs";
import * as path from "node:path";
import { parse } from "yaml";
import { advise } from "../../base/advice";
import { type Mapping, nonEmpty } from "../../base/json";
import { printableLines } from "../../base/text";
import { yamlLines } from "../../base/yaml-text";
import { newestRelease } from "../../mesos/versions";
import type { ClusterSpec } from "../../model/spec/spec";
import { ConfigError, orProblems } from "../../validation/problem";
import { parseAny } from "../files/load";
import { nodeSettings } from "./node-settings";
import { unsettingRefused } from "./overrides";
import type { ComposeProject, ComposeRequest } from "./request";
import { rolesOf, selectServices, type ServiceSelection } from "./selection";
import { fixedVersionWarnings } from "./version-variables";

/** A Compose file that starts a Mesos of its own. */
export interface FoundCompose {
  readonly request: ComposeRequest;
  readonly project: ComposeProject;
  readonly selection: ServiceSelection;
}

/** Finds the services that seem to be Mesos or ZooKeeper, and lets our nodes replace them. */
export function withGuessedRoles(request: ComposeRequest, project: ComposeProject): FoundCompose {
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

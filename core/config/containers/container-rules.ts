import { posix } from "node:path";
import { unknownToken } from "../fields/tokens";
import { type Fault, type Finding, type Path, show, type View } from "../../validation/fault";
import { isMapping, stringsOf, valueAt } from "../../base/json";
import { printable } from "../../base/text";
import { entriesOf } from "../../model/spec/compose-syntax";
import { containerSchema, type ContainerInput } from "./container-schema";
import { settingsOf } from "./container-settings";
import { argumentsOf, dependenciesOf, portsOf, volumesOf } from "./containers";
import {
  addressVariableNames,
  givenVariables,
  isAddressVariable,
  optionalVariables,
  variablePrefix,
  variablesIn,
} from "../../model/spec/container-variables";
import { render } from "../../validation/mistake";

/** A cluster's subnet has this many addresses for the user's containers. */
const MAX_CONTAINERS = 40;

type Containers = ReadonlyMap<string, ContainerInput>;
type Found = readonly [path: Path, finding: Finding];

/** Checks the rules between the keys of a cluster's containers. It uses the valid keys even if others are not. */
export function containerFaults(view: View): Fault[] {
  const containers = validParts(view.value);
  const known = [...givenVariables, ...optionalVariables, ...addressNames(containers)];
  const found = [...containers].flatMap(([name, one], i) =>
    [
      ...sourceFindings(valueAt(view.value, ["containers", name])),
      ...nameFindings(name, [...containers.keys()].slice(0, i)),
      ...dependencyFindings(name, one, containers),
      ...volumeFindings(one),
      ...commandFindings(one),
      ...variableFindings(one, known),
    ].map(([path, finding]): Found => [["containers", name, ...path], finding]),
  );
  const inApps = addressFindings(valueAt(view.value, ["apps"]), ["apps"], addressNames(containers));
  return [...found, ...inApps].map(([path, finding]) => ({
    ...finding,
    path: view.toDocument(path),
    at: "value",
  }));
}

/** Checks that the containers whose addresses a test refers to exist in its cluster. */
export function testAddressFaults(test: unknown, cluster: View): Fault[] {
  const known = addressNames(validParts(cluster.value));
  return addressFindings(valueAt(test, ["env"]), ["test", "env"], known).map(([path, finding]) => ({
    ...finding,
    path,
    at: "value",
  }));
}

function validParts(cluster: unknown): Containers {
  const written = valueAt(cluster, ["containers"]);
  const valid = (one: unknown): ContainerInput =>
    Object.fromEntries(
      Object.keys(isMapping(one) ? one : {}).flatMap((key) =>
        Object.entries(containerSchema.safeParse({ [key]: valueAt(one, [key]) }).data ?? {}),
      ),
    );
  return new Map(Object.entries(isMapping(written) ? written : {}).map(([name, one]) => [name, valid(one)]));
}

function addressNames(containers: Containers): string[] {
  return addressVariableNames([...containers].map(([name, one]) => ({ name, ports: portsOf(one) })));
}

function sourceFindings(written: unknown): Found[] {
  if (!isMapping(written) || "image" in written || "build" in written) return [];
  return [[[], { message: "the container has no image", remedy: "add image: NAME, or build: FOLDER" }]];
}

function nameFindings(name: string, earlier: readonly string[]): Found[] {
  if (earlier.length === MAX_CONTAINERS)
    return [
      [[], { message: `a cluster has at most ${MAX_CONTAINERS} containers of yours`, remedy: "use fewer" }],
    ];
  const twin = earlier.find((other) => variablePrefix(other) === variablePrefix(name));
  if (twin === undefined) return [];
  return [
    [[], { message: `${show(name)} and ${show(twin)} would have the same variables`, remedy: "rename one" }],
  ];
}

function dependencyFindings(name: string, one: ContainerInput, all: Containers): Found[] {
  const missing = Object.keys(dependenciesOf(one))
    .filter((other) => !all.has(other) && valueAt(one, ["depends_on", other, "required"]) !== false)
    .map((given): Found => [
      ["depends_on"],
      render({
        kind: "unknown-value",
        given,
        expected: "one of your containers",
        known: all
          .keys()
          .filter((key) => key !== name)
          .toArray(),
      }),
    ]);
  const cycle = cycleFrom([name], all, new Set());
  // Report a cycle once, at its first member.
  if (cycle === undefined || [...all.keys()].find((key) => cycle.includes(key)) !== name) return missing;
  const message = `the containers wait for each other: ${printable(cycle.join(" -> "))}`;
  return [...missing, [["depends_on"], { message, remedy: "remove one of these from its depends_on" }]];
}

/** Extends a chain of dependencies until it returns to its start. */
function cycleFrom(chain: readonly string[], all: Containers, seen: Set<string>): string[] | undefined {
  for (const next of Object.keys(dependenciesOf(all.get(chain.at(-1) ?? "") ?? {}))) {
    if (next === chain[0]) return [...chain, next];
    const cycle = seen.has(next) ? undefined : cycleFrom([...chain, next], all, seen.add(next));
    if (cycle !== undefined) return cycle;
  }
  return undefined;
}

function volumeFindings(one: ContainerInput): Found[] {
  const targets = volumesOf(one).map(({ target }) => posix.normalize(`${target}/`));
  return targets.flatMap((target, i): Found[] => {
    if (targets.indexOf(target) === i) return [];
    const message = `${show(target.slice(0, -1))} is the target of two volumes`;
    return [[["volumes", i], { message, remedy: "give each a target of its own" }]];
  });
}

function commandFindings({ entrypoint, command }: ContainerInput): Found[] {
  if (argumentsOf(entrypoint)?.length !== 0 || (argumentsOf(command) ?? []).length > 0) return [];
  const message = "an empty entrypoint also clears the image's command, so there is nothing to run";
  return [[["entrypoint"], { message, remedy: "add command" }]];
}

function variableFindings(one: ContainerInput, known: readonly string[]): Found[] {
  const { environment, command, entrypoint, healthcheck, user, labels } = one;
  const inEnvironment = entriesOf(environment).flatMap(([name, value], i) =>
    (value === null ? [name] : typeof value === "string" ? variablesIn(value) : [])
      .filter((variable) => !known.includes(variable))
      .map((variable): Found => {
        const path = ["environment", Array.isArray(environment) ? i : name];
        // Without braces, the name may well be the end of a password.
        const isNamed = typeof value !== "string" || value.includes("${") || variable.startsWith("MESOS_");
        return [path, isNamed ? unknownVariable(variable, known) : strayDollar];
      }),
  );
  const others = { command, entrypoint, healthcheck: healthcheck?.test, user, labels, ...settingsOf(one) };
  const inArguments = Object.entries(others).flatMap(([key, value]) =>
    stringsOf(value)
      .flatMap(variablesIn)
      .flatMap((variable): Found[] => {
        if (variable === "MESOS_MATRIX_SECRET") return [[[key], passwordInArguments]];
        return known.includes(variable) ? [] : [[[key], unknownVariable(variable, known)]];
      }),
  );
  return [...inEnvironment, ...inArguments];
}

const strayDollar: Finding = {
  message: "the value has a $ that begins a variable, and none is taken from the shell",
  remedy: "write $$ for a dollar sign, or { secret: { env: NAME } } for a value from the shell",
};

const passwordInArguments: Finding = {
  message: "${MESOS_MATRIX_SECRET} would put the password into the container's arguments",
  remedy: "let the program read that variable from its environment",
};

function unknownVariable(written: string, known: readonly string[]): Finding {
  const name = /^\w*/.exec(written)?.[0] ?? "";
  const shown = show(`\${${name}}`);
  if (known.includes(name))
    return { message: `${shown} always has a value, and takes no default`, remedy: `write \${${name}}` };
  if (name.startsWith("MESOS_MATRIX_")) return unknownToken(name, known, "a variable that containers get");
  return {
    message: `${shown} is not a variable of the cluster, and none is taken from the shell`,
    remedy: `write its value, $$${name} for the container's own variable, or { secret: { env: ${name} } }`,
  };
}

function addressFindings(value: unknown, path: Path, known: readonly string[]): Found[] {
  if (Array.isArray(value)) return value.flatMap((item, i) => addressFindings(item, [...path, i], known));
  if (isMapping(value))
    return Object.entries(value).flatMap(([key, item]) => addressFindings(item, [...path, key], known));
  const names =
    typeof value === "string" ? [...value.matchAll(/\$\{(\w+)\}/g)].map(([, name = ""]) => name) : [];
  return names
    .filter((name) => isAddressVariable(name) && !known.includes(name))
    .map((name) => [
      path,
      unknownToken(name, known, "the host of a container, or a port that is listed under its ports"),
    ]);
}

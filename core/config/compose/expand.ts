// Puts the services of a Compose file in the place of its name, so that the usual rules and axes apply to them.
import { nonEmpty, stringsOf, valueAt } from "../../base/json";
import { flowText, yamlLines } from "../../base/yaml-text";
import { emptyVariables, unescaped } from "../../model/spec/container-variables";
import { type Fault, type Path, show, type View } from "../../validation/fault";
import { hasDockerSocket } from "../files/mounted-paths";
import type { ClusterSpec, ContainerSpec } from "../../model/spec/spec";
import { isServiceHost, usableName } from "../../validation/container-names";
import type { YamlSource } from "../yaml/source";
import { overridden, unsettingRefused, withoutDependencies } from "./overrides";
import { composeProblems } from "./problems";
import { composeReview, withNodeNames } from "./replacement";
import { writtenContainers, type ComposeProject, type RunCompose } from "./request";
import {
  addedContainers,
  entryKey,
  missingRoles,
  selectionFaults,
  selectServices,
  type ServiceSelection,
} from "./selection";
import { convertedServices, type ConvertedService } from "./services";

/** A cluster whose containers are all written out. */
export interface ExpandedCluster extends View {
  /** Adds what only the Compose file says to the spec that was built from this view. */
  readonly complete: (spec: ClusterSpec) => ClusterSpec;
}

export interface Expansion {
  /** The config file. Its faults and problems include those of the Compose file. */
  readonly source: YamlSource;
  /** @param features the cluster whose features decide which variables are empty; by default, the written one */
  readonly cluster: (features?: unknown) => ExpandedCluster;
}

/** The first key of a path that leads into the Compose file. */
const inCompose = "\0compose";

/** @throws ConfigError if Compose cannot read the file */
export function withComposeFile(source: YamlSource, cluster: View, run: RunCompose): Expansion {
  const written = writtenContainers(cluster);
  if (written?.request === undefined) {
    const rest = { ...(cluster.value as object), containers: undefined };
    const value = written === undefined ? cluster.value : rest;
    return {
      source: { ...source, faults: [...source.faults, ...(written?.faults ?? [])] },
      cluster: () => ({ ...cluster, value, complete: (spec) => spec }),
    };
  }
  const test = valueAt(source.value, ["test", "service"]);
  const request = { ...written.request, ...(typeof test === "string" && { test }) };
  const project = run(request);
  const selection = selectServices(project, request, written);
  const services = convertedServices(project, selection);
  const whole = expanded(cluster, selection, project, services);
  const containerOf = (service: string): unknown => valueAt(whole.value, ["containers", usableName(service)]);
  const wrongLists = selectionFaults(selection, request, written.roles, cluster);
  const faults = [
    ...wrongLists,
    ...[...services.values()].flatMap((one) => serviceFaults(one, containerOf(one.service))),
  ];
  const known = new Map([["", whole]]);
  const texts = [...project.texts.values()];
  const withEmpty = (features: unknown = cluster.value): ExpandedCluster => {
    // Only a form such as `${NAME:-default}` tells an empty variable from our placeholder.
    const empty = emptyVariables(features).filter((name) => texts.some((text) => text.includes(`{${name}:`)));
    const found = known.get(empty.join());
    if (found !== undefined) return found;
    const other = run({ ...request, empty });
    const view = expanded(cluster, selection, other, convertedServices(other, selection));
    known.set(empty.join(), view);
    return view;
  };
  const problems: YamlSource["problems"] = (all, hidden) => [
    ...source.problems(
      all.filter(({ path }) => path[0] !== inCompose),
      hidden,
    ),
    ...composeProblems(
      // A mistake in the lists may leave the file's Mesos among the containers, and its faults would only mislead.
      all
        .filter(({ path }) => path[0] === inCompose && wrongLists.length === 0)
        .map((fault) =>
          withUnsetRemedy(fault, selection, valueAt(cluster.value, ["containers"]), containerOf),
        ),
      request,
      project,
    ),
  ];
  return { source: { ...source, faults: [...source.faults, ...faults], problems }, cluster: withEmpty };
}

/**
 * Gives the fault of a refused key a remedy that leaves the Compose file as it is.
 * @param written the value of `containers`
 */
function withUnsetRemedy(
  fault: Fault,
  selection: ServiceSelection,
  written: unknown,
  containerOf: (service: string) => unknown,
): Fault {
  const [, , service = "", key = "", entry] = fault.path.map(String);
  const keys = unsettingRefused(containerOf(service));
  if (!Object.hasOwn(keys, key) || entry !== undefined) return fault;
  const roles = missingRoles(selection);
  const staying = selection.chosen.filter((one) => !stringsOf(roles).includes(one));
  const isMesos = !staying.includes(service);
  const mayBeAgent =
    /agent|slave|mesos/i.test(service) || JSON.stringify(containerOf(service)).includes('"/sys');
  const ifAgent = mayBeAgent ? "if it is a Mesos agent, list it under agents; otherwise, " : "";
  const remedy = (how: string): Fault => ({
    ...fault,
    remedy: `${isMesos ? "to leave the file's Mesos out" : `${ifAgent}to unset it`}, ${how}`,
  });
  if (typeof written === "string") {
    const unset = nonEmpty(
      Object.fromEntries(staying.map((one) => [one, unsettingRefused(containerOf(one))])),
    );
    return remedy(
      ["write:", ...yamlLines({ containers: { file: written, ...roles, ...unset } }, "  ")].join("\n"),
    );
  }
  if (isMesos) return remedy(["write under containers:", ...yamlLines({ ...roles }, "    ")].join("\n"));
  const name = entryKey(service, selection);
  const place = Object.hasOwn(selection.inline, name) ? `to containers.${name}` : `under containers: ${name}`;
  return remedy(`add ${place}: ${flowText(keys)}`);
}

/** @param container the service with the user's changes */
function serviceFaults({ service, findings }: ConvertedService, container: unknown): Fault[] {
  const sources = [valueAt(container, ["volumes"])].flat().map((one) => valueAt(one, ["source"]));
  const socket = {
    path: ["services", service, "volumes"],
    message: `${show(stringsOf(sources).find(hasDockerSocket))} exposes Docker's socket, which grants root on the machine`,
    remedy: "remove it",
  };
  return [
    ...findings.filter(({ path }) => path[0] !== "volumes" || sources.includes(path[1])),
    ...("volumes" in unsettingRefused(container) ? [socket] : []),
  ].map(({ path, ...finding }) => ({ ...finding, path: [inCompose, ...path], at: "key" }));
}

function expanded(
  cluster: View,
  selection: ServiceSelection,
  project: ComposeProject,
  services: ReadonlyMap<string, ConvertedService>,
): ExpandedCluster {
  const keyOf = (name: string): string => entryKey(services.get(name)?.service ?? name, selection);
  const { inline } = selection;
  const entries = [
    ...[...services].map(
      ([name, { container }]) => [name, overridden(container, inline[keyOf(name)])] as const,
    ),
    ...addedContainers(selection),
  ];
  const met = selection.replaced.filter((service) => entries.every(([name]) => name !== service));
  const containers = Object.fromEntries(entries.map(([name, one]) => [name, withoutDependencies(one, met)]));
  const value = { ...(cluster.value as object), containers };
  const ownPath = (path: Path): Path =>
    path[0] === "containers" && path.length > 1 ? path.with(1, keyOf(String(path[1]))) : path;
  /** Returns the path in the Compose file, unless the user has written that value beside its name. */
  const composePath = ([first, name = "", ...rest]: Path): Path | undefined => {
    const service = first === "containers" ? services.get(String(name))?.service : undefined;
    const own = valueAt(inline, [keyOf(String(name)), ...rest.slice(0, 1)]);
    const isOwn =
      own !== undefined &&
      (typeof own !== "object" || rest.length < 2 || valueAt(own, rest.slice(1, 2)) !== undefined);
    return service === undefined || isOwn ? undefined : [inCompose, "services", service, ...rest];
  };
  return {
    value,
    toDocument: (path) => composePath(path) ?? cluster.toDocument(ownPath(path)),
    textAt: (path) =>
      composePath(path) === undefined ? cluster.textAt(ownPath(path)) : JSON.stringify(valueAt(value, path)),
    complete: (built) => {
      const own = built.containers?.map((one) => completed(one, services.get(one.name), project, built));
      const spec = withNodeNames(
        { ...built, composeFiles: project.files, ...nonEmpty({ containers: own }) },
        selection,
      );
      const review = composeReview(spec, { selection, project, services });
      const file = valueAt(cluster.value, ["containers"]);
      const longForm = typeof file === "string" && review.fixes && { fixes: { file, ...review.fixes } };
      return { ...spec, ...nonEmpty({ composeReview: { ...review, ...longForm } }) };
    },
  };
}

function completed(
  spec: ContainerSpec,
  service: ConvertedService | undefined,
  project: ComposeProject,
  cluster: ClusterSpec,
): ContainerSpec {
  if (service === undefined) return spec;
  const isPrivate = ([name, value]: [string, unknown]): boolean => service.privateEnv[name] === value;
  const variables = Object.entries(spec.env);
  const env = Object.fromEntries(variables.filter((entry) => !isPrivate(entry)));
  const mounts = spec.mounts?.map(
    (mount) =>
      service.mounts.find(({ source, target }) => source === mount.source && target === mount.target) ??
      mount,
  );
  const inClear = unescaped(
    JSON.stringify([
      { ...service.container, environment: env },
      service.files.map(({ text }) => typeof text === "string" && text),
    ]),
  );
  const occurs = (value: string): boolean =>
    value !== "" && inClear.includes(JSON.stringify(value.replace(/^(?:\.+\/)+|\/$/g, "")).slice(1, -1));
  return {
    ...spec,
    env,
    ...nonEmpty({
      mounts,
      aliases: [...(spec.aliases ?? []), ...(isFreeHost(service.service, cluster) ? [service.service] : [])],
      files: service.files,
      privateEnv: Object.fromEntries(
        variables.filter(isPrivate).map(([name]) => [name, unescaped(service.privateEnv[name] ?? "")]),
      ),
      privateValues: Object.values(project.values).filter(occurs),
      ignored: [...(spec.ignored ?? []), ...service.ignored],
      remarks: [...project.remarks, ...service.remarks],
    }),
  };
}

/** A service such as `mesos-dns` answers to that name unless the cluster has our own. */
function isFreeHost(name: string, { marathon, mesosDns, loadBalancer }: ClusterSpec): boolean {
  const ours = name === "mesos-dns" ? mesosDns : name === "load-balancer" ? loadBalancer : marathon;
  return isServiceHost(name) && ours === undefined;
}

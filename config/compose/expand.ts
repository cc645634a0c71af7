// Puts the services of a Compose file in the place of its name, so that the usual rules and axes apply to them.
import { entriesOf, volumeIn } from "../containers/compose-syntax";
import { withoutEmpty } from "../containers/without-empty";
import { emptyVariables, unescaped } from "../containers/variables";
import { isMapping, valueAt, type View } from "../problems/document-part";
import { formatPath, type Fault, type Path } from "../problems/fault";
import { nearest } from "../problems/nearest";
import { ConfigError, type Place, type Problem } from "../problems/problem";
import { oneOf, show } from "../problems/wording";
import type { ClusterSpec, ContainerSpec } from "../spec";
import { readSource, type Source } from "../yaml/source";
import { writtenContainers, type ComposeProject, type ComposeRequest, type RunCompose } from "./request";
import { convertedServices, servicesIn, type Service } from "./services";

/** A cluster whose containers are all written out. */
export interface ExpandedCluster extends View {
  /** Adds what only the Compose file says to the spec that was built from this view. */
  readonly complete: (spec: ClusterSpec) => ClusterSpec;
}

export interface Expansion {
  /** The config file. Its faults and problems include those of the Compose file. */
  readonly source: Source;
  /** @param features the cluster whose features decide which variables are empty; by default, the written one */
  readonly cluster: (features?: unknown) => ExpandedCluster;
}

/** The first key of a path that leads into the Compose file. */
const inCompose = "\0compose";

/** @throws ConfigError if Compose cannot read the file */
export function withComposeFile(source: Source, cluster: View, run: RunCompose): Expansion {
  const written = writtenContainers(cluster);
  if (written?.request === undefined) {
    const rest = { ...(cluster.value as object), containers: undefined };
    const value = written === undefined ? cluster.value : rest;
    return {
      source: { ...source, faults: [...source.faults, ...(written?.faults ?? [])] },
      cluster: () => ({ ...cluster, value, complete: (spec) => spec }),
    };
  }
  const { request, inline } = written;
  const project = run(request);
  const available = servicesIn(project);
  const chosen = available.filter((name) => request.services?.includes(name) ?? true);
  const services = convertedServices(project, chosen);
  const faults = [
    ...unknownServices(request, available, cluster),
    ...[...services.values()]
      .flatMap(({ findings }) => findings)
      .map(({ path, ...finding }): Fault => ({ ...finding, path: [inCompose, ...path], at: "key" })),
  ];
  const known = new Map([["", expanded(cluster, inline, project, services)]]);
  const texts = [...project.texts.values()];
  const withEmpty = (features: unknown = cluster.value): ExpandedCluster => {
    // Only a form such as `${NAME:-default}` tells an empty variable from our placeholder.
    const empty = emptyVariables(features).filter((name) => texts.some((text) => text.includes(`{${name}:`)));
    const found = known.get(empty.join());
    if (found !== undefined) return found;
    const other = run({ ...request, empty });
    const view = expanded(cluster, inline, other, convertedServices(other, chosen));
    known.set(empty.join(), view);
    return view;
  };
  const problems: Source["problems"] = (all, hidden) => [
    ...source.problems(
      all.filter(({ path }) => path[0] !== inCompose),
      hidden,
    ),
    ...composeProblems(
      all.filter(({ path }) => path[0] === inCompose),
      request,
      project,
    ),
  ];
  return { source: { ...source, faults: [...source.faults, ...faults], problems }, cluster: withEmpty };
}

function unknownServices(
  { services = [], files }: ComposeRequest,
  available: string[],
  cluster: View,
): Fault[] {
  return services.flatMap((name, i): Fault[] => {
    if (available.includes(name)) return [];
    const near = nearest(name, available);
    const cure = near === undefined ? `write ${oneOf(available)}` : `did you mean ${near}?`;
    const message = `${show(name)} is not a service of ${show(files[0])}`;
    return [{ path: cluster.toDocument(["containers", "services", i]), at: "value", message, cure }];
  });
}

function expanded(
  cluster: View,
  inline: Readonly<Record<string, unknown>>,
  project: ComposeProject,
  services: ReadonlyMap<string, Service>,
): ExpandedCluster {
  const merged = [...services].map(
    ([name, { container }]) => [name, overridden(container, inline[name])] as const,
  );
  const added = Object.entries(inline).filter(([name]) => !services.has(name));
  const value = { ...(cluster.value as object), containers: Object.fromEntries([...merged, ...added]) };
  /** Returns the path in the Compose file, unless the user has written that value beside its name. */
  const composePath = ([first, name = "", ...rest]: Path): Path | undefined => {
    const service = first === "containers" ? services.get(String(name))?.service : undefined;
    const own = valueAt(inline, [name, ...rest.slice(0, 1)]);
    const isOwn =
      own !== undefined &&
      (typeof own !== "object" || rest.length < 2 || valueAt(own, rest.slice(1, 2)) !== undefined);
    return service === undefined || isOwn ? undefined : [inCompose, "services", service, ...rest];
  };
  return {
    value,
    toDocument: (path) => composePath(path) ?? cluster.toDocument(path),
    textAt: (path) =>
      composePath(path) === undefined ? cluster.textAt(path) : JSON.stringify(valueAt(value, path)),
    complete: (spec) => ({
      ...spec,
      composeFiles: project.files,
      ...withoutEmpty({
        containers: spec.containers?.map((one) => completed(one, services.get(one.name), project)),
      }),
    }),
  };
}

/** Merges as a second Compose file would: variables by name, volumes by target, and other mappings by key. */
function overridden(service: Readonly<Record<string, unknown>>, own: unknown): unknown {
  if (!isMapping(own)) return own ?? service;
  const targetOf = (one: unknown): unknown =>
    typeof one === "string" ? volumeIn(one)?.target : valueAt(one, ["target"]);
  const merge = (key: string, mine: unknown): unknown => {
    const theirs = service[key];
    const isList = Array.isArray(mine);
    if (key === "volumes" && isList && Array.isArray(theirs))
      return [mine, theirs.filter((one) => !mine.map(targetOf).includes(targetOf(one)))].flat() as unknown;
    const isVariables = key === "environment" && isList && mine.every((line) => typeof line === "string");
    const mapping = isVariables ? Object.fromEntries(entriesOf(mine)) : mine;
    return isMapping(theirs) && isMapping(mapping) ? { ...theirs, ...mapping } : mine;
  };
  const { build, ...withoutBuild } = service;
  return {
    ...withoutBuild,
    ...(build === undefined || "image" in own ? {} : { build }),
    ...Object.fromEntries(Object.entries(own).map(([key, mine]) => [key, merge(key, mine)])),
  };
}

function completed(
  spec: ContainerSpec,
  service: Service | undefined,
  project: ComposeProject,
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
    ...withoutEmpty({
      mounts,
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

/** Places faults in the Compose file, and removes the quotations that have a value from elsewhere. */
function composeProblems(
  faults: readonly Fault[],
  { files }: ComposeRequest,
  project: ComposeProject,
): Problem[] {
  const values = Object.values(project.values).filter((value) => value !== "");
  const texts = [...project.texts.values()];
  const isPrivate = (quoted: string): boolean =>
    values.length > 0 && !texts.some((text) => text.includes(quoted));
  const hide = (text: string): string =>
    text.replaceAll(/"((?:[^"\\]|\\.)+)"/g, (quote, inner: string) =>
      isPrivate(inner) ? "[secret]" : quote,
    );
  const problems = faults.map(({ path: [, ...path], message, cure, at }): Problem => {
    const place = placeOf({ path, at, message, cure }, files, texts);
    return { place, path: formatPath(path), message: hide(message), cure };
  });
  return [...new Map(problems.map((one) => [`${one.path} ${one.message}`, one])).values()];
}

/** Finds the last of the user's files that has the fault's key. It may also come from a file that they include. */
function placeOf(fault: Fault, files: readonly string[], texts: readonly string[]): Place {
  const places = files.flatMap((file, i) => {
    try {
      const source = readSource(texts[i] ?? "", file);
      return valueAt(source.value, fault.path.slice(0, 3)) === undefined ? [] : source.problems([fault]);
    } catch (error) {
      // Compose knows tags, such as `!reset`, that we do not.
      if (error instanceof ConfigError) return [];
      throw error;
    }
  });
  return places.at(-1)?.place ?? { file: files[0] ?? "", line: 0, column: 0 };
}

// Rewrites the services that Compose has resolved as the containers of a cluster file.
import { posix } from "node:path";
import { withKnownKeys } from "../containers/ignored-keys";
import { unescaped, variablesIn } from "../../model/spec/container-variables";
import { isMapping, type Mapping, valueAt } from "../../base/json";
import { type Finding, type Path, show } from "../../validation/fault";
import { mapScalars } from "../../validation/scalars";
import type { ContainerMount, ContainerSpec } from "../../model/spec/spec";
import { isServiceHost, usableName } from "../../validation/container-names";
import { assignmentsIn, mappingAt, mountSourcesIn } from "./file-text";
import type { ComposeProject } from "./request";
import type { ServiceSelection } from "./selection";

export interface ConvertedService {
  /** Its name in the Compose file. */
  readonly service: string;
  /** Its keys, as they would be written under `containers`. */
  readonly container: Mapping;
  /** The bind mounts, with the flags that `container` has no keys for. */
  readonly mounts: readonly ContainerMount[];
  readonly files: NonNullable<ContainerSpec["files"]>;
  /** The variables whose values the Compose file does not spell out. */
  readonly privateEnv: Readonly<Record<string, string>>;
  readonly ignored: readonly string[];
  readonly remarks: readonly string[];
  /** The paths are those of the Compose file. */
  readonly findings: readonly (Finding & { readonly path: Path })[];
}

/** Converts the chosen services, and returns them by the names that they have in a cluster. */
export function convertedServices(
  project: ComposeProject,
  selection: ServiceSelection,
): Map<string, ConvertedService> {
  const written = new Set([...project.texts.values()].flatMap(assignmentsIn));
  return new Map(
    selection.chosen.map((service) => [usableName(service), converted(service, selection, project, written)]),
  );
}

function converted(
  service: string,
  { chosen, replaced, isListOnly }: ServiceSelection,
  project: ComposeProject,
  written: ReadonlySet<string>,
): ConvertedService {
  const resolved = valueAt(project.model, ["services", service]) as Mapping;
  const {
    profiles: _profiles,
    env_file: _env,
    label_file: _labels,
    secrets: _s,
    configs: _c,
    ...rest
  } = resolved;
  const name = usableName(service);
  const environment = entriesAt(resolved, "environment").filter(([, value]) => value !== null) as [
    string,
    string,
  ][];
  const storage = storageOf(service, resolved, project);
  const { leftOut, ...dependencies } = dependenciesOf(resolved, chosen);
  const { known, unknown } = withKnownKeys({
    ...rest,
    ...imageOf(resolved, project),
    ...dependencies,
    ...(name === service || isServiceHost(service) ? {} : { networks: withAlias(resolved, service) }),
    environment: Object.fromEntries(environment),
    volumes: storage.volumes,
    tmpfs: storage.tmpfs,
  });
  const isPrivate = ([variable, value]: [string, string]): boolean =>
    value !== "" && !written.has(`${variable}=${value}`) && variablesIn(value).length === 0;
  return {
    service,
    container: JSON.parse(JSON.stringify(known)) as Mapping,
    mounts: storage.mounts,
    files: storage.files,
    privateEnv: Object.fromEntries(environment.filter(isPrivate)),
    ignored: [
      ...unknown,
      ...storage.ignored,
      ...leftOut
        .filter((other) => isListOnly || !replaced.includes(other))
        .map((other) => `depends_on.${other}`),
    ],
    remarks:
      name === service ? [] : [`the service ${service} is the container ${name}, and answers to both names`],
    findings: [...nameFindings(service, chosen), ...storage.findings],
  };
}

function nameFindings(service: string, chosen: readonly string[]): ConvertedService["findings"] {
  const name = usableName(service);
  const twin = chosen.find((other) => other !== service && usableName(other) === name);
  if (twin === undefined) return [];
  const message = `${show(twin)} and ${show(service)} would both be the container ${name}`;
  return [{ path: ["services", service], message, remedy: "rename one, or list only one under services" }];
}

function withAlias(resolved: Mapping, alias: string): Mapping {
  const [[first, settings] = ["default", null], ...others] = entriesAt(resolved, "networks");
  const aliases = [...listAt(settings, "aliases"), alias];
  return { [first]: { ...(settings as Mapping | null), aliases }, ...Object.fromEntries(others) };
}

/** A service may run the image that another one builds. */
function imageOf({ image, build }: Mapping, { model }: ComposeProject): Mapping {
  const builder = entriesAt(model, "services").find(
    ([, other]) =>
      image !== undefined && valueAt(other, ["image"]) === image && valueAt(other, ["build"]) !== undefined,
  );
  const source = build ?? valueAt(builder?.[1], ["build"]);
  const args = entriesAt(source, "args").filter(([, value]) => value !== null);
  const written = isMapping(source)
    ? { image: undefined, build: { ...source, args: Object.fromEntries(args) } }
    : { image };
  return mapScalars(written, (value) =>
    typeof value === "string" ? value.replaceAll("${MESOS_MATRIX_MESOS_VERSION}", "{version}") : value,
  ) as Mapping;
}

/** A service that is left out is usually part of Mesos, which is ready before any container starts. */
function dependenciesOf(resolved: Mapping, chosen: readonly string[]): Mapping & { leftOut: string[] } {
  const all = entriesAt(resolved, "depends_on");
  const links = (listAt(resolved, "links") as string[])
    .map((link) => link.split(":"))
    .filter(([other = ""]) => chosen.includes(other))
    .map(([other = "", alias = other]) => `${usableName(other)}:${alias}`);
  const kept = all.filter(([other]) => chosen.includes(other));
  return {
    depends_on: Object.fromEntries(kept.map(([other, how]) => [usableName(other), how])),
    links: resolved.links === undefined ? undefined : links,
    leftOut: all.flatMap(([other]) => (chosen.includes(other) ? [] : other)),
  };
}

interface Storage extends Pick<ConvertedService, "mounts" | "files" | "ignored" | "findings"> {
  readonly volumes: readonly Mapping[];
  readonly tmpfs: readonly unknown[] | undefined;
}

/** Sorts a service's volumes, secrets and configs by how they get into the container. */
function storageOf(service: string, resolved: Mapping, { model, texts, values }: ComposeProject): Storage {
  const storage = { volumes: [] as Mapping[], mounts: [] as ContainerMount[], ignored: [] as string[] };
  const files: ConvertedService["files"][number][] = [];
  const findings: ConvertedService["findings"][number][] = [];
  const tmpfs = listAt(resolved, "tmpfs");
  const sources = [...texts.values()].flatMap(mountSourcesIn);
  const bind = (source: string, target: string, readOnly: boolean, how: Partial<ContainerMount>): void => {
    storage.volumes.push({ type: "bind", source, target, read_only: readOnly });
    // Compose has made every path absolute. One that was already so belongs to the container's machine.
    const isLocal = !sources.some((written) => written.includes(source));
    const places = { source: unescaped(source), target: unescaped(target), readOnly };
    storage.mounts.push({ ...places, ...(isLocal ? { isLocal } : {}), ...how });
  };
  for (const { bind: binding, tmpfs: limits, ...volume } of listAt(resolved, "volumes") as Mapping[]) {
    const { type, source = "", target = "" } = volume as Readonly<Record<string, string | undefined>>;
    const options = entriesAt({ limits }, "limits").map(
      ([key, value]) =>
        `${key}=${key === "mode" && typeof value === "number" ? value.toString(8) : String(value)}`,
    );
    if (type === "tmpfs") tmpfs.push(options.length === 0 ? target : `${target}:${options.join(",")}`);
    else if (type === "bind") {
      const creates = valueAt(binding, ["create_host_path"]) !== false;
      bind(source, target, volume.read_only === true, creates ? { mayBeMissing: true } : {});
      const others = entriesAt({ binding }, "binding").filter(([key]) => key !== "create_host_path");
      storage.ignored.push(...others.map(([key]) => `volumes.bind.${key}`));
    } else {
      storage.volumes.push(volume);
      findings.push(...sharedVolume(source, model));
    }
  }
  for (const kind of ["secrets", "configs"] as const)
    for (const [i, use] of (listAt(resolved, kind) as Mapping[]).entries()) {
      const {
        source = "",
        target: written = source,
        ...rest
      } = use as Readonly<Record<string, string | undefined>>;
      const target = posix.resolve(kind === "secrets" ? "/run/secrets" : "/", written);
      const { file, environment, content } = (valueAt(model, [kind, source]) ?? {}) as Record<
        string,
        string | undefined
      >;
      const value = environment === undefined ? "" : (values[environment] ?? "");
      storage.ignored.push(...Object.keys(rest).map((key) => `${kind}.${key}`));
      if (file !== undefined)
        bind(file, target, true, kind === "secrets" ? { isSecret: true, isLocal: true } : {});
      else if (value !== "") files.push({ target, text: { secret: { value } } });
      else if (content !== undefined && content !== "") files.push({ target, text: content });
      else {
        const remedy =
          environment === undefined ? "give it a file" : `export ${environment}, or set it in .env`;
        findings.push({
          path: ["services", service, kind, i],
          message: `${show(source)} has no content`,
          remedy,
        });
      }
    }
  return { ...storage, files, findings, tmpfs: tmpfs.length === 0 ? undefined : tmpfs };
}

/** Every cell gets a new volume of its own, which cannot stand in for one that has its data elsewhere. */
function sharedVolume(name: string, model: unknown): ConvertedService["findings"] {
  const key = ["external", "driver_opts"].find((one) => Boolean(valueAt(model, ["volumes", name, one])));
  if (key === undefined || valueAt(model, ["volumes", name, key, "type"]) === "tmpfs") return [];
  const message = `all cells would share the data of the volume ${show(name)}`;
  return [
    {
      path: ["volumes", name, key],
      message,
      remedy: `remove ${key}, or give its target another volume under containers`,
    },
  ];
}

function entriesAt(value: unknown, key: string): [string, unknown][] {
  return Object.entries(mappingAt(value, key));
}

function listAt(value: unknown, key: string): unknown[] {
  return [valueAt(value, [key]) ?? []].flat();
}

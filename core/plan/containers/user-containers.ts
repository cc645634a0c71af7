import { posix } from "node:path";
import { hasLeaderAddress } from "../../model/spec/leader-address";
import { hasPrivateValue } from "../../model/spec/private-values";
import {
  addressVariables,
  givenVariables,
  interpolated,
  variablePrefix,
} from "../../model/spec/container-variables";
import type { ContainerSettings } from "../../config/inferred.generated";
import { nonEmpty, stringsOf } from "../../base/json";
import { mapScalars } from "../../validation/scalars";
import type { ClusterSpec, ContainerSpec } from "../../model/spec/spec";
import { generatedUpload, passwordIn } from "../generated";
import { imageOf, type PlanInputs } from "../../model/inputs";
import { usesTls } from "../../model/scheme";
import type { ContainerPlan, ReadinessNode, UploadPlan, UserNode, VolumePlan } from "../../model/plan";
import { userPlaces, type UserPlace } from "../../placement/addresses-and-ports";
import { common, readinessNode } from "./container";
import { withTls } from "./security";
import { authorityFile } from "../../model/tls-settings";
import { shortDigest } from "../../base/short-digest";
import type { Labels } from "../../model/labels";
import { avoidingVarRun, privateEnvFile, secretVariableFile } from "../../model/node-paths";
import { imageVolumeKey, volumeNameAt } from "../../model/volume-names";
import { sectionOf } from "../../model/logical-names";

type Variables = Readonly<Record<string, string>>;

/** The facts about the rest of the cluster that the user's containers need. */
export interface UserContext {
  readonly inputs: PlanInputs;
  readonly labels: Labels;
  readonly nodes: readonly ReadinessNode[];
  /** The addresses of the cluster's own nodes, as variables. */
  readonly tokens: Variables;
}

export interface UserContainers {
  readonly containers: readonly ContainerPlan[];
  readonly volumes: readonly VolumePlan[];
  readonly nodes: readonly ReadinessNode[];
  /** All that containers and apps can refer to, including addresses such as `MESOS_MATRIX_DB_HOST`. */
  readonly variables: Variables;
}

/** Plans the user's own containers. */
export function planUserContainers(spec: ClusterSpec, context: UserContext): UserContainers {
  const placed = userPlaces(spec, context.inputs);
  const addresses = Object.fromEntries(
    placed.flatMap(({ own, address, reached }) =>
      Object.entries(addressVariables(own.name, address, reached)),
    ),
  );
  const variables = { ...context.tokens, ...accessVariables(spec, context), ...addresses };
  const containers = placed.map((place) => planContainer(spec, place, variables, context));
  const volumes = containers.flatMap(({ mounts, host }) =>
    mounts.map(({ volume: key }): VolumePlan => ({ key, host, name: `${spec.name}-${key}`, role: "user" })),
  );
  const early = neededByApps(spec);
  const nodes = containers.map((container, i) => ({
    ...readinessNode({
      // Most values in an env file are no secret, and `true` must not vanish from every quoted log.
      container: { ...container, uploads: container.uploads.filter(({ path }) => path !== privateEnvFile) },
      volume: undefined,
      version: undefined,
    }),
    ...(placed[i] === undefined ? {} : { user: userNode(spec, placed[i], early) }),
  }));
  return {
    containers,
    volumes: [...new Map(volumes.map((one) => [one.key, one])).values()],
    nodes,
    variables,
  };
}

/** The name by which the plan refers to the secret in one of a container's variables. */
export function secretVariableName(container: string, variable: string): string {
  return `${sectionOf(container)}.environment.${variable}`;
}

/** The name by which the plan refers to one of a container's secret files. */
export function secretFileName(container: string, target: string): string {
  return `${sectionOf(container)}.secrets ${target}`;
}

/** The name by which the plan refers to a container's `privateEnv`. */
export function privateEnvName(container: string): string {
  return `${sectionOf(container)}.environment`;
}

function accessVariables(spec: ClusterSpec, { nodes, tokens }: UserContext): Variables {
  const secured = spec.authentication === true;
  return {
    // The leader is not known yet, but every master redirects to it.
    MESOS_MATRIX_MASTER: tokens.MESOS_MATRIX_MASTERS?.split(",")[0] ?? "",
    MESOS_MATRIX_SCHEME: usesTls({ readiness: { nodes } }) ? "https" : "http",
    MESOS_MATRIX_CA_FILE: spec.tls === true ? authorityFile : "",
    MESOS_MATRIX_PRINCIPAL: secured ? "test" : "",
    MESOS_MATRIX_SECRET: secured ? passwordIn("test") : "",
  };
}

function planContainer(
  spec: ClusterSpec,
  place: UserPlace,
  variables: Variables,
  { inputs, labels, nodes }: UserContext,
): ContainerPlan {
  const { own, publish } = place;
  const { name, healthcheck, user, aliases, restart = "no" } = own;
  const ofTest = own.testVariables && {
    ...variables,
    ...own.testVariables,
    MESOS_MATRIX_HOST_IP: place.address,
  };
  const filled = (text: string): string => interpolated(text, ofTest ?? variables);
  const library = inputs.libmesos === undefined ? [] : [inputs.libmesos];
  const given = {
    ...Object.fromEntries(givenVariables.map((variable) => [variable, variables[variable] ?? ""])),
    ...(hasLeaderAddress(spec) && { MESOS_MATRIX_LEADER: variables.MESOS_MATRIX_LEADER ?? "" }),
    ...ofTest,
    ...place.libprocess,
    ...Object.fromEntries(
      library.map(({ target }) => ["MESOS_NATIVE_JAVA_LIBRARY", `${target}/libmesos.so`]),
    ),
  };
  const mounts = [...(own.mounts ?? []), ...library].map(({ source, readOnly, target }) => ({
    source,
    readOnly,
    path: target,
  }));
  const image = imageOf(inputs.images, sectionOf(name));
  const ownLabels = Object.entries(own.labels ?? {}).map(([label, value]) => [label, filled(value)] as const);
  const environment = environmentOf(own, given, filled);
  const settings = mapScalars(own.settings, (value) => (typeof value === "string" ? filled(value) : value));
  const names = [
    ...Object.keys({ ...own.env, ...own.privateEnv, ...own.labels }),
    ...(own.files ?? []).map(({ target }) => target),
    ...own.volumes.map((volume) => volumeKey(name, volume)),
  ];
  const container: ContainerPlan = {
    ...common(spec, name, "user", image, place, { ...Object.fromEntries(ownLabels), ...labels }),
    entrypoint: [...(own.extendsEntrypoint ? (image.entrypoint ?? []) : []), ...own.entrypoint.map(filled)],
    argv: own.command.map(filled),
    ...environment,
    uploads: [...environment.uploads, ...filesOf(own, filled)],
    ...nonEmpty({
      aliases,
      settings: settings as ContainerSettings | undefined,
      privateEnv: Object.keys(own.privateEnv ?? {}),
      privateImage: hasPrivateValue(stringsOf(own.image).join(":"), own) || undefined,
      privateNames: names.filter((one) => hasPrivateValue(one, own)),
    }),
    logging: own.logging ?? {},
    publish,
    mounts: [
      ...own.volumes.map((volume) => ({
        volume: volumeKey(name, volume),
        path: volume.target,
        ...(volume.readOnly && { readOnly: true as const }),
      })),
      ...uncovered(image.volumes ?? [], own).map((path) => ({ volume: imageVolumeKey(name, path), path })),
    ],
    hostMounts: avoidingVarRun(mounts),
    restart,
    ...(healthcheck === undefined
      ? {}
      : { healthcheck: { ...healthcheck, test: healthcheck.test.map(filled) } }),
    ...(user === undefined ? {} : { user: filled(user) }),
  };
  return usesTls({ readiness: { nodes } }) ? withTls(container, spec, inputs.subnet) : container;
}

/**
 * Keeps secrets out of the plan. Each is also uploaded as a file, so that whatever reads a container's secrets to hide
 * or compare them finds these too.
 */
function environmentOf(
  { name, env, privateEnv = {} }: ContainerSpec,
  given: Variables,
  filled: (text: string) => string,
): Pick<ContainerPlan, "env" | "secretEnv" | "uploads"> {
  const plain: Record<string, string> = {};
  const secretEnv: Record<string, string> = {};
  const uploads: UploadPlan[] = [];
  for (const [variable, value] of Object.entries({ ...given, ...env })) {
    if (Object.hasOwn(privateEnv, variable)) continue;
    const text = typeof value !== "string" ? undefined : Object.hasOwn(env, variable) ? filled(value) : value;
    if (text !== undefined && !text.includes(passwordIn("test"))) {
      plain[variable] = text;
      continue;
    }
    const path = secretVariableFile(variable);
    secretEnv[variable] = path;
    // The digest lets a preview notice a change in the text around the password.
    uploads.push(
      text === undefined
        ? { path, secret: secretVariableName(name, variable) }
        : generatedUpload(path, `variable ${shortDigest(text)}`, { kind: "text", template: text }),
    );
  }
  return { env: plain, ...(uploads.length === 0 ? {} : { secretEnv }), uploads };
}

function filesOf(
  { name, files = [], privateEnv }: ContainerSpec,
  filled: (text: string) => string,
): UploadPlan[] {
  return [
    ...files.map(({ target: path, text }) =>
      typeof text === "string"
        ? { path, content: filled(text) }
        : { path, secret: secretFileName(name, path) },
    ),
    ...(privateEnv === undefined ? [] : [{ path: privateEnvFile, secret: privateEnvName(name) }]),
  ];
}

/** A volume without a name gets one, because only a volume that we create has our labels. */
function volumeKey(container: string, { name, target }: ContainerSpec["volumes"][number]): string {
  return `volume-${name ?? volumeNameAt(container, target)}`;
}

/** Leaves out the paths at which the user mounts something else. */
function uncovered(paths: readonly string[], { volumes, mounts = [], settings }: ContainerSpec): string[] {
  const inMemory = [settings?.tmpfs ?? []].flat().map((entry) => entry.replace(/:.*/s, ""));
  const taken = [...[...volumes, ...mounts].map(({ target }) => target), ...inMemory];
  return paths.filter((path) => taken.every((other) => posix.relative(other, path) !== ""));
}

function userNode(
  { containers = [] }: ClusterSpec,
  { own, reached }: UserPlace,
  early: Set<string>,
): UserNode {
  const finishes =
    own.isJob === true ||
    containers.some(({ dependsOn }) => dependsOn[own.name] === "service_completed_successfully");
  return {
    after: own.dependsOn,
    ports: reached,
    ...(finishes ? { finishes } : {}),
    ...(own.testVariables && { isTest: true }),
    ...(early.has(own.name) ? { beforeApps: true } : {}),
  };
}

/** Finds the containers whose address an app has, and those that they depend on. */
function neededByApps({ containers = [], apps }: ClusterSpec): Set<string> {
  const text = JSON.stringify(apps);
  const isNamed = ({ name }: ContainerSpec): boolean => text.includes(`\${${variablePrefix(name)}_HOST}`);
  const needed = new Set(containers.filter(isNamed).map(({ name }) => name));
  for (const name of needed)
    for (const other of Object.keys(containers.find((one) => one.name === name)?.dependsOn ?? {}))
      needed.add(other);
  return needed;
}
